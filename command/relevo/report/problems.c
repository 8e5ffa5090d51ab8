// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * problems: finds the problems that an administrator must know about, each with a remedy. Those of
 * the cluster come first, and those of single services last. The layer health/ finds those that can
 * hold up an action.
 */
#include "report/problems.h"

#include <jansson.h>

#include "base/key_table.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/forecast.h"
#include "cluster/replica_state.h"
#include "health/cluster_problems.h"
#include "health/failed_migrations.h"
#include "health/host_problems.h"
#include "health/node_fencing.h"
#include "health/problem.h"
#include "health/resource_problems.h"
#include "report/backup_problems.h"
#include "report/cold_start.h"
#include "report/down_reason.h"
#include "report/notifier_state.h"
#include "report/power_state.h"
#include "report/status_activities.h"
#include "report/status_backends.h"
#include "report/status_memory.h"

#define NAMES_SHOWN 6 /* services that are named when several share a problem */

/* True if the node has the only UpToDate replica, and the resource is also up on another node. */
static bool has_last_good_replica(const struct cluster_state *cluster, int mirror, int node)
{
	const struct cluster_service *service = &cluster->service[cluster->mirror[mirror].service];

	return last_good_replica(cluster, mirror) == node &&
	       !mirror_has_split_brain(cluster, mirror) &&
	       node_set_any(node_set_minus(service_nodes(service), node_set_of(node)));
}

/* This is a warning against draining or rebooting the node. */
static void find_last_good_replicas(struct finder *finder, int node)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	struct words shown = { 0 };
	const char *names;
	int count = 0;

	for (int i = 0; i < cluster->mirrors; i++)
		if (has_last_good_replica(cluster, i, node) && count++ < NAMES_SHOWN)
			words_add(&shown, arena_printf("%.40s", cluster->mirror[i].resource));
	names = words_join(&shown, ", ");
	if (count)
		set_advice(finder, "This shows the resync progress of the other replicas.", "ssh",
			cluster->node[node].name, "drbdadm", "status", NULL);
	if (count == 1)
		report_problem(finder, PROBLEM_LAST_REPLICA,
			about_node(finder, cluster->node[node].name),
			"%s's only UpToDate replica is here: leave the node on until another one is in sync",
			names);
	else if (count)
		report_problem(finder, PROBLEM_LAST_REPLICA,
			about_node(finder, cluster->node[node].name),
			"the only UpToDate replicas of %s%s are here: leave the node on until others are in sync",
			names, count > NAMES_SHOWN ? " and more" : "");
}

static void find_failed_delivery(struct finder *finder, int node)
{
	struct notifier notifier = notifier_of_node(&finder->query->cluster, node);

	if (!notifier.failing_since)
		return;
	set_advice(finder, "The delivery is retried. This sends a test message from each node.",
		"relevo", "notify", "--test", NULL);
	report_problem(finder, PROBLEM_NOTIFIER,
		about_node(finder, finder->query->cluster.node[node].name),
		"cannot deliver a notification since %s: %s", format_date(notifier.failing_since),
		notifier.reason);
}

static void find_in_nodes(struct finder *finder)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	for (int i = 0; i < cluster->nodes; i++) {
		find_node_problems(finder, i);
		find_host_problems(finder, i);
		find_overcommitted_node(finder, i);
		find_last_good_replicas(finder, i);
		find_failed_delivery(finder, i);
	}
}

