/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What `relevo status` says about memory: the figures of the hosts, and the problems. */
#ifndef RELEVO_STATUS_MEMORY_H
#define RELEVO_STATUS_MEMORY_H

#include <stdbool.h>

#include "cluster/cluster_state.h"
#include "cluster/forecast.h"
#include "health/problem.h"

/* A node's used and free memory, rounded, such as "-2 GiB", or "?" if one of its VMs has no figure.
 * False if the node has none. */
bool status_node_memory(const struct cluster_state *cluster, int node, const char **ret_used,
	const char **ret_free);

/* Reports a node whose VMs need more memory than it has. */
void find_overcommitted_node(struct finder *finder, int node);

/* Reports the running VMs without a figure, if one of their hosts has one. */
void find_uncounted_guests(struct finder *finder);

/* Reports a service that does not run because no host has room. False if that is not the cause. */
bool find_unplaced_service(struct finder *finder, const struct cluster_service *service);

/* Reports the services that would lack memory after the failure of a site or a host. */
void find_memory_shortfalls(struct finder *finder, const struct forecast_site *site);

#endif
