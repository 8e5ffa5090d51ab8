/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The beginning of a subcommand whose plan concerns the whole cluster. */
#ifndef RELEVO_PLAN_CLUSTER_H
#define RELEVO_PLAN_CLUSTER_H

#include "cli/common.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/cluster_tools.h"
#include "cluster/resource_status.h"
#include "remote/plan.h"

/* Refuses a saved CIB, unless the plan is only printed. */
enum exit_code plan_refuse_saved_cib(void);

/*
 * Queries the cluster's state, without forecasts, and this node's name, and reports a failure. The
 * caller calls cluster_query_free() in any case.
 */
enum exit_code plan_query_cluster(struct cluster_query *ret);

/* The names of these nodes for a plan: "a b". */
const char *plan_host_list(const struct cluster_state *cluster, node_set nodes);

/* Refuses more than CLUSTER_HOSTS_MAX hosts. */
enum exit_code plan_check_hosts(int count);
enum exit_code plan_check_host_count(node_set nodes);

/*
 * A plan is made before it has its locks. Under the locks, these refuse it if the hosts'
 * corosync.conf is no longer `conf`, or if an XPath expression has another value than in `cib`.
 */
void plan_require_same_corosync_conf(struct plan *plan, const char *hosts, const char *conf);
void plan_require_same_values(struct plan *plan, const xmlNode *cib,
	const struct words *expressions, const char *difference);

/* The same if a node has started or stopped, or if the resources that it may run have changed. */
void plan_require_same_node(struct plan *plan, const xmlNode *cib, const char *node);

/* The commands that enable or disable fencing. `cib` is NULL for a cluster that is yet to start. */
struct commands plan_set_fencing(const xmlDoc *cib, bool is_enabled);

#endif
