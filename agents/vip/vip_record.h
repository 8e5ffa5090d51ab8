/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the agent saves of a virtual IP in its state file (state.h): "address", "link", "degraded"
 * and "since" while it has a problem, and what stop has to restore.
 */
#ifndef RELEVO_VIP_RECORD_H
#define RELEVO_VIP_RECORD_H

#include <stdbool.h>
#include <stddef.h>

#include "net/address.h"
#include "net/link.h"
#include "net/prefix.h"

/*
 * Reads the address and its prefix length from the state file `name`. 1; 0 if there is no file or
 * no address in it; -EBADMSG if the file cannot be read.
 */
int vip_record_address(const char *name, struct prefix *ret);

/*
 * Saves the address and its link, so that stop finds them without the parameters, and the current
 * problem (NULL: none). 1 if the problem is new and should be logged, 0 if not, or -errno.
 */
int vip_record_save(const char *name, const struct address *address, const struct link *link,
	const char *problem);

/*
 * Saves a value that stop needs (NULL: removes it). The keys are "loopback": start has "taken"
 * the address from lo, or "kept" it there; "node": the node's own address, which start has refused;
 * "labelled": start gave it a label; "part": the number of the instance's part of a shared address;
 * "namespace": "NAME INODE" of its network namespace. 0 or -errno.
 */
int vip_record_set(const char *name, const char *key, const char *value);

/* Copies a saved value; false if there is none. */
bool vip_record_get(const char *name, const char *key, char *value, size_t size);

#endif
