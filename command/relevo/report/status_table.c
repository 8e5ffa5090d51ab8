// SPDX-License-Identifier: GPL-2.0-or-later
/* status_table: the output of `relevo status` for people. */
#include "report/status_table.h"

#include <jansson.h>

#include "cli/common.h"
#include "cli/format.h"
#include "cli/plain.h"
#include "cluster/activities/activity.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/forecast.h"
#include "cluster/quorum_settings.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"
#include "health/failed_migrations.h"
#include "health/node_fencing.h"
#include "relocate/timed_constraints.h"
#include "report/cold_start.h"
#include "report/notifier_state.h"
#include "report/outage_log.h"
#include "report/problems.h"
#include "report/status_activities.h"
#include "report/status_backends.h"
#include "report/status_data.h"
#include "report/status_format.h"
#include "report/status_memory.h"

#define COLUMNS 8

/* A cell is NULL or "" if it is empty. */
struct row {
	const char *cell[COLUMNS];
};

struct table {
	struct row *row; /* the first is the heading */
	int rows;
};

static void add_row(struct table *table, struct row row)
{
	for (int i = 0; i < COLUMNS; i++)
		row.cell[i] = row.cell[i] ? arena_printf("%.*s", CELL - 1, row.cell[i]) : "";
	arena_append(table->row, table->rows, row);
}

/* Prints the rows below one another; an empty column is left out. */
static void print_table(const struct table *table, FILE *to)
{
	int width[COLUMNS] = { 0 };

	for (int column = 0; column < COLUMNS; column++) {
		for (int i = 1; i < table->rows; i++)
			if (plain_width(table->row[i].cell[column]) > width[column])
				width[column] = plain_width(table->row[i].cell[column]);
		if (width[column] && plain_width(table->row[0].cell[column]) > width[column])
			width[column] = plain_width(table->row[0].cell[column]);
	}
	for (int i = 0; i < table->rows; i++) {
		int blanks = 0;

		for (int column = 0; column < COLUMNS; column++) {
			if (!width[column])
				continue;
			if (*table->row[i].cell[column]) {
				fprintf(to, "%*s", blanks, "");
				plain_print(to, table->row[i].cell[column]);
				blanks = 0;
			}
			blanks += width[column] - plain_width(table->row[i].cell[column]) + 2;
		}
		fputc('\n', to);
	}
}

static void show_nodes(const struct cluster_state *cluster, long long now, FILE *to)
{
	struct table table = { 0 };
	int order[CLUSTER_NODES_MAX];

	add_row(&table, (struct row){ { "NODE", "ZONE", "SITE", "STATE", "MEMORY USED", "FREE",
				"FENCED" } });
	status_order_nodes(cluster, order);
	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[order[i]];
		bool is_idle = node->state == NODE_ONLINE && !node->runs && !node->is_spare;
		struct row row = { { node->name, node->zone } };

		if (strcmp(node->name, node->site) != 0)
			row.cell[2] = node->site;
		row.cell[3] = arena_printf("%s%s%s", node_state_name(node->state),
			node->is_spare ? ", spare" : "", is_idle ? ", runs nothing" : "");
		status_node_memory(cluster, order[i], &row.cell[4], &row.cell[5]);
		if (node->fenced)
			row.cell[6] = arena_printf("%s ago", format_age(now - node->fenced));
		add_row(&table, row);
	}
	print_table(&table, to);
}

static struct row describe_service(const struct cluster_query *query, int number, long long now)
{
	const struct cluster_state *cluster = &query->cluster;
	const struct cluster_service *service = &cluster->service[number];
	struct row row = { { service->name, service_kind_name(service) } };

	if (node_set_any(service->on) && !service->clone)
		row.cell[2] = cluster->node[node_set_first(service->on)].zone;
	row.cell[3] = status_place(cluster, service);
	if (service->starting)
		row.cell[4] = "starting";
	else if (service->since && node_set_any(service->on))
		row.cell[4] = format_age(now - service->since);
	status_mirror(cluster, service, &row.cell[5]);
	row.cell[6] = status_describe_forecast(query, number, FAILURE_HOST);
	row.cell[7] = status_describe_forecast(query, number, FAILURE_SITE);
	return row;
}

static int compare_services(const void *one, const void *other, void *services)
{
	const struct cluster_service *a = (struct cluster_service *)services + *(const int *)one;
	const struct cluster_service *b = (struct cluster_service *)services + *(const int *)other;
	int order = (b->kind == KIND_GUEST) - (a->kind == KIND_GUEST);

	return order ? order : strverscmp(a->name, b->name);
}

/* The numbers of the services: first the VMs by name, and then the others. */
static const int *order_services(const struct cluster_state *cluster)
{
	int *order = arena_alloc(((size_t)cluster->services + 1) * sizeof(*order));

	for (int i = 0; i < cluster->services; i++)
		order[i] = i;
	qsort_r(order, (size_t)cluster->services, sizeof(*order), compare_services,
		cluster->service);
	return order;
}

