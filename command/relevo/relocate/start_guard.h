/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps relevo start from booting a VM on disks that another command has left incomplete. */
#ifndef RELEVO_START_GUARD_H
#define RELEVO_START_GUARD_H

#include "cli/message.h"
#include "relocate/target_role.h"

/* Refuses a VM whose disks an unfinished restore or removal has touched. */
enum exit_code role_change_check_disks(const struct role_change *change);

/* Makes the end of `restart` cancel each restore or rollback that has left all disks intact. */
void role_change_cancel_rewrites(struct role_change *change);

#endif
