/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Queries and checks the hosts of a join. */
#ifndef RELEVO_JOIN_HOSTS_H
#define RELEVO_JOIN_HOSTS_H

#include "cli/common.h"
#include "verbs/join/join_context.h"

/* Queries all hosts, and refuses a host that cannot be part of this cluster. */
enum exit_code join_read_hosts(struct join *join);

/* True if the host has this address, or if the address is a host name. */
bool join_has_address(const struct join_host *host, const char *address);

/* Finds the joining host's address in the same network as this host's address `own`. */
bool join_find_peer_address(const struct join *join, const char *own, char ret[256]);

/* The URI by which other hosts reach this host's libvirt. */
const char *join_tls_uri(const struct join_host *host);

/* True if corosync.conf is missing, or has only loopback addresses like the distribution's file. */
bool join_is_default_conf(const char *conf);

#endif
