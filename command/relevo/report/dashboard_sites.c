// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * dashboard_sites: prints a card for each site with its nodes, its services and its failure
 * forecast, the DRBD resources between the sites, and the quorum nodes. dashboard.js draws a
 * failure from data attributes: each card's number, and each service's failover target.
 */
#include "report/dashboard_sites.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cluster/activities/activity.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/forecast.h"
#include "cluster/memory_use.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"
#include "cluster/votes.h"
#include "report/html.h"
#include "report/status_backends.h"
#include "report/status_format.h"
#include "report/status_memory.h"

#define COMPACT_THRESHOLD 40 /* above this many services, a site shows only their names */
#define HEALTHY_SHOWN     10 /* healthy DRBD resources that are named */

/* True for a site that only provides votes: no service runs or may run there. */
static bool is_quorum_site(const struct cluster_state *cluster, const char *site)
{
	node_set nodes = cluster_site_nodes(cluster, site);

	for (int i = 0; i < cluster->nodes; i++)
		for (int j = 0; node_set_has(nodes, i) && j < cluster->services; j++)
			if (cluster->node[i].runs || cluster->node[i].memory >= 0 ||
				!constraints_forbid(
					cluster->service[j].resource, cluster->node[i].name))
				return false;
	return cluster->services > 0;
}

/* True if `relevo drain` has drained the node. */
static bool is_drained(const struct cluster_state *cluster, const char *node)
{
	for (const struct drained_resource *one = activities_drained(cluster->cib->doc); one;
		one = one->next)
		if (strcmp(one->node, node) == 0)
			return true;
	return false;
}

static void print_memory(const struct cluster_state *cluster, int node, FILE *to)
{
	const char *used, *left;

	if (!status_node_memory(cluster, node, &used, &left))
		return;
	html_printf(to, " <small class=\"memory\">Memory: %s used, %s free</small>", used, left);
	if (!memory_is_known(cluster, node))
		return;
	html_printf(to, "<progress class=\"%s\" max=\"%d\" value=\"%d\"></progress>",
		memory_free(cluster, NULL, node) < 0 ? "over" : "within",
		(int)cluster->node[node].memory, (int)memory_used(cluster, NULL, node));
}

static void print_node(const struct cluster_state *cluster, const struct cluster_node *node,
	long long now, FILE *to)
{
	static const struct {
		const char *mood, *sign, *words;
	} states[] = {
		[NODE_ONLINE] = { "well", "\u2714", "online" },
		[NODE_STANDBY] = { "care", "\u25b2", "on standby" },
		[NODE_MAINTENANCE] = { "care", "\u25b2", "in maintenance" },
		[NODE_JOINING] = { "care", "\u25b2", "joins the cluster" },
		[NODE_OFF] = { "down", "\u2716", "off" },
		[NODE_LOST] = { "down", "\u2716", "LOST, may still run, waits to be fenced" },
	};
	bool drained = is_drained(cluster, node->name);
	bool hidden = node->state == NODE_LOST && !cluster->quorate;
	int style = drained && node->state == NODE_ONLINE ? NODE_STANDBY : (int)node->state;

	html_printf(to, "<li class=\"%s\"><span>%s</span> <b>%s</b> %s%s", states[style].mood,
		states[style].sign, node->name,
		hidden ? "unreachable from here, may still run" : states[node->state].words,
		drained ? ", drained" : "");
	if (node->is_spare)
		html_printf(to, ", spare");
	if (node->fenced)
		html_printf(to, ", fenced %s ago", format_age(now - node->fenced));
	print_memory(cluster, (int)(node - cluster->node), to);
	html_printf(to, "</li>\n");
}

static void print_nodes(
	const struct cluster_state *cluster, node_set nodes, long long now, FILE *to)
{
	html_printf(to, "<ul class=\"nodes\">\n");
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(nodes, i))
			print_node(cluster, &cluster->node[i], now, to);
	html_printf(to, "</ul>\n");
}

