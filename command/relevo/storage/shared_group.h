/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A volume group that several hosts see. LVM locks only against its own host, so a plan that
 * changes the metadata holds the group's lock, and runs all such commands on one host.
 */
#ifndef RELEVO_SHARED_GROUP_H
#define RELEVO_SHARED_GROUP_H

#include "cli/common.h"
#include "guest/guest.h"
#include "remote/host_facts.h"
#include "remote/plan.h"

/* The LVM tag by which the agent finds the volumes that it activates. The VM's UUID follows. */
#define SHARED_OWNER_TAG "relevo:vm="

struct shared_group {
	const struct guest *guest;
	const struct host_facts *facts; /* of the host that changes the metadata */
	const struct host_group *group;
	const char *hosts; /* all that are known to see it, "a b c" */
	bool is_shared;    /* false if that is one host */
	bool is_local;     /* that is by intent, because the VM has no failover */
};

/* The group as the VM's present host or else one of its others sees it. Without `group`, none has
 * it. */
struct shared_group shared_group_find(const struct guest *guest, const char *name);

/* The volume group of a resource of the agent LVM or LVM-activate; "" for any other resource. */
const char *shared_group_of_resource(const xmlNode *primitive);

/* Refuses a group whose activation lvmlockd or such a resource controls. */
enum exit_code shared_group_check_unmanaged(const struct shared_group *group);

/* Adds a step that changes the metadata, and makes the plan take the lock. The step fails on a host
 * that lacks a disk of the group. */
struct plan_step *shared_group_change(
	struct plan *plan, const struct shared_group *group, struct commands run);

/* The same commands as an undo of such a step. */
struct commands shared_group_locked(const struct shared_group *group, struct commands commands);

/* Adds the steps that create an inactive volume with zeroes and this tag, and prove that the VM's
 * hosts see it. Only then does it get the tag of its `owner`. */
void shared_group_create(struct plan *plan, const struct shared_group *group, const char *name,
	long long size, const char *tag, const char *owner);

/* Adds the steps that deactivate volumes on all hosts, which fails if one is open, and remove them.
 * Returns the last step, or NULL without volumes. */
struct plan_step *shared_group_remove(
	struct plan *plan, const struct shared_group *group, const struct words *paths);

/* The UUID in a volume's owner tag, or "". */
const char *shared_group_owner(const struct host_volume *volume);

#endif
