/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A VM and everything that belongs to it. Each command reads this again from LVM, DRBD's files, the
 * VM's definition and the CIB. The arena owns everything to which a guest points.
 */
#ifndef RELEVO_GUEST_H
#define RELEVO_GUEST_H

#include "cli/common.h"
#include "cluster/cluster_tools.h"
#include "cluster/node_set.h"
#include "drbd/drbd.h"
#include "remote/host_facts.h"
#include "remote/ssh.h"

/* The prefix of a VM's LVM tags. The plain tag, "relevo.g5", marks a volume of an unfinished VM. */
#define GUEST_TAG "relevo."
/* Suffixes during `relevo remove`, for volumes that are removed and for those that are kept. */
#define GUEST_TAG_REMOVING ".going"
#define GUEST_TAG_KEPT     ".kept"
#define GUEST_TAG_ADOPTED  ":taken" /* an existing volume that becomes a replica */
/* Suffixes after the name of a disk that is being added or removed: "relevo.g5.vdb.comes". */
#define GUEST_TAG_ADDING_DISK   ".comes"
#define GUEST_TAG_REMOVING_DISK ".goes"

/* The VM's definition contains this line until `relevo add` has finished. */
#define GUEST_UNFINISHED "<!-- unfinished: relevo add -->"

#define GUEST_DISKS    64
#define GUEST_REPLICAS 128
#define GUEST_MIRRORS  16

enum guest_place { GUEST_ON_MIRROR, GUEST_ON_VOLUME, GUEST_IN_FILE, GUEST_ELSEWHERE };

struct guest_disk {
	char name[32]; /* the target device, "vda" */
	char path[512];
	enum guest_place place;
	char mirror[DRBD_NAME_MAX]; /* the DRBD resource; `number` is the volume in it */
	int number;
	bool read_only; /* a CD, a floppy, or a disk with <readonly/> */
	bool own;       /* the cloud-init seed that was made for this VM */
};

/* One volume of a DRBD resource on one host. */
struct drbd_replica {
	const struct host_facts *host;
	const char *mirror;
	int number, minor;
	const char *backing, *meta; /* devices; "" if diskless, or for internal metadata */
	const char *file;           /* the resource's configuration file; it begins at `line` */
	int line;
};

struct guest {
	const char *name; /* as the user gave it */
	const char *self;
	xmlDoc *cib, *monitor;
	const xmlNode *primitive; /* NULL if the VM is not in the CIB */
	const char *id;           /* the primitive's id, or else the VM's name */
	const char *file, *uri;   /* the path of the definition, and libvirt's URI */

	/* The at most PLAN_HOSTS that may run this VM; then other VM hosts, also remote nodes. */
	const char *hosts[PLAN_HOSTS + CLUSTER_NODES_MAX];
	struct host_facts facts[PLAN_HOSTS];
	const char *
		reply[PLAN_HOSTS + CLUSTER_NODES_MAX]; /* each host's reply to relevo_guest_facts */
	const char
		*silence[PLAN_HOSTS + CLUSTER_NODES_MAX]; /* why a host has not answered, or NULL */
	struct storage_users *users; /* what the replies say of other VMs, once someone has asked */
	int count, queried;          /* hosts that may run this VM, and all that were queried */
	const char *unreachable;     /* another VM host that did not answer, or NULL */
	const char *missing;         /* one that guest_read_online() has left out, or NULL */
	const char *all;             /* the hosts that may run this VM, "a b" */

	char on[CLUSTER_NAME_MAX]; /* the host that runs the VM, or "" */
	xmlDoc *xml;               /* the definition; NULL if no host has it */
	const char *text;          /* the definition as text */
	int source;                /* the host from which the definition was read */
	char domain[256], uuid[37];
	struct guest_disk disk[GUEST_DISKS];
	char mirror[GUEST_MIRRORS][DRBD_NAME_MAX];
	struct drbd_replica replica[GUEST_REPLICAS];
	int disks, mirrors, replicas;
	bool too_large; /* not all of them fit */
};

/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is a declared name */
#define guest_each_disk(item, vm)                                                                  \
	for (const struct guest_disk *item = (vm)->disk; item < (vm)->disk + (vm)->disks; item++)
#define guest_each_replica(item, vm)                                                               \
	for (const struct drbd_replica *item = (vm)->replica;                                      \
		item < (vm)->replica + (vm)->replicas; item++)
/* The LVM volumes of one host. */
#define guest_each_volume(item, facts)                                                             \
	for (const struct host_volume *item = (facts)->volume;                                     \
		item && item < (facts)->volume + (facts)->volumes; item++)
/* NOLINTEND(bugprone-macro-parentheses) */

#endif
