// SPDX-License-Identifier: GPL-2.0-or-later
/* node_fencing: presents the answers of fence_forecast() for the failure of a single node. */
#include "health/node_fencing.h"

#include "base/json.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cib/fence_forecast.h"
#include "cib/fence_levels.h"
#include "cib/fence_outlet.h"
#include "cib/fence_state.h"
#include "cib/quorum_guard.h"
#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "cluster/fencing/watchdog_state.h"
#include "cluster/history.h"
#include "cluster/node_status.h"
#include "net/redfish.h"

/* A guest node is fenced by stopping its resource. */
static bool needs_fencing(const struct cluster_state *cluster, int node)
{
	return cluster->fencing && !*cluster->node[node].container;
}

static struct fence_scenario ask_about(const struct cluster_query *query, int node)
{
	return (struct fence_scenario){
		.cib = query->cluster.cib,
		.node = query->cluster.node[node].name,
		.failure = FAILURE_HOST,
		.facts = query->fencing.facts,
	};
}

static bool lacks_tiebreak(const struct cluster_query *query, const struct cluster_node *node)
{
	return query->process_groups && node->is_host && node->state != NODE_OFF &&
	       votes_has_member(&query->votes, node->id) &&
	       fence_runs_watchdog(query->cluster.cib, node->name) &&
	       !guard_runs_on(query->process_groups, node->id);
}

/* Another node may have the daemon of an older release, which joins no process group. */
static bool may_have_older_tiebreak(
	const struct cluster_query *query, const struct cluster_node *node)
{
	return node->id != query->local_id && !corosync_conf_has_qdevice(query->corosync_conf);
}

static void find_late_resets(struct finder *finder)
{
	const struct cluster_query *query = finder->query;
	const struct cluster_state *cluster = &query->cluster;
	struct cluster_timeouts right;
	long wait_s;

	if (!watchdog_needs_tiebreak(cluster->cib, query->corosync_conf))
		return;
	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[i];

		if (!lacks_tiebreak(query, node) || may_have_older_tiebreak(query, node))
			continue;
		set_advice(finder,
			"Upgrade relevo on that node if it is older, and run this there.",
			"systemctl", "restart", "relevo-tiebreak", NULL);
		report_problem(finder, PROBLEM_LATE_RESET, about_node(finder, node->name),
			"runs no current relevo-tiebreak: after a cut between two nodes, its services can run twice");
	}
	right = configured_timeouts(query->fencing.facts.watchdog_s, query->corosync_conf);
	wait_s = watchdog_find_short_wait(cluster->cib, &right);
	if (!wait_s)
		return;
	set_advice(finder, "This shows how to lengthen the wait.", "relevo", "doctor", NULL);
	report_problem(finder, PROBLEM_LATE_RESET, about_cluster(),
		"%s is %ld s, and an excluded node can need %ld s to reset itself: its services can run twice",
		cib_fencing_option(cluster->cib, CIB_FENCING_WATCHDOG_TIMEOUT), wait_s,
		right.wait_s);
}

static void print_tiebreak_notes(const struct cluster_query *query, FILE *to)
{
	if (!query->process_groups &&
		watchdog_needs_tiebreak(query->cluster.cib, query->corosync_conf))
		fputs("(Not checked: whether relevo-tiebreak runs. Corosync did not answer.)\n",
			to);
	for (int i = 0; i < query->cluster.nodes; i++) {
		const struct cluster_node *node = &query->cluster.node[i];

		if (lacks_tiebreak(query, node) && may_have_older_tiebreak(query, node))
			cli_print_line(to,
				"(relevo-tiebreak on %s is older or does not run, and watchdog fencing needs it. Run relevo doctor there.)",
				node->name);
	}
}