/* True if nobody knows whether what was on these nodes still runs there. */
static bool are_lost(const struct cluster_state *cluster, node_set nodes)
{
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(nodes, i) && cluster->node[i].state != NODE_LOST)
			return false;
	return node_set_any(nodes);
}

/* Prints a running service; with `many`, only its name unless it has a problem. */
static void print_service(const struct cluster_state *cluster,
	const struct cluster_service *service, node_set nodes, bool many, long long now, FILE *to)
{
	node_set here = node_set_and(service->on, nodes);
	bool lost = are_lost(cluster, here), cares = node_set_overlaps(service->degraded, nodes);
	const char *mirror;
	bool is_redundant = status_mirror(cluster, service, &mirror);

	html_printf(to, "<li class=\"%s\"><b>%s%s</b>",
		lost                         ? "down"
		: cares || !service->managed ? "care"
					     : "runs",
		lost    ? "? "
		: cares ? "\u25b2 "
			: "",
		service->name);
	if (!many || lost || cares) {
		html_printf(to, " <small>%s", service_kind_name(service));
		if (node_set_count(nodes) > 1)
			html_printf(to, " on %s", status_node_list(cluster, here));
		if (lost)
			html_printf(to, ", state unknown");
		else if (service->since)
			html_printf(to, ", %s", format_age(now - service->since));
		if (!lost && !is_redundant)
			html_printf(to, ", DRBD %s", mirror);
		if (!service->managed)
			html_printf(to, ", unmanaged");
		html_printf(to, "</small>");
	}
	html_printf(to, "</li>\n");
}

static void print_services(
	const struct cluster_state *cluster, node_set nodes, long long now, FILE *to)
{
	int count = 0;
	bool many;

	for (int i = 0; i < cluster->services; i++)
		count += node_set_overlaps(cluster->service[i].on, nodes) &&
			 !cluster->service[i].is_below;
	if (!count) {
		html_printf(to, "<p class=\"empty\">Nothing runs here.</p>\n");
		return;
	}
	many = count > COMPACT_THRESHOLD || status_is_pool(cluster);
	html_printf(to, "<ul class=\"services%s\">\n", many ? " many" : "");
	for (int i = 0; i < cluster->services; i++)
		if (node_set_overlaps(cluster->service[i].on, nodes) &&
			!cluster->service[i].is_below)
			print_service(cluster, &cluster->service[i], nodes, many, now, to);
	html_printf(to, "</ul>\n");
}

/* Forecasts */

/* The effect of a site's failure on the services that it affects. */
struct outcome {
	int moves, ends, leaves, stays;
	int overcommits; /* of those that move */
	node_set to;     /* where they move */
	long ms;         /* from the fencing until the last one that moves has started */
	bool untimed;    /* the duration of a start is not known */
};

static bool is_affected(
	const struct cluster_query *query, const struct forecast_site *site, int service)
{
	const struct cluster_service *one = &query->cluster.service[service];

	return !query->cluster.service[service].is_below &&
	       (node_set_overlaps(one->on, cluster_site_nodes(&query->cluster, site->site)) ||
		       site->result[service].kind == FORECAST_ENDS);
}

static struct outcome count_outcome(
	const struct cluster_query *query, const struct forecast_site *site)
{
	struct outcome all = { 0 };

	for (int i = 0; i < query->cluster.services; i++) {
		const struct forecast *one = &site->result[i];

		if (!is_affected(query, site, i))
			continue;
		all.moves += one->kind == FORECAST_MOVES;
		all.ends += one->kind == FORECAST_ENDS;
		all.overcommits += one->kind == FORECAST_MOVES && one->cause == CAUSE_MEMORY;
		all.leaves += one->kind == FORECAST_LEAVES;
		all.stays += one->kind == FORECAST_STAYS;
		if (one->kind == FORECAST_MOVES)
			all.to = node_set_or(all.to, one->on);
		all.untimed |= one->kind == FORECAST_MOVES && one->ms < 0;
		if (one->kind == FORECAST_MOVES && one->ms > all.ms)
			all.ms = one->ms;
	}
	return all;
}

