// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * forecast: predicts what happens to each service if a site fails. The transition graph shows what
 * Pacemaker would do. The state of the surviving DRBD replicas, which Pacemaker does not know, is
 * checked afterwards. Quorum is computed as in Corosync.
 */
#include "cluster/forecast.h"

#include "base/xml_index.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/allow_list.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/history.h"
#include "cluster/host_health/host_fitness.h"
#include "cluster/local_firmware.h"
#include "cluster/memory_use.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"
#include "cluster/votes.h"

#define ID_MAX 1000000

/*
 * A transition graph lists the actions that Pacemaker would run. Each synapse has one action, and
 * as its inputs the actions that must complete first.
 */
struct action {
	const xmlNode *synapse;
	long end; /* ms since the start; -1: not computed yet, -2: being computed */
};

struct graph {
	const xmlNode *xml, *cib; /* the CIB has the durations */
	long count;               /* one more than the highest id */
	struct action *actions;
	node_set *places; /* of each service afterwards */
	node_set fenced;  /* the nodes that would be fenced */
};

static const xmlNode *action_of(const xmlNode *synapse)
{
	return xml_child(xml_child(synapse, "action_set"), NULL);
}

static long id_of(const xmlNode *action)
{
	long id = action ? atol(xml_get(action, "id")) : -1;

	return id < 0 || id > ID_MAX ? -1 : id;
}

static const char *resource_of(const xmlNode *action)
{
	return xml_get(xml_child(action, "primitive"), "id");
}

static long find_duration(const xmlNode *action, const xmlNode *cib)
{
	const char *operation = xml_get(action, "operation");

	/* Nothing waits for a recurring monitor. */
	if (!xml_named(action, "rsc_op") || strcmp(operation, "monitor") == 0)
		return 0;
	return history_duration(cib, xml_get(action, "on_node"), resource_of(action), operation);
}

/* An action of a clone instance, NAME:N, is also found by NAME. */
static void add_resource_names(struct xml_keys *keys, const xmlNode *synapse)
{
	xml_keys_add_prefixes(keys, resource_of(action_of(synapse)), ':');
}

static const struct xml_index by_resource = { .child_name = "synapse",
	.add_keys = add_resource_names };

/* Reads a <transition_graph>; durations are those in the CIB. */
static struct graph *graph_read(const xmlNode *graph, const xmlNode *cib)
{
	struct graph *ret = arena_alloc(sizeof(*ret));

	*ret = (struct graph){ .xml = graph, .cib = cib };
	xml_each (one, graph, "synapse")
		if (id_of(action_of(one)) >= ret->count)
			ret->count = id_of(action_of(one)) + 1;
	ret->actions = arena_alloc((size_t)ret->count * sizeof(*ret->actions));
	xml_each (one, graph, "synapse")
		if (id_of(action_of(one)) >= 0)
			ret->actions[id_of(action_of(one))] =
				(struct action){ .synapse = one, .end = -1 };
	return ret;
}

static void reduce_element(xmlNode *element)
{
	/* The scheduler calls unfencing "stonith" too. */
	if (xml_is(xml_child(element, "attributes"), "CRM_meta_stonith_action", "on"))
		xml_set(element, "operation", "unfence");
	for (xmlAttr *attribute = element->properties, *next; attribute; attribute = next) {
		const char *name = (const char *)attribute->name;
		bool is_action = xml_named(element->parent, "action_set");

		next = attribute->next;
		if (strcmp(name, "id") != 0 &&
			!(is_action && (!strcmp(name, "operation") || !strcmp(name, "on_node"))))
			xmlRemoveProp(attribute);
	}
	for (xmlNode *child = xml_child(element, NULL), *next; child; child = next) {
		next = xml_next(child, NULL);
		if (xml_named(child, "attributes"))
			xml_remove(child);
		else
			reduce_element(child);
	}
}

char *forecast_reduce_graph(const char *text, size_t size)
{
	xmlDoc *graph = xml_read_bare(text, size);
	char *reduced;

	if (!graph)
		return NULL;
	reduce_element(xmlDocGetRootElement(graph));
	reduced = xml_write(graph);
	xmlFreeDoc(graph);
	return reduced;
}

/* The node of an action, if it is one of these operations. */
static node_set node_of(
	const xmlNode *action, const struct cluster_state *cluster, const char *const operations[])
{
	int node = -1;

	for (; *operations && node < 0; operations++)
		if (xml_is(action, "operation", *operations))
			node = cluster_node_number(cluster, xml_get(action, "on_node"));
	return node_set_of(node);
}

