// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * forecast: what becomes of each service if a site fails: first what pacemaker would do, by the
 * graph of its transition, then what it cannot know: the data on the other side. Whether the rest
 * has quorum is judged as corosync does.
 */
#include "cluster/forecast.h"

#include <errno.h>
#include <libxml/tree.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/key_table.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cluster/cluster_state.h"
#include "cluster/fencing_time.h"
#include "cluster/history.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"
#include "cluster/votes.h"

#define ID_MAX 1000000

/*
 * The graph of a transition: what pacemaker would do, and what each action waits for. A synapse has
 * one action, and the actions that it waits for as its inputs.
 */
struct action {
	const xmlNode *synapse, *xml;
	long duration; /* ms; -1: not known */
	long end;      /* ms after the begin; -1: not computed yet, -2: being computed */
};

struct graph {
	long count; /* one more than the highest id */
	struct action *actions;
	struct key_table *by_resource; /* the ids of resource actions */
	node_set fenced;               /* the nodes that would be fenced */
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

/* True for the primitive, and for a numbered copy of it. */
static bool is_of(const xmlNode *action, const char *primitive)
{
	const char *id = resource_of(action);
	size_t length = strlen(primitive);

	return strncmp(id, primitive, length) == 0 && (!id[length] || id[length] == ':');
}

static long find_duration(const xmlNode *action, const xmlNode *cib)
{
	const char *operation = xml_get(action, "operation");

	/* What begins to recur is not waited for. */
	if (!xml_named(action, "rsc_op") || strcmp(operation, "monitor") == 0)
		return 0;
	return history_duration(cib, xml_get(action, "on_node"), resource_of(action), operation);
}

/* An action of a clone instance, NAME:N, is also found by NAME. */
static void index_actions(struct graph *graph)
{
	graph->by_resource = key_table_new((int)graph->count);
	for (int id = 0; id < graph->count; id++) {
		const char *name = resource_of(graph->actions[id].xml);

		if (!xml_named(graph->actions[id].xml, "rsc_op"))
			continue;
		for (const char *end = strchr(name, ':'); end; end = strchr(end + 1, ':'))
			key_table_add_prefix(graph->by_resource, name, (size_t)(end - name), id);
		key_table_add(graph->by_resource, name, id);
	}
}

/* Reads a <transition_graph>; durations are those in the CIB. NULL: no memory. */
static struct graph *graph_read(const xmlNode *graph, const xmlNode *cib)
{
	struct graph *ret = calloc(1, sizeof(*ret));