/* The numbers of the cards to which a service would move, for dashboard.js. */
static void print_targets(const struct cluster_state *cluster, node_set nodes, FILE *to)
{
	html_printf(to, " data-to=\"");
	for (int i = 0; i < cluster->sites; i++)
		if (node_set_overlaps(nodes, cluster_site_nodes(cluster, cluster->site[i])))
			html_printf(to, "%d ", i);
	html_printf(to, "\"");
}

static void print_forecast(const struct cluster_state *cluster, const struct forecast_site *site,
	int service, FILE *to)
{
	const struct forecast *one = &site->result[service];
	const char *name = cluster->service[service].name;
	long ms = forecast_downtime(site, service, FAILURE_HOST);
	const char *nodes = status_node_list(cluster, one->on), *time = "";

	if (ms >= 0)
		time = arena_printf(" in %ld%s s", ms / 1000 + 1, one->ms < 0 ? "+" : "");
	if (one->kind == FORECAST_ENDS)
		html_printf(to, "<li class=\"ends\"><b>%s</b> \u2716 would not run: %s</li>\n",
			name, one->reason);
	else if (one->kind == FORECAST_LEAVES)
		html_printf(to, "<li class=\"moves\"><b>%s</b> goes with its %s</li>\n", name,
			one->reason);
	else if (one->kind == FORECAST_STAYS)
		html_printf(to, "<li><b>%s</b> keeps running on %s</li>\n", name, nodes);
	else if (one->kind == FORECAST_MOVES) {
		html_printf(to, "<li class=\"moves\" data-in=\"%s\"", time);
		print_targets(cluster, one->on, to);
		html_printf(to, "><b>%s</b> \u2192 %s%s%s%s</li>\n", name, nodes, time,
			*one->reason ? ", but " : "", one->reason);
	}
}

static void print_downtime(
	const struct forecast_site *site, const struct outcome *all, enum failure failure, FILE *to)
{
	html_printf(to, " within %d%s\u00a0s",
		(int)((site->fenced_ms[failure] + all->ms) / 1000 + 1), all->untimed ? "+" : "");
}

/* The summary assumes that the fence devices answer. This line assumes that they do not. */
static void print_site_loss(const struct cluster_query *query, const struct forecast_site *site,
	const struct outcome *all, FILE *to)
{
	html_printf(to, "<p class=\"advice\">If the whole site is lost, with its fence devices: ");
	if (forecast_needs_person(site, FAILURE_SITE)) {
		html_printf(to, "<strong>failover is manual.</strong> To change that, %s",
			fencing_watchdog_command(query->cluster.cib, query->corosync_conf));
	} else {
		html_printf(to, "automatic failover");
		print_downtime(site, all, FAILURE_SITE, to);
	}
	html_printf(to, "</p>\n");
}

static void print_summary(const struct cluster_state *cluster, const struct outcome *all,
	const struct forecast_site *site, FILE *to)
{
	bool lost = are_lost(cluster, cluster_site_nodes(cluster, site->site));
	bool waits = false;

	for (int i = 0; i < cluster->services && !lost; i++)
		waits |= forecast_waits_for_person(site, i, FAILURE_HOST);
	html_printf(to, "<summary>%s %s %s: ", lost ? "Once" : "If", site->site,
		lost ? "is fenced" : "fails now");
	if (all->ends)
		html_printf(to, "<strong>\u2716 %d would not run</strong>%s", all->ends,
			all->moves || all->leaves ? ", " : "");
	if (all->moves + all->leaves)
		html_printf(to, "%d move%s", all->moves + all->leaves,
			all->moves + all->leaves == 1 ? "s" : "");
	if (node_set_count(all->to) == 1)
		html_printf(to, " to %s", status_node_list(cluster, all->to));
	if (all->moves && !lost && !forecast_needs_person(site, FAILURE_HOST))
		print_downtime(site, all, FAILURE_HOST, to);
	if (all->overcommits)
		html_printf(to, ", <strong>%d without enough memory</strong>", all->overcommits);
	if (!all->ends && !all->moves && !all->leaves)
		html_printf(to, "%s", waits ? "everything continues" : "everything keeps running");
	if (waits)
		html_printf(to, ", <strong>but only after a manual confirmation</strong>");
	html_printf(to, "</summary>\n");
}