/* The nodes that would be fenced. */
static node_set graph_fenced(const struct graph *graph, const struct cluster_state *cluster)
{
	static const char *const fencing[] = { "stonith", NULL };
	node_set fenced = { 0 };

	xml_each (synapse, graph->xml, "synapse")
		fenced = node_set_or(fenced, node_of(action_of(synapse), cluster, fencing));
	return fenced;
}

/*
 * Where the primitive runs, or with `promoted` is promoted, after the transition. `now` is where it
 * does so before.
 */
static node_set graph_final_nodes(const struct graph *graph, const struct cluster_state *cluster,
	const char *primitive, bool promoted, node_set now)
{
	static const char *const start[] = { "start", "migrate_from", NULL };
	static const char *const stop[] = { "stop", NULL };
	static const char *const promote[] = { "promote", NULL };
	static const char *const demote[] = { "demote", "stop", NULL };
	node_set begun = { 0 }, ended = graph->fenced;

	xml_each_candidate (synapse, &by_resource, graph->xml, primitive) {
		const xmlNode *action = action_of(synapse);

		if (!xml_named(action, "rsc_op") ||
			!history_is_instance(resource_of(action), primitive))
			continue;
		begun = node_set_or(begun, node_of(action, cluster, promoted ? promote : start));
		ended = node_set_or(ended, node_of(action, cluster, promoted ? demote : stop));
	}
	/* Where both happen it is a restart. */
	return node_set_or(node_set_minus(now, ended), begun);
}

/*
 * When an action completes. An action outside the graph is already complete, and a cycle is
 * ignored.
 */
static long find_end(struct graph *graph, long id)
{
	struct action *action = id >= 0 && id < graph->count ? &graph->actions[id] : NULL;
	long begin = 0, duration;

	if (!action || !action->synapse || action->end == -2)
		return 0;
	if (action->end >= 0)
		return action->end;
	action->end = -2;
	xml_each (trigger, xml_child(action->synapse, "inputs"), "trigger") {
		long end = find_end(graph, id_of(xml_child(trigger, NULL)));

		if (end > begin)
			begin = end;
	}
	duration = find_duration(action_of(action->synapse), graph->cib);
	action->end = begin + (duration > 0 ? duration : 0);
	return action->end;
}

/*
 * Milliseconds until each member of the service has been started or promoted on all its target
 * nodes; 0 if none has such an action, -1 if a duration is unknown.
 */
static long find_start_duration(const struct cluster_service *service, struct graph *graph)
{
	long last = 0;

	cib_each_part (part, service->resource)
		xml_each_candidate (synapse, &by_resource, graph->xml, xml_get(part, "id")) {
			const xmlNode *action = action_of(synapse);

			if (!xml_named(action, "rsc_op") ||
				!xml_is(part, "id", resource_of(action)) ||
				!history_is_start(action))
				continue;
			if (find_duration(action, graph->cib) < 0)
				return -1;
			if (find_end(graph, id_of(action)) > last)
				last = find_end(graph, id_of(action));
		}
	return last;
}

bool forecast_fails(const xmlNode *node, const char *site, const char *host)
{
	return strcmp(cib_site(node), site) == 0 && (!host || xml_is(node, "uname", host));
}

bool forecast_quorate(
	const xmlNode *cib, const struct votes *votes, const char *site, const char *host)
{
	long lost[VOTES_NODES];
	int count = 0;

	cib_each_node (node, cib)
		if (forecast_fails(node, site, host) &&
			votes_has_member(votes, atol(xml_get(node, "id"))) && count < votes->count)
			lost[count++] = atol(xml_get(node, "id"));
	return votes->total ? votes_suffice(votes, lost, count) : cluster_is_quorate(cib);
}

bool forecast_needs_person(const struct forecast_site *site, enum failure failure)
{
	return site->fenced_ms[failure] == FENCING_NEEDS_PERSON;
}

bool forecast_waits_for_person(const struct forecast_site *site, int service, enum failure failure)
{
	const struct forecast *one = &site->result[service];

	return (one->kind == FORECAST_MOVES || one->loses_replica) &&
	       forecast_needs_person(site, failure);
}

