/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The hosts of a service: which they are, and what they have of it. */
#ifndef RELEVO_SERVICE_HOSTS_H
#define RELEVO_SERVICE_HOSTS_H

#include "balancing/service_context.h"
#include "cli/common.h"

/* The hosts in the service's allow list, in the CIB's order. */
struct words service_present_hosts(const struct service *service);

/*
 * Sets `hosts`: those that the user has named, or else the directors of the service's zone, or else
 * its VM hosts. Those that are not online go to `absent` instead.
 */
enum exit_code service_choose_hosts(struct service *service);

/* An absent host, if `hosts` differs from the allow list only by such hosts; or NULL. */
const char *service_find_missing_host(const struct service *service);

/* The nodes with these names, in the CIB's order. A name that is no longer a node's is skipped. */
struct words service_select_nodes(const xmlNode *cib, const struct words *names);

/* The hosts that have the value of host number `first`, as "a b"; NULL if an earlier one has it. */
const char *service_group_hosts(const struct words *hosts, const struct words *values, int first);

/* The cluster's nodes that may have files of the service. */
struct words service_holders(const struct service *service);

/* Sets `host`: it queries these hosts, and after them the other holders that are online. */
enum exit_code service_query_hosts(struct service *service, const struct words *hosts);

/* The address of each of `hosts` in the cluster's own network. */
enum exit_code service_find_peers(const struct service *service, struct words *ret);

/* The first address that a backend's name has on a host, or NULL. */
const char *service_host_lookup(const struct service_host *host, const char *name);

#endif
