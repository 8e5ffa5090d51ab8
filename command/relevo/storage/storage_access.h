/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Whether a host can run a VM, and reaches its shared storage. The cluster does not know, because
 * no resource stands for a VM's definition, networks or storage. guest/vm_needs.h lists what is
 * checked.
 */
#ifndef RELEVO_STORAGE_ACCESS_H
#define RELEVO_STORAGE_ACCESS_H

#include "cli/common.h"
#include "guest/vm_definition.h"
#include "remote/plan.h"

enum definition_state { DEFINITION_UNKNOWN, DEFINITION_MISSING, DEFINITION_PRESENT };

struct storage_access {
	const xmlNode *vm;
	const char *host;
	bool is_live;         /* it is to arrive by a live migration */
	bool wants_drawbacks; /* of its file systems */
	bool wants_only_definition;
	bool skips_storage; /* some storage is known to hang, and LVM would hang with it */

	/* The host's own definition, which is fetched unless the caller has set these. */
	enum definition_state state;
	const struct vm_definition *definition; /* NULL if it is missing or invalid */
	const char *mount; /* the mount point below which a fetched definition is, or would be */

	/* The answer. Each text is in the arena, and ends with its remedy. */
	const char *problem;    /* why the host does not reach the VM's shared storage, or NULL */
	const char *lack;       /* what else keeps the VM from running there, or NULL */
	struct words drawbacks; /* it runs, but may not fail over or migrate */
	const char *unchecked;  /* why the answer is incomplete, or NULL */
	bool is_late;           /* that is because the time has run out */
};

/* True if the VM may be on shared storage, because neither DRBD nor other resources provide its
 * disks. */
bool storage_access_applies(const xmlNode *vm);

/* Asks all hosts in parallel, first for the definitions, and then for what those need. */
void storage_access_ask(const char *self, struct storage_access questions[], int count,
	const struct deadline *deadline);

/*
 * Returns NULL, or why the host `writer` may not write the disk at `path` of a VM in the cluster:
 * it is not in the VM's allow list, it lacks the shared mount or a LUN, or its storage hangs. The
 * disk need not exist. The reason is in the arena, and ends with its remedy.
 */
const char *storage_access_check_writer(
	const xmlNode *vm, const char *self, const char *writer, const char *path);

/* Makes a plan refuse unless these hosts, "a b", see all disks of a volume group in full.
 * `needs_locks` is as in struct plan_check. */
void storage_access_require_group(
	struct plan *plan, const char *hosts, const char *group, bool needs_locks);

/* Makes a plan install libvirt's hook, if the host may already run a VM that needs it. */
void storage_access_plan_hook(struct plan *plan, const xmlNode *cib, const char *host);

/* Prints a warning for each drawback of a shared directory on these hosts. */
void storage_access_warn(const char *self, const struct words *hosts, const char *directory);

#endif
