// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * dashboard_print_sites: a card for each site with its nodes and what runs there, what would move
 * where if it failed, the mirrors between the sites, and who only votes. What page.js needs to draw
 * such a failure is in attributes: a number for each card, and where a service would go.
 */
#include "report/dashboard_sites.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/constraints.h"
#include "cli/format.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/drain_state.h"
#include "cluster/fencing_time.h"
#include "cluster/forecast.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"
#include "cluster/votes.h"
#include "report/html.h"
#include "report/status_format.h"

#define MANY  40 /* services of a site, of which only the names are shown */
#define NAMES 10 /* mirrors that are well and named */

static const char *plural(int count)
{
	return count == 1 ? "" : "s";
}

/* True for a site that only votes: nothing runs there, and nothing may. */
static bool is_witness(const struct cluster_state *picture, const char *site)
{
	node_set nodes = cluster_site_nodes(picture, site);

	for (int i = 0; i < picture->nodes; i++)
		for (int j = 0; nodes >> i & 1 && j < picture->services; j++)
			if (picture->node[i].runs ||
				!constraints_forbid(
					picture->service[j].resource, picture->node[i].name))
				return false;
	return picture->services > 0;
}

/* True if `relevo drain` has emptied the node. */
static bool is_drained(const struct cluster_state *picture, const char *node)
{
	for (const xmlNode *one = drain_next_constraint(picture->cib->doc, NULL); one;
		one = drain_next_constraint(picture->cib->doc, one))
		if (xml_is(one, "node", node))
			return true;
	return false;
}

static void put_node(const struct cluster_state *picture, const struct cluster_node *node,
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
	bool drained = is_drained(picture, node->name);
	bool hidden = node->state == NODE_LOST && !picture->quorate;
	int look = drained && node->state == NODE_ONLINE ? NODE_STANDBY : (int)node->state;
	char age[64];

	html_printf(to, "<li class=\"%s\"><span>%s</span> <b>%s</b> %s%s", states[look].mood,
		states[look].sign, node->name,
		hidden ? "not seen from here, may well run" : states[node->state].words,
		drained ? ", drained" : "");
	if (node->fenced)
		html_printf(
			to, ", fenced %s ago", format_age(now - node->fenced, age, sizeof(age)));
	html_printf(to, "</li>\n");
}

static void put_nodes(const struct cluster_state *picture, node_set nodes, long long now, FILE *to)
{
	html_printf(to, "<ul class=\"nodes\">\n");
	for (int i = 0; i < picture->nodes; i++)
		if (nodes >> i & 1)
			put_node(picture, &picture->node[i], now, to);
	html_printf(to, "</ul>\n");
}

/* True if nobody knows whether what was on these nodes still runs there. */
static bool are_lost(const struct cluster_state *picture, node_set nodes)
{
	for (int i = 0; i < picture->nodes; i++)
		if (nodes >> i & 1 && picture->node[i].state != NODE_LOST)
			return false;
	return nodes;
}

/* A service where it runs; of many only the names. */
static void put_service(const struct cluster_state *picture, const struct cluster_service *service,
	node_set nodes, bool many, long long now, FILE *to)
{
	bool lost = are_lost(picture, service->on & nodes), cares = service->degraded & nodes;
	char place[CELL], mirror[CELL], age[64];
	bool is_redundant = status_mirror(picture, service, mirror);

	status_nodes(picture, service->on & nodes, place, sizeof(place));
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
		if (nodes & (nodes - 1))
			html_printf(to, " on %s", place);
		if (lost)
			html_printf(to, ", may run or not");
		else if (service->since)
			html_printf(to, ", %s", format_age(now - service->since, age, sizeof(age)));
		if (!lost && !is_redundant)
			html_printf(to, ", mirror %s", mirror);
		if (!service->managed)
			html_printf(to, ", unmanaged");
		html_printf(to, "</small>");
	}
	html_printf(to, "</li>\n");
}

