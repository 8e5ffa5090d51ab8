// SPDX-License-Identifier: GPL-2.0-or-later
/* down_reason: causes in the whole cluster come first, and then what stands in each host's way. */
#include "report/down_reason.h"

#include "cluster/constraints.h"
#include "cluster/history.h"
#include "cluster/host_health/host_fitness.h"
#include "cluster/memory_use.h"
#include "health/resource_problems.h"

#define REASONS_SHOWN 3

/* Why a single host does not run the service. The last one that occurs decides the remedy. */
enum obstacle { OBSTACLE_NONE, OBSTACLE_BAN, OBSTACLE_ABSENT, OBSTACLE_FAULT, OBSTACLE_FAILURE };

/* A service that must start first and does not run, or NULL. */
static const struct cluster_service *find_awaited(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	for (int i = 0; i < service->mirrors; i++) {
		const struct cluster_service *mirror =
			&cluster->service[cluster->mirror[service->mirror[i]].service];

		if (mirror != service && !node_set_any(service_nodes(mirror)))
			return mirror;
	}
	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *other = &cluster->service[i];

		if (other != service && !node_set_any(other->on) &&
			constraints_need(service->resource, other->resource))
			return other;
	}
	return NULL;
}

static const char *describe_awaited(const struct cluster_service *awaited)
{
	if (awaited->drbd >= 0)
		return arena_printf("its DRBD resource '%.100s' is %s", awaited->name,
			awaited->wanted ? "not up" : "stopped");
	return arena_printf("it needs '%.100s', which %s", awaited->name,
		awaited->wanted ? "does not run" : "is stopped");
}

static const char *explain_awaited(struct finder *finder, const struct cluster_service *awaited)
{
	if (awaited->wanted)
		set_advice(finder, "This shows why that one does not run.", "relevo", "status",
			awaited->name, NULL);
	else
		set_advice(finder, "This starts it, and then the services that depend on it.",
			"relevo", "start", awaited->name, NULL);
	return describe_awaited(awaited);
}

static const char *find_cluster_cause(struct finder *finder, const struct cluster_service *service)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	if (cib_is_true(cib_property(cluster->cib, "stop-all-resources"))) {
		set_advice(finder, "This lets the cluster start its services again.",
			"crm_attribute", "--name", "stop-all-resources", "--delete", NULL);
		return "the cluster option stop-all-resources is set";
	}
	if (!service->managed)
		return "it is unmanaged";
	for (int i = 0; i < cluster->nodes && cluster->fencing; i++)
		if (cluster->node[i].state == NODE_LOST && cluster->node[i].is_host)
			return arena_printf(
				"it waits until %.100s is fenced", cluster->node[i].name);
	return NULL;
}

const xmlNode *service_find_failure(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *host, const char *action)
{
	const xmlNode *state = history_node(cluster->cib, host), *failure = NULL;

	while ((failure = history_next_failure(state, failure)))
		if (cib_has(service->resource, xml_get(failure->parent, "id")) &&
			(!action || xml_is(failure, "operation", action)))
			break;
	return failure;
}

/* Adds a text to `reasons`, unless the service is not meant to run on the node. */
static enum obstacle check_host(const struct cluster_state *cluster,
	const struct cluster_service *service, const struct cluster_node *node,
	struct words *reasons)
{
	const struct host_fault *fault = service_find_fault(&node->health.faults, service, false);
	const xmlNode *failure;

	if (constraints_forbid(service->resource, node->name))
		return OBSTACLE_BAN;
	if (node->state != NODE_ONLINE) {
		bool is_idle = node->state == NODE_STANDBY || node->state == NODE_MAINTENANCE;

		words_add(reasons, arena_printf("%.64s is %s%s", node->name, is_idle ? "in " : "",
					   node_state_name(node->state)));
		return OBSTACLE_ABSENT;
	}
	failure = service_find_failure(cluster, service, node->name, NULL);
	if (failure) {
		words_add(reasons, arena_printf("its %.20s failed on %.64s (%.160s)",
					   xml_get(failure, "operation"), node->name,
					   explain_failure(failure)));
		return OBSTACLE_FAILURE;
	}
	if (fault)
		words_add(reasons, arena_printf("on %.64s, %.160s", node->name, fault->text));
	return fault ? OBSTACLE_FAULT : OBSTACLE_NONE;
}

/* The location constraints that keep the service off some node. */
static const char *list_bans(const struct cluster_service *service)
{
	struct words ids = { 0 };

	constraints_each (location, service->resource, "rsc_location")
		if (constraints_location_selects(location, service->resource) &&
			(*xml_get(location, "score") == '-' ||
				*xml_get(xml_child(location, "rule"), "score") == '-'))
			words_add(&ids, arena_printf("%.64s", xml_get(location, "id")));
	return ids.count ? arena_printf(" (%s)", words_summarize(&ids, REASONS_SHOWN)) : "";
}

static const char *explain_hosts(struct finder *finder, const struct cluster_service *service)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	enum obstacle worst = OBSTACLE_NONE;
	struct words reasons = { 0 };
	bool has_free_host = false;

	for (int i = 0; i < cluster->nodes; i++) {
		enum obstacle obstacle = check_host(cluster, service, &cluster->node[i], &reasons);

		worst = obstacle > worst ? obstacle : worst;
		has_free_host |= obstacle == OBSTACLE_NONE;
	}
	if (worst == OBSTACLE_FAILURE) {
		set_advice(finder, "After the cause is fixed, this starts it again.", "relevo",
			"start", service->name, NULL);
	} else if (has_free_host) {
		set_advice(finder,
			"If it does not start within a minute, this shows each host's score.",
			"crm_simulate", "--live-check", "--show-scores", NULL);
		return "the cluster has not started it yet";
	} else if (worst == OBSTACLE_BAN) {
		set_advice(finder,
			"Remove a ban, or give it a host with relevo change. This lists its constraints.",
			"crm_resource", "--constraints", "--resource", service->name, NULL);
		return arena_printf("constraints keep it off every host%s", list_bans(service));
	} else {
		set_advice(finder, "It starts when one of its hosts is back in service.", NULL);
	}
	return words_summarize(&reasons, REASONS_SHOWN);
}

const char *down_reason_find(struct finder *finder, const struct cluster_service *service)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	const struct cluster_service *awaited = find_awaited(cluster, service);
	const char *reason, *limit;

	if (!cluster->quorate && !cluster_ignores_quorum(cluster->cib)) {
		set_advice(finder, "It may run on the unreachable nodes.", NULL);
		return awaited ? describe_awaited(awaited) : "this partition has no quorum";
	}
	if (awaited)
		return explain_awaited(finder, awaited);
	reason = find_cluster_cause(finder, service);
	if (reason)
		return reason;
	limit = memory_is_enforced(cluster->cib)
			? memory_find_other_limit(cluster, NULL, service,
				  memory_candidates(cluster, service, (node_set){ 0 }))
			: NULL;
	if (!limit)
		return explain_hosts(finder, service);
	set_advice(finder, "Stop or shrink a VM, or raise that attribute of a host.", NULL);
	return arena_printf("no host has enough of the utilization %.60s left", limit);
}
