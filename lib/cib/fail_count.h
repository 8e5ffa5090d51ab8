/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker keeps no fail count for migrate_to, and measures the failure-timeout from the start of
 * the action (check_operation_expiry). So it ignores the failure of a long migration: it stops
 * neither copy of the VM, and never restarts the monitor that it has cancelled. With a fail count,
 * the time is measured from the attribute last-failure.
 */
#ifndef RELEVO_FAIL_COUNT_H
#define RELEVO_FAIL_COUNT_H

#include "base/deadline.h"
#include "base/log.h"

/*
 * Gives this node a fail count for the resource's migrate_to, if the action has used half of the
 * failure-timeout or more, and waits until the CIB has it. Returns 0, or -errno and `why`.
 */
int fail_count_add_migration(const char *resource, long long elapsed_ms,
	const struct deadline *deadline, char why[REASON_MAX]);

#endif