long forecast_downtime(const struct forecast_site *site, int service, enum failure failure)
{
	const struct forecast *one = &site->result[service];

	if (one->kind != FORECAST_MOVES || forecast_needs_person(site, failure))
		return -1;
	return site->fenced_ms[failure] + (one->ms > 0 ? one->ms : 0);
}

static node_set failing_nodes(const struct cluster_state *cluster, const struct forecast_site *site)
{
	int host = site->host ? cluster_node_number(cluster, site->host) : -1;

	return host < 0 ? cluster_site_nodes(cluster, site->site) : node_set_of(host);
}

__attribute__((format(printf, 3, 4))) static void set_cause(
	struct forecast *ret, enum forecast_cause cause, const char *format, ...)
{
	va_list args;

	ret->cause = cause;
	va_start(args, format);
	ret->reason = arena_vprintf(format, args);
	va_end(args);
}

/* Looks for a DRBD resource of the service whose replica on `node` blocks a failover. */
static bool find_blocking_replica(const struct cluster_state *cluster,
	const struct cluster_service *service, int node, struct forecast *ret)
{
	for (int i = 0; i < service->mirrors; i++) {
		const char *name = cluster->mirror[service->mirror[i]].resource;
		const char *resync = replica_resync_progress(cluster, service->mirror[i]);
		struct replica_state replica = replica_state(cluster, service->mirror[i], node);

		if (!replica.blocks_failover)
			continue;
		ret->blamed = node;
		if (resync)
			set_cause(ret, CAUSE_MIRROR, "the replica of %s on %s is %.*s synchronised",
				name, cluster->node[node].name, (int)strcspn(resync, " "), resync);
		else
			set_cause(ret, CAUSE_MIRROR, "the replica of %s on %s %s", name,
				cluster->node[node].name, replica.problem);
		return true;
	}
	return false;
}

/* Looks for a DRBD resource of the service whose only UpToDate replica is on a lost node. */
static bool loses_data(const struct cluster_state *cluster, const struct cluster_service *service,
	node_set lost, struct forecast *ret)
{
	for (int i = 0; i < service->mirrors; i++) {
		int node = last_good_replica(cluster, service->mirror[i]);

		if (node < 0 || !node_set_has(lost, node))
			continue;
		ret->blamed = node;
		set_cause(ret, CAUSE_MIRROR, "%s's only UpToDate replica is on %s",
			cluster->mirror[service->mirror[i]].resource, cluster->node[node].name);
		return true;
	}
	return false;
}

static bool has_replica_on(
	const struct cluster_state *cluster, const struct cluster_service *service, node_set nodes)
{
	for (int i = 0; i < service->mirrors; i++)
		if (node_set_overlaps(cluster_mirror_nodes(cluster, service->mirror[i]), nodes))
			return true;
	return false;
}

/* One of these nodes that is in standby or maintenance mode, or -1. */
static int find_unavailable_node(const struct cluster_state *cluster, node_set nodes)
{
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(nodes, i) && (cluster->node[i].state == NODE_STANDBY ||
						      cluster->node[i].state == NODE_MAINTENANCE))
			return i;
	return -1;
}

/* True if a node of the site would have to be fenced, and would not be. */
static bool is_unclean(const struct cluster_state *cluster, const struct forecast_site *site,
	const struct graph *graph)
{
	node_set unfenced = node_set_minus(failing_nodes(cluster, site), graph->fenced);

	for (int i = 0; cluster->fencing && i < cluster->nodes; i++) {
		enum node_state state = cluster->node[i].state;

		if (node_set_has(unfenced, i) && state != NODE_OFF && state != NODE_JOINING)
			return true;
	}
	return false;
}

/* Where the service runs after the transition. */
static node_set find_final_nodes(const struct cluster_state *cluster,
	const struct cluster_service *service, const struct graph *graph)
{
	bool promoted = service->promotable;
	node_set all = { 0 };
	bool is_first = true;

	cib_each_part (part, service->resource) {
		const char *id = xml_get(part, "id");
		node_set places = graph_final_nodes(graph, cluster, id, promoted,
			service_part_nodes(cluster, service, id, promoted));

		all = promoted || is_first ? node_set_or(all, places) : node_set_and(all, places);
		is_first = false;
	}
	return all;
}

static node_set *find_places(
	const struct cluster_state *cluster, const struct graph *graph, node_set lost)
{
	node_set *places = arena_alloc((size_t)cluster->services * sizeof(*places));

	for (int i = 0; i < cluster->services; i++)
		places[i] = node_set_minus(
			find_final_nodes(cluster, &cluster->service[i], graph), lost);
	return places;
}