static void put_services(
	const struct cluster_state *picture, node_set nodes, long long now, FILE *to)
{
	int count = 0;

	for (int i = 0; i < picture->services; i++)
		count += picture->service[i].on & nodes && !status_is_below(picture, i);
	if (!count) {
		html_printf(to, "<p class=\"empty\">Nothing runs here.</p>\n");
		return;
	}
	html_printf(to, "<ul class=\"services%s\">\n", count > MANY ? " many" : "");
	for (int i = 0; i < picture->services; i++)
		if (picture->service[i].on & nodes && !status_is_below(picture, i))
			put_service(picture, &picture->service[i], nodes, count > MANY, now, to);
	html_printf(to, "</ul>\n");
}

/* What would be */

/* What the failure of a site would do to the services that it concerns. */
struct outcome {
	int moves, ends, leaves, stays;
	node_set to;  /* where they move */
	long ms;      /* from the fencing until the last one that moves has started */
	bool untimed; /* the duration of a start is not known */
};

static bool is_concerned(
	const struct cluster_query *look, const struct forecast_site *site, int service)
{
	const struct cluster_service *one = &look->picture.service[service];

	return !status_is_below(&look->picture, service) &&
	       (one->on & cluster_site_nodes(&look->picture, site->site) ||
		       site->result[service].kind == FORECAST_ENDS);
}

static struct outcome count_outcome(
	const struct cluster_query *look, const struct forecast_site *site)
{
	struct outcome all = { 0 };

	for (int i = 0; i < look->picture.services; i++) {
		const struct forecast *one = &site->result[i];

		if (!is_concerned(look, site, i))
			continue;
		all.moves += one->kind == FORECAST_MOVES;
		all.ends += one->kind == FORECAST_ENDS;
		all.leaves += one->kind == FORECAST_LEAVES;
		all.stays += one->kind == FORECAST_STAYS;
		all.to |= one->kind == FORECAST_MOVES ? one->on : 0;
		all.untimed |= one->kind == FORECAST_MOVES && one->ms < 0;
		if (one->kind == FORECAST_MOVES && one->ms > all.ms)
			all.ms = one->ms;
	}
	return all;
}

/* The numbers of the cards where a service would be, for page.js. */
static void put_targets(const struct cluster_state *picture, node_set nodes, FILE *to)
{
	html_printf(to, " data-to=\"");
	for (int i = 0; i < picture->sites; i++)
		if (nodes & cluster_site_nodes(picture, picture->site[i]))
			html_printf(to, "%d ", i);
	html_printf(to, "\"");
}

static void put_forecast(const struct cluster_state *picture, const struct forecast_site *site,
	int service, FILE *to)
{
	const struct forecast *one = &site->result[service];
	const char *name = picture->service[service].name;
	long ms = forecast_downtime(site, service, FAILURE_HOST);
	char nodes[CELL], time[32] = "";

	status_nodes(picture, one->on, nodes, sizeof(nodes));
	if (ms >= 0)
		snprintf(time, sizeof(time), " in %ld%s s", ms / 1000 + 1, one->ms < 0 ? "+" : "");
	if (one->kind == FORECAST_ENDS)
		html_printf(to, "<li class=\"ends\"><b>%s</b> \u2716 would not run: %s</li>\n",
			name, one->reason);
	else if (one->kind == FORECAST_LEAVES)
		html_printf(to, "<li class=\"moves\"><b>%s</b> goes with its %s</li>\n", name,
			one->reason);
	else if (one->kind == FORECAST_STAYS)
		html_printf(to, "<li><b>%s</b> goes on at %s</li>\n", name, nodes);
	else if (one->kind == FORECAST_MOVES) {
		html_printf(to, "<li class=\"moves\" data-in=\"%s\"", time);
		put_targets(picture, one->on, to);
		html_printf(to, "><b>%s</b> \u2192 %s%s</li>\n", name, nodes, time);
	}
}

static void put_downtime(
	const struct forecast_site *site, const struct outcome *all, enum failure failure, FILE *to)
{
	html_printf(to, " within %d%s\u00a0s",
		(int)((site->fenced_ms[failure] + all->ms) / 1000 + 1), all->untimed ? "+" : "");
}

/* The summary assumes that the fence devices answer. This line assumes that they do not. */
static void put_site_loss(const struct cluster_query *look, const struct forecast_site *site,
	const struct outcome *all, FILE *to)
{
	char command[REASON_MAX];

	html_printf(to, "<p class=\"advice\">If the whole site is lost, with its fence devices: ");
	if (forecast_needs_person(site, FAILURE_SITE)) {
		fencing_watchdog_command(
			look->picture.cib, look->corosync_conf, command, sizeof(command));
		html_printf(to, "<strong>failover needs a person.</strong> To change that, %s",
			command);
	} else {
		html_printf(to, "failover without a person");
		put_downtime(site, all, FAILURE_SITE, to);
	}
	html_printf(to, "</p>\n");
}

