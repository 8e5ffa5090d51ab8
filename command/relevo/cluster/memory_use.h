/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The memory that services use on their hosts, by the utilization host_memory, in MiB. `places` has
 * the nodes of each service after a transition; NULL stands for the present. Pure.
 */
#ifndef RELEVO_MEMORY_USE_H
#define RELEVO_MEMORY_USE_H

#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/node_set.h"

#define MEMORY_UNLIMITED (1LL << 30) /* Pacemaker keeps a utilization in an int */

/* False for the default placement-strategy, which starts a VM even if its host is full. */
bool memory_is_enforced(const xmlNode *cib);

/* What a host with this much memory has for VMs, unless the administrator sets a figure. */
long long memory_for_vms(long long total);

long long memory_used(const struct cluster_state *cluster, const node_set *places, int node);

/* The first VM in the service that has no figure, and so counts as 0; or NULL. */
const xmlNode *memory_find_uncounted(const struct cluster_service *service);

/* True if the node has a figure, and so has each VM that runs on it now. */
bool memory_is_known(const struct cluster_state *cluster, int node);

/*
 * Negative if the node is overcommitted. A node without a figure has no memory if that is enforced,
 * and otherwise MEMORY_UNLIMITED.
 */
long long memory_free(const struct cluster_state *cluster, const node_set *places, int node);

/* The online nodes, except `lost`, that may run the service and have its DRBD resources. */
node_set memory_candidates(
	const struct cluster_state *cluster, const struct cluster_service *service, node_set lost);

/* What the emptiest of these nodes lacks for a service that runs nowhere; 0 if it fits, or none. */
long long memory_missing(const struct cluster_state *cluster, const node_set *places,
	const struct cluster_service *service, node_set candidates);

/*
 * For a service that runs nowhere: a utilization attribute, such as cpu, of which the first of
 * these nodes has too little. NULL if one of them has enough of all.
 */
const char *memory_find_other_limit(const struct cluster_state *cluster, const node_set *places,
	const struct cluster_service *service, node_set candidates);

/* Formats MiB in the arena without rounding, such as "4 GiB" or "4100 MiB". */
const char *memory_format(long long mib);

#endif
