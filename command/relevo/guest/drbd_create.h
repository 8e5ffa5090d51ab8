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

/* A mirror that is to be made, on two hosts of a guest. */
struct new_drbd {
	const char *name;  /* DRBD's resource and the volumes, NAME and NAME.md */
	const char *group; /* LVM's; NULL: that of the other mirrors, or the only one */
	const char *like;  /* mirrors, of which one has the options that it gets; NULL: any */
	const char
		*taken;   /* a volume of the first host, which is its half there; NULL: a new one */
	const char *mark; /* end of its volumes' tag while it is made, ".vdb.comes"; NULL: "" */
	bool empty;       /* all of it is zeroes at first, so that the halves are equal */
	long long size;   /* bytes */
	int host[2];      /* numbers of the guest's hosts */
	int minor, port;  /* free on both */
	const xmlNode *model; /* an existing mirror of these hosts, in dump-xml; or NULL */
	char address[2][64];
};

/*
 * Fills the rest in. Refuses what either host has already, and too little room. What an unfinished
 * call has left (GUEST_TAG) does not count: drbd_remove_unfinished() takes it away.
 */
enum exit_code drbd_allocate(struct new_drbd *mirror, const struct guest *guest);

/*
 * Adds what makes it: volumes, DRBD's file, and both halves connected, which are called equal and
 * are not. Its volumes keep LVM's tag until drbd_plan_finish().
 */
void drbd_plan_create(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror);

/* Adds what has this host's half become equal to the other one's, while that is in use. */
void drbd_plan_sync(struct plan *plan, const struct new_drbd *mirror, const char *host);
void drbd_plan_finish(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror);

/* Commands that remove whatever exists of an unfinished resource on a host. */
struct commands drbd_remove_unfinished(const struct guest *guest, const struct new_drbd *mirror);

#endif
