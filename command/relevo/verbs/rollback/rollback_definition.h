/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Returns a VM to the definition in its snapshot. */
#ifndef RELEVO_ROLLBACK_DEFINITION_H
#define RELEVO_ROLLBACK_DEFINITION_H

#include "cli/message.h"
#include "guest/guest.h"
#include "remote/plan.h"

/*
 * Adds the checks and steps to the plan, unless all hosts have that definition.
 * Disks that were added since the snapshot stay attached.
 */
enum exit_code rollback_plan_definition(
	struct plan *plan, const struct guest *guest, long long time);

#endif