void fencing_find_problems(struct finder *finder)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	node_set hosts = node_set_and(cluster_hosts(cluster), cluster_members(cluster));

	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[i];
		const struct fence_scenario question = ask_about(finder->query, i);
		struct fence_prospect answer;

		/* Without another host there is no failover that fencing could hold up. */
		if (!needs_fencing(cluster, i) || node->state == NODE_OFF ||
			!node_set_any(node_set_minus(hosts, node_set_of(i))))
			continue;
		answer = fence_forecast(&question);
		if (answer.obstacle == FENCE_OBSTACLE_NONE)
			continue;
		set_advice(finder,
			"The cluster cannot recover safely from a failure of this node. This shows how to fix its fencing.",
			"relevo", "doctor", NULL);
		report_problem(finder, PROBLEM_UNFENCEABLE, about_node(finder, node->name),
			"cannot be fenced: %s", answer.reason);
	}
	find_late_resets(finder);
}

/* The key that a failed monitor of fence_bmc has seen in place of the pinned one, or NULL. */
static const char *find_changed_key(const xmlNode *cib, const xmlNode *device)
{
	char origin[REDFISH_ORIGIN_MAX], name[REDFISH_ORIGIN_MAX + 16];

	if (!fence_find_redfish_origin(device, origin))
		return NULL;
	redfish_key_attribute(origin, name);
	cib_each_node (node, cib) {
		const char *value = history_attribute(cib, xml_get(node, "uname"), name);
		const char *key =
			value ? redfish_changed_key(value, cib_parameter(device, "pinned_key"))
			      : NULL;

		if (key && fence_state_has_failed(device, node))
			return key;
	}
	return NULL;
}

void fencing_find_changed_keys(struct finder *finder)
{
	const xmlNode *cib = finder->query->cluster.cib, *device = NULL;

	while ((device = fence_device_next(cib, device))) {
		const char *id = xml_get(device, "id"), *key = find_changed_key(cib, device);

		if (!key)
			continue;
		set_advice(finder,
			"If the BMC has a new certificate, this accepts its key. After a new mainboard, run relevo join with --bmc instead. Otherwise another machine answers at its address.",
			"crm_resource", "--resource", id, "--set-parameter", "pinned_key",
			"--parameter-value", key, NULL);
		report_problem(finder, PROBLEM_BMC_KEY, about_resource(id),
			"cannot fence, because the key of its BMC has changed");
	}
}

void fencing_print_notes(const struct cluster_query *query, FILE *to)
{
	if (cluster_has_single_node(query->cluster.cib))
		fputs("(The cluster has one host, so nothing fails over.)\n", to);
	print_tiebreak_notes(query, to);
	for (int i = 0; i < query->cluster.nodes; i++) {
		const struct fence_scenario question = ask_about(query, i);

		if (needs_fencing(&query->cluster, i) && fence_forecast(&question).lacks_msgwait) {
			fputs("(Not checked: whether a poison pill works within the fencing timeout, which is assumed as its time. sbd's disks cannot be read here, or differ in their msgwait.)\n",
				to);
			return;
		}
	}
}

/* Each device that takes part, with the nodes that may use it. */
static json_t *devices_json(
	const struct fence_scenario *question, const struct fence_prospect *answer)
{
	json_t *devices = json_object();
	const xmlNode *device = NULL;

	while ((device = fence_device_next_for(question->cib, question->node, device))) {
		json_t *users = json_array();

		cib_each_node (node, question->cib)
			if (fence_forecast_uses(question, answer, device, node))
				json_array_append_new(users, json_text(xml_get(node, "uname")));
		if (json_array_size(users))
			json_object_set(devices, xml_get(device, "id"), users);
		json_decref(users);
	}
	return devices;
}

json_t *fencing_json(const struct cluster_query *query, int node)
{
	const struct fence_scenario question = ask_about(query, node);
	struct fence_prospect answer;
	bool is_possible;

	if (!needs_fencing(&query->cluster, node))
		return json_null();
	answer = fence_forecast(&question);
	is_possible = answer.obstacle == FENCE_OBSTACLE_NONE;
	return json_pack("{s:b, s:o, s:o, s:b, s:b, s:o}", "possible", is_possible, "reason",
		is_possible ? json_null() : json_text(answer.reason), "devices",
		devices_json(&question, &answer), "watchdog", answer.by_watchdog, "msgwait_unknown",
		answer.lacks_msgwait, "milliseconds",
		is_possible ? json_integer(answer.ms) : json_null());
}
