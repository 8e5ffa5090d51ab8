/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes or removes a resource in the administrator's DRBD files. */
#ifndef RELEVO_DRBD_EDIT_H
#define RELEVO_DRBD_EDIT_H

#include "cli/common.h"
#include "guest/guest.h"
#include "remote/plan.h"
#include "remote/shell.h"

/* Where a resource is in its file. */
struct drbd_lines {
	int first, last;
	bool is_whole_file; /* the rest are comments */
};

/* Returns 0; -ENOENT if the file was not read; -EINVAL if other text is on these lines too. */
int drbd_resource_lines(
	const struct guest *guest, const struct drbd_replica *replica, struct drbd_lines *ret);

/* Refuses a resource that drbd_remove_resource() could not take out of its file on every host. */
enum exit_code drbd_check_removable(const struct guest *guest, const char *resource);

/* Plans the removal from cluster nodes without a disk, or reports where the resource will stay. */
void drbd_plan_tiebreaker_removal(
	struct plan *plan, const struct guest *guest, const char *resource);

/* Commands that take a resource down and remove it from a host's file, if that host has it. */
struct commands drbd_remove_resource(const struct guest *guest, int host, const char *resource);

/* The command that removes the agents' state files of a resource. */
struct commands drbd_remove_state(const struct guest *guest, const char *resource);

/*
 * DRBD 8.4 cannot bring up a resource with only one host. So the replica of a removed host stays in
 * the file under this name, with an unreachable address, until another host joins.
 */
#define DRBD_VACANT_HOST "relevo-vacant"

/*
 * Commands that give a replica (<host> in drbdadm dump-xml) to another host. With NULL for the
 * host and the address, the replica becomes vacant. Unless it was vacant, the file gets a new
 * secret. A dry run only fails if the edit would.
 */
struct commands drbd_replace_peer(
	const xmlNode *peer, const char *host, const char *address, bool dry_run);

/* The topic of the operation that moves a VM's replica to another host. */
#define DRBD_MOVE_TOPIC "replica"

/* Refuses while that is unfinished, because the VM has volumes on hosts where it may not run. */
enum exit_code drbd_check_not_moving(const struct guest *guest);

#endif