/* The worst first. */
static void print_what_if(const struct cluster_query *query, int number, FILE *to)
{
	static const enum forecast_kind order[] = { FORECAST_ENDS, FORECAST_MOVES, FORECAST_LEAVES,
		FORECAST_STAYS };
	const char *name = query->cluster.site[number];
	const struct forecast_site *site = cluster_query_site(query, name);
	struct outcome all;

	if (!site || !query->cluster.quorate)
		return;
	all = count_outcome(query, site);
	if (site->unanswered || !(all.moves + all.ends + all.leaves + all.stays))
		return;
	html_printf(to, "<details class=\"if\" id=\"if-%d\" name=\"if\">\n", number);
	print_summary(&query->cluster, &all, site, to);
	html_printf(to, "<ul>\n");
	for (size_t i = 0; i < ARRAY_SIZE(order); i++)
		for (int j = 0; j < query->cluster.services; j++)
			if (site->result[j].kind == order[i] && is_affected(query, site, j))
				print_forecast(&query->cluster, site, j, to);
	html_printf(to, "</ul>\n");
	if (all.moves)
		html_printf(to, "<p class=\"advice\">%s.</p>\n", status_seconds_note(query));
	html_printf(to, "</details>\n");
	if (all.moves && status_has_sites(&query->cluster) &&
		!are_lost(&query->cluster, cluster_site_nodes(&query->cluster, name)))
		print_site_loss(query, site, &all, to);
}

/* The zone of all nodes of a site; NULL if they differ. */
static const char *find_site_zone(const struct cluster_state *cluster, const char *site)
{
	const char *zone = NULL;

	for (int i = 0; i < cluster->nodes; i++) {
		if (strcmp(cluster->node[i].site, site) != 0)
			continue;
		if (zone && strcmp(zone, cluster->node[i].zone) != 0)
			return NULL;
		zone = cluster->node[i].zone;
	}
	return zone;
}

static void print_zone(const char *element, const char *zone, FILE *to)
{
	html_printf(to, "<%s class=\"zone\">%s%s</%s>\n", element, *zone ? "Zone " : "No zone",
		zone, element);
}

/* Prints each host of a site with its services, under a heading where the zone is not `zone`. */
static void print_hosts(const struct cluster_state *cluster, node_set nodes, const char *zone,
	long long now, FILE *to)
{
	int order[CLUSTER_NODES_MAX];

	status_order_nodes(cluster, order);
	for (int i = 0; i < cluster->nodes; i++) {
		if (!node_set_has(nodes, order[i]))
			continue;
		if (!zone || strcmp(zone, cluster->node[order[i]].zone) != 0) {
			zone = cluster->node[order[i]].zone;
			print_zone("h4", zone, to);
		}
		print_nodes(cluster, node_set_of(order[i]), now, to);
		print_services(cluster, node_set_of(order[i]), now, to);
	}
	html_printf(to, "<ul class=\"services many arrivals\"></ul>\n");
}

static void print_site(const struct cluster_query *query, int number, long long now, FILE *to)
{
	const struct cluster_state *cluster = &query->cluster;
	const char *site = cluster->site[number];
	node_set nodes = cluster_site_nodes(cluster, site);
	bool up = node_set_overlaps(nodes, cluster_members(cluster));

	html_printf(to, "<section class=\"site%s\" id=\"site-%d\">\n<h3>%s %s</h3>\n",
		up ? "" : " off", number, status_has_sites(cluster) ? "Site" : "Host", site);
	if (status_is_pool(cluster)) {
		print_hosts(cluster, nodes, find_site_zone(cluster, site), now, to);
	} else {
		print_nodes(cluster, nodes, now, to);
		print_services(cluster, nodes, now, to);
	}
	print_what_if(query, number, to);
	html_printf(to, "</section>\n");
}

