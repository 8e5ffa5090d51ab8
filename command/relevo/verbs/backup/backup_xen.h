/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Makes the disks of a Xen VM readable as they are at one instant. Volumes get LVM snapshots. Files
 * and shared volumes cannot, so they are read while the VM is stopped.
 */
#ifndef RELEVO_BACKUP_XEN_H
#define RELEVO_BACKUP_XEN_H

#include <sys/stat.h>

#include "cli/common.h"
#include "guest/guest_xml.h"
#include "verbs/backup/backup_snapshots.h"

struct xen_backup {
	const char *guest, *uri, *uuid;
	bool is_running;

	const xmlNode *primitive;    /* its resource, or NULL */
	const char *file;            /* the resource's definition, or "" */
	struct words peers;          /* the cluster's other nodes */
	struct words managed_groups; /* shared volume groups, and those of LVM resources */

	struct vm_reference disks[GUEST_XML_DISKS]; /* a volume has the path of its snapshot */
	struct stat files[GUEST_XML_DISKS];         /* of each disk, before the copy */
	long long sizes[GUEST_XML_DISKS];           /* the bytes to read of each disk; 0: all */
	int count;
	struct backup_snapshots snapshots;
};

/* Finds the VM on this Xen host, and changes nothing. `*ret` is NULL if its resource is KVM's. */
enum exit_code backup_xen_find(const char *guest, struct xen_backup **ret);

/* Writes the definition into the current directory, and fills `disks`. Needs backup_xen_end(). */
enum exit_code backup_xen_begin(struct xen_backup *xen, long long snapshot_size);

/* Releases the disks. Returns 0 if what was read is of one instant, or else -1 and the reason. */
int backup_xen_end(struct xen_backup *xen, char why[REASON_MAX]);

#endif
