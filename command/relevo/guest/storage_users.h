/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Who uses which file or device, whether the user runs or not: the cluster's resources, libvirt's
 * domains, xl files, and DRBD's resources. Each host, this one included, reports its own users and
 * resolves its own links, pools and backing files. All results are in the arena.
 */
#ifndef RELEVO_STORAGE_USERS_H
#define RELEVO_STORAGE_USERS_H

#include "cli/common.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_files.h"
#include "remote/disk_places.h"
#include "remote/shell.h"

/* The path of a use that names a DRBD resource begins with this. */
#define STORAGE_DRBD_PREFIX "drbd:"

enum storage_role {
	STORAGE_DISK,  /* a writable, unencrypted disk of a VM */
	STORAGE_LAYER, /* a backing file or data file of such a disk, or another name of the disk */
	STORAGE_FIRMWARE, /* UEFI variables or TPM state */
	STORAGE_STORE,    /* a firmware store */
	STORAGE_WATCHED,  /* named by a resource that only monitors or fences */
	STORAGE_OTHER,
};

struct storage_use {
	struct storage_use *next;
	struct storage_user *user;
	enum storage_role role;
	const char *path;
	const char *target, *format; /* of a disk: "vda", "raw"; otherwise "" */
	const char *serial, *wwn;    /* of a disk that has them; otherwise "" */
	bool block, shareable;
	bool is_written;  /* as in struct vm_reference; also true for another name of such a disk */
	bool is_indirect; /* the user does not name this path, but a pool or an image leads to it */
	bool is_mention;  /* a text has the path, which may mean nothing; see path_mentions.h */
};

enum storage_source {
	STORAGE_BY_RESOURCE, /* a cluster resource, or its file while the cluster does not answer */
	STORAGE_BY_LIBVIRT,
	STORAGE_BY_XL, /* an xl file that no resource names */
	STORAGE_BY_DRBD,
};

struct storage_user {
	struct storage_user *next; /* on the same host */
	struct storage_host *host;
	enum storage_source source;
	const char *title;       /* for messages: "resource 'db'" */
	const char *id;          /* the name in that title */
	const char *resource;    /* its id in the running cluster, or "" */
	const char *name, *uuid; /* of a VM; "" if it is none, or if that is unknown */
	const char *text;        /* the VM's definition, or "" */
	const char *firmware_store;
	const char *failure;       /* why one of its images may have further layers, or NULL */
	struct words failed_disks; /* the targets of all such images */
	bool has_definition;       /* false for a VM whose disks the host does not know */
	bool has_fixed_generation; /* its <genid> has a value, which libvirt does not renew */
	struct domain_firmware firmware;
	struct storage_use *uses;
};

struct storage_host {
	struct storage_host *next;
	struct storage_user *first;
	struct disk_places places; /* also has the host's name */
	struct words public_files; /* the resolved files whose mode lets all users read them */
	struct storage_question *questions; /* the uses that the host has not resolved yet */
	struct words
		reported; /* of the first host: the VMs that storage_report_unknown() has named */
};

struct storage_users {
	struct storage_host *hosts; /* after storage_users_read(), this host comes first */
	const char *self;
	const xmlNode *cib; /* or NULL */
	int cluster_error;  /* of session_cib(); the saved configuration was read instead */
	bool is_saved_cib;  /* Pacemaker does not answer, and the resources are those of its file */
	char cluster_why[REASON_MAX];
};

/* Reads the CIB and the users on this host. */
void storage_users_read(struct storage_users *ret);

/* Reads the users on only this host, which may be any. The caller has set `self` and `cib`. */
void storage_users_read_host(struct storage_users *users, const char *host);

/* The query to which storage_users_add() expects a host's reply. */
struct commands storage_users_query(const xmlNode *cib);
struct storage_host *storage_users_add(
	const struct storage_users *users, const char *host, const char *reply);

/* Has all hosts resolve these paths at once, which saves a query for each in the functions below.
 */
void storage_users_locate(const struct storage_users *users, const struct words *paths);

/* The next use on the host after `last` (NULL: the first) that overlaps with `path`, or NULL. */
const struct storage_use *storage_next_use(
	struct storage_host *host, const char *path, const struct storage_use *last);

/*
 * The first use on another host than the first that `counts` (NULL: any) accepts, or NULL. Other
 * hosts reach the same data only through a shared file system, unless the caller knows that the
 * path `is_shared`.
 */
const struct storage_use *storage_find_remote_use(const struct storage_users *users,
	const char *path, bool is_shared,
	bool (*counts)(const struct storage_use *use, const void *data), const void *data);

/*
 * Why the host may have a use that is not in its list, or NULL. An unreadable image is such a
 * reason only if `counts` is NULL or accepts the image's user. Call it after the search for uses.
 */
const char *storage_find_doubt(const struct storage_host *host,
	bool (*counts)(const struct storage_user *user, const void *data), const void *data);

/*
 * Warns once about each VM of the cluster that `counts` accepts and whose uses no host knows,
 * because its definition or one of its images is missing. Call it after the search for uses.
 */
void storage_report_unknown(const struct storage_users *users, const char *subject,
	bool (*counts)(const struct storage_user *user, const void *data), const void *data);

/* The uname of this host, under which it is asked. That needs no cluster. */
const char *storage_this_host(void);

/* True if writing to one of the paths changes the other on this host. */
bool storage_overlaps(const char *one, const char *other);

/* A cluster resource whose definition the caller has read itself. */
struct storage_vm {
	const char *resource;
	const struct vm_definition *definition;
};

/*
 * A list of only these VMs on this host, whose name is `self` and whose DRBD configuration is
 * `drbd` (or NULL). The headers of their raw disks are not examined.
 */
struct storage_host *storage_read_vms(
	const struct storage_vm vms[], int count, const char *self, const xmlDoc *drbd);

/* What a VM with this libvirt XML would use on this host. */
const struct storage_user *storage_read_definition(const char *text);

#endif