node_set *forecast_places(const struct cluster_state *cluster, const xmlNode *graph, node_set lost)
{
	return find_places(cluster, &(struct graph){ .xml = graph }, lost);
}

static bool find_host_fault(const struct cluster_state *cluster,
	const struct cluster_service *service, int node, struct forecast *ret)
{
	const struct host_fault *fault =
		service_find_fault(&cluster->node[node].health.faults, service, false);

	if (!fault)
		return false;
	ret->blamed = node;
	set_cause(ret, CAUSE_HOST_FAULT, "on %s, %s", cluster->node[node].name, fault->text);
	return true;
}

/* False if at most quorum nodes survive. */
static bool has_surviving_host(const struct cluster_state *cluster, node_set lost)
{
	for (int i = 0; i < cluster->nodes; i++)
		if (!node_set_has(lost, i) &&
			(cluster->node[i].runs || cluster->node[i].memory >= 0))
			return true;
	return false;
}

static bool lacks_room(const struct cluster_state *cluster, const struct cluster_service *service,
	const struct graph *graph, node_set lost, struct forecast *ret)
{
	if (!memory_is_enforced(cluster->cib))
		return false;
	ret->missing = memory_missing(
		cluster, graph->places, service, memory_candidates(cluster, service, lost));
	if (!ret->missing)
		return false;
	ret->is_displaced = !node_set_overlaps(service->on, lost);
	set_cause(ret, CAUSE_MEMORY, "%s%s of memory is missing",
		ret->is_displaced ? "it would be stopped to make room for another VM, " : "",
		memory_format(ret->missing));
	return true;
}

/* With the default placement-strategy, Pacemaker starts a service on a host that is full. */
static void check_overcommit(const struct cluster_state *cluster,
	const struct cluster_service *service, const struct graph *graph, struct forecast *ret)
{
	int node = node_set_first(ret->on);
	long long room = service->memory ? memory_free(cluster, graph->places, node) : 0;

	if (room >= 0)
		return;
	ret->missing = -room;
	set_cause(ret, CAUSE_MEMORY, "%s would be overcommitted by %s of memory",
		cluster->node[node].name, memory_format(-room));
}

/* Then the service is not meant to be bound to its site. */
static bool is_banned_for_now(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	for (int i = 0; i < service->mirrors; i++)
		if (constraints_ban_for_now(cluster->mirror[service->mirror[i]].primitive))
			return true;
	return constraints_ban_for_now(service->resource);
}

/* True for a pool's VM whose zone has hosts at another site, which relevo join has not added. */
static bool has_pool_elsewhere(
	const struct cluster_state *cluster, const struct cluster_service *service, node_set lost)
{
	const xmlNode *own =
		cib_node_by_name(cluster->cib, cluster->node[node_set_first(service->on)].name);

	if (!allow_list_is_pool(allow_list_find(service->resource)))
		return false;
	for (int i = 0; i < cluster->nodes; i++) {
		const xmlNode *node = cib_node_by_name(cluster->cib, cluster->node[i].name);

		if (!node_set_has(lost, i) && cib_memory(node) >= 0 &&
			cib_is_in_zone(node, cib_zone(own)))
			return true;
	}
	return false;
}

