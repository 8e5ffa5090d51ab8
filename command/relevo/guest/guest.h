/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A VM and everything that belongs to it. Each command reads this again from LVM, DRBD's files, the
 * VM's definition and the CIB.
 */
#ifndef RELEVO_GUEST_H
#define RELEVO_GUEST_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "cluster/cluster_tools.h"
#include "drbd/drbd.h"
#include "remote/host_facts.h"
#include "remote/ssh.h"

/* LVM's tag of the volumes of a guest that is not whole yet: "relevo.g5". */
#define GUEST_TAG "relevo."
/* The end of that of one that goes with its guest, and of one that stays then. */
#define GUEST_GOING ".going"
#define GUEST_KEPT  ".kept"
#define GUEST_TAKEN ":taken" /* of one that was there before, and becomes half a mirror */
/* After the name of a disk: it is being added, or removed: "relevo.g5.vdb.comes". */
#define GUEST_COMES ".comes"
#define GUEST_GOES  ".goes"

/* A guest's file has this line until relevo add has done all. */
#define GUEST_UNFINISHED "<!-- unfinished: relevo add -->"

#define GUEST_DISKS    64
#define GUEST_REPLICAS 128
#define GUEST_MIRRORS  16

enum guest_place { GUEST_ON_MIRROR, GUEST_ON_VOLUME, GUEST_IN_FILE, GUEST_ELSEWHERE };

struct guest_disk {
	char name[32]; /* in the guest, "vda" */
	char path[512];
	enum guest_place place;
	char mirror[DRBD_NAME_MAX]; /* DRBD's resource, and the number of the volume in it */
	int number;
	bool cd;  /* or another disk that the guest only reads */
	bool own; /* one that was made for this guest: its seed */
};

/* One volume of a mirror on one host. */
struct drbd_replica {
	const struct host_facts *host;
	char mirror[DRBD_NAME_MAX];
	int number, minor;
	char backing[256],
		meta[256]; /* devices; "" for none, and for DRBD's data inside the disk */
	char file[256];    /* which has the resource there, and its line */
	int line;
};

struct guest {
	const char *name; /* as the caller says */
	char self[CLUSTER_NAME_MAX];
	xmlDoc *cib, *monitor;
	const xmlNode *primitive; /* NULL: the cluster has none of it */
	const char *id;           /* the primitive's, or the guest's name */
	char file[512], uri[128]; /* that describes it, and libvirt's */

	const char *hosts[PLAN_HOSTS]; /* that may run it; then others that run guests */
	struct host_facts facts[PLAN_HOSTS];
	char *reply[PLAN_HOSTS]; /* what they say of this guest and the others, in parts */
	int count, asked;        /* those that may run it, and all that were asked */
	const char *silent;      /* one of the others that has not answered, or NULL */
	char all[PLAN_HOSTS * CLUSTER_NAME_MAX]; /* "a b" */

	char on[CLUSTER_NAME_MAX]; /* where it runs, or "" */
	xmlDoc *xml;               /* its file; NULL: none is left */
	char *text;                /* the same as it stands */
	int source;                /* the host whose copy that is */
	char domain[256], uuid[37];
	struct guest_disk disk[GUEST_DISKS];
	char mirror[GUEST_MIRRORS][DRBD_NAME_MAX];
	struct drbd_replica replica[GUEST_REPLICAS];
	int disks, mirrors, replicas;
};

#endif
