/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The backup that `relevo restore` reads, and the VM that it creates. */
#ifndef RELEVO_RESTORE_CONTEXT_H
#define RELEVO_RESTORE_CONTEXT_H

#include "cli/common.h"
#include "cluster/cluster_tools.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"
#include "guest/storage_users.h"
#include "relocate/disk_rewrite.h"
#include "storage/backups/backup_files.h"
#include "storage/backups/backup_manifest.h"
#include "storage/overwrite_proof.h"

struct restore {
	char directory[PATH_MAX];
	const char *text; /* the domain XML in the backup */
	size_t size;
	struct backup_files files;
	struct backup_manifest manifest;
	struct words omitted, omitted_paths; /* its writable disks without an image */
	struct words named;                  /* the disks whose place the user has given */
	struct guest_xml requested; /* the VM according to the backup and the command line */
	struct guest_xml guest;     /* the VM as it will be restored */
	const struct overwrite_proof *proofs[GUEST_XML_DISKS]; /* for the disks of `guest` */
	const struct hypervisor *hypervisor;                   /* of this host */
	struct storage_users users;
	const struct storage_user *original; /* the VM as the backup defines it */
	const struct storage_user *present;  /* the VM as it is defined now, or NULL */
	bool replace;                        /* overwrite the VM's present data */
	bool stays_stopped;                  /* --stopped was given */
	bool has_disk_directory;             /* --disks was given */
	bool is_copy;                        /* it will exist next to the original VM */
	bool is_clustered;                   /* a cluster resource runs it */
	const char *resource;
	struct disk_rewrite rewrite; /* of that resource */
	bool may_stop;               /* a VM that the cluster runs is no reason to refuse */
	bool must_stop;              /* it does or would, so its disks cannot be opened yet */
	const char *active_node;     /* where it runs, or NULL */
	bool is_held;                /* by vm_hold.h */
	bool is_created;            /* this command has added it to the cluster, with empty disks */
	bool may_fill;              /* an interrupted restore has added it in that way */
	const char *firmware_store; /* of that resource, or "" */
	bool warned;                /* the warning about its unknown state was printed */
	bool has_named_unknown;     /* the warnings about VMs with unknown disks were printed */
	bool accepts_doubt;         /* the user has agreed although other users are unknown */
};

#endif
