/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Whether a host reaches the shared storage of a VM. The cluster does not know, because no resource
 * stands for that storage. The checks are in scripts/shared_storage.sh, which relevo join uses too.
 */
#ifndef RELEVO_STORAGE_ACCESS_H
#define RELEVO_STORAGE_ACCESS_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "cli/words.h"
#include "remote/plan.h"

struct storage_access {
	const xmlNode *vm;
	const char *host;
	bool is_live;         /* it is to arrive by a live migration */
	bool wants_drawbacks; /* of its file systems */

	/* The answer. Each text is in the arena, and ends with its remedy. */
	const char *problem;    /* why the VM cannot run there, or NULL */
	struct words drawbacks; /* it runs, but may not fail over or migrate */
	const char *unchecked;  /* why the host has given no answer, or NULL */
	bool is_late;           /* that is because the time has run out */
};

/* False if it is no VM, or if DRBD or other resources provide its disks. */
bool storage_access_applies(const xmlNode *primitive);

/* Answers questions about VMs to which it applies. It calls each host twice, and all in parallel.
 */
void storage_access_ask(const char *self, struct storage_access questions[], int count,
	const struct deadline *deadline);

/*
 * Returns NULL, or why this host may not write the disk at `path` of a VM in the cluster: the host
 * is not in the VM's allow list, or lacks the shared mount or a LUN. The disk need not exist. The
 * reason is in the arena, and ends with its remedy.
 */
const char *storage_access_check_writer(const xmlNode *vm, const char *self, const char *path);

/* Makes a plan refuse unless these hosts, "a b", see all disks of a volume group in full. */
void storage_access_require_group(struct plan *plan, const char *hosts, const char *group);

/* Makes a plan install libvirt's hook, if the host may already run a VM that needs it. */
void storage_access_plan_hook(struct plan *plan, const xmlNode *cib, const char *host);

/* Prints a warning for each drawback of a shared directory on these hosts. */
void storage_access_warn(const char *self, const struct words *hosts, const char *directory);

#endif
