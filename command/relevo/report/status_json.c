// SPDX-License-Identifier: GPL-2.0-or-later
/* status_json: the output of `relevo status --json`. */
#include "report/status_json.h"
#include "cli/common.h"
#include "report/cold_start.h"

#include <jansson.h>

#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/data_records.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/forecast.h"
#include "cluster/memory_use.h"
#include "cluster/replica_state.h"
#include "cluster/resource_status.h"
#include "health/node_fencing.h"
#include "report/outage_log.h"
#include "report/problems.h"
#include "report/status_activities.h"
#include "report/status_backends.h"
#include "report/status_data.h"

json_t *status_names_json(const struct cluster_state *cluster, node_set set)
{
	json_t *names = json_array();

	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(set, i))
			json_array_append_new(names, json_string(cluster->node[i].name));
	return names;
}

/* A time or a duration that may not be known. */
static json_t *number(long long value, bool known)
{
	return known ? json_integer(value) : json_null();
}

static json_t *nodes_json(const struct cluster_query *query)
{
	const struct cluster_state *cluster = &query->cluster;
	json_t *nodes = json_array();

	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[i];
		bool is_known = memory_is_known(cluster, i);

		json_array_append_new(nodes,
			json_pack("{s:s, s:s, s:s, s:b, s:o, s:o, s:s?, s:b, s:o, s:o, s:o}",
				"name", node->name, "site", node->site, "state",
				node_state_name(node->state), "runs_services", node->runs, "fenced",
				number(node->fenced, node->fenced > 0), "fencing",
				fencing_json(query, i), "zone", *node->zone ? node->zone : NULL,
				"spare", node->is_spare, "memory_mib",
				number(node->memory, node->memory >= 0), "memory_used_mib",
				number(memory_used(cluster, NULL, i), is_known), "memory_free_mib",
				number(memory_free(cluster, NULL, i), is_known)));
	}
	return nodes;
}

static json_t *mirrors_json(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	json_t *mirrors = json_array();

	for (int i = 0; i < service->mirrors; i++) {
		int mirror = service->mirror[i];
		const struct cluster_service *own =
			&cluster->service[cluster->mirror[mirror].service];
		const char *resync = replica_resync_progress(cluster, mirror);
		struct verify_record verified =
			verify_record_read(cluster->mirror[mirror].primitive);
		json_t *good = json_array(), *bad = json_object();

		for (int node = 0; node < cluster->nodes; node++) {
			struct replica_state replica;

			if (!node_set_has(service_nodes(own), node))
				continue;
			replica = replica_state(cluster, mirror, node);
			if (replica.has_problem)
				json_object_set_new(bad, cluster->node[node].name,
					json_string(replica.problem));
			else
				json_array_append_new(good, json_string(cluster->node[node].name));
		}
		json_array_append_new(
			mirrors, json_pack("{s:s, s:o, s:o, s:s?, s:s, s:o}", "name",
					 cluster->mirror[mirror].resource, "good", good, "problems",
					 bad, "resync", resync, "verify_result",
					 verify_result_name(verified.result), "verified",
					 number(verified.time, verified.time > 0)));
	}
	return mirrors;
}

/* NULL if the service would run well. */
static const char *cause_name(const struct forecast *one)
{
	static const char *const words[] = {
		[CAUSE_OTHER] = "other",
		[CAUSE_QUORUM] = "quorum",
		[CAUSE_MAINTENANCE] = "maintenance",
		[CAUSE_FENCING] = "fencing",
		[CAUSE_MIRROR] = "replica",
		[CAUSE_FIRMWARE] = "firmware",
		[CAUSE_STANDBY] = "standby",
		[CAUSE_NODE_MAINTENANCE] = "maintenance",
		[CAUSE_MEMORY] = "memory",
		[CAUSE_UTILIZATION] = "other",
		[CAUSE_SITE] = "site",
		[CAUSE_LOCAL] = "local",
		[CAUSE_HOST_FAULT] = "host-fault",
	};

	return one->kind == FORECAST_ENDS || one->cause == CAUSE_MEMORY ? words[one->cause] : NULL;
}

static json_t *forecast_json(const struct cluster_query *query, const struct forecast_site *site,
	int service, enum failure failure)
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

	return json_pack("{s:s, s:o, s:o, s:s?, s:b, s:o, s:s?, s:o}", "result", words[one->kind],
		"nodes", status_names_json(&query->cluster, one->on), "milliseconds",
		number(one->ms, one->ms >= 0), "reason", *one->reason ? one->reason : NULL,
		"needs_person", forecast_waits_for_person(site, service, failure),
		"downtime_milliseconds", number(downtime, downtime >= 0 && query->corosync_conf),
		"cause", cause_name(one), "memory_missing_mib",
		number(one->missing, one->missing > 0));
}