static void put_summary(const struct cluster_state *picture, const struct outcome *all,
	const struct forecast_site *site, FILE *to)
{
	bool lost = are_lost(picture, cluster_site_nodes(picture, site->site));
	char names[CELL];

	html_printf(to, "<summary>%s %s %s: ", lost ? "Once" : "If", site->site,
		lost ? "is fenced" : "fails now");
	if (all->ends)
		html_printf(to, "<strong>\u2716 %d would not run</strong>%s", all->ends,
			all->moves || all->leaves ? ", " : "");
	if (all->moves + all->leaves)
		html_printf(to, "%d move%s", all->moves + all->leaves,
			all->moves + all->leaves == 1 ? "s" : "");
	if (all->to && !(all->to & (all->to - 1))) {
		status_nodes(picture, all->to, names, sizeof(names));
		html_printf(to, " to %s", names);
	}
	if (all->moves && !lost && !forecast_needs_person(site, FAILURE_HOST))
		put_downtime(site, all, FAILURE_HOST, to);
	if (!all->ends && !all->moves && !all->leaves)
		html_printf(to, "all goes on");
	html_printf(to, "</summary>\n");
}

/* The worst first. */
static void put_what_if(const struct cluster_query *look, int number, FILE *to)
{
	static const enum forecast_kind order[] = { FORECAST_ENDS, FORECAST_MOVES, FORECAST_LEAVES,
		FORECAST_STAYS };
	const char *name = look->picture.site[number];
	const struct forecast_site *site = look->site;
	struct outcome all;

	while (site < look->site + look->sites && strcmp(site->site, name) != 0)
		site++;
	if (site == look->site + look->sites || !look->picture.quorate)
		return;
	all = count_outcome(look, site);
	if (site->unanswered || !(all.moves + all.ends + all.leaves + all.stays))
		return;
	html_printf(to, "<details class=\"if\" id=\"if-%d\" name=\"if\">\n", number);
	put_summary(&look->picture, &all, site, to);
	html_printf(to, "<ul>\n");
	for (size_t i = 0; i < ARRAY_SIZE(order); i++)
		for (int j = 0; j < look->picture.services; j++)
			if (site->result[j].kind == order[i] && is_concerned(look, site, j))
				put_forecast(&look->picture, site, j, to);
	html_printf(to, "</ul>\n");
	if (all.moves)
		html_printf(to, "<p class=\"advice\">%s.</p>\n", status_seconds_note(look));
	html_printf(to, "</details>\n");
	if (all.moves && !are_lost(&look->picture, cluster_site_nodes(&look->picture, name)))
		put_site_loss(look, site, &all, to);
}

static void put_site(const struct cluster_query *look, int number, long long now, FILE *to)
{
	const struct cluster_state *picture = &look->picture;
	const char *site = picture->site[number];
	node_set nodes = cluster_site_nodes(picture, site);
	bool up = false;

	for (int i = 0; i < picture->nodes; i++)
		up = up || (nodes >> i & 1 && picture->node[i].state != NODE_OFF &&
				   picture->node[i].state != NODE_LOST);
	html_printf(to, "<section class=\"site%s\" id=\"site-%d\">\n<h3>Site %s</h3>\n",
		up ? "" : " off", number, site);
	put_nodes(picture, nodes, now, to);
	put_services(picture, nodes, now, to);
	put_what_if(look, number, to);
	html_printf(to, "</section>\n");
}

/* Between the sites */