/* Finds why Pacemaker would start the service nowhere. Cluster-wide causes come first. */
static void explain_outage(const struct cluster_state *cluster, const struct forecast_site *site,
	const struct cluster_service *service, const struct graph *graph, struct forecast *ret)
{
	node_set lost = failing_nodes(cluster, site);
	node_set allowed = service_allowed_nodes(cluster, service);
	node_set others = node_set_minus(allowed, lost);
	enum node_state state;
	int idle;

	if (service->local_host && node_set_overlaps(service->on, lost)) {
		set_cause(ret, CAUSE_LOCAL, "it has no failover, its disks are on %s alone",
			service->local_host);
		return;
	}
	if (node_set_count(allowed) > 1 && !node_set_any(others) &&
		has_surviving_host(cluster, lost) && !is_banned_for_now(cluster, service) &&
		!has_pool_elsewhere(cluster, service, lost)) {
		set_cause(ret, CAUSE_SITE, "it may run only at site %s", site->site);
		return;
	}
	if (!site->quorate) {
		set_cause(ret, CAUSE_QUORUM, "no quorum without %s", site->site);
		return;
	}
	if (cib_is_true(cib_property(cluster->cib, "maintenance-mode"))) {
		set_cause(ret, CAUSE_MAINTENANCE, "the cluster is in maintenance mode");
		return;
	}
	if (is_unclean(cluster, site, graph)) {
		set_cause(ret, CAUSE_FENCING, "nothing can fence %s", site->site);
		return;
	}
	for (int i = 0; i < cluster->nodes; i++)
		if (!node_set_has(lost, i) && cluster->node[i].state == NODE_ONLINE &&
			cluster->node[i].runs && service_may_have_replicas(cluster, service, i) &&
			find_blocking_replica(cluster, service, i, ret))
			return;
	if (lacks_room(cluster, service, graph, lost, ret))
		return;
	idle = find_unavailable_node(cluster, others);
	if (idle < 0) {
		const char *limit = memory_find_other_limit(
			cluster, graph->places, service, memory_candidates(cluster, service, lost));

		if (limit)
			set_cause(ret, CAUSE_UTILIZATION,
				"no node has enough of the utilization %s left", limit);
		else
			set_cause(ret, CAUSE_OTHER, "no other node may run it now");
		return;
	}
	ret->blamed = idle;
	state = cluster->node[idle].state;
	set_cause(ret, state == NODE_STANDBY ? CAUSE_STANDBY : CAUSE_NODE_MAINTENANCE,
		"%s is in %s", cluster->node[idle].name, node_state_name(state));
}

/* True for the booth daemon of a site, which cannot run anywhere else. */
static bool has_booth(const struct cluster_service *service)
{
	static const char *const booth[] = { "ocf:pacemaker:booth-site", NULL };

	cib_each_part (part, service->resource)
		if (cib_is_agent(part, booth))
			return true;
	return false;
}

static void forecast_service(const struct cluster_state *cluster, const struct forecast_site *site,
	const struct cluster_service *service, struct graph *graph, struct forecast *ret)
{
	node_set lost = failing_nodes(cluster, site);
	bool loses_cluster = cluster->nodes > 0 && node_set_count(lost) == cluster->nodes;
	node_set remaining, arrived;

	*ret = (struct forecast){ .ms = -1, .reason = "" };
	if (loses_cluster && has_booth(service))
		return;
	if (node_set_any(service->on) && service->ticket && loses_cluster) {
		ret->kind = FORECAST_LEAVES;
		ret->reason = arena_printf("ticket %s", service->ticket);
		return;
	}
	if (!graph || !node_set_any(service->on))
		return;
	ret->on = graph->places[service - cluster->service];
	/* A live migration does not survive the loss of either of its hosts. */
	remaining = !service->clone && node_set_overlaps(service->on, lost) ? (node_set){ 0 }
									    : service->on;
	arrived = node_set_minus(ret->on, remaining);
	if (!node_set_any(ret->on)) {
		ret->kind = FORECAST_ENDS;
		explain_outage(cluster, site, service, graph, ret);
	} else if (loses_data(cluster, service, lost, ret)) {
		ret->kind = FORECAST_ENDS;
	} else if (node_set_overlaps(remaining, ret->on)) {
		ret->kind = FORECAST_STAYS;
		ret->loses_replica = has_replica_on(cluster, service, lost);
	} else if (find_blocking_replica(cluster, service, node_set_first(arrived), ret) ||
		   find_host_fault(cluster, service, node_set_first(arrived), ret)) {
		ret->kind = FORECAST_ENDS;
	} else if (service->firmware != LOCAL_FIRMWARE_NONE) {
		ret->kind = FORECAST_ENDS;
		set_cause(ret, CAUSE_FIRMWARE, "%s", local_firmware_explain(service->firmware));
	} else {
		ret->kind = FORECAST_MOVES;
		ret->ms = find_start_duration(service, graph);
		check_overcommit(cluster, service, graph, ret);
	}
	if (ret->kind == FORECAST_ENDS)
		ret->on = (node_set){ 0 };
}

void forecast_make(const struct cluster_state *cluster, struct forecast_site *site)
{
	struct graph *graph = site->graph ? graph_read(site->graph, cluster->cib) : NULL;

	if (graph) {
		graph->fenced = graph_fenced(graph, cluster);
		graph->places = find_places(cluster, graph, failing_nodes(cluster, site));
	}
	for (int i = 0; i < cluster->services; i++)
		forecast_service(cluster, site, &cluster->service[i], graph, &site->result[i]);
}
