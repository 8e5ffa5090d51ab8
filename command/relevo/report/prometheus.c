// SPDX-License-Identifier: GPL-2.0-or-later
/* prometheus: the metrics in Prometheus' text format. */
#include "report/prometheus.h"

#include <jansson.h>

#include "cli/common.h"
#include "cli/plain.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/data_records.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/forecast.h"
#include "cluster/memory_use.h"
#include "cluster/replica_state.h"
#include "net/backend_report.h"
#include "report/outage_log.h"
#include "report/problems.h"
#include "report/status_backends.h"

#define MIB (1024.0 * 1024.0)

/* In the order in which they are printed. */
enum metric {
	CLUSTER_UP,
	CLUSTER_QUORATE,
	CLUSTER_FENCES,
	CLUSTER_PROBLEMS,
	NODE_STATE,
	NODE_INFO,
	NODE_MEMORY,
	NODE_MEMORY_USED,
	NODE_FENCED,
	NODE_FENCINGS,
	SERVICE_UP,
	SERVICE_WANTED,
	SERVICE_WAITS_FOR_HOST,
	SERVICE_DEGRADED,
	SERVICE_NODE,
	SERVICE_START,
	SITE_SURVIVAL,
	HOST_SURVIVAL,
	SITE_NEEDS_PERSON,
	SITE_DOWNTIME,
	HOST_DOWNTIME,
	SITE_MISSING_MEMORY,
	HOST_MISSING_MEMORY,
	SITE_TAKEOVER,
	OUTAGES,
	FAILOVERS,
	OUTAGE_SECONDS,
	MONTH_OUTAGE,
	LAST_OUTAGE,
	BACKENDS,
	BACKENDS_KNOWN,
	CERTIFICATE_EXPIRY,
	REPLICA_GOOD,
	RESYNC_RATIO,
	VERIFY_TIME,
	VERIFY_OUTCOME,
	BACKUP_TIME,
	SNAPSHOT_TIME,
	BACKUP_OVERDUE,
	METRICS,
};