	xml_each (one, graph, "synapse")
		if (ret && id_of(action_of(one)) >= ret->count)
			ret->count = id_of(action_of(one)) + 1;
	if (ret)
		ret->actions = calloc((size_t)ret->count + 1, sizeof(*ret->actions));
	if (!ret || !ret->actions) {
		free(ret);
		return NULL;
	}
	xml_each (one, graph, "synapse") {
		const xmlNode *action = action_of(one);

		if (id_of(action) >= 0)
			ret->actions[id_of(action)] = (struct action){
				.synapse = one,
				.xml = action,
				.duration = find_duration(action, cib),
				.end = -1,
			};
	}
	index_actions(ret);
	return ret;
}

static void graph_free(struct graph *graph)
{
	if (!graph)
		return;
	key_table_free(graph->by_resource);
	free(graph->actions);
	free(graph);
}

/* The node of an action, if it is one of these operations. */
static node_set node_of(
	const xmlNode *action, const struct cluster_state *picture, const char *const operations[])
{
	int node = -1;

	for (; *operations && node < 0; operations++)
		if (xml_is(action, "operation", *operations))
			node = cluster_node_number(picture, xml_get(action, "on_node"));
	return node < 0 ? 0 : 1ULL << node;
}

/* The nodes that would be fenced. */
static node_set graph_fenced(const struct graph *graph, const struct cluster_state *picture)
{
	static const char *const fencing[] = { "stonith", NULL };
	node_set fenced = 0;

	for (long id = 0; id < graph->count; id++)
		if (graph->actions[id].xml)
			fenced |= node_of(graph->actions[id].xml, picture, fencing);
	return fenced;
}

/*
 * Where the primitive runs, or with `promoted` has that role, when all is done that would be; `now`
 * is where it does before.
 */
static node_set graph_places(const struct graph *graph, const struct cluster_state *picture,
	const char *primitive, bool promoted, node_set now)
{
	static const char *const start[] = { "start", "migrate_from", NULL };
	static const char *const stop[] = { "stop", NULL };
	static const char *const promote[] = { "promote", NULL };
	static const char *const demote[] = { "demote", "stop", NULL };
	node_set begun = 0, ended = graph->fenced;

	key_table_each (id, graph->by_resource, primitive, graph->count) {
		const xmlNode *action = graph->actions[id].xml;

		if (!xml_named(action, "rsc_op") || !is_of(action, primitive))
			continue;
		begun |= node_of(action, picture, promoted ? promote : start);
		ended |= node_of(action, picture, promoted ? demote : stop);
	}
	/* Where both happen it is a restart. */
	return (now & ~ended) | begun;
}

/* When an action has ended. One that is not in the graph has been done; a circle cannot be. */
static long find_end(struct graph *graph, long id)
{
	struct action *action = id >= 0 && id < graph->count ? &graph->actions[id] : NULL;
	long begin = 0;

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
	action->end = begin + (action->duration > 0 ? action->duration : 0);
	return action->end;
}

/*
 * Milliseconds from the begin until the primitive has been started or promoted on all nodes where
 * it will be; 0: it is nowhere. -1: how long that takes is not known.
 */
static long graph_served_after(struct graph *graph, const char *primitive)
{
	long last = 0;

	key_table_each (id, graph->by_resource, primitive, graph->count) {
		const struct action *action = &graph->actions[id];
		long end;

		if (!xml_named(action->xml, "rsc_op") ||
			strcmp(resource_of(action->xml), primitive) != 0 ||
			(!xml_is(action->xml, "operation", "start") &&
				!xml_is(action->xml, "operation", "migrate_from") &&
				!xml_is(action->xml, "operation", "promote")))
			continue;
		if (action->duration < 0)
			return -1;
		end = find_end(graph, id);
		if (end > last)
			last = end;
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
		if (forecast_fails(node, site, host) && count < VOTES_NODES)
			lost[count++] = atol(xml_get(node, "id"));
	return votes->total ? votes_suffice(votes, lost, count) : cluster_is_quorate(cib);
}

bool forecast_needs_person(const struct forecast_site *site, enum failure failure)
{
	return site->fenced_ms[failure] == FENCING_NEEDS_PERSON;
}

long forecast_downtime(const struct forecast_site *site, int service, enum failure failure)
{
	const struct forecast *one = &site->result[service];

	if (one->kind != FORECAST_MOVES || forecast_needs_person(site, failure))
		return -1;
	return site->fenced_ms[failure] + (one->ms > 0 ? one->ms : 0);
}

static node_set failing_nodes(const struct cluster_state *picture, const struct forecast_site *site)
{
	int host = site->host ? cluster_node_number(picture, site->host) : -1;

	return host < 0 ? cluster_site_nodes(picture, site->site) : 1ULL << host;
}

static int first_of(node_set set)
{
	return set ? __builtin_ctzll(set) : -1;
}

/* The time until the last part of a service serves. */
static long find_time(const struct cluster_service *service, struct graph *graph)
{
	long last = 0;

	cib_each_part (part, service->resource) {
		long served = graph_served_after(graph, xml_get(part, "id"));

		if (served < 0)
			return -1;
		if (served > last)
			last = served;
	}
	return last;
}

/* Looks for a mirror below the service whose copy on `node` is not good. */
static bool blame_mirror(const struct cluster_state *picture, const struct cluster_service *service,
	int node, struct forecast *ret)
{
	for (int i = 0; i < service->mirrors; i++) {
		const char *name = picture->mirror[service->mirror[i]].resource;
		const char *resync = replica_resync_progress(picture, service->mirror[i]);
		struct replica_state replica = replica_state(picture, service->mirror[i], node);

		if (!replica.blocks_failover)
			continue;
		ret->cause = CAUSE_MIRROR;
		ret->blamed = node;
		if (resync)
			snprintf(ret->reason, sizeof(ret->reason),
				"mirror %.60s on %.60s is %.*s synchronised", name,
				picture->node[node].name, (int)strcspn(resync, " "), resync);
		else
			snprintf(ret->reason, sizeof(ret->reason), "mirror %.60s on %.60s %.99s",
				name, picture->node[node].name, replica.problem);
		return true;
	}
	return false;
}

/* Looks for a mirror below the service whose data would be lost with these nodes. */
static bool loses_data(const struct cluster_state *picture, const struct cluster_service *service,
	node_set lost, struct forecast *ret)
{
	for (int i = 0; i < service->mirrors; i++) {
		int node = last_good_replica(picture, service->mirror[i]);

		if (node < 0 || !(lost >> node & 1))
			continue;
		ret->cause = CAUSE_MIRROR;
		ret->blamed = node;
		snprintf(ret->reason, sizeof(ret->reason), "%.60s's only good copy is on %.60s",
			picture->mirror[service->mirror[i]].resource, picture->node[node].name);
		return true;
	}
	return false;
}

/* A node that is left and could run a service, but for what an administrator has set; or -1. */
static int find_idle(const struct cluster_state *picture, node_set lost)
{
	for (int i = 0; i < picture->nodes; i++)
		if (!(lost >> i & 1) && (picture->node[i].state == NODE_STANDBY ||
						picture->node[i].state == NODE_MAINTENANCE))
			return i;
	return -1;
}

/* True if a node of the site would have to be fenced, and would not be. */
static bool is_unclean(const struct cluster_state *picture, const struct forecast_site *site,
	const struct graph *graph)
{
	node_set unfenced = failing_nodes(picture, site) & ~graph->fenced;

	for (int i = 0; picture->fencing && i < picture->nodes; i++) {
		enum node_state state = picture->node[i].state;

		if (unfenced >> i & 1 && state != NODE_OFF && state != NODE_JOINING)
			return true;
	}
	return false;
}

/* Where the service runs when all is done that pacemaker would do. */
static node_set find_places(const struct cluster_state *picture,
	const struct cluster_service *service, const struct graph *graph)
{
	bool promoted = service->promotable;
	node_set all = promoted ? 0 : ~0ULL;

	cib_each_part (part, service->resource) {
		const char *id = xml_get(part, "id");
		node_set places = graph_places(graph, picture, id, promoted,
			service_part_nodes(picture, service, id, promoted));

		all = promoted ? all | places : all & places;
	}
	return all;
}

__attribute__((format(printf, 3, 4))) static void blame(
	struct forecast *ret, enum forecast_cause cause, const char *format, ...)
{
	va_list args;

	ret->cause = cause;
	va_start(args, format);
	vsnprintf(ret->reason, sizeof(ret->reason), format, args);
	va_end(args);
}

/* Why pacemaker would start the service nowhere, the widest reason first. */
static void explain_end(const struct cluster_state *picture, const struct forecast_site *site,
	const struct cluster_service *service, const struct graph *graph, struct forecast *ret)
{
	node_set lost = failing_nodes(picture, site);
	enum node_state state;
	int idle;

	if (!site->quorate) {
		blame(ret, CAUSE_QUORUM, "no quorum without %.60s", site->site);
		return;
	}
	if (cib_is_true(cib_property(picture->cib, "maintenance-mode"))) {
		blame(ret, CAUSE_MAINTENANCE, "the cluster is in maintenance mode");
		return;
	}
	if (is_unclean(picture, site, graph)) {
		blame(ret, CAUSE_FENCING, "nothing can fence %.60s", site->site);
		return;
	}
	for (int i = 0; i < picture->nodes; i++)
		if (!(lost >> i & 1) && picture->node[i].state == NODE_ONLINE &&
			picture->node[i].runs && blame_mirror(picture, service, i, ret))
			return;
	idle = find_idle(picture, lost);
	if (idle < 0) {
		blame(ret, CAUSE_OTHER, "no other node may run it now");
		return;
	}
	ret->blamed = idle;
	state = picture->node[idle].state;
	blame(ret, state == NODE_STANDBY ? CAUSE_STANDBY : CAUSE_NODE_MAINTENANCE, "%.60s is in %s",
		picture->node[idle].name, node_state_name(state));
}

static bool is_whole(const struct cluster_state *picture, node_set lost)
{
	return picture->nodes > 0 && !(~lost & ~0ULL >> (CLUSTER_NODES_MAX - picture->nodes));
}

/* What carries the tickets of a site, and has no other place. */
static bool has_booth(const struct cluster_service *service)
{
	static const char *const booth[] = { "ocf:pacemaker:booth-site", NULL };

	cib_each_part (part, service->resource)
		if (cib_is_agent(part, booth))
			return true;
	return false;
}

static void make_one(const struct cluster_state *picture, const struct forecast_site *site,
	const struct cluster_service *service, struct graph *graph, struct forecast *ret)
{
	node_set lost = failing_nodes(picture, site);
	node_set arrived;

	*ret = (struct forecast){ .ms = -1 };
	if (is_whole(picture, lost) && has_booth(service))
		return;
	if (service->on && service->ticket && is_whole(picture, lost)) {
		ret->kind = FORECAST_LEAVES;
		snprintf(ret->reason, sizeof(ret->reason), "ticket %.200s", service->ticket);
		return;
	}
	if (!graph || !service->on)
		return;
	ret->on = find_places(picture, service, graph) & ~lost;
	arrived = ret->on & ~service->on;
	if (!ret->on) {
		ret->kind = FORECAST_ENDS;
		explain_end(picture, site, service, graph, ret);
	} else if (loses_data(picture, service, lost, ret)) {
		ret->kind = FORECAST_ENDS;
		ret->on = 0;
	} else if (service->on & ~lost & ret->on) {
		ret->kind = FORECAST_STAYS;
	} else if (blame_mirror(picture, service, first_of(arrived), ret)) {
		ret->kind = FORECAST_ENDS;
		ret->on = 0;
	} else {
		ret->kind = FORECAST_MOVES;
		ret->ms = find_time(service, graph);
	}
}

int forecast_make(const struct cluster_state *picture, struct forecast_site *site)
{
	struct graph *graph = site->graph ? graph_read(site->graph, picture->cib) : NULL;

	if (site->graph && !graph)
		return -ENOMEM;
	if (graph)
		graph->fenced = graph_fenced(graph, picture);
	for (int i = 0; i < picture->services; i++)
		make_one(picture, site, &picture->service[i], graph, &site->result[i]);
	graph_free(graph);
	return 0;
}
