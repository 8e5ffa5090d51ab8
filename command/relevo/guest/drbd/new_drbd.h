/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A DRBD resource that is about to be created. */
#ifndef RELEVO_NEW_DRBD_H
#define RELEVO_NEW_DRBD_H

#include "cli/common.h"
#include "remote/host_facts.h"

/* A DRBD resource to create on two of a VM's hosts. */
struct new_drbd {
	const char *name;    /* of the resource */
	const char *volume;  /* its volumes are VOLUME and VOLUME.md; NULL: its name */
	const char *group;   /* the volume group; NULL: that of other resources, or the only one */
	const char *like;    /* resources from which to copy the options; NULL: any */
	const char *adopted; /* an existing backing volume on the first host, or NULL */
	const char *tag_suffix; /* of the volumes' tag during creation, ".vdb.comes"; or NULL */
	const struct new_drbd *previous; /* the one before it in the same plan, or NULL */
	bool has_leftovers;              /* of an interrupted run, which the plan removes first */
	long long size;                  /* bytes */
	int host[2];                     /* indexes into the VM's hosts */
	int minor, port;                 /* unused on both hosts, and on `others` */
	const xmlNode *model;            /* an existing <resource> of these hosts, or NULL */
	const char *address[2];          /* at which the two hosts reach each other */
	bool quote_names;                /* one of them is a keyword of drbd.conf */

	/* The names and DRBD configurations of the other VM hosts, to which a replica may move. */
	const struct host_facts *others;
	int other_count;

	/* A third host without a disk, if the model has one for its quorum. Needs DRBD 9. */
	struct {
		const char *node;                         /* NULL if there is none */
		const char *address[2], *host_address[2]; /* the ends of its link to each host */
		struct host_facts facts;
	} tiebreaker;
};

#endif