static const struct {
	const char *name, *type, *help;
} families[METRICS] = {
	[CLUSTER_UP] = { "relevo_cluster_up", "gauge", "Whether Pacemaker answers on this node." },
	[CLUSTER_QUORATE] = { "relevo_cluster_quorate", "gauge",
		"Whether this partition of the cluster has quorum." },
	[CLUSTER_FENCES] = { "relevo_cluster_fencing_enabled", "gauge",
		"Whether the cluster fences lost nodes." },
	[CLUSTER_PROBLEMS] = { "relevo_cluster_problems", "gauge",
		"Problems that relevo status lists." },
	[NODE_STATE] = { "relevo_node_state", "gauge",
		"1 for the state that a node is in, 0 for the others." },
	[NODE_INFO] = { "relevo_node_info", "gauge",
		"The site and zone of a host, and whether it is a spare." },
	[NODE_MEMORY] = { "relevo_node_memory_bytes", "gauge",
		"Memory that the node has for VMs." },
	[NODE_MEMORY_USED] = { "relevo_node_memory_used_bytes", "gauge",
		"Memory of the VMs that run on the node." },
	[NODE_FENCED] = { "relevo_node_fenced_timestamp_seconds", "gauge",
		"When the node was last fenced." },
	[NODE_FENCINGS] = { "relevo_node_fencings_total", "counter",
		"Number of times that the node was fenced." },
	[SERVICE_UP] = { "relevo_service_up", "gauge", "Whether the service runs somewhere." },
	[SERVICE_WANTED] = { "relevo_service_wanted", "gauge",
		"0 if an administrator has stopped the service." },
	[SERVICE_WAITS_FOR_HOST] = { "relevo_service_waits_for_host", "gauge",
		"Only for a VM without failover: 1 while its host is down or drained." },
	[SERVICE_DEGRADED] = { "relevo_service_degraded", "gauge",
		"Whether the service runs, but its agent has found a problem." },
	[SERVICE_NODE] = { "relevo_service_node", "gauge",
		"1 where the service runs, 0 where an instance is on standby." },
	[SERVICE_START] = { "relevo_service_start_timestamp_seconds", "gauge",
		"When the service started on its current node." },
	[SITE_SURVIVAL] = { "relevo_service_survives_site_loss", "gauge",
		"Whether the service would run without manual intervention if the site were lost now, with its fence devices." },
	[HOST_SURVIVAL] = { "relevo_service_survives_host_failure", "gauge",
		"Whether the service would run if the node failed now, and its fence device answered." },
	[SITE_NEEDS_PERSON] = { "relevo_site_loss_needs_person", "gauge",
		"Whether nothing could fence the site if it were lost with its fence devices." },
	[SITE_DOWNTIME] = { "relevo_service_site_loss_downtime_seconds", "gauge",
		"Expected time from the loss of the site until the service has started elsewhere." },
	[HOST_DOWNTIME] = { "relevo_service_host_failure_downtime_seconds", "gauge",
		"Expected time from the failure of the node until the service has started elsewhere." },
	[SITE_MISSING_MEMORY] = { "relevo_service_site_loss_missing_memory_bytes", "gauge",
		"Memory that would be missing for the service if the site were lost now." },
	[HOST_MISSING_MEMORY] = { "relevo_service_host_failure_missing_memory_bytes", "gauge",
		"Memory that would be missing for the service if the node failed now." },
	[SITE_TAKEOVER] = { "relevo_service_takeover_seconds", "gauge",
		"How long the service would take to start elsewhere once the site is fenced." },
	[OUTAGES] = { "relevo_service_outages_total", "counter",
		"Number of outages of the service." },
	[FAILOVERS] = { "relevo_service_failovers_total", "counter",
		"Number of outages of the service that ended in a failover to another node." },
	[OUTAGE_SECONDS] = { "relevo_service_outage_seconds_total", "counter",
		"Total downtime of the service." },
	[MONTH_OUTAGE] = { "relevo_service_month_outage_seconds", "gauge",
		"Downtime of the service in a calendar month." },
	[LAST_OUTAGE] = { "relevo_service_last_outage_seconds", "gauge",
		"Duration of the last completed outage." },
	[BACKENDS] = { "relevo_balancer_backends", "gauge",
		"Backends in each state, as the load balancer on the node sees them." },
	[BACKENDS_KNOWN] = { "relevo_balancer_backends_known", "gauge",
		"Whether the state of the backends is known for the load balancer on the node." },
	[CERTIFICATE_EXPIRY] = { "relevo_certificate_expiry_timestamp_seconds", "gauge",
		"When the service's certificate that must be renewed first expires." },
	[REPLICA_GOOD] = { "relevo_mirror_copy_good", "gauge",
		"Whether the node's DRBD replica is ready for a failover." },
	[RESYNC_RATIO] = { "relevo_mirror_resync_ratio", "gauge",
		"Fraction of the DRBD resource that is in sync." },
	[VERIFY_TIME] = { "relevo_mirror_verify_timestamp_seconds", "gauge",
		"When relevo verify last compared the replicas; 0 if it never has." },
	[VERIFY_OUTCOME] = { "relevo_mirror_verify_equal", "gauge",
		"Whether the replicas were readable and equal at their last verification." },
	[BACKUP_TIME] = { "relevo_service_backup_timestamp_seconds", "gauge",
		"When relevo backup last copied the VM; 0 if it never has." },
	[SNAPSHOT_TIME] = { "relevo_service_snapshot_timestamp_seconds", "gauge",
		"When relevo snapshot made the snapshot that the VM has." },
	[BACKUP_OVERDUE] = { "relevo_service_backup_overdue", "gauge",
		"Whether the VM lacks a backup within the limit set by relevo backup --max-age." },
};

struct view {
	const struct cluster_query *query;
	const struct cluster_state *cluster;
	const json_t *outage_log;
	long long now;
	struct arena_text *samples; /* of each metric, because the format needs them together */
};

/* A label's value; a name's control characters are shown as \xNN. */
static void print_label(FILE *to, const char *name, const char *value)
{
	fprintf(to, "%s=\"", name);
	for (const char *at = plain_text(value); *at; at++) {
		if (*at == '"' || *at == '\\')
			fputc('\\', to);
		fputc(*at, to);
	}
	fputc('"', to);
}

/* `labels` are names and values in turn; a name that is NULL ends them. */
static void sample(
	const struct view *view, enum metric metric, const char *const labels[], double value)
{
	FILE *to = view->samples[metric].to;

	fputs(families[metric].name, to);
	for (int i = 0; labels[i]; i += 2) {
		fputc(i ? ',' : '{', to);
		print_label(to, labels[i], labels[i + 1]);
	}
	fprintf(to, "%s %.15g\n", labels[0] ? "}" : "", value);
}

#define LABELS(...) ((const char *const[]){ __VA_ARGS__ __VA_OPT__(, ) NULL })

