/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Creates a DRBD resource on two hosts. */
#ifndef RELEVO_DRBD_CREATE_H
#define RELEVO_DRBD_CREATE_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "cli/message.h"
#include "guest/guest.h"
#include "remote/plan.h"
#include "remote/shell.h"

/* A DRBD resource to create on two of a VM's hosts. */
struct new_drbd {
	const char *name;    /* of the resource, and of its volumes NAME and NAME.md */
	const char *group;   /* the volume group; NULL: that of other resources, or the only one */
	const char *like;    /* resources from which to copy the options; NULL: any */
	const char *adopted; /* an existing backing volume on the first host, or NULL */
	const char *tag_suffix; /* of the volumes' tag during creation, ".vdb.comes"; or NULL */
	bool zeroed;            /* fill both volumes with zeroes, so that the replicas are equal */
	long long size;         /* bytes */
	int host[2];            /* indexes into the VM's hosts */
	int minor, port;        /* unused on both hosts */
	const xmlNode *model;   /* an existing <resource> of these hosts, or NULL */
	char address[2][64];
};

/*
 * Fills in the remaining fields. Refuses a name that either host already uses, and a volume group
 * without enough free space. Leftovers of an interrupted run (GUEST_TAG) are ignored, because
 * drbd_remove_unfinished() removes them.
 */
enum exit_code drbd_allocate(struct new_drbd *mirror, const struct guest *guest);

/*
 * Plans the volumes, the configuration file and the connection. The initial sync is skipped, so
 * both replicas are UpToDate although their data differs. The volumes keep their LVM tag until
 * drbd_plan_finish().
 */
void drbd_plan_create(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror);

/* Plans a full resync of this host's replica, which runs while the peer's replica is in use. */
void drbd_plan_sync(struct plan *plan, const struct new_drbd *mirror, const char *host);
void drbd_plan_finish(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror);

/* Commands that remove whatever exists of an unfinished resource on a host. */
struct commands drbd_remove_unfinished(const struct guest *guest, const struct new_drbd *mirror);

#endif