/* ringd's own view of its hosts. */
static void find_in_ringd(struct finder *finder)
{
	json_t *ring = finder->query->ring ? json_loads(finder->query->ring, 0, NULL) : NULL;
	json_t *host;
	size_t i;

	json_array_foreach (json_object_get(ring, "hosts"), i, host) {
		const char *name = json_string_value(json_object_get(host, "name"));
		const char *state = json_string_value(json_object_get(host, "state"));

		if (!name || !state)
			continue;
		if (strcmp(state, "without ringd") == 0) {
			set_advice(finder, "This starts it, now and at each boot.", "ssh", name,
				"systemctl", "enable", "--now", "ringd", NULL);
			report_problem(finder, PROBLEM_RINGD, about_node(finder, name),
				"runs without ringd: its guests cannot be fenced, or live-migrated on DRBD, and only a constraint keeps them off a stale replica");
		} else if (strcmp(state, "blind") == 0) {
			set_advice(finder, "This runs the same libvirt query as ringd.", "ssh",
				name, "virsh", "list", "--all", NULL);
			report_problem(finder, PROBLEM_RINGD, about_node(finder, name),
				"has a ringd that does not know its guests: look at its libvirt");
		}
	}
	json_decref(ring);
}

static void report_waiting(
	struct finder *finder, const char *service, const struct replica_wait *wait)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	const char *node = cluster->node[wait->awaited].name;

	set_advice(finder, replica_wait_advice(cluster, wait), "relevo", "recover",
		arena_printf("--without=%s", node), NULL);
	report_problem(finder, PROBLEM_NOT_RUNNING, about_resource(service),
		"%s: it waits for %s, whose replica may be newer; no replica is known to be current",
		wait->is_frozen ? "has its I/O suspended" : "does not run", node);
}

static void report_failed_starts(struct finder *finder, const char *service)
{
	set_advice(finder,
		"The cluster tries again when the failures expire. If they were caused by the wait for a replica, this starts it now.",
		"relevo", "start", service, NULL);
	report_problem(finder, PROBLEM_NOT_RUNNING, about_resource(service),
		"does not run: its start has failed, but its replicas are ready now");
}

static void report_out_of_date(struct finder *finder, const char *service, int awaited)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	const char *node = cluster->node[awaited].name;
	bool is_member = node_set_has(cluster_members(cluster), awaited);
	const char *advice = arena_printf(
		"%s. If the disks of the peer in DRBD's own configuration (drbdadm dump) are lost, an Outdated replica can be promoted by force, without the last writes; only an Inconsistent one needs a backup. On the replica's host, this shows which it is.",
		is_member
			? "Repair that host's disk. Then attach it if DRBD is up there, or else clear the failures or end the standby"
			: "Switch that host on");

	set_advice(finder, advice, "drbdadm", "status", NULL);
	report_problem(finder, PROBLEM_NOT_RUNNING, about_resource(service),
		"does not run: it waits for %s%s, because the remaining replica is out of date",
		is_member ? "the disk of " : "", node);
}

static void report_scattered_data(struct finder *finder, const char *service)
{
	set_advice(finder,
		"Repair the replication link, so that one host can receive the other's data. On each host, this shows the disks.",
		"drbdadm", "status", NULL);
	report_problem(finder, PROBLEM_NOT_RUNNING, about_resource(service),
		"does not run: it waits for the replication link, because no host has current replicas of all its disks");
}

static void report_not_running(struct finder *finder, const struct cluster_service *service)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	struct replica_wait wait = { .holder = node_set_first(
					     service_ready_hosts(cluster, service)) };

	wait.awaited = service_lost_move_source(cluster, service, wait.holder);
	if (wait.awaited >= 0) {
		const char *source = cluster->node[wait.awaited].name;

		set_advice(finder, replica_wait_advice(cluster, &wait), "relevo", "recover",
			arena_printf("--without=%s", source), NULL);
		report_problem(finder, PROBLEM_NOT_RUNNING, about_resource(service->name),
			"does not run: it waits for %s, because the move of its replica to %s has not finished",
			source, cluster->node[wait.holder].name);
		return;
	}
	if (find_unplaced_service(finder, service))
		return;
	report_problem(finder, PROBLEM_NOT_RUNNING, about_resource(service->name), "%s%s",
		!node_set_any(service->copies) ? "does not run: "
		: service->clone               ? "is promoted nowhere: "
					       : "runs only in part: ",
		down_reason_find(finder, service));
}