static void sample_node(const struct view *view, int number)
{
	const struct cluster_node *node = &view->cluster->node[number];
	const char *const *labels = LABELS("node", node->name);

	for (enum node_state state = NODE_ONLINE; state <= NODE_LOST; state++)
		sample(view, NODE_STATE,
			LABELS("node", node->name, "site", node->site, "state",
				node_state_name(state)),
			node->state == state);
	if (*node->zone || node->is_spare || node->memory >= 0)
		sample(view, NODE_INFO,
			LABELS("node", node->name, "site", node->site, "zone", node->zone, "spare",
				node->is_spare ? "true" : "false"),
			1);
	if (node->memory >= 0)
		sample(view, NODE_MEMORY, labels, (double)node->memory * MIB);
	if (memory_is_known(view->cluster, number))
		sample(view, NODE_MEMORY_USED, labels,
			(double)memory_used(view->cluster, NULL, number) * MIB);
	if (node->fenced)
		sample(view, NODE_FENCED, labels, (double)node->fenced);
	if (view->outage_log)
		sample(view, NODE_FENCINGS, labels,
			(double)outage_log_fencings(view->outage_log, node->name));
}

static void sample_service(const struct view *view, const struct cluster_service *service)
{
	const struct cluster_state *cluster = view->cluster;
	const char *const *labels = LABELS("service", service->name);
	long long backup = backup_record_read(service->resource);
	long long snapshot = snapshot_record_read(service->resource).time;
	enum backup_age age = backup_age_of_service(cluster, service, view->now);

	sample(view, SERVICE_UP,
		LABELS("service", service->name, "kind", service_kind_name(service)),
		node_set_any(service->on) && !service->lost);
	sample(view, SERVICE_WANTED, labels, service->wanted);
	if (service->local_host)
		sample(view, SERVICE_WAITS_FOR_HOST,
			LABELS("service", service->name, "node", service->local_host),
			service_waits_for_host(cluster, service));
	sample(view, SERVICE_DEGRADED, labels, node_set_any(service->degraded));
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(service_nodes(service), i))
			sample(view, SERVICE_NODE,
				LABELS("service", service->name, "node", cluster->node[i].name),
				node_set_has(service->on, i));
	if (node_set_any(service->on) && service->since)
		sample(view, SERVICE_START, labels, (double)service->since);
	if (backup >= 0)
		sample(view, BACKUP_TIME, labels, (double)backup);
	if (snapshot)
		sample(view, SNAPSHOT_TIME, labels, (double)snapshot);
	if (age != BACKUP_AGE_UNLIMITED)
		sample(view, BACKUP_OVERDUE, labels, age != BACKUP_AGE_RECENT);
}

static void sample_outages(const struct view *view, const char *service)
{
	const char *const *labels = LABELS("service", service), *month;
	struct outage_totals totals = outage_log_totals(view->outage_log, service, view->now);
	json_auto_t *months = outage_log_months(view->outage_log, service, view->now);
	json_t *seconds;

	sample(view, OUTAGES, labels, (double)totals.outages);
	sample(view, FAILOVERS, labels, (double)totals.failovers);
	sample(view, OUTAGE_SECONDS, labels, totals.seconds);
	json_object_foreach (months, month, seconds) {
		sample(view, MONTH_OUTAGE, LABELS("service", service, "month", month),
			json_number_value(seconds));
	}
	if (totals.last >= 0)
		sample(view, LAST_OUTAGE, labels, totals.last);
}

/* `name` is that of the site or the node that fails. `site` may be NULL. */
static void sample_forecast(const struct view *view, const struct forecast_site *site,
	enum failure failure, const char *name)
{
	bool is_site = failure == FAILURE_SITE;

	if (is_site)
		sample(view, SITE_NEEDS_PERSON, LABELS("site", name),
			forecast_needs_person(site, failure));
	for (int i = 0; site && i < view->cluster->services; i++) {
		const char *const *labels = LABELS(
			"service", view->cluster->service[i].name, is_site ? "site" : "node", name);
		const struct forecast *one = &site->result[i];
		long downtime = forecast_downtime(site, i, failure);

		/* Whether another cluster takes a service with its ticket is not known here. */
		if (one->kind != FORECAST_NONE && one->kind != FORECAST_LEAVES)
			sample(view, is_site ? SITE_SURVIVAL : HOST_SURVIVAL, labels,
				one->kind != FORECAST_ENDS &&
					!forecast_waits_for_person(site, i, failure));
		if (downtime >= 0 && view->query->corosync_conf)
			sample(view, is_site ? SITE_DOWNTIME : HOST_DOWNTIME, labels,
				(double)downtime / 1000);
		if (one->cause == CAUSE_MEMORY && one->missing >= 0)
			sample(view, is_site ? SITE_MISSING_MEMORY : HOST_MISSING_MEMORY, labels,
				(double)one->missing * MIB);
		if (is_site && one->ms >= 0)
			sample(view, SITE_TAKEOVER, labels, (double)one->ms / 1000);
	}
}

