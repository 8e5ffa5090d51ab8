/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Changes or removes a resource in the administrator's DRBD files. */
#ifndef RELEVO_DRBD_EDIT_H
#define RELEVO_DRBD_EDIT_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "guest/guest.h"
#include "remote/shell.h"

/*
 * The last line of the DRBD resource that begins at `line` of a host's file. Returns 0 if the file
 * contains nothing else, and -1 if the file was not read.
 */
int drbd_resource_last_line(const struct guest *guest, int host, const char *file, int line);

/* Commands that take a resource down and remove it from a host's file, if that host has it. */
struct commands drbd_remove_resource(const struct guest *guest, int host, const char *resource);

/* The command that removes the agents' state files of a resource. */
struct commands drbd_remove_state(const struct guest *guest, const char *resource);

/*
 * DRBD 8.4 cannot bring up a resource with only one host. So the replica of a removed host stays in
 * the file under this name, with an unreachable address, until another host joins.
 */
#define DRBD_VACANT_HOST "relevo-vacant"

/*
 * Commands that give a replica (<host> in drbdadm dump-xml) to another host. With NULL for the
 * host and the address, the replica becomes vacant. A dry run only fails if the edit would.
 */
struct commands drbd_replace_peer(
	const xmlNode *peer, const char *host, const char *address, bool dry_run);

#endif