static void find_in_services(struct finder *finder)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *service = &cluster->service[i];
		struct replica_wait wait = service_replica_wait(cluster, service);

		if (wait.kind == WAIT_OUT_OF_DATE)
			report_out_of_date(finder, service->name, wait.awaited);
		else if (wait.kind == WAIT_UNVERIFIED)
			report_waiting(finder, service->name, &wait);
		else if (service_has_scattered_data(cluster, service))
			report_scattered_data(finder, service->name);
		else if (service_needs_cleanup(cluster, service))
			report_failed_starts(finder, service->name);
		else if (service->wanted && !node_set_any(service->on) && !service->away &&
			 !service_waits_for_host(cluster, service))
			report_not_running(finder, service);
		find_service_problems(finder, service);
	}
}

/*
 * Lists the services that would stop for the same reason as `first`: "g1, g2 and 3 more". A DRBD
 * resource below a service is left out. NULL if the reason was reported for an earlier service.
 */
static const char *list_affected(const struct cluster_query *query, const struct forecast *result,
	const struct key_table *by_reason, int first)
{
	const struct cluster_state *cluster = &query->cluster;
	struct words names = { 0 };

	key_table_each (i, by_reason, result[first].reason, cluster->services) {
		if (result[i].kind != FORECAST_ENDS ||
			strcmp(result[i].reason, result[first].reason) != 0)
			continue;
		if (i < first)
			return NULL;
		if (!cluster->service[i].is_below)
			words_add(&names, arena_printf("%.100s", cluster->service[i].name));
	}
	return names.count ? words_summarize(&names, NAMES_SHOWN)
			   : arena_printf("%.100s", cluster->service[first].name);
}

/* Sets the remedy that would let a service survive the loss of the site. */
static void advise_outage(
	struct finder *finder, const struct cluster_service *service, const struct forecast *end)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	const char *node = cluster->nodes ? cluster->node[end->blamed].name : "";
	bool missing = node_set_overlaps(service_allowed_nodes(cluster, service),
		node_set_minus(cluster_hosts(cluster), cluster_members(cluster)));

	if (end->cause == CAUSE_QUORUM)
		set_advice(finder,
			"A missing node has to return, or the cluster needs a quorum node or device at a third site. This lists the members.",
			"corosync-quorumtool", "-s", NULL);
	else if (end->cause == CAUSE_MAINTENANCE)
		set_advice(finder, "This ends the maintenance.", "crm_attribute", "--name",
			"maintenance-mode", "--update", "false", NULL);
	else if (end->cause == CAUSE_FENCING)
		set_advice(finder, "This shows what is wrong with the fence devices.", "relevo",
			"doctor", NULL);
	else if (end->cause == CAUSE_FIRMWARE)
		set_advice(finder,
			"The other host would start the VM with a new TPM or without its boot entries. This prints the command that fixes it.",
			"relevo", "doctor", NULL);
	else if (end->cause == CAUSE_UTILIZATION)
		set_advice(finder,
			"Stop or shrink a VM, or raise that attribute of a host. This shows the figures.",
			"crm_simulate", "--live-check", "--show-utilization", NULL);
	else if (end->cause == CAUSE_HOST_FAULT)
		set_advice(finder, "This clears when that host is repaired.", NULL);
	else if (end->cause == CAUSE_MIRROR)
		advise_resync(finder, node);
	else if (end->cause == CAUSE_STANDBY || end->cause == CAUSE_NODE_MAINTENANCE)
		set_advice(finder, "When the work there is done, this lets the node serve again.",
			"crm_attribute", "--node", node, "--name",
			end->cause == CAUSE_STANDBY ? "standby" : "maintenance", "--update",
			end->cause == CAUSE_STANDBY ? "off" : "false", NULL);
	else if (missing)
		set_advice(finder, "This clears when the missing node is back.", NULL);
	else
		set_advice(finder, "This shows the hosts on which it may run.", "relevo", "status",
			service->name, NULL);
}