static void sample_mirror(const struct view *view, int number)
{
	const struct cluster_state *cluster = view->cluster;
	const struct cluster_drbd *mirror = &cluster->mirror[number];
	const char *const *labels = LABELS("mirror", mirror->resource);
	const char *resync = replica_resync_progress(cluster, number);
	struct verify_record verified = verify_record_read(mirror->primitive);

	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(service_nodes(&cluster->service[mirror->service]), i))
			sample(view, REPLICA_GOOD,
				LABELS("mirror", mirror->resource, "node", cluster->node[i].name),
				!replica_state(cluster, number, i).has_problem);
	if (resync)
		sample(view, RESYNC_RATIO, labels, atof(resync) / 100);
	sample(view, VERIFY_TIME, labels, (double)verified.time);
	if (verified.result != VERIFY_NEVER)
		sample(view, VERIFY_OUTCOME, labels, verified.result == VERIFY_EQUAL);
}

static void sample_balancer(const struct view *view, const struct balanced *one)
{
	time_t expiry = balanced_certificate_end(one);

	for (int i = 0; i < view->cluster->nodes; i++) {
		const char *node = view->cluster->node[i].name;
		struct backend_report report;

		if (node_set_has(one->nodes, i))
			sample(view, BACKENDS_KNOWN, LABELS("service", one->name, "node", node),
				node_set_has(one->known, i));
		if (!balanced_read_report(view->query, one, i, &report))
			continue;
		for (enum backend_state state = 0; state < BACKEND_STATES; state++)
			sample(view, BACKENDS,
				LABELS("service", one->name, "node", node, "state",
					backend_state_name(state)),
				report.count[state]);
	}
	if (expiry > 0)
		sample(view, CERTIFICATE_EXPIRY, LABELS("service", one->name), (double)expiry);
}

static void sample_cluster(const struct view *view)
{
	const struct cluster_query *query = view->query;
	const struct cluster_state *cluster = view->cluster;

	sample(view, CLUSTER_UP, LABELS(), 1);
	sample(view, CLUSTER_QUORATE, LABELS(), cluster->quorate);
	sample(view, CLUSTER_FENCES, LABELS(), cluster->fencing);
	sample(view, CLUSTER_PROBLEMS, LABELS(), problems_find(query).count);
	for (int i = 0; i < cluster->nodes; i++) {
		sample_node(view, i);
		sample_forecast(view, cluster_query_forecast(query, i, FAILURE_HOST), FAILURE_HOST,
			cluster->node[i].name);
	}
	for (int i = 0; i < query->sites; i++)
		sample_forecast(view, &query->site[i], FAILURE_SITE, query->site[i].site);
	for (int i = 0; i < cluster->services; i++) {
		sample_service(view, &cluster->service[i]);
		if (view->outage_log)
			sample_outages(view, cluster->service[i].name);
	}
	for (int i = 0; i < cluster->mirrors; i++)
		sample_mirror(view, i);
	for (struct balanced one = { 0 }; balanced_next(query, &one);)
		sample_balancer(view, &one);
}

static void print_head(enum metric metric, FILE *to)
{
	fprintf(to, "# HELP %s %s\n# TYPE %s %s\n", families[metric].name, families[metric].help,
		families[metric].name, families[metric].type);
}

/* A metric without a sample is left out. */
void prometheus_print(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to)
{
	struct arena_text samples[METRICS];

	for (enum metric metric = 0; metric < METRICS; metric++)
		arena_text_open(&samples[metric]);
	sample_cluster(&(struct view){ query, &query->cluster, outage_log, now, samples });
	for (enum metric metric = 0; metric < METRICS; metric++) {
		if (!*arena_text_close(&samples[metric]))
			continue;
		print_head(metric, to);
		fputs(samples[metric].text, to);
	}
}

void prometheus_print_down(FILE *to)
{
	print_head(CLUSTER_UP, to);
	fprintf(to, "%s 0\n", families[CLUSTER_UP].name);
}
