/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps relevo start from booting a VM on disks that another command has left incomplete. */
#ifndef RELEVO_START_GUARD_H
#define RELEVO_START_GUARD_H

#include "cli/common.h"
#include "remote/operation.h"

/* Refuses a VM whose disks an unfinished restore or removal has touched. */
enum exit_code start_guard_check(const xmlNode *cib, const struct words *primitives);

/* Deletes the bans that ended commands have left on complete disks. The CIB is then out of date. */
enum exit_code start_guard_delete_stale_bans(const xmlNode *cib, const struct words *primitives);

/* Makes the end of `start` cancel each restore or rollback that has left all disks intact. */
void start_guard_cancel_rewrites(
	const xmlNode *cib, const struct words *primitives, struct operation *start);

#endif
