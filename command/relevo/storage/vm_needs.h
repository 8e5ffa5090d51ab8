/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a host must have to run a VM, according to its definition and its resource. Pure. */
#ifndef RELEVO_VM_NEEDS_H
#define RELEVO_VM_NEEDS_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "cli/words.h"

struct vm_needs {
	/* It has a device or a disk of which nobody can tell whether another host has the same. */
	bool is_bound;
	bool has_host_device;    /* the same name may be another device on another host */
	bool has_local_firmware; /* its UEFI variables or TPM state are files of each host */
	struct words files;      /* writable disks, which hosts must share */
	struct words groups;     /* the volume groups of its disks */
	struct words paths;      /* whatever else must exist */
	struct words images;     /* disks whose headers may name backing files */
	struct words interfaces, networks, filters, secrets;
	bool is_seed_optional;
	const char *seed;  /* its cloud-init seed, or NULL */
	const char *trial; /* the definition on one line, for libvirt to try; NULL for Xen */
};

struct vm_needs vm_needs_read(const xmlNode *vm, const char *definition);

/* The DRBD resources that a VM names, or that it must run with. */
struct words vm_needs_mirrors(const xmlNode *vm);

/* True if it needs a resource that may create or mount files, such as one of an unknown agent. */
bool vm_needs_file_provider(const xmlNode *vm);

/* True if other resources provide its files or interfaces, which exist only where those run. */
bool vm_needs_other_resources(const xmlNode *vm);

/* True if its definition alone says what a host needs: it has neither, nor a VM in its group. */
bool vm_needs_are_checkable(const xmlNode *vm);

/* The VM's utilization attributes that a <node> lacks, which Pacemaker takes as 0; or NULL. */
const char *vm_needs_missing_utilization(const xmlNode *vm, const xmlNode *node);

#endif
