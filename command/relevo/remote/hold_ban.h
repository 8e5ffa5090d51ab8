/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The constraint that bans a VM from all nodes while a command uses its disks. It is also the lock
 * that keeps a second such command out, on any host.
 */
#ifndef RELEVO_HOLD_BAN_H
#define RELEVO_HOLD_BAN_H

#include "cli/common.h"
#include "cluster/activities/activity.h"
#include "remote/hold_replicas.h"

struct hold_ban {
	const char *resource;
	int lock; /* a descriptor; other commands replace the ban once nobody has it open */
	const char *token; /* tells this ban from a later one */
	bool was_left;     /* it has replaced the ban of a command that no longer runs */
	bool has_replicas; /* if so: the VM has replicas, which that command may have left primary
			    */
};

/* Both report a failure. After a success of the first, the caller closes `lock` at the end. */
enum exit_code hold_ban_write(struct hold_ban *ret, const char *resource);
enum exit_code hold_ban_delete(const struct hold_ban *ban);

/* Deletes the ban of a command that has ended, and refuses if it still runs or has left a replica
 * primary on one of the VM's hosts. A ban without a host stays. */
enum exit_code hold_ban_delete_stale(
	const char *resource, const struct hold_replicas *replicas, const struct words *hosts);

#endif