/*
 * A service that is bound to its site is meant to end with it, so only the failure of its host
 * counts. For any other, the line about the site covers its hosts.
 */
static bool is_outage(
	const struct cluster_query *query, const struct forecast_site *site, int service)
{
	const struct forecast *one = &site->result[service];
	const struct forecast_site *whole = cluster_query_site(query, site->site);

	return one->kind == FORECAST_ENDS && one->cause != CAUSE_MEMORY &&
	       one->cause != CAUSE_SITE && one->cause != CAUSE_LOCAL &&
	       (!site->host || (whole && whole->result[service].cause == CAUSE_SITE));
}

static void find_in_forecast(struct finder *finder, const struct forecast_site *site)
{
	const struct cluster_query *query = finder->query;
	const struct forecast *result = site->result;
	struct key_table *by_reason = key_table_new(query->cluster.services);

	for (int i = 0; i < query->cluster.services; i++)
		if (is_outage(query, site, i))
			key_table_add(by_reason, result[i].reason, i);
	if (site->unanswered)
		report_problem(finder, PROBLEM_FORECAST, about_failure(finder, site),
			"what happens if it fails is not known: pacemaker's scheduler did not answer");
	for (int i = 0; i < query->cluster.services; i++) {
		const char *names = is_outage(query, site, i)
					    ? list_affected(query, result, by_reason, i)
					    : NULL;

		if (!names)
			continue;
		advise_outage(finder, &query->cluster.service[i], &result[i]);
		report_problem(finder, PROBLEM_FORECAST, about_failure(finder, site),
			"if it failed now, %s would not run: %s", names, result[i].reason);
	}
	key_table_free(by_reason);
	find_memory_shortfalls(finder, site);
}

static void find_pending_forecasts(struct finder *finder)
{
	const struct cluster_query *query = finder->query;
	struct words names = { 0 };

	for (int i = 0; i < query->sites + query->hosts; i++) {
		const struct forecast_site *one =
			i < query->sites ? &query->site[i] : &query->host[i - query->sites];

		if (one->is_pending)
			words_add_once(&names, arena_printf("%.100s", one->host ?: one->site));
	}
	if (!names.count)
		return;
	set_advice(finder,
		"Pacemaker's scheduler needs more time. Look again later, or wait for it with this command.",
		"relevo", "status", "--timeout=30min", NULL);
	report_problem(finder, PROBLEM_FORECAST_PENDING, about_cluster(),
		"what happens after a failure of %s is not known yet",
		words_summarize(&names, NAMES_SHOWN));
}

static void find_in_forecasts(struct finder *finder)
{
	find_pending_forecasts(finder);
	for (int i = 0; i < finder->query->sites; i++)
		find_in_forecast(finder, &finder->query->site[i]);
	for (int i = 0; i < finder->query->hosts; i++)
		find_in_forecast(finder, &finder->query->host[i]);
}

struct problems problems_find(const struct cluster_query *query)
{
	struct problems all = { 0 };
	struct finder finder = { .query = query, .take = problems_keep, .data = &all };

	find_cluster_problems(&finder);
	find_unfinished_shutdown(&finder);
	find_unfinished_operations(&finder);
	find_interrupted_relocations(&finder, time(NULL));
	find_in_nodes(&finder);
	fencing_find_problems(&finder);
	fencing_find_changed_keys(&finder);
	find_in_ringd(&finder);
	find_in_services(&finder);
	find_failed_verifications(&finder);
	find_backend_problems(&finder);
	find_uncounted_guests(&finder);
	find_failed_actions(&finder);
	find_failed_migrations(&finder, time(NULL));
	/* An inquorate partition cannot predict what the other nodes would do. */
	if (query->cluster.quorate)
		find_in_forecasts(&finder);
	find_overdue_backups(&finder, time(NULL));
	return all;
}

const char *problem_sentence(const struct problem *problem)
{
	return arena_printf("%s%s%s", problem->about, *problem->about ? ": " : "", problem->text);
}
