/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker keeps no fail count for migrate_to, and measures the failure-timeout from the start of
 * the action (check_operation_expiry). So it ignores the failure of a long migration: it stops
 * neither copy of the VM, and never restarts the monitor that it has cancelled. With a fail count,
 * the time is measured from the attribute last-failure.
 *
 * This is for clusters whose failure-timeout is shorter than cib_least_failure_timeout().
 */
#ifndef RELEVO_MIGRATION_EXPIRY_H
#define RELEVO_MIGRATION_EXPIRY_H

#include "base/deadline.h"
#include "base/log.h"

/*
 * Gives this node a fail count for the resource's migrate_to, if the action has used half of the
 * failure-timeout or more, and waits until the CIB has it. Returns 0, or -errno and `why`.
 */
int migration_expiry_postpone(const char *resource, long long elapsed_ms,
	const struct deadline *deadline, char why[REASON_MAX]);

/*
 * For the stop on the source. If a failure of that age has no fail count, and the target no pending
 * or failed stop, erases the resource's history and fail counts there, so that Pacemaker probes the
 * target before the next start. A fail count would be too late: with only the source stopped, the
 * scheduler of 2.1.5 can crash.
 */
int migration_expiry_probe(const char *resource, const char *target, long long elapsed_ms,
	const struct deadline *deadline, char why[REASON_MAX]);

#endif