/* A mirror that is not well: how far it is, or what each copy lacks. */
static void put_mirror(const struct cluster_state *picture, int mirror, const char *state, FILE *to)
{
	const struct cluster_service *own = &picture->service[picture->mirror[mirror].service];
	const char *resync = replica_resync_progress(picture, mirror);

	html_printf(to, "<li class=\"%s\"><b>%s</b> ", resync ? "care" : "down",
		picture->mirror[mirror].resource);
	if (resync)
		html_printf(to, "\u21bb %s", resync);
	else
		html_printf(to, "\u2716 %s", state);
	if (resync)
		fprintf(to, "<progress max=\"100\" value=\"%.1f\"></progress>", atof(resync));
	for (int i = 0; i < picture->nodes; i++) {
		struct replica_state replica;

		if (!((own->on | own->copies) >> i & 1))
			continue;
		replica = replica_state(picture, mirror, i);
		if (replica.blocks_failover)
			html_printf(
				to, "<small>%s %s</small>", picture->node[i].name, replica.problem);
	}
	html_printf(to, "</li>\n");
}

/* Those that are well are a line each between the sites, if they are few. */
static void put_mirrors(const struct cluster_state *picture, FILE *to)
{
	int good = 0;

	if (!picture->mirrors)
		return;
	html_printf(to, "<section class=\"mirrors\">\n<h3>Mirrors</h3>\n<ul>\n");
	for (int i = 0; i < picture->mirrors; i++) {
		char state[CELL];

		if (!status_mirror(picture, &picture->service[picture->mirror[i].service], state))
			put_mirror(picture, i, state, to);
		else if (good++ < NAMES)
			html_printf(to, "<li class=\"well\"><b>%s</b> \u21c4 good</li>\n",
				picture->mirror[i].resource);
	}
	if (good > NAMES)
		html_printf(to, "<li class=\"well\">\u21c4 %d more are good</li>\n", good - NAMES);
	html_printf(to, "</ul>\n</section>\n");
}

/* Who only votes, and whether the votes suffice. */
static void put_votes(const struct cluster_query *look, long long now, FILE *to)
{
	const struct cluster_state *picture = &look->picture;
	const struct votes *votes = &look->votes;
	int of_nodes = 0;

	html_printf(to, "<section class=\"votes\">\n");
	for (int i = 0; i < picture->sites; i++)
		if (is_witness(picture, picture->site[i])) {
			html_printf(to, "<h3>Third vote</h3>\n");
			put_nodes(picture, cluster_site_nodes(picture, picture->site[i]), now, to);
		}
	for (int i = 0; i < votes->count; i++)
		of_nodes += votes->node[i].votes;
	if (votes->total)
		html_printf(to, "<p>%d vote%s here%s, %d are a quorum.</p>\n", votes->total,
			plural(votes->total),
			votes->total > of_nodes ? ", with that of the quorum device" : "",
			votes->quorum);
	else
		html_printf(to, "<p>This part of the cluster has %squorum.</p>\n",
			picture->quorate ? "a " : "NO ");
	html_printf(to, "</section>\n");
}

/* What should run, and does not; and what somebody has stopped. */
static void put_nowhere(const struct cluster_state *picture, FILE *to)
{
	int count = 0;

	for (int i = 0; i < picture->services; i++) {
		const struct cluster_service *one = &picture->service[i];
		bool down = one->wanted && !one->away;
		char place[CELL];

		if (one->on || status_is_below(picture, i))
			continue;
		if (count++ == 0)
			html_printf(to,
				"<section class=\"nowhere\">\n<h3>Runs nowhere</h3>\n<ul class=\"services\">\n");
		status_place(picture, one, place);
		html_printf(to, "<li class=\"%s\"><b>%s%s</b> <small>%s%s%s</small></li>\n",
			down ? "down" : "rests", down ? "\u2716 " : "", one->name,
			service_kind_name(one), *place == '(' ? " " : "",
			*place == '(' ? place : "");
	}
	if (count)
		html_printf(to, "</ul>\n</section>\n");
}

void dashboard_print_sites(const struct cluster_query *look, long long now, FILE *to)
{
	const struct cluster_state *picture = &look->picture;
	int cards = 0;

	html_printf(to, "<h2>What runs where</h2>\n");
	put_nowhere(picture, to);
	html_printf(to, "<div class=\"sites\">\n");
	/* The mirrors stand between the first two. */
	for (int i = 0; i < picture->sites; i++)
		if (!is_witness(picture, picture->site[i])) {
			put_site(look, i, now, to);
			if (++cards == 1)
				put_mirrors(picture, to);
		}
	html_printf(to, "</div>\n");
	put_votes(look, now, to);
}
