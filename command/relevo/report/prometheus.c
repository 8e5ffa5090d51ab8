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

struct view {
	const struct cluster_query *query;
	const struct cluster_state *cluster;
	const json_t *outage_log;
	long long now;
	const char *metric; /* whose samples are printed */
	FILE *to;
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
static void sample(const struct view *view, const char *const labels[], double value)
{
	fputs(view->metric, view->to);
	for (int i = 0; labels[i]; i += 2) {
		fputc(i ? ',' : '{', view->to);
		print_label(view->to, labels[i], labels[i + 1]);
	}
	fprintf(view->to, "%s %.15g\n", labels[0] ? "}" : "", value);
}

#define LABELS(...) ((const char *const[]){ __VA_ARGS__ __VA_OPT__(, ) NULL })

static void show_up(const struct view *view)
{
	sample(view, LABELS(), 1);
}

static void show_quorate(const struct view *view)
{
	sample(view, LABELS(), view->cluster->quorate);
}

static void show_fencing(const struct view *view)
{
	sample(view, LABELS(), view->cluster->fencing);
}

static void show_problems(const struct view *view)
{
	sample(view, LABELS(), problems_count(view->query));
}

static void show_node_states(const struct view *view)
{
	for (int i = 0; i < view->cluster->nodes; i++) {
		const struct cluster_node *node = &view->cluster->node[i];

		for (enum node_state state = NODE_ONLINE; state <= NODE_LOST; state++)
			sample(view,
				LABELS("node", node->name, "site", node->site, "state",
					node_state_name(state)),
				node->state == state);
	}
}

static void show_node_info(const struct view *view)
{
	for (int i = 0; i < view->cluster->nodes; i++) {
		const struct cluster_node *node = &view->cluster->node[i];

		if (*node->zone || node->is_spare || node->memory >= 0)
			sample(view,
				LABELS("node", node->name, "site", node->site, "zone", node->zone,
					"spare", node->is_spare ? "true" : "false"),
				1);
	}
}

static void show_node_memory(const struct view *view)
{
	for (int i = 0; i < view->cluster->nodes; i++)
		if (view->cluster->node[i].memory >= 0)
			sample(view, LABELS("node", view->cluster->node[i].name),
				(double)view->cluster->node[i].memory * MIB);
}

static void show_used_memory(const struct view *view)
{
	for (int i = 0; i < view->cluster->nodes; i++)
		if (memory_is_known(view->cluster, i))
			sample(view, LABELS("node", view->cluster->node[i].name),
				(double)memory_used(view->cluster, NULL, i) * MIB);
}

static void show_fenced(const struct view *view)
{
	for (int i = 0; i < view->cluster->nodes; i++)
		if (view->cluster->node[i].fenced)
			sample(view, LABELS("node", view->cluster->node[i].name),
				(double)view->cluster->node[i].fenced);
}

static void show_fencings(const struct view *view)
{
	for (int i = 0; view->outage_log && i < view->cluster->nodes; i++)
		sample(view, LABELS("node", view->cluster->node[i].name),
			(double)outage_log_fencings(view->outage_log, view->cluster->node[i].name));
}

#define EACH_SERVICE(view, service)                                                                \
	for (const struct cluster_service *service = (view)->cluster->service;                     \
		service < (view)->cluster->service + (view)->cluster->services; service++)

static void show_service_up(const struct view *view)
{
	EACH_SERVICE(view, service)
	sample(view, LABELS("service", service->name, "kind", service_kind_name(service)),
		node_set_any(service->on) && !service->lost);
}

static void show_wanted(const struct view *view)
{
	EACH_SERVICE(view, service)
	sample(view, LABELS("service", service->name), service->wanted);
}

static void show_waits_for_host(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (service->local_host)
		sample(view, LABELS("service", service->name, "node", service->local_host),
			service_waits_for_host(view->cluster, service));
}

static void show_degraded(const struct view *view)
{
	EACH_SERVICE(view, service)
	sample(view, LABELS("service", service->name), node_set_any(service->degraded));
}

static void show_places(const struct view *view)
{
	EACH_SERVICE(view, service)
	for (int i = 0; i < view->cluster->nodes; i++)
		if (node_set_has(service_nodes(service), i))
			sample(view,
				LABELS("service", service->name, "node",
					view->cluster->node[i].name),
				node_set_has(service->on, i));
}

static void show_since(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (node_set_any(service->on) && service->since)
		sample(view, LABELS("service", service->name), (double)service->since);
}

/* A figure of a service after such a failure. It is negative if there is none. */
typedef double forecast_figure(const struct forecast_site *site, int service, enum failure failure);

/* Whether another cluster takes a service with its ticket is not known here. */
static double get_survival(const struct forecast_site *site, int service, enum failure failure)
{
	enum forecast_kind kind = site->result[service].kind;

	if (kind == FORECAST_NONE || kind == FORECAST_LEAVES)
		return -1;
	return kind != FORECAST_ENDS && !forecast_waits_for_person(site, service, failure);
}

static double get_downtime(const struct forecast_site *site, int service, enum failure failure)
{
	return (double)forecast_downtime(site, service, failure) / 1000;
}

static double get_missing_memory(
	const struct forecast_site *site, int service, enum failure failure)
{
	(void)failure;
	return site->result[service].cause == CAUSE_MEMORY
		       ? (double)site->result[service].missing * MIB
		       : -1;
}

static void sample_forecasts(const struct view *view, enum failure failure, forecast_figure *figure)
{
	bool of_sites = failure == FAILURE_SITE;

	for (int i = 0; i < (of_sites ? view->query->sites : view->cluster->nodes); i++) {
		const struct forecast_site *site =
			of_sites ? &view->query->site[i]
				 : cluster_query_forecast(view->query, i, failure);
		const char *name = of_sites ? site->site : view->cluster->node[i].name;

		for (int j = 0; site && j < view->cluster->services; j++)
			if (figure(site, j, failure) >= 0)
				sample(view,
					LABELS("service", view->cluster->service[j].name,
						of_sites ? "site" : "node", name),
					figure(site, j, failure));
	}
}

static void show_site_survival(const struct view *view)
{
	sample_forecasts(view, FAILURE_SITE, get_survival);
}

static void show_host_survival(const struct view *view)
{
	sample_forecasts(view, FAILURE_HOST, get_survival);
}

static void show_site_downtime(const struct view *view)
{
	if (view->query->corosync_conf)
		sample_forecasts(view, FAILURE_SITE, get_downtime);
}

static void show_host_downtime(const struct view *view)
{
	if (view->query->corosync_conf)
		sample_forecasts(view, FAILURE_HOST, get_downtime);
}

static void show_site_missing_memory(const struct view *view)
{
	sample_forecasts(view, FAILURE_SITE, get_missing_memory);
}

static void show_host_missing_memory(const struct view *view)
{
	sample_forecasts(view, FAILURE_HOST, get_missing_memory);
}

static void show_needs_person(const struct view *view)
{
	for (int i = 0; i < view->query->sites; i++)
		sample(view, LABELS("site", view->query->site[i].site),
			forecast_needs_person(&view->query->site[i], FAILURE_SITE));
}

static void show_takeovers(const struct view *view)
{
	for (int site = 0; site < view->query->sites; site++)
		for (int i = 0; i < view->cluster->services; i++) {
			const struct forecast_site *one = &view->query->site[site];

			if (one->result[i].ms >= 0)
				sample(view,
					LABELS("service", view->cluster->service[i].name, "site",
						one->site),
					(double)one->result[i].ms / 1000);
		}
}

static void show_replicas(const struct view *view)
{
	for (int mirror = 0; mirror < view->cluster->mirrors; mirror++) {
		const struct cluster_drbd *one = &view->cluster->mirror[mirror];
		const struct cluster_service *service = &view->cluster->service[one->service];

		for (int i = 0; i < view->cluster->nodes; i++) {
			if (!node_set_has(service_nodes(service), i))
				continue;
			sample(view,
				LABELS("mirror", one->resource, "node",
					view->cluster->node[i].name),
				!replica_state(view->cluster, mirror, i).has_problem);
		}
	}
}

static void show_resyncs(const struct view *view)
{
	for (int i = 0; i < view->cluster->mirrors; i++) {
		const char *resync = replica_resync_progress(view->cluster, i);

		if (resync)
			sample(view, LABELS("mirror", view->cluster->mirror[i].resource),
				atof(resync) / 100);
	}
}

static void show_verify_times(const struct view *view)
{
	for (int i = 0; i < view->cluster->mirrors; i++) {
		const struct cluster_drbd *mirror = &view->cluster->mirror[i];

		sample(view, LABELS("mirror", mirror->resource),
			(double)verify_record_read(mirror->primitive).time);
	}
}

static void show_verify_results(const struct view *view)
{
	for (int i = 0; i < view->cluster->mirrors; i++) {
		const struct cluster_drbd *mirror = &view->cluster->mirror[i];
		enum verify_result result = verify_record_read(mirror->primitive).result;

		if (result != VERIFY_NEVER)
			sample(view, LABELS("mirror", mirror->resource), result == VERIFY_EQUAL);
	}
}

static void show_backup_times(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (backup_record_read(service->resource) >= 0)
		sample(view, LABELS("service", service->name),
			(double)backup_record_read(service->resource));
}

static void show_snapshot_times(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (snapshot_record_read(service->resource).time)
		sample(view, LABELS("service", service->name),
			(double)snapshot_record_read(service->resource).time);
}

static void show_overdue_backups(const struct view *view)
{
	EACH_SERVICE(view, service)
	{
		enum backup_age age = backup_age_of_service(view->cluster, service, view->now);

		if (age != BACKUP_AGE_UNLIMITED)
			sample(view, LABELS("service", service->name), age != BACKUP_AGE_RECENT);
	}
}

static void show_known_backends(const struct view *view)
{
	for (struct balanced one = { 0 }; balanced_next(view->query, &one);)
		for (int i = 0; i < view->cluster->nodes; i++)
			if (node_set_has(one.nodes, i))
				sample(view,
					LABELS("service", one.name, "node",
						view->cluster->node[i].name),
					node_set_has(one.known, i));
}

static void sample_backends(const struct view *view, const struct balanced *one, int node)
{
	struct backend_report report;

	if (!balanced_read_report(view->query, one, node, &report))
		return;
	for (enum backend_state state = 0; state < BACKEND_STATES; state++)
		sample(view,
			LABELS("service", one->name, "node", view->cluster->node[node].name,
				"state", backend_state_name(state)),
			report.count[state]);
}

static void show_backends(const struct view *view)
{
	for (struct balanced one = { 0 }; balanced_next(view->query, &one);)
		for (int i = 0; i < view->cluster->nodes; i++)
			sample_backends(view, &one, i);
}

static void show_certificates(const struct view *view)
{
	for (struct balanced one = { 0 }; balanced_next(view->query, &one);)
		if (balanced_certificate_end(&one) > 0)
			sample(view, LABELS("service", one.name),
				(double)balanced_certificate_end(&one));
}

static struct outage_totals get_outage_totals(
	const struct view *view, const struct cluster_service *service)
{
	return outage_log_totals(view->outage_log, service->name, view->now);
}

static void show_outages(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (view->outage_log)
		sample(view, LABELS("service", service->name),
			(double)get_outage_totals(view, service).outages);
}

static void show_failovers(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (view->outage_log)
		sample(view, LABELS("service", service->name),
			(double)get_outage_totals(view, service).failovers);
}

static void show_outage_seconds(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (view->outage_log)
		sample(view, LABELS("service", service->name),
			get_outage_totals(view, service).seconds);
}

static void show_months(const struct view *view)
{
	EACH_SERVICE(view, service)
	{
		json_t *months = outage_log_months(view->outage_log, service->name, view->now);
		const char *month;
		json_t *seconds;

		json_object_foreach (months, month, seconds) {
			sample(view, LABELS("service", service->name, "month", month),
				json_number_value(seconds));
		}
		json_decref(months);
	}
}

static void show_last_outage(const struct view *view)
{
	EACH_SERVICE(view, service)
	if (view->outage_log && get_outage_totals(view, service).last >= 0)
		sample(view, LABELS("service", service->name),
			get_outage_totals(view, service).last);
}

static const struct {
	const char *name, *type, *help;
	void (*show)(const struct view *view);
} families[] = {
	{ "relevo_cluster_up", "gauge", "Whether Pacemaker answers on this node.", show_up },
	{ "relevo_cluster_quorate", "gauge", "Whether this partition of the cluster has quorum.",
		show_quorate },
	{ "relevo_cluster_fencing_enabled", "gauge", "Whether the cluster fences lost nodes.",
		show_fencing },
	{ "relevo_cluster_problems", "gauge", "Problems that relevo status lists.", show_problems },
	{ "relevo_node_state", "gauge", "1 for the state that a node is in, 0 for the others.",
		show_node_states },
	{ "relevo_node_info", "gauge", "The site and zone of a host, and whether it is a spare.",
		show_node_info },
	{ "relevo_node_memory_bytes", "gauge", "Memory that the node has for VMs.",
		show_node_memory },
	{ "relevo_node_memory_used_bytes", "gauge", "Memory of the VMs that run on the node.",
		show_used_memory },
	{ "relevo_node_fenced_timestamp_seconds", "gauge", "When the node was last fenced.",
		show_fenced },
	{ "relevo_node_fencings_total", "counter", "Number of times that the node was fenced.",
		show_fencings },
	{ "relevo_service_up", "gauge", "Whether the service runs somewhere.", show_service_up },
	{ "relevo_service_wanted", "gauge", "0 if an administrator has stopped the service.",
		show_wanted },
	{ "relevo_service_waits_for_host", "gauge",
		"Only for a VM without failover: 1 while its host is down or drained.",
		show_waits_for_host },
	{ "relevo_service_degraded", "gauge",
		"Whether the service runs, but its agent has found a problem.", show_degraded },
	{ "relevo_service_node", "gauge",
		"1 where the service runs, 0 where an instance is on standby.", show_places },
	{ "relevo_service_start_timestamp_seconds", "gauge",
		"When the service started on its current node.", show_since },
	{ "relevo_service_survives_site_loss", "gauge",
		"Whether the service would run without manual intervention if the site were lost now, with its fence devices.",
		show_site_survival },
	{ "relevo_service_survives_host_failure", "gauge",
		"Whether the service would run if the node failed now, and its fence device answered.",
		show_host_survival },
	{ "relevo_site_loss_needs_person", "gauge",
		"Whether nothing could fence the site if it were lost with its fence devices.",
		show_needs_person },
	{ "relevo_service_site_loss_downtime_seconds", "gauge",
		"Expected time from the loss of the site until the service has started elsewhere.",
		show_site_downtime },
	{ "relevo_service_host_failure_downtime_seconds", "gauge",
		"Expected time from the failure of the node until the service has started elsewhere.",
		show_host_downtime },
	{ "relevo_service_site_loss_missing_memory_bytes", "gauge",
		"Memory that would be missing for the service if the site were lost now.",
		show_site_missing_memory },
	{ "relevo_service_host_failure_missing_memory_bytes", "gauge",
		"Memory that would be missing for the service if the node failed now.",
		show_host_missing_memory },
	{ "relevo_service_takeover_seconds", "gauge",
		"How long the service would take to start elsewhere once the site is fenced.",
		show_takeovers },
	{ "relevo_service_outages_total", "counter", "Number of outages of the service.",
		show_outages },
	{ "relevo_service_failovers_total", "counter",
		"Number of outages of the service that ended in a failover to another node.",
		show_failovers },
	{ "relevo_service_outage_seconds_total", "counter", "Total downtime of the service.",
		show_outage_seconds },
	{ "relevo_service_month_outage_seconds", "gauge",
		"Downtime of the service in a calendar month.", show_months },
	{ "relevo_service_last_outage_seconds", "gauge", "Duration of the last completed outage.",
		show_last_outage },
	{ "relevo_balancer_backends", "gauge",
		"Backends in each state, as the load balancer on the node sees them.",
		show_backends },
	{ "relevo_balancer_backends_known", "gauge",
		"Whether the state of the backends is known for the load balancer on the node.",
		show_known_backends },
	{ "relevo_certificate_expiry_timestamp_seconds", "gauge",
		"When the service's certificate that must be renewed first expires.",
		show_certificates },
	{ "relevo_mirror_copy_good", "gauge",
		"Whether the node's DRBD replica is ready for a failover.", show_replicas },
	{ "relevo_mirror_resync_ratio", "gauge", "Fraction of the DRBD resource that is in sync.",
		show_resyncs },
	{ "relevo_mirror_verify_timestamp_seconds", "gauge",
		"When relevo verify last compared the replicas; 0 if it never has.",
		show_verify_times },
	{ "relevo_mirror_verify_equal", "gauge",
		"Whether the replicas were readable and equal at their last verification.",
		show_verify_results },
	{ "relevo_service_backup_timestamp_seconds", "gauge",
		"When relevo backup last copied the VM; 0 if it never has.", show_backup_times },
	{ "relevo_service_snapshot_timestamp_seconds", "gauge",
		"When relevo snapshot made the snapshot that the VM has.", show_snapshot_times },
	{ "relevo_service_backup_overdue", "gauge",
		"Whether the VM lacks a backup within the limit set by relevo backup --max-age.",
		show_overdue_backups },
};

static void print_head(size_t metric, FILE *to)
{
	fprintf(to, "# HELP %s %s\n# TYPE %s %s\n", families[metric].name, families[metric].help,
		families[metric].name, families[metric].type);
}

/* A metric without a sample is left out. */
void prometheus_print(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to)
{
	for (size_t i = 0; i < ARRAY_SIZE(families); i++) {
		struct arena_text samples;
		struct view view = { query, &query->cluster, outage_log, now, families[i].name,
			arena_text_open(&samples) };

		families[i].show(&view);
		if (!*arena_text_close(&samples))
			continue;
		print_head(i, to);
		fputs(samples.text, to);
	}
}

void prometheus_print_down(FILE *to)
{
	print_head(0, to);
	fprintf(to, "%s 0\n", families[0].name);
}