static json_t *site_forecasts_json(const struct cluster_query *query, int service)
{
	json_t *sites = json_object();

	for (int i = 0; i < query->sites; i++)
		json_object_set_new(sites, query->site[i].site,
			forecast_json(query, &query->site[i], service, FAILURE_SITE));
	return sites;
}

static json_t *host_forecasts_json(const struct cluster_query *query, int service)
{
	json_t *hosts = json_object();

	for (int i = 0; i < query->cluster.nodes; i++) {
		const struct forecast_site *host = cluster_query_forecast(query, i, FAILURE_HOST);

		if (host)
			json_object_set_new(hosts, query->cluster.node[i].name,
				forecast_json(query, host, service, FAILURE_HOST));
	}
	return hosts;
}

/* The nodes on which connections of the address are still open after a planned move. */
static json_t *open_connections_json(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	json_t *nodes = json_object();

	for (int i = 0; i < cluster->nodes; i++) {
		long left = service_open_connections(cluster, service, i);

		if (left > 0)
			json_object_set_new(nodes, cluster->node[i].name, json_integer(left));
	}
	return nodes;
}

static json_t *services_json(
	const struct cluster_query *query, const json_t *outage_log, long long now)
{
	const struct cluster_state *cluster = &query->cluster;
	json_t *services = json_array();

	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *one = &cluster->service[i];
		long long backup = backup_record_read(one->resource);
		long limit = status_backup_limit(one);
		long long snapshot = snapshot_record_read(one->resource).time;
		struct replica_wait wait = service_replica_wait(cluster, one);

		json_array_append_new(services,
			json_pack("{s:s, s:s, s:b, s:b, s:b, s:o, s:o, s:o, s:o, s:o, s:o, s:o, "
				  "s:o, s:o, s:s?, s:s?, s:o, s:o, s:o, s:o, s:s?, s:b, s:s?}",
				"name", one->name, "kind", service_kind_name(one), "clone",
				one->clone, "wanted", one->wanted, "managed", one->managed, "nodes",
				status_names_json(cluster, one->on), "copies",
				status_names_json(cluster, one->copies), "degraded",
				status_names_json(cluster, one->degraded), "connections_left",
				open_connections_json(cluster, one), "since",
				number(one->since, one->since > 0), "mirrors",
				mirrors_json(cluster, one), "if_site_fails",
				site_forecasts_json(query, i), "if_host_fails",
				host_forecasts_json(query, i), "outage_seconds",
				outage_log_months(outage_log, one->name, now), "ticket",
				one->ticket, "home", one->home, "last_backup",
				number(backup, backup > 0), "backup_max_age_seconds",
				number(limit, limit > 0), "memory_mib",
				number(one->memory, one->memory > 0), "snapshot",
				number(snapshot, snapshot > 0), "local_host", one->local_host,
				"waits_for_host", service_waits_for_host(cluster, one),
				"waits_for_replica_on",
				wait.kind != WAIT_NONE ? cluster->node[wait.awaited].name : NULL));
	}
	return services;
}

static json_t *problems_json(const struct problems *problems)
{
	json_t *list = json_array();

	for (int i = 0; i < problems->count; i++) {
		const struct problem *one = &problems->each[i];

		json_array_append_new(
			list, json_pack("{s:s, s:s, s:s, s:s}", "about", one->about, "text",
				      one->text, "advice", one->advice, "command", one->command));
	}
	return list;
}

json_t *status_json(const struct cluster_query *query, const struct problems *problems,
	const json_t *outage_log, long long now)
{
	return json_pack("{s:I, s:b, s:b, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "time",
		(json_int_t)now, "quorate", query->cluster.quorate, "fencing",
		query->cluster.fencing, "outages_counted_since",
		number(outage_log_began(outage_log), outage_log != NULL), "nodes",
		nodes_json(query), "services", services_json(query, outage_log, now), "problems",
		problems_json(problems), "balancers", balanced_json(query), "operations",
		operations_json(query), "relocations",
		status_relocations_json(&query->cluster, now));
}

int status_print_json(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to)
{
	struct problems problems = problems_find(query);
	json_auto_t *all = status_json(query, &problems, outage_log, now);
	int r = json_dumpf(all, to, JSON_COMPACT);

	fputc('\n', to);
	return r < 0 ? -ENOMEM : problems.count;
}
