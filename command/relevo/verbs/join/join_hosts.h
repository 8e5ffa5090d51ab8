/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Queries and checks the hosts of a join. */
#ifndef RELEVO_JOIN_HOSTS_H
#define RELEVO_JOIN_HOSTS_H

#include <stdbool.h>

#include "base/deadline.h"
#include "cli/message.h"
#include "verbs/join/join_context.h"

/* Asks all hosts what they are. Refuses what cannot be a part of this cluster. */
enum exit_code join_read_hosts(struct join *join, const struct deadline *deadline);

/* True if the host has this address, or if that is a name. */
bool join_has_address(const struct join_host *host, const char *address);

/* The address of the one that comes, in the network of one that this host has; false: none. */
bool join_find_peer(const struct join *join, const char *own, char ret[256]);

#endif