static void show_services(const struct cluster_query *query, long long now, FILE *to)
{
	const struct cluster_state *cluster = &query->cluster;
	const int *order = order_services(cluster);
	struct table table = { 0 };

	add_row(&table, (struct row){ { "SERVICE", "WHAT", "ZONE", "RUNS ON", "FOR", "DRBD",
				"IF ITS HOST FAILS",
				status_has_sites(cluster) ? "IF ITS SITE IS LOST"
							  : "IF IT LOSES POWER" } });
	for (int i = 0; i < cluster->services; i++)
		if (!cluster->service[order[i]].is_below)
			add_row(&table, describe_service(query, order[i], now));
	print_table(&table, to);
}

/* A CIB file has no reports, so a row for a balancer alone would say nothing then. */
static void show_balanced(const struct cluster_query *query, FILE *to)
{
	struct table table = { 0 };

	add_row(&table, (struct row){ { "SERVICE", "ADDRESSES", "BACKENDS UP", "DOWN" } });
	for (struct balanced one = { 0 }; balanced_next(query, &one);)
		if (one.is_served || query->backend_reports)
			add_row(&table, (struct row){ { one.name, balanced_format_addresses(&one),
						balanced_format_count(&one),
						balanced_format_down(&one) } });
	if (table.rows == 1)
		return;
	fputc('\n', to);
	print_table(&table, to);
}

/* The table appears once there is a backup, a verification or a snapshot. */
static void show_data_records(const struct cluster_state *cluster, long long now, FILE *to)
{
	struct table table = { 0 };
	const int *order = order_services(cluster);
	bool any = false;

	add_row(&table,
		(struct row){ { "SERVICE", "LAST BACKUP", "LAST VERIFICATION", "SNAPSHOT" } });
	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *service = &cluster->service[order[i]];
		struct row row = { { service->name, [3] = status_snapshot(service, now) } };

		if (service->is_below)
			continue;
		any |= status_last_backup(service, now, &row.cell[1]);
		any |= status_last_verification(cluster, service, now, &row.cell[2]);
		any |= *row.cell[3] != '\0';
		if (*row.cell[1] || *row.cell[2])
			add_row(&table, row);
	}
	if (!any)
		return;
	fputc('\n', to);
	print_table(&table, to);
}

void status_print_problems(const struct problems *problems, FILE *to)
{
	struct words commands = { 0 };

	if (!problems->count)
		fputs("No problems.\n", to);
	for (int i = 0; i < problems->count; i++) {
		const struct problem *one = &problems->each[i];

		fprintf(to, "! %s\n", plain_text(problem_sentence(one)));
		if (*one->command)
			words_add_once(&commands, one->command);
		if (i + 1 < problems->count && strcmp(one->advice, one[1].advice) == 0)
			continue;
		if (*one->advice)
			cli_print_line(to, "  %s", one->advice);
		for (int j = 0; j < commands.count; j++)
			cli_print_line(to, "    %s", commands.word[j]);
		commands = (struct words){ 0 };
	}
}

/* With wait_for_all a node that starts alone cannot know whether the other one runs. */
static void show_wait_for_all(const struct cluster_query *query, FILE *to)
{
	const char *conf = query->corosync_conf;

	if (query->cluster.quorate || !conf)
		return;
	if (quorum_is_two_node(conf) ||
		(watchdog_needs_quorumd(conf) && watchdog_waits_for_all(conf)))
		fprintf(to,
			"(This node waits for the other one%s. Only if you have seen that "
			"the other node is off and stays off, run relevo recover --without=HOST with its name.)\n",
			quorum_is_two_node(conf) ? "" : ", or for qnetd if it ran last");
}

/* Pacemaker limits the number of concurrent actions on a node. */
static void show_queue(const struct cluster_state *cluster, FILE *to)
{
	bool waits = false, works = false;

	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *service = &cluster->service[i];

		if (service_replica_wait(cluster, service).kind != WAIT_NONE)
			continue;
		waits |= service->wanted && !node_set_any(service->on) && !service->away &&
			 !service_waits_for_host(cluster, service);
		works |= service->starting;
	}
	if (waits && works)
		fputs("(The cluster is starting services. What does not run yet may be waiting for its turn: look again in a minute.)\n",
			to);
}

/* A host that has joined or was replaced since the setup would not report a failover. */
static void show_silent_nodes(const struct cluster_state *cluster, FILE *to)
{
	node_set active = { 0 }, silent;

	for (int i = 0; i < cluster->nodes; i++)
		if (notifier_of_node(cluster, i).is_active)
			node_set_add(&active, i);
	silent = node_set_minus(
		node_set_and(cluster_members(cluster), cluster_hosts(cluster)), active);
	if (node_set_any(active) && node_set_any(silent))
		fprintf(to,
			"(Notifications are not running on %s. If that lasts, repeat the relevo notify command that set them up.)\n",
			plain_text(status_node_list(cluster, silent)));
}