/* Between the sites */

/* Prints a degraded DRBD resource: its resync progress, or the problem of each replica. */
static void print_mirror(
	const struct cluster_state *cluster, int mirror, const char *state, FILE *to)
{
	const struct cluster_service *own = &cluster->service[cluster->mirror[mirror].service];
	const char *resync = replica_resync_progress(cluster, mirror);

	html_printf(to, "<li class=\"%s\"><b>%s</b> ", resync ? "care" : "down",
		cluster->mirror[mirror].resource);
	if (resync)
		html_printf(to, "\u21bb %s", resync);
	else
		html_printf(to, "\u2716 %s", state);
	if (resync)
		fprintf(to, "<progress max=\"100\" value=\"%.1f\"></progress>", atof(resync));
	for (int i = 0; i < cluster->nodes; i++) {
		struct replica_state replica;

		if (!node_set_has(service_nodes(own), i))
			continue;
		replica = replica_state(cluster, mirror, i);
		if (replica.blocks_failover)
			html_printf(
				to, "<small>%s %s</small>", cluster->node[i].name, replica.problem);
	}
	html_printf(to, "</li>\n");
}

/* Healthy DRBD resources get a line each, up to a limit. */
static void print_mirrors(const struct cluster_state *cluster, FILE *to)
{
	int good = 0;

	if (!cluster->mirrors)
		return;
	html_printf(to, "<section class=\"mirrors\">\n<h3>DRBD resources</h3>\n<ul>\n");
	for (int i = 0; i < cluster->mirrors; i++) {
		const char *state;

		if (!status_mirror(cluster, &cluster->service[cluster->mirror[i].service], &state))
			print_mirror(cluster, i, state, to);
		else if (good++ < HEALTHY_SHOWN)
			html_printf(to, "<li class=\"well\"><b>%s</b> \u21c4 UpToDate</li>\n",
				cluster->mirror[i].resource);
	}
	if (good > HEALTHY_SHOWN)
		html_printf(to, "<li class=\"well\">\u21c4 %d more are UpToDate</li>\n",
			good - HEALTHY_SHOWN);
	html_printf(to, "</ul>\n</section>\n");
}

static void print_balanced(const struct balanced *one, FILE *to)
{
	const char *addresses = balanced_format_addresses(one), *down = balanced_format_down(one);
	const char *mood = "runs";

	if (balanced_has_no_backend_up(one))
		mood = "down";
	else if (!balanced_is_known(one))
		mood = "rests";
	else if (*down)
		mood = "care";
	html_printf(to, "<li class=\"%s\"><b>%s</b> <small>%s%sbackends up: %s%s%s</small></li>\n",
		mood, one->name, addresses, *addresses ? ", " : "", balanced_format_count(one),
		*down ? "; down: " : "", down);
}

static void print_balancers(const struct cluster_query *query, FILE *to)
{
	int count = 0;

	for (struct balanced one = { 0 }; balanced_next(query, &one);) {
		if (!one.balancer || (!one.is_served && !query->backend_reports))
			continue;
		if (count++ == 0)
			html_printf(to,
				"<section class=\"balancers\">\n<h3>Load balancers</h3>\n<ul class=\"services\">\n");
		print_balanced(&one, to);
	}
	if (count)
		html_printf(to, "</ul>\n</section>\n");
}

