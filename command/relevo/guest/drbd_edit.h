/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes or removes a resource in the administrator's DRBD files. */
#ifndef RELEVO_DRBD_EDIT_H
#define RELEVO_DRBD_EDIT_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "guest/guest.h"
#include "remote/plan.h"

/*
 * The last line of a DRBD resource that begins in this line of a host's file; 0: the file has
 * nothing else; -1: it was not read.
 */
int guest_resource_end(const struct guest *guest, int host, const char *file, int line);

/* The line that takes a mirror out of DRBD, and of the file that has it on this host; or "". */
const char *remove_mirror_line(
	struct plan *plan, const struct guest *guest, int host, const char *mirror);

/* What the agents keep of a mirror in files, with a blank before each. */
const char *remove_mirror_states(struct plan *plan, const struct guest *guest, const char *mirror);

/*
 * DRBD 8.4 brings up no mirror with one host. So a half whose host has left stays in its file under
 * this name, at an address where nobody answers, until another host comes.
 */
#define DRBD_VACANT_HOST "relevo-vacant"

/*
 * The line that gives a mirror's half (<host> in drbdadm dump-xml) to another host in DRBD's file,
 * or to nobody (NULL for host and address). `tries`: it only fails if that cannot be done.
 */
const char *join_give_half(struct plan *plan, const xmlNode *replica, const char *host,
	const char *address, bool tries);

#endif
