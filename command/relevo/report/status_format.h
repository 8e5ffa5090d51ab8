/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The texts that `relevo status` and the dashboard share. They are in the arena. */
#ifndef RELEVO_STATUS_FORMAT_H
#define RELEVO_STATUS_FORMAT_H

#include "cli/common.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/resource_status.h"

#define CELL 512 /* the most bytes that a cell of a table takes */

/* "a, b"; or "a, b and 7 more" if not all fit into `size` bytes. */
const char *status_nodes(const struct cluster_state *cluster, node_set set, size_t size);

/* The same for the size of a cell. */
const char *status_node_list(const struct cluster_state *cluster, node_set set);

/* True for more hosts than a pair and its quorum node. They are shown by zone, site and host. */
bool status_is_pool(const struct cluster_state *cluster);

/* The numbers of all nodes in the order in which they are shown. */
void status_order_nodes(const struct cluster_state *cluster, int ret[CLUSTER_NODES_MAX]);

/* Where a service runs, or why it does not. */
const char *status_place(
	const struct cluster_state *cluster, const struct cluster_service *service);

/*
 * Describes the DRBD resources below a service in a word or two; "" if it has none. Returns false
 * if they lack redundancy.
 */
bool status_mirror(const struct cluster_state *cluster, const struct cluster_service *service,
	const char **ret_text);

/* What would happen to a service after such a failure where it runs; "" if it runs nowhere. */
const char *status_describe_forecast(
	const struct cluster_query *query, int service, enum failure failure);

/* False for a pool whose hosts have no attribute "site". It is shown as hosts, not as sites. */
bool status_has_sites(const struct cluster_state *cluster);

/* True if some service would not fail over after the loss of its site and its fence devices. */
bool status_site_loss_needs_person(const struct cluster_query *query);

/* Says so, and how to change it. */
const char *status_manual_failover_note(const struct cluster_query *query);

/* True if some service may run only at one site, and would stop with it. */
bool status_has_site_bound_service(const struct cluster_query *query);

/* What the seconds of a forecast include, a sentence without its full stop. */
const char *status_seconds_note(const struct cluster_query *query);

/* Prints what is known without Pacemaker: Corosync's membership, and the VMs in ringd's list. */
void status_rest(struct cluster_query *query, const struct deadline *deadline, FILE *to);

#endif
