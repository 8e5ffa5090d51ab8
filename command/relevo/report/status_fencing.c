// SPDX-License-Identifier: GPL-2.0-or-later
/* status_fencing: presents the answers of fence_forecast() for the failure of a single node. */
#include "report/status_fencing.h"

#include "base/json.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_forecast.h"
#include "cluster/cluster_state.h"
#include "cluster/node_status.h"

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
		report_problem(finder, node->name, "cannot be fenced: %s", answer.reason);
	}
}

void fencing_print_notes(const struct cluster_query *query, FILE *to)
{
	if (cluster_has_single_node(query->cluster.cib))
		fputs("(The cluster has one host, so nothing fails over.)\n", to);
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

	while ((device = fence_device_next(question->cib, device))) {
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