/* Lists the services that could fail back now. A drain or a drill does its own failback. */
static void show_failback(const struct cluster_state *cluster, long long now, FILE *to)
{
	struct activity *all = activities_list(cluster->cib, NULL, now);
	int count = 0;

	if (activities_find(all, ACTIVITY_DRAIN, NULL) ||
		activities_find(all, ACTIVITY_RELOCATION, NULL))
		return;
	for (int i = 0; i < cluster->services && cluster->quorate; i++) {
		const struct cluster_service *service = &cluster->service[i];
		int home = service_failback_node(cluster, service);

		if (home < 0 || cluster->node[home].state != NODE_ONLINE)
			continue;
		fprintf(to, "%s%s belongs on %s",
			count++ ? ", " : "(Not on the preferred node: ", plain_text(service->name),
			plain_text(service->home));
	}
	if (count)
		fprintf(to, ". To move %s back, run: relevo move --home)\n",
			count > 1 ? "them" : "it");
}

/* Prints "web 45 s, db 12 s", including services that have since been deleted. */
static void show_month(json_t *downtimes, const char *period, FILE *to)
{
	struct words outages = { 0 };
	const char *name;
	json_t *seconds;

	json_object_foreach (downtimes, name, seconds)
		words_add(&outages, arena_printf("%s %lld s", plain_text(name),
					    (long long)(json_number_value(seconds) + 0.999)));
	if (outages.count)
		fprintf(to, "Down %s: %s\n", period, words_join(&outages, ", "));
	else
		fprintf(to, "No outage %s.\n", period);
}

/* This month's outages, and the last one's, as far back as they were counted. */
static void show_outages(const json_t *outage_log, long long now, FILE *to)
{
	char month[MONTH_MAX], first[MONTH_MAX];
	long long began = outage_log_began(outage_log);
	json_auto_t *all = outage_log_downtimes(outage_log, now);

	month_name((double)began, 0, first);
	for (int back = 0; began && back < 2; back++) {
		json_t *downtimes = json_object_get(all, month_name((double)now, back, month));

		if (strcmp(month, first) > 0)
			show_month(downtimes, arena_printf("in %s", month), to);
		else if (strcmp(month, first) == 0)
			show_month(downtimes, arena_printf("since %.10s", format_date(began)), to);
	}
}

/* Explains the seconds in the last two columns, and how to make site failover automatic. */
static void show_forecast_notes(const struct cluster_query *query, FILE *to)
{
	bool moves = false, untimed = false;

	for (int i = 0; i < query->sites; i++)
		for (int j = 0; j < query->cluster.services; j++) {
			const struct forecast *one = &query->site[i].result[j];

			if (one->kind != FORECAST_MOVES || query->cluster.service[j].is_below)
				continue;
			moves = true;
			untimed |= one->ms < 0;
		}
	if (moves)
		fprintf(to, "(%s. A guest then has to boot.)\n", status_seconds_note(query));
	if (untimed)
		fputs("(A + means that the start time is not included: pacemaker has none recorded, as after a live migration or a refresh.)\n",
			to);
	if (status_site_loss_needs_person(query))
		fprintf(to, "(%s)\n", plain_text(status_manual_failover_note(query)));
}

static void show_connections_note(const struct cluster_state *cluster, FILE *to)
{
	long left = 0;

	for (int i = 0; i < cluster->services; i++)
		for (int node = 0; node < cluster->nodes; node++)
			left += service_open_connections(cluster, &cluster->service[i], node);
	if (left)
		fputs("(Those connections were open before their address moved. They are closed when its handover time expires, at the latest.)\n",
			to);
}

int status_print_table(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to)
{
	struct problems problems = problems_find(query);

	show_nodes(&query->cluster, now, to);
	if (query->cluster.services) {
		fputc('\n', to);
		show_services(query, now, to);
	}
	show_forecast_notes(query, to);
	fencing_print_notes(query, to);
	show_connections_note(&query->cluster, to);
	show_balanced(query, to);
	show_data_records(&query->cluster, now, to);
	fputc('\n', to);
	status_print_problems(&problems, to);
	show_operations(query, to);
	show_queue(&query->cluster, to);
	show_wait_for_all(query, to);
	show_silent_nodes(&query->cluster, to);
	status_print_relocations(&query->cluster, now, to);
	show_past_migrations(&query->cluster, now, to);
	show_failback(&query->cluster, now, to);
	show_outages(outage_log, now, to);
	return problems.count;
}
