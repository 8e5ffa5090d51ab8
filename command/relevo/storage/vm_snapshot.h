/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The snapshot of a VM. Each of its hosts has a complete one: an LVM snapshot of every volume with
 * a disk or the firmware store, and the definition. The record in data_records.h has the time that
 * identifies it, and the version of this format. Anything with another time is a leftover.
 */
#ifndef RELEVO_VM_SNAPSHOT_H
#define RELEVO_VM_SNAPSHOT_H

#include "cli/common.h"
#include "cluster/data_records.h"
#include "guest/guest.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"

#define SNAPSHOT_DIRECTORY "/var/lib/relevo-snapshots"

/* A writable disk, or the firmware store. */
struct snapshot_part {
	const char *name; /* the target, "vda"; NULL for the store */
	const char *device;
	const char *mirror;                           /* its DRBD resource, or NULL */
	const struct host_volume *origin[PLAN_HOSTS]; /* NULL where it is not on LVM */
};

struct snapshot_parts {
	struct snapshot_part each[GUEST_DISKS + 1];
	int count;
};

/* Refuses what is not a VM of the cluster with a definition and a UUID. */
enum exit_code vm_snapshot_check_guest(const struct guest *guest);

/* Lists the parts that the VM has now. Refuses if another VM uses one. */
enum exit_code vm_snapshot_find_parts(const struct guest *guest, struct snapshot_parts *ret);

/* Refuses a part whose storage cannot have a snapshot now, or whose replicas are not equal. */
enum exit_code vm_snapshot_check_part(const struct guest *guest, const struct snapshot_part *part);

/* The bytes that a snapshot of a volume needs so that it cannot overflow. */
long long vm_snapshot_size(const struct host_facts *facts, const struct host_volume *origin);

/* Adds the steps that create the LVM snapshots, and check that nothing was written meanwhile. */
void vm_snapshot_plan_volumes(struct plan *plan, const struct guest *guest,
	const struct snapshot_parts *parts, long long now);

/* Adds the checks that the VM's snapshot may be deleted, and returns the command that deletes it.
 */
struct commands vm_snapshot_prove_deletion(struct plan *plan, const struct guest *guest);

/* "disk vda" or "firmware store" */
const char *vm_snapshot_title(const struct snapshot_part *part);

/* The paths of a volume's snapshot, and of the saved definition. */
const char *vm_snapshot_volume(const struct host_volume *origin, long long time);
const char *vm_snapshot_definition(const char *uuid, long long time);

/* True if a volume has the tag of the VM's snapshots. */
bool vm_snapshot_has_tag(const struct guest *guest, const struct host_volume *volume);

#endif
