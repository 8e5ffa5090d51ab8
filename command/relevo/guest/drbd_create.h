/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Creates a DRBD resource on two hosts. */
#ifndef RELEVO_DRBD_CREATE_H
#define RELEVO_DRBD_CREATE_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "cli/message.h"
#include "guest/guest.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"

/* A DRBD resource to create on two of a VM's hosts. */
struct new_drbd {
	const char *name;    /* of the resource */
	const char *volume;  /* its volumes are VOLUME and VOLUME.md; NULL: its name */
	const char *group;   /* the volume group; NULL: that of other resources, or the only one */
	const char *like;    /* resources from which to copy the options; NULL: any */
	const char *adopted; /* an existing backing volume on the first host, or NULL */
	const char *tag_suffix; /* of the volumes' tag during creation, ".vdb.comes"; or NULL */
	bool has_leftovers;     /* of an interrupted run, which the plan removes first */
	long long size;         /* bytes */
	int host[2];            /* indexes into the VM's hosts */
	int minor, port;        /* unused on both hosts */
	const xmlNode *model;   /* an existing <resource> of these hosts, or NULL */
	const char *address[2]; /* at which the two hosts reach each other */
	bool quote_names;       /* one of them is a keyword of drbd.conf */

	/* A third host without a disk, if the model has one for its quorum. Needs DRBD 9. */
	struct {
		const char *node;                         /* NULL if there is none */
		const char *address[2], *host_address[2]; /* the ends of its link to each host */
		struct host_facts facts;
	} tiebreaker;
};

/*
 * Fills in the remaining fields. Refuses a name that either host already uses, and a volume group
 * without enough free space. Leftovers of an interrupted run (GUEST_TAG) are ignored, because
 * drbd_remove_unfinished() removes them.
 */
enum exit_code drbd_allocate(struct new_drbd *mirror, const struct guest *guest);

/*
 * Plans the volumes, the configuration file and the connection, and checks that drbdadm accepts the
 * file. New volumes are filled with zeroes, so the replicas are equal without a resync. The volumes
 * keep their LVM tag until drbd_plan_finish().
 */
void drbd_plan_create(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror);
void drbd_plan_finish(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror);

/* The hosts that get the resource, including the tiebreaker: "a b c". */
const char *drbd_all_hosts(const struct guest *guest, const struct new_drbd *mirror);

/*
 * Refuses two volume groups whose disks differ in their sector size. DRBD 8.4 presents the size of
 * the local disk, and a peer with larger sectors detaches its disk at the first smaller write.
 */
enum exit_code drbd_check_sectors(const struct host_facts *host, const char *group,
	const struct host_facts *other_host, const char *other_group);

/* Commands that remove whatever exists of an unfinished resource on a host. */
struct commands drbd_remove_unfinished(const struct guest *guest, const struct new_drbd *mirror);

#endif