/* Prints the quorum nodes, and whether the cluster has quorum. */
static void print_votes(const struct cluster_query *query, long long now, FILE *to)
{
	const struct cluster_state *cluster = &query->cluster;
	const struct votes *votes = &query->votes;
	int of_nodes = 0;

	html_printf(to, "<section class=\"votes\">\n");
	for (int i = 0; i < cluster->sites; i++)
		if (is_quorum_site(cluster, cluster->site[i])) {
			html_printf(to, "<h3>Quorum node</h3>\n");
			print_nodes(
				cluster, cluster_site_nodes(cluster, cluster->site[i]), now, to);
		}
	for (int i = 0; i < votes->count; i++)
		of_nodes += votes->node[i].votes;
	if (votes->total)
		html_printf(to, "<p>%d vote%s here%s, %d are a quorum.</p>\n", votes->total,
			votes->total == 1 ? "" : "s",
			votes->total > of_nodes ? ", with that of the quorum device" : "",
			votes->quorum);
	else
		html_printf(
			to, "<p>This partition has %squorum.</p>\n", cluster->quorate ? "" : "NO ");
	html_printf(to, "</section>\n");
}

/* Prints the services that run nowhere, whether failed or disabled. */
static void print_inactive(const struct cluster_state *cluster, FILE *to)
{
	int count = 0;

	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *one = &cluster->service[i];
		bool down = one->wanted && !one->away && !service_waits_for_host(cluster, one);
		const char *place;

		if (node_set_any(one->on) || cluster->service[i].is_below)
			continue;
		if (count++ == 0)
			html_printf(to,
				"<section class=\"nowhere\">\n<h3>Runs nowhere</h3>\n<ul class=\"services\">\n");
		place = status_place(cluster, one);
		html_printf(to, "<li class=\"%s\"><b>%s%s</b> <small>%s%s%s</small></li>\n",
			down ? "down" : "rests", down ? "\u2716 " : "", one->name,
			service_kind_name(one), *place == '(' ? " " : "",
			*place == '(' ? place : "");
	}
	if (count)
		html_printf(to, "</ul>\n</section>\n");
}

/* The DRBD resources are shown between the first two sites. */
static void print_pair(const struct cluster_query *query, long long now, FILE *to)
{
	const struct cluster_state *cluster = &query->cluster;
	int cards = 0;

	for (int i = 0; i < cluster->sites; i++)
		if (!is_quorum_site(cluster, cluster->site[i])) {
			print_site(query, i, now, to);
			if (++cards == 1)
				print_mirrors(cluster, to);
		}
}

/* Sites that lie within one zone are grouped under its heading. Any other has its zones inside. */
static void print_pool(const struct cluster_query *query, long long now, FILE *to)
{
	const struct cluster_state *cluster = &query->cluster;
	bool is_shown[CLUSTER_NODES_MAX] = { 0 };
	int order[CLUSTER_NODES_MAX];
	const char *heading = "";

	for (int i = 0; i < cluster->sites; i++) {
		is_shown[i] = is_quorum_site(cluster, cluster->site[i]);
		if (is_shown[i] || find_site_zone(cluster, cluster->site[i]))
			continue;
		print_site(query, i, now, to);
		is_shown[i] = true;
	}
	status_order_nodes(cluster, order);
	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[order[i]];
		int site = 0;

		while (strcmp(cluster->site[site], node->site) != 0)
			site++;
		if (is_shown[site])
			continue;
		if (strcmp(heading, node->zone) != 0)
			print_zone("h3", node->zone, to);
		heading = node->zone;
		print_site(query, site, now, to);
		is_shown[site] = true;
	}
	print_mirrors(cluster, to);
}

void dashboard_print_sites(const struct cluster_query *query, long long now, FILE *to)
{
	bool is_pool = status_is_pool(&query->cluster);

	html_printf(to, "<h2>What runs where</h2>\n");
	print_inactive(&query->cluster, to);
	html_printf(to, "<div class=\"sites%s\">\n", is_pool ? " pool" : "");
	if (is_pool)
		print_pool(query, now, to);
	else
		print_pair(query, now, to);
	html_printf(to, "</div>\n");
	if (!status_has_sites(&query->cluster) && status_site_loss_needs_person(query))
		html_printf(to, "<p class=\"advice\">%s</p>\n", status_manual_failover_note(query));
	print_balancers(query, to);
	print_votes(query, now, to);
}
