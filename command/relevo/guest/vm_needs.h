/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a host must have to run a VM, according to its definition and its resource. This is the only
 * such list, and relevo_check_need in remote/scripts/needs.sh is the only judge of its lines. Pure.
 */
#ifndef RELEVO_VM_NEEDS_H
#define RELEVO_VM_NEEDS_H

#include "cli/common.h"
#include "guest/vm_definition.h"

/* A subcommand selects the classes that concern it. add, for example, creates the media itself. */
enum need_class {
	NEED_SETUP = 1 << 0, /* interfaces, and libvirt's networks, filters and secrets */
	NEED_FILE = 1 << 1,  /* boot files, and directories that are exported to the VM */
	NEED_MEDIUM =
		1 << 2, /* read-only disks, backing files, and devices that are no shared group's */
	NEED_FIRMWARE = 1 << 3, /* what provides UEFI and a TPM, and restores their state */
	/*
	 * In addition to one of those: the check is slow, or may fail on a host that can run the
	 * VM. It is made only when a host gets the VM or a new definition.
	 */
	NEED_STRICT = 1 << 4,
	NEED_DEVICE = 1 << 5, /* what other devices, security labels and pins need of the host */
	NEED_PAGES = 1 << 6,  /* huge pages */
	NEED_XEN = 1 << 7,    /* the programs that boot a Xen VM and emulate its devices */
	NEED_ALL = (1 << 8) - 1,
	/* A path that must exist if no cluster provides anything. `detail` describes it for the
	   user. */
	NEED_UNMANAGED = 1 << 8,
};

/* The arguments of relevo_check_need. Only `name` may have spaces, and none has a newline. */
struct vm_need {
	unsigned classes;
	const char *kind, *detail, *name;
	struct vm_need *next;
};

struct vm_needs {
	/* It has a device or a disk of which nobody can tell whether another host has the same. */
	bool is_bound;
	bool has_host_device;    /* the same name may be another device on another host */
	bool has_local_firmware; /* its UEFI variables or TPM state are files of each host */
	const char *seed;        /* its cloud-init seed, or NULL */

	/* Whether hosts must share these, or may each have their own, depends on the allow list. */
	struct words files;  /* writable disks and directories */
	struct words groups; /* the volume groups of its disks */

	struct vm_need *list; /* everything else */
	struct words paths;   /* the disks, boot files and directories in that list */
};

/* `vm` is the resource. A definition that is NULL or not understood binds the VM, and lists
 * nothing. */
struct vm_needs vm_needs_of(const xmlNode *vm, const struct vm_definition *definition);

/* The same from the text of a definition, in XML or as an xl file. */
struct vm_needs vm_needs_read(const xmlNode *vm, const char *definition);

/* The same for a <domain> that has no resource yet. */
struct vm_needs vm_needs_of_domain(const xmlNode *domain, const char *uri);

/* True for a socket in the directory that libvirt makes for each run of a VM. */
bool vm_needs_is_generated(const char *path);

/* The highest number in a set such as "1-4,^3,6", or -1. An excluded number does not count. */
long vm_needs_find_highest(const char *set);

/* The input lines of relevo_check_needs for the needs that have no other classes than these. */
struct words vm_needs_select(const struct vm_needs *needs, unsigned classes);

/*
 * The definition as libvirt can try it without side effects, or NULL if it is no XML. `is_printed`
 * removes the passwords, and puts it on one line.
 */
const char *vm_needs_trial(const char *definition, bool is_printed);

/* The DRBD resources that a VM names, or that it must run with. */
struct words vm_needs_mirrors(const xmlNode *vm);

/* True if it needs a resource that may create or mount files, such as one of an unknown agent. */
bool vm_needs_file_provider(const xmlNode *vm);

/* True if it needs a resource that may create interfaces or start libvirt. */
bool vm_needs_network_provider(const xmlNode *vm);

/* True if other resources provide its files or interfaces, which exist only where those run. */
bool vm_needs_other_resources(const xmlNode *vm);

/* True if its definition alone says what a host needs: it has neither, nor a VM in its group. */
bool vm_needs_are_checkable(const xmlNode *vm);

/* The VM's utilization attributes that a <node> lacks, which Pacemaker takes as 0; or NULL. */
const char *vm_needs_missing_utilization(const xmlNode *vm, const xmlNode *node);

#endif
