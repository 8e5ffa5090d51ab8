/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Who uses which file or device of this host, whether it runs or not: the cluster's resources,
 * libvirt's domains, xl files, and DRBD's resources. Ask before deleting or overwriting. All
 * results are in the arena.
 */
#ifndef RELEVO_STORAGE_USERS_H
#define RELEVO_STORAGE_USERS_H

#include <stdbool.h>

#include "base/deadline.h"
#include "base/log.h"
#include "libvirt/virt_xml.h"

enum storage_role {
	STORAGE_DISK,     /* a writable, unencrypted disk of a VM */
	STORAGE_LAYER,    /* a backing file or data file of such a disk, or another name of it */
	STORAGE_FIRMWARE, /* UEFI variables or TPM state */
	STORAGE_STORE,    /* a firmware store */
	STORAGE_WATCHED,  /* named by a resource that only monitors or fences */
	STORAGE_OTHER,
};

struct storage_use {
	struct storage_use *next;
	const struct storage_user *user;
	enum storage_role role;
	const char *path;
	const char *target, *format; /* of a disk: "vda", "raw"; otherwise "" */
	const char *serial, *wwn;    /* of a disk that has them; otherwise "" */
	bool block, shareable;
};

enum storage_source {
	STORAGE_BY_RESOURCE, /* a cluster resource, or its file while the cluster does not answer */
	STORAGE_BY_LIBVIRT,
	STORAGE_BY_XL, /* an xl file that no resource names */
	STORAGE_BY_DRBD,
};

struct storage_user {
	struct storage_user *next;
	enum storage_source source;
	const char *title;       /* for messages: "resource 'db'" */
	const char *resource;    /* its id in the running cluster, or "" */
	const char *name, *uuid; /* of a VM; "" if it is none, or if that is unknown */
	const char *firmware_store;
	bool has_definition;       /* false for a VM whose disks this host does not know */
	bool has_fixed_generation; /* its <genid> has a value, which libvirt does not renew */
	struct domain_firmware firmware;
	struct storage_use *uses;
};

struct storage_users {
	struct storage_user *first;
	int cluster_error; /* of cluster_read(); the saved configuration was read instead */
	bool is_saved_cib; /* Pacemaker does not answer, and the resources are those of its file */
	char cluster_why[REASON_MAX];
	const char *failure; /* why the list may be incomplete, or NULL */
};

/* The deadline is for the cluster's answer. */
void storage_users_read(struct storage_users *ret, const struct deadline *deadline);

/* What a VM with this libvirt XML would use. */
const struct storage_user *storage_read_definition(const char *text);

/* The next use after `last` (NULL: the first) that overlaps with `path`, or NULL. */
const struct storage_use *storage_next_use(
	const struct storage_users *users, const char *path, const struct storage_use *last);

/*
 * True if writing to one path changes the other: they lead to the same file or device, also one
 * that does not exist yet, or one is a partition or loop device of the other.
 */
bool storage_overlaps(const char *one, const char *other);

#endif
