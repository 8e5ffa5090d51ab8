/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of `relevo add`, and the VM that it is creating. */
#ifndef RELEVO_ADD_CONTEXT_H
#define RELEVO_ADD_CONTEXT_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdlib.h>

#include "guest/drbd_create.h"
#include "guest/guest.h"
#include "net/prefix.h"
#include "remote/plan.h"
#include "remote/shell.h"

/* The options, as they are typed. */
struct add_options {
	const char *image, *iso, *from, *like, *key, *user_data;
	bool adopt;
	const char *home, *hosts, *group, *folder, *bridge, *system;
	long long size, memory; /* bytes; 0: as the image or the other guest has it */
	long vcpus;             /* 0: likewise */
	struct prefix address, gateway;
};
extern struct add_options add_options;

struct add {
	const char *name;
	struct guest guest;
	struct plan plan;
	struct new_drbd mirror;  /* unless it has a file in a folder */
	const char *disk;        /* "/dev/drbd5", "/srv/guests/g5.qcow2" */
	const char *home, *away; /* where it runs, and the other host */
	const char *other[64];   /* nodes of the cluster that do not have it */
	int others;
	const xmlNode *model; /* the guest whose options it has; NULL: those of the examples */
	long long memory;     /* bytes */
	long vcpus;
	char uuid[37], mac[18], bridge[64];
	char *text;         /* the guest's file */
	char *cluster;      /* what the cluster's configuration gets */
	const char *forget; /* the expression that finds all of that again */

	/* Of a guest that is taken over: its definition, its disk, and what it was before. */
	char *taken;
	const char *old_disk, *old_format;
	long long old_size;
	bool was_on, was_autostarted;
	struct commands close; /* close the tunnel to its disk, if there is one */
};

/* True if it is a guest that libvirt has already, here or elsewhere. */
bool add_is_taken(void);

#endif
