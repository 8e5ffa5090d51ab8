// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo status: one screen with sites, services, and what would happen if a site failed now; or
 * the same in JSON, whose text jansson makes, so that no name can break it.
 */
#include <errno.h>
#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/state.h"
#include "cib/fence_devices.h"
#include "cluster.h"
#include "drill.h"
#include "look.h"
#include "ring/ring_ask.h"
#include "status.h"
#include "verb.h"
#include "watchdog_timeouts.h"

#define COLUMNS 7

typedef char row[COLUMNS][CELL];

char *status_age(long long seconds, char *text, size_t size)
{
	static const struct {
		long long seconds;
		const char *unit, *below;
		long long next;
	} units[] = {
		{ 86400, "d", "h", 3600 },
		{ 3600, "h", "min", 60 },
		{ 60, "min", NULL, 0 },
		{ 1, "s", NULL, 0 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(units); i++) {
		long long rest;

		if (seconds < units[i].seconds)
			continue;
		rest = units[i].next ? seconds % units[i].seconds / units[i].next : 0;
		if (rest)
			snprintf(text, size, "%lld %s %lld %s", seconds / units[i].seconds,
				units[i].unit, rest, units[i].below);
		else
			snprintf(text, size, "%lld %s", seconds / units[i].seconds, units[i].unit);
		return text;
	}
	snprintf(text, size, "0 s");
	return text;
}

/* Prints the rows below one another; an empty column is left out. */
static void print_table(row *rows, int count, FILE *to)
{
	int width[COLUMNS] = { 0 };

	for (int column = 0; column < COLUMNS; column++) {
		for (int i = 1; i < count; i++)
			if (plain_width(rows[i][column]) > width[column])
				width[column] = plain_width(rows[i][column]);
		if (width[column] && plain_width(rows[0][column]) > width[column])
			width[column] = plain_width(rows[0][column]);
	}
	for (int i = 0; i < count; i++) {
		int blanks = 0;

		for (int column = 0; column < COLUMNS; column++) {
			if (!width[column])
				continue;
			if (*rows[i][column]) {
				fprintf(to, "%*s", blanks, "");
				plain_print(to, rows[i][column]);
				blanks = 0;
			}
			blanks += width[column] - plain_width(rows[i][column]) + 2;
		}
		fputc('\n', to);
	}
}

void status_nodes(const struct picture *picture, node_set set, char *text, size_t size)
{
	size_t used = 0;

	*text = '\0';
	for (int i = 0; i < picture->nodes && used < size; i++)
		if (set >> i & 1)
			used += (size_t)snprintf(text + used, size - used, "%s%s", used ? ", " : "",
				picture->node[i].name);
}

static void show_nodes(const struct picture *picture, long long now, FILE *to)
{
	row rows[PICTURE_NODES + 1] = { { "NODE", "SITE", "STATE", "FENCED" } };
	char age[64];

	for (int i = 0; i < picture->nodes; i++) {
		const struct picture_node *node = &picture->node[i];

		snprintf(rows[i + 1][0], CELL, "%s", node->name);
		if (strcmp(node->name, node->site) != 0)
			snprintf(rows[i + 1][1], CELL, "%s", node->site);
		snprintf(rows[i + 1][2], CELL, "%s%s", picture_state(node->state),
			node->state == NODE_ONLINE && !node->runs ? ", runs nothing" : "");
		if (node->fenced)
			snprintf(rows[i + 1][3], CELL, "%s ago",
				status_age(now - node->fenced, age, sizeof(age)));
	}
	print_table(rows, picture->nodes + 1, to);
}

void status_mirror(const struct picture *picture, const struct picture_service *service, char *cell)
{
	bool alone = false;
	int copies = 0;

	*cell = '\0';
	for (int i = 0; i < service->mirrors; i++) {
		int mirror = service->mirror[i];
		const struct picture_service *own =
			&picture->service[picture->mirror[mirror].service];
		const char *resync = picture_resync(picture, mirror);
		int only = picture_sole_copy(picture, mirror);

		if (resync) {
			snprintf(cell, CELL, "%.*s", (int)strcspn(resync, " "), resync);
			return;
		}
		for (int node = 0; node < picture->nodes; node++) {
			char words[64];

			if (!((own->on | own->copies) >> node & 1) ||
				picture->node[node].state == NODE_LOST)
				continue;
			copies++;
			picture_copy_fault(picture, mirror, node, words, sizeof(words));
			alone |= *words &&
				 node == only; /* it misses the others, and is good itself */
			if (*words && node != only) {
				snprintf(
					cell, CELL, "NOT good on %.128s", picture->node[node].name);
				return;
			}
		}
	}
	if (service->mirrors)
		snprintf(cell, CELL, "%s",
			copies > service->mirrors && !alone ? "good"
			: copies                            ? "ONE COPY"
							    : "NOT UP");
}

/* The forecast for such a failure where the service runs: the worst, if it runs on several nodes.
 */
static const struct forecast_site *find_worst(
	const struct look *look, int service, enum failure failure)
{
	const struct forecast_site *worst = NULL;

	for (int i = 0; i < look->picture.nodes; i++) {
		const struct forecast_site *one = look_forecast(look, i, failure);

		if (one && look->picture.service[service].on >> i & 1 &&
			(!worst || one->result[service].kind > worst->result[service].kind))
			worst = one;
	}
	return worst;
}

static void show_forecast(const struct look *look, int service, enum failure failure, char *cell)
{
	const struct forecast_site *site = find_worst(look, service, failure);
	const struct forecast *one = site ? &site->result[service] : NULL;
	char nodes[CELL / 2];

	switch (one ? one->kind : FORECAST_NONE) {
	case FORECAST_NONE:
		break;
	case FORECAST_LEAVES:
		snprintf(cell, CELL, "goes with %.200s", one->reason);
		break;
	case FORECAST_ENDS:
		snprintf(cell, CELL, "would NOT start");
		break;
	case FORECAST_STAYS:
		snprintf(cell, CELL, "goes on");
		break;
	case FORECAST_MOVES:
		status_nodes(&look->picture, one->on, nodes, sizeof(nodes));
		if (forecast_needs_person(site, failure))
			snprintf(cell, CELL, "needs a person");
		else
			snprintf(cell, CELL, "moves to %s in %ld%s s", nodes,
				forecast_downtime(site, service, failure) / 1000 + 1,
				one->ms < 0 ? "+" : "");
		break;
	}
}

void status_place(const struct picture *picture, const struct picture_service *service, char *cell)
{
	status_nodes(picture, service->on, cell, CELL);
	if (service->lost)
		strncat(cell, " (lost)", CELL - strlen(cell) - 1);
	for (int i = 0; i < picture->nodes; i++) {
		long left = picture_left(picture, service, i);
		size_t used = strlen(cell);

		if (!service->lost && service->on >> i & 1 && picture->node[i].state == NODE_LOST)
			snprintf(cell + used, CELL - used, " (%.64s is lost)",
				picture->node[i].name);
		else if (left > 0)
			snprintf(cell + used, CELL - used, " (%ld connection%s still on %.64s)",
				left, left == 1 ? "" : "s", picture->node[i].name);
	}
	if (!service->on)
		snprintf(cell, CELL, "%s",
			!service->wanted  ? "(stopped)"
			: service->away   ? "(no ticket)"
			: service->copies ? "IN PART"
					  : "NOWHERE");
}

bool status_is_below(const struct picture *picture, int service)
{
	for (int i = 0; i < picture->services; i++)
		for (int j = 0; i != service && j < picture->service[i].mirrors; j++)
			if (picture->mirror[picture->service[i].mirror[j]].service == service)
				return true;
	return false;
}

static void show_services(const struct look *look, long long now, FILE *to)
{
	static const char *const titles[COLUMNS] = { "SERVICE", "WHAT", "RUNS ON", "FOR", "MIRROR",
		"IF ITS HOST FAILS", "IF ITS SITE IS LOST" };
	const struct picture *picture = &look->picture;
	auto_free row *rows = calloc((size_t)picture->services + 1, sizeof(*rows));
	int count = 1;

	for (int i = 0; rows && i < COLUMNS; i++)
		snprintf(rows[0][i], CELL, "%s", titles[i]);
	for (int i = 0; rows && i < picture->services; i++) {
		const struct picture_service *service = &picture->service[i];
		row *cells = &rows[count];

		if (status_is_below(picture, i))
			continue;
		count++;
		snprintf((*cells)[0], CELL, "%s", service->name);
		snprintf((*cells)[1], CELL, "%s", picture_kind(service));
		status_place(picture, service, (*cells)[2]);
		if (service->starting)
			snprintf((*cells)[3], CELL, "starting");
		else if (service->since && service->on)
			status_age(now - service->since, (*cells)[3], CELL);
		status_mirror(picture, service, (*cells)[4]);
		show_forecast(look, i, FAILURE_HOST, (*cells)[5]);
		show_forecast(look, i, FAILURE_SITE, (*cells)[6]);
	}
	if (rows)
		print_table(rows, count, to);
}

static void print_problem(void *data, const struct problem *problem)
{
	FILE *to = data;

	fputs("! ", to);
	plain_print(to, problem->about);
	fputs(*problem->about ? ": " : "", to);
	plain_print(to, problem->text);
	fputc('\n', to);
}

/* What comes next for a node that was lost. Who has no quorum must do none of that. */
static void show_next_steps(const struct picture *picture, FILE *to)
{
	for (int i = 0; i < picture->nodes && picture->quorate; i++) {
		const struct picture_node *node = &picture->node[i];
		char name[CELL];

		plain_format(name, sizeof(name), node->name);
		if (node->state == NODE_LOST && fence_has_watchdog(picture->cib, node->name))
			fprintf(to,
				"(Wait for the fencing. If no device can reach %s, the cluster waits for its watchdog, "
				"and then fails over by itself.)\n",
				name);
		else if (node->state == NODE_LOST)
			fprintf(to,
				"(Wait for the fencing. Only if stonith_admin --history %s says that it failed, and you have "
				"seen that the node is off, type: stonith_admin --confirm %s)\n",
				name, name);
		else if (node->state == NODE_OFF && node->fenced)
			fprintf(to,
				"(%s is off, and the others go on without it. Switch it on again; if it is gone for "
				"good, install it anew, and type: relevo join %s)\n",
				name, name);
	}
}

/* With wait_for_all a node that starts alone cannot know whether the other one runs. */
static void show_wait_for_all(const struct look *look, FILE *to)
{
	const char *conf = look->corosync_conf;

	if (!look->picture.quorate && conf && watchdog_needs_quorumd(conf) &&
		watchdog_waits_for_all(conf))
		fputs("(This node waits for the other one, or for qnetd if it ran last. Only if you have seen that "
		      "the other node is off and stays off, run: corosync-cmapctl -s quorum.cancel_wait_for_all u8 1)\n",
			to);
}

/* Pacemaker has a node do only a few things at once. */
static void show_queue(const struct picture *picture, FILE *to)
{
	bool waits = false, works = false;

	for (int i = 0; i < picture->services; i++) {
		const struct picture_service *service = &picture->service[i];

		waits |= service->wanted && !service->on && !service->away;
		works |= service->starting;
	}
	if (waits && works)
		fputs("(The cluster is starting services. What does not run yet may be waiting for its turn: look again in a minute.)\n",
			to);
}

/* The agents' reasons speak of "here", each of its own node. */
static void show_split(const struct picture *picture, FILE *to)
{
	for (int i = 0; i < picture->mirrors; i++)
		for (int node = 0; node < picture->nodes; node++) {
			char words[256], name[CELL];

			picture_copy_problem(picture, i, node, words, sizeof(words));
			if (!strstr(words, "split brain"))
				continue;
			fprintf(to,
				"(The halves of %s have different data. \"Here\" is the node that its line names. Give up "
				"the half where the service did not run last; after that type: crm_resource --cleanup)\n",
				plain_format(name, sizeof(name), picture->mirror[i].resource));
			break;
		}
}

/* What could go home now. A drain and a drill bring back by themselves what they have moved. */
static void show_way_home(const struct picture *picture, long long now, FILE *to)
{
	int count = 0;

	if (drain_next(picture->cib->doc, NULL) || drill_lease_found(picture->cib->doc) > now)
		return;
	for (int i = 0; i < picture->services && picture->quorate; i++) {
		const struct picture_service *service = &picture->service[i];
		int home = picture_way_home(picture, service);

		if (home < 0 || picture->node[home].state != NODE_ONLINE)
			continue;
		fputs(count++ ? ", " : "(Away from home: ", to);
		plain_print(to, service->name);
		fputs(" belongs on ", to);
		plain_print(to, service->home);
	}
	if (count)
		fprintf(to, ". To bring %s back, type: relevo move --home)\n",
			count > 1 ? "them" : "it");
}

/* "web 45 s, db 12 s", with what the cluster has had in that month and has no more. */
static void show_month(const json_t *ledger, const char *month, long long now, FILE *to)
{
	const char *name, *before = " ";
	json_t *entry;

	json_object_foreach (json_object_get(ledger, "services"), name, entry) {
		json_t *months = ledger_months(ledger, name, now);
		double seconds = json_number_value(json_object_get(months, month));

		if (seconds > 0) {
			fputs(before, to);
			plain_print(to, name);
			fprintf(to, " %lld s", (long long)(seconds + 0.999));
			before = ", ";
		}
		json_decref(months);
	}
	fputs(*before == ' ' ? " nothing\n" : "\n", to);
}

/* This month's outages, and the last one's, as far back as they were counted. */
static void show_outages(const json_t *ledger, long long now, FILE *to)
{
	char month[MONTH_MAX], first[MONTH_MAX], day[PROBLEM_TIME_MAX];
	long long began = ledger_began(ledger);

	month_name((double)began, 0, first);
	for (int back = 0; began && back < 2; back++) {
		month_name((double)now, back, month);
		if (strcmp(month, first) > 0)
			fprintf(to, "Down in %s:", month);
		else if (strcmp(month, first) == 0)
			fprintf(to, "Down since %.10s:", problem_time((time_t)began, day));
		else
			return;
		show_month(ledger, month, now, to);
	}
}

const char *status_seconds_note(const struct look *look)
{
	return look->corosync_conf
		       ? "Seconds are estimates of detection, fencing, and how long each start took last"
		       : "Seconds are estimates of fencing and of how long each start took last, without detection";
}

/* What the seconds in the last two columns mean, and what would spare the person. */
static void show_forecast_notes(const struct look *look, FILE *to)
{
	bool moves = false, untimed = false, needs_person = false;
	char command[REASON_MAX];

	for (int i = 0; i < look->sites; i++)
		for (int j = 0; j < look->picture.services; j++) {
			const struct forecast *one = &look->site[i].result[j];

			if (one->kind != FORECAST_MOVES || status_is_below(&look->picture, j))
				continue;
			moves = true;
			untimed |= one->ms < 0;
			needs_person |= forecast_needs_person(&look->site[i], FAILURE_SITE);
		}
	if (moves)
		fprintf(to, "(%s. A guest then has to boot.)\n", status_seconds_note(look));
	if (untimed)
		fputs("(A + leaves out the start: pacemaker remembers none to go by, as after a live migration or a refresh.)\n",
			to);
	if (!needs_person)
		return;
	fencing_watchdog_command(look->picture.cib, look->corosync_conf, command, sizeof(command));
	fputs("(A site that is lost with its fence devices does not fail over until a person confirms it. To change that, ",
		to);
	plain_print(to, command);
	fputs(")\n", to);
}

static void show_connections_note(const struct picture *picture, FILE *to)
{
	long left = 0;

	for (int i = 0; i < picture->services; i++)
		for (int node = 0; node < picture->nodes; node++)
			left += picture_left(picture, &picture->service[i], node);
	if (left)
		fputs("(Those connections were open before their address moved. They end by themselves, after its handover at the latest.)\n",
			to);
}

/*
 * Prints a look that was taken at `now`, in seconds of time(2), and the outages of the ledger, or
 * NULL. The number of problems in the look.
 */
static int status_text(const struct look *look, const json_t *ledger, long long now, FILE *to)
{
	int count;

	show_nodes(&look->picture, now, to);
	if (look->picture.services) {
		fputc('\n', to);
		show_services(look, now, to);
	}
	show_forecast_notes(look, to);
	show_connections_note(&look->picture, to);
	fputc('\n', to);
	count = problems_find(look, print_problem, to);
	if (!count)
		fputs("No problems.\n", to);
	show_queue(&look->picture, to);
	show_next_steps(&look->picture, to);
	show_wait_for_all(look, to);
	show_split(&look->picture, to);
	show_way_home(&look->picture, now, to);
	show_outages(ledger, now, to);
	return count;
}

/*
 * Prints what can be seen without pacemaker: corosync's ring, and the guests by ringd's list, or
 * NULL.
 */
static void status_text_rest(const struct votes *votes, const char *guests, FILE *to)
{
	for (int i = 0; i < votes->count; i++) {
		plain_pad(to, votes->node[i].name, 16);
		fputs(" in the ring, by corosync\n", to);
	}
	while (guests && *guests) {
		size_t length = strcspn(guests, "\n");
		char name[129] = "", state[16] = "", host[129] = "";

		if (sscanf(guests, "%128[^\t\n]\t%*[^\t\n]\t%15[^\t\n]\t%128[^\t\n]", name, state,
			    host) == 3 &&
			(strcmp(state, "on") == 0 || strcmp(state, "moving") == 0)) {
			plain_pad(to, name, 16);
			fprintf(to, " runs on ");
			plain_print(to, host);
			fputs(", by ringd\n", to);
		}
		guests += length + (guests[length] == '\n');
	}
}

#define PAUSE 2 /* seconds between two looks */

static struct {
	bool json, html, watch;
	const char *output;
} status;

static const struct param options[] = {
	{
		.name = "json",
		.flag = &status.json,
		.fallback = "false",
		.summary = "Print it as one JSON object on a line.",
	},
	{
		.name = "html",
		.flag = &status.html,
		.fallback = "false",
		.summary = "Print it as a page for a browser, in one file.",
	},
	{
		.name = "output",
		.letter = 'o',
		.str = &status.output,
		.summary = "Write it to this file, whole or not at all.",
	},
	{
		.name = "watch",
		.letter = 'w',
		.flag = &status.watch,
		.fallback = "false",
		.summary = "Look again every 2 seconds, until it is interrupted.",
	},
	{ .more = verb_common },
};

static json_t *names_json(const struct picture *picture, node_set set)
{
	json_t *names = json_array();

	for (int i = 0; i < picture->nodes; i++)
		if (set >> i & 1)
			json_array_append_new(names, json_string(picture->node[i].name));
	return names;
}

/* A time or a duration that may not be known. */
static json_t *number(long long value, bool known)
{
	return known ? json_integer(value) : json_null();
}

static json_t *nodes_json(const struct picture *picture)
{
	json_t *nodes = json_array();

	for (int i = 0; i < picture->nodes; i++) {
		const struct picture_node *node = &picture->node[i];

		json_array_append_new(nodes,
			json_pack("{s:s, s:s, s:s, s:b, s:o}", "name", node->name, "site",
				node->site, "state", picture_state(node->state), "runs_services",
				node->runs, "fenced", number(node->fenced, node->fenced > 0)));
	}
	return nodes;
}

static json_t *mirrors_json(const struct picture *picture, const struct picture_service *service)
{
	json_t *mirrors = json_array();

	for (int i = 0; i < service->mirrors; i++) {
		int mirror = service->mirror[i];
		const struct picture_service *own =
			&picture->service[picture->mirror[mirror].service];
		const char *resync = picture_resync(picture, mirror);
		json_t *good = json_array(), *bad = json_object();

		for (int node = 0; node < picture->nodes; node++) {
			char words[256];

			if (!((own->on | own->copies) >> node & 1))
				continue;
			picture_copy_problem(picture, mirror, node, words, sizeof(words));
			if (*words)
				json_object_set_new(
					bad, picture->node[node].name, json_string(words));
			else
				json_array_append_new(good, json_string(picture->node[node].name));
		}
		json_array_append_new(mirrors,
			json_pack("{s:s, s:o, s:o, s:s?}", "name", picture->mirror[mirror].resource,
				"good", good, "problems", bad, "resync", resync));
	}
	return mirrors;
}

static json_t *forecast_json(const struct look *look, const struct forecast_site *site, int service,
	enum failure failure)
{
	static const char *const words[] = {
		[FORECAST_NONE] = "unknown",
		[FORECAST_STAYS] = "stays",
		[FORECAST_MOVES] = "moves",
		[FORECAST_LEAVES] = "leaves",
		[FORECAST_ENDS] = "ends",
	};
	const struct forecast *one = &site->result[service];
	long downtime = forecast_downtime(site, service, failure);

	return json_pack("{s:s, s:o, s:o, s:s?, s:b, s:o}", "result", words[one->kind], "nodes",
		names_json(&look->picture, one->on), "milliseconds", number(one->ms, one->ms >= 0),
		"reason", *one->reason ? one->reason : NULL, "needs_person",
		one->kind == FORECAST_MOVES && forecast_needs_person(site, failure),
		"downtime_milliseconds", number(downtime, downtime >= 0 && look->corosync_conf));
}

static json_t *site_forecasts_json(const struct look *look, int service)
{
	json_t *sites = json_object();

	for (int i = 0; i < look->sites; i++)
		json_object_set_new(sites, look->site[i].site,
			forecast_json(look, &look->site[i], service, FAILURE_SITE));
	return sites;
}

static json_t *host_forecasts_json(const struct look *look, int service)
{
	json_t *hosts = json_object();

	for (int i = 0; i < look->picture.nodes; i++) {
		const struct forecast_site *host = look_forecast(look, i, FAILURE_HOST);

		if (host)
			json_object_set_new(hosts, look->picture.node[i].name,
				forecast_json(look, host, service, FAILURE_HOST));
	}
	return hosts;
}

/* The nodes on which connections of the address are still open after a planned move. */
static json_t *left_json(const struct picture *picture, const struct picture_service *service)
{
	json_t *nodes = json_object();

	for (int i = 0; i < picture->nodes; i++) {
		long left = picture_left(picture, service, i);

		if (left > 0)
			json_object_set_new(nodes, picture->node[i].name, json_integer(left));
	}
	return nodes;
}

static json_t *services_json(const struct look *look, const json_t *ledger, long long now)
{
	const struct picture *picture = &look->picture;
	json_t *services = json_array();

	for (int i = 0; i < picture->services; i++) {
		const struct picture_service *one = &picture->service[i];

		json_array_append_new(services,
			json_pack("{s:s, s:s, s:b, s:b, s:b, s:o, s:o, s:o, s:o, s:o, s:o, s:o, "
				  "s:o, s:o, s:s?, s:s?}",
				"name", one->name, "kind", picture_kind(one), "clone", one->clone,
				"wanted", one->wanted, "managed", one->managed, "nodes",
				names_json(picture, one->on), "copies",
				names_json(picture, one->copies), "degraded",
				names_json(picture, one->degraded), "connections_left",
				left_json(picture, one), "since",
				number(one->since, one->since > 0), "mirrors",
				mirrors_json(picture, one), "if_site_fails",
				site_forecasts_json(look, i), "if_host_fails",
				host_forecasts_json(look, i), "outage_seconds",
				ledger_months(ledger, one->name, now), "ticket", one->ticket,
				"home", one->home));
	}
	return services;
}

static void take_problem(void *data, const struct problem *problem)
{
	json_array_append_new(data,
		json_pack("{s:s, s:s, s:s, s:s}", "about", problem->about, "text", problem->text,
			"advice", problem->advice, "command", problem->command));
}

/*
 * Prints the look as one JSON object on a line; the ledger may be NULL. The number of problems in
 * the look, or -ENOMEM.
 */
static int status_json(const struct look *look, const json_t *ledger, long long now, FILE *to)
{
	json_t *problems = json_array();
	int count = problems_find(look, take_problem, problems);
	json_t *all = json_pack("{s:I, s:b, s:b, s:o, s:o, s:o, s:o}", "time", (json_int_t)now,
		"quorate", look->picture.quorate, "fencing", look->picture.fencing,
		"outages_counted_since", number(ledger_began(ledger), ledger != NULL), "nodes",
		nodes_json(&look->picture), "services", services_json(look, ledger, now),
		"problems", problems);

	if (!all || json_dumpf(all, to, JSON_COMPACT) < 0)
		count = -ENOMEM;
	fputc('\n', to);
	json_decref(all);
	return count;
}

void status_rest(struct look *look, const struct deadline *deadline, FILE *to)
{
	char why[REASON_MAX];
	auto_free char *guests = NULL;

	if (look->ring)
		guests = ring_ask("list", "", deadline, why, sizeof(why));
	look_name_ring(look, deadline);
	status_text_rest(&look->votes, guests, to);
}

/* A page keeps what the file before it has shown. */
static void show_page_down(
	struct look *look, const char *why, const struct deadline *deadline, FILE *to)
{
	size_t size;
	auto_free char *before =
		status.output ? file_text_of_others(status.output, PAGE_MOST, &size) : NULL;

	page_print_down(look, why, before, deadline, to);
}

static int show_text(const struct look *look, const json_t *ledger, FILE *to)
{
	int problems = status_text(look, ledger, time(NULL), to);
	const char *variable = cluster_from_file();
	char line[PATH_MAX];

	if (variable)
		fprintf(to, "(All this is from the %s '%s', as %s is set.)\n",
			strcmp(variable, "CIB_file") == 0 ? "file" : "shadow CIB",
			plain_format(line, sizeof(line), getenv(variable)), variable);
	return problems;
}

static enum verb_code look_once(FILE *to, const struct deadline *deadline)
{
	struct look look;
	char why[REASON_MAX], line[REASON_MAX];
	int r = look_take(&look, deadline, why);
	bool none = r == -ENOENT || r == -ENOTCONN;
	json_t *ledger = r == 0 ? ledger_file_read() : NULL;
	int problems = 0;

	if (r == 0 && status.html)
		problems = page_print(&look, ledger, time(NULL), to);
	else if (r == 0 && status.json)
		problems = status_json(&look, ledger, time(NULL), to);
	else if (r == 0)
		problems = show_text(&look, ledger, to);
	else if (status.watch && !status.json && !status.html)
		/* the screen is cleared between two looks */
		fprintf(to, "relevo: %s\n", plain_format(line, sizeof(line), why));
	else
		verb_refuse(0, cluster_hint(r), "%s", why);
	if (r < 0 && status.html)
		show_page_down(&look, why, deadline, to);
	else if (r < 0 && !none && !status.json)
		status_rest(&look, deadline, to);
	json_decref(ledger);
	look_free(&look);
	if (none)
		return VERB_REFUSED;
	return r < 0 || problems ? VERB_FOUND : VERB_DONE;
}

enum verb_code status_save(const char *path, const char *text, size_t size)
{
	struct stat seen;
	int r = file_write(path, text, size, 0644);

	if (r == -EINVAL && stat(path, &seen) == 0 && S_ISDIR(seen.st_mode))
		r = -EISDIR;
	return r < 0 ? verb_refuse(
			       -r, r == -ELOOP ? FILE_LINK_HINT : NULL, "cannot write '%s'", path)
		     : VERB_DONE;
}

/* What was there before, on a screen or in a file, stays until the next look is done. */
static enum verb_code look_again(long long timeout)
{
	struct deadline deadline = deadline_in(timeout);
	auto_free char *text = NULL;
	size_t size = 0;
	FILE *to = open_memstream(&text, &size);
	enum verb_code code;

	if (!to)
		return verb_refuse(ENOMEM, NULL, "cannot show the cluster");
	code = look_once(to, &deadline);
	if (fclose(to) != 0)
		return verb_refuse(ENOMEM, NULL, "cannot show the cluster");
	if (status.output)
		return status_save(status.output, text, size) == VERB_DONE ? code : VERB_REFUSED;
	if (status.watch && isatty(STDOUT_FILENO))
		fputs("\033[H\033[J", stdout);
	fwrite(text, 1, size, stdout);
	return code;
}

static enum verb_code run(char *const operands[], const struct deadline *deadline)
{
	long long timeout = deadline->work - deadline_now();
	enum verb_code code;

	(void)operands;
	if (status.json && status.html)
		return verb_refuse(0, "choose one", "--json and --html exclude each other");
	do {
		code = look_again(timeout);
	} while (status.watch && fflush(stdout) == 0 && sleep(PAUSE) == 0);
	return status.watch ? VERB_FOUND : code;
}

const struct verb verb_status = {
	.name = "status",
	.operands = "",
	.summary = "Show sites and services, and what would happen if a site failed now",
	.text = "For each service it shows where it runs and for how long, how its mirror is, and "
		"where it would run and after how long if its host failed, and if its whole site were "
		"lost with the fence devices there; or why it would not. Pacemaker's scheduler "
		"answers that from the cluster's present state; nothing is changed. Nodes with the "
		"same node attribute \"site\" are one site; a node without it is a site of its own.",
	.options = options,
	.run = run,
};
