// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * recover_alone: a host that starts alone may wait for quorum, for the fencing of its peer, and for
 * the peer's replicas. The administrator's word that the peer is off overrides all three.
 * A peer that is a member is not fenced, and its replicas are examined instead.
 */
#include "verbs/recover/recover_alone.h"

#include "cli/common.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"
#include "cluster/host_lookup.h"
#include "cluster/quorum_settings.h"
#include "cluster/replica_state.h"
#include "cluster/votes.h"
#include "guest/cib_entries.h"
#include "remote/cib_edits.h"
#include "remote/cleanup_steps.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "report/cold_start.h"
#include "storage/saved_memory.h"

#define CHECK_TIMEOUT_MS 60000

struct takeover {
	const struct cluster_state *cluster;
	const char *peer;
	int self, peer_node;
	bool is_peer_member;
	struct plan plan;
	struct words services;
	int left_out;
};

/* The conditions that any of the service's replicas on this host has. */
static struct replica_state read_local_replicas(
	const struct takeover *takeover, const struct cluster_service *service)
{
	struct replica_state any = { 0 };

	for (int i = 0; takeover->self >= 0 && i < service->mirrors; i++) {
		struct replica_state one =
			replica_state(takeover->cluster, service->mirror[i], takeover->self);

		any.is_out_of_date |= one.is_out_of_date;
		any.is_unverified |= one.is_unverified;
		any.is_suspended |= one.is_suspended;
	}
	return any;
}

/* True for a VM whose replica was being moved to this host when the peer failed. */
static bool is_moving_here(const struct takeover *takeover, const struct cluster_service *service)
{
	return service_lost_move_source(takeover->cluster, service, takeover->self) ==
	       takeover->peer_node;
}

/* True for a service that should run but cannot, and whose replicas are on both hosts. */
static bool needs_replicas(const struct takeover *takeover, const struct cluster_service *service)
{
	const struct cluster_state *cluster = takeover->cluster;
	struct replica_state local = read_local_replicas(takeover, service);

	if (!service->mirrors || service->is_below || !service->wanted || service->away ||
		(constraints_forbid(service->resource, takeover->plan.self) &&
			!is_moving_here(takeover, service)) ||
		constraints_forbid(cluster->mirror[service->mirror[0]].primitive, takeover->peer))
		return false;
	if (takeover->is_peer_member) {
		struct replica_wait wait = service_replica_wait(cluster, service);

		if (wait.kind == WAIT_OUT_OF_DATE)
			return local.is_out_of_date;
		return wait.kind == WAIT_UNVERIFIED && local.is_unverified &&
		       (!wait.is_frozen || wait.holder == takeover->self);
	}
	if (mirror_has_all_replicas(cluster, service->mirror[0]))
		return false;
	/* Without quorum, DRBD is not up yet. With quorum, a start that it refuses may be pending.
	 */
	return !node_set_any(service->on) || service->lost ||
	       (takeover->self >= 0 && node_set_has(service->on, takeover->self) &&
		       (service->starting || local.is_suspended));
}

/* The check runs now, and again after the prompt. False if the member may have newer data. */
static bool plan_peer_check(
	struct takeover *takeover, const char *service, const struct words *resources)
{
	struct commands check = shell_command("relevo_replicas_check_not_ahead %p", resources);
	char why[REASON_MAX];
	auto_free char *unchecked =
		host_run(takeover->plan.self, takeover->peer, check, CHECK_TIMEOUT_MS, why);

	if (!unchecked) {
		cli_report(service, "keeps waiting: on %s: %s", takeover->peer, why);
		return false;
	}
	if (*unchecked)
		cli_report(service, "%s may have newer data on a disk that cannot be examined:%s",
			takeover->peer, unchecked);
	plan_add_commands(&takeover->plan, takeover->peer, check)->is_required = true;
	return true;
}

/* Only DRBD's configuration names the peer: the CIB may allow a third node, or ban the peer. */
static bool is_drbd_peer(
	const struct takeover *takeover, const char *service, const struct cluster_drbd *mirror)
{
	const struct cluster_state *cluster = takeover->cluster;
	const char *self = takeover->plan.self;
	auto_free char *hosts = NULL;
	const struct words *names;
	char why[REASON_MAX];

	if (cluster->nodes <= 2)
		return true;
	hosts = host_run(self, self, shell_command("relevo_drbd_list_hosts %s", mirror->resource),
		CHECK_TIMEOUT_MS, why);
	if (!hosts) {
		cli_report(service, "keeps waiting: cannot read the configuration of %s: %s",
			mirror->resource, why);
		return false;
	}
	names = words_split(hosts);
	for (int i = 0; i < names->count; i++)
		if (host_name_matches(names->word[i], takeover->peer))
			return true;
	cli_report(service, "keeps waiting: %s has no replica of %s (name one of its hosts:%s)",
		takeover->peer, mirror->resource, hosts);
	return false;
}

/* False if the service cannot start here. */
static bool plan_service(struct takeover *takeover, const struct cluster_service *service)
{
	struct plan *plan = &takeover->plan;
	struct words resources = { 0 };
	struct plan_step *step;

	if (read_local_replicas(takeover, service).is_out_of_date) {
		cli_report(service->name,
			"stays stopped until %s%s returns, because its replica here is out of date",
			takeover->is_peer_member ? "the disk of " : "", takeover->peer);
		return false;
	}
	for (int i = 0; i < service->mirrors; i++) {
		const struct cluster_drbd *mirror = &takeover->cluster->mirror[service->mirror[i]];

		if (!is_drbd_peer(takeover, service->name, mirror))
			return false;
		words_add(&resources, mirror->resource);
	}
	if (takeover->is_peer_member && !plan_peer_check(takeover, service->name, &resources))
		return false;
	step = plan_add_commands(plan, plan->self, saved_memory_outdate(service->resource));
	shell_add(&step->run, "relevo_replicas_accept %s %p", service->name, &resources);
	step->title = arena_printf("accepting the replicas of %s", service->name);
	/* In the same step, which has ended before this unless all replicas here are complete. */
	if (is_moving_here(takeover, service)) {
		struct cib_entries entries = entries_begin(takeover->cluster->cib);

		entries_restrict(
			&entries, xml_get(service->resource, "id"), plan->self, HOST_LIST_FIXED);
		shell_append(&step->run, edit_merge_section(entries.constraints));
	}
	shell_append(&step->run, cleanup_service(takeover->cluster, service, plan->self));
	words_add(&takeover->services, service->name);
	return true;
}

static enum exit_code check_cluster(const struct cluster_query *query, int self, int node)
{
	const struct cluster_node *peer = &query->cluster.node[node];
	bool is_member = node_set_has(cluster_members(&query->cluster), node);
	const char *conf = query->corosync_conf;

	if (node == self)
		return cli_error(0,
			"run the command on the host whose replicas are to be used, and name the other one",
			"'%s' is this host", peer->name);
	if (!is_member && votes_has_member(&query->votes, peer->id))
		return cli_error(0, "start Pacemaker there, or switch that host off",
			"'%s' is a member of the cluster, but only in Corosync", peer->name);
	if (query->lacks_dc)
		return cli_error(0, "try again in a minute", "Pacemaker is still starting");
	if (!query->cluster.quorate && (is_member || !(conf && (watchdog_waits_for_all(conf) ||
								       quorum_is_two_node(conf)))))
		return cli_error(0, "start the quorum node or qnetd first",
			"this host has no quorum, and would have none without '%s' either",
			peer->name);
	return EXIT_OK;
}

static void print_risk(const struct takeover *takeover)
{
	if (takeover->is_peer_member)
		cli_print_line(stdout,
			"%s stays in the cluster. Continue only if you cannot repair its disks or the replication link.",
			takeover->peer);
	else
		cli_print_line(stdout,
			"Continue only if you have seen that %s is off. If it runs, services will run twice.",
			takeover->peer);
	if (takeover->services.count)
		cli_print_line(stdout,
			"Whatever %s has written alone will be missing, and is a split brain when its replicas return. These continue with the data on %s, unless DRBD finds it out of date:",
			takeover->peer, takeover->plan.self);
	for (int i = 0; i < takeover->services.count; i++)
		cli_print_line(stdout, "  %s", takeover->services.word[i]);
}

enum exit_code recover_alone(
	const struct cluster_query *query, const char *self, const char *missing)
{
	const struct cluster_state *cluster = &query->cluster;
	struct takeover takeover = { .cluster = cluster,
		.self = cluster_node_number(cluster, self),
		.plan = {
			.subject = "cluster", .self = self, .hosts = self, .best_effort = true } };
	struct plan *plan = &takeover.plan;
	int node = host_require_node(cluster, missing);
	enum exit_code code;

	if (node < 0 || check_cluster(query, takeover.self, node) != EXIT_OK)
		return EXIT_REFUSED;
	plan->confirm = takeover.peer = missing = cluster->node[node].name;
	takeover.peer_node = node;
	takeover.is_peer_member = node_set_has(cluster_members(cluster), node);
	if (takeover.is_peer_member) {
		plan->hosts = arena_printf("%s %s", self, missing);
		/* The link that DRBD has lost may also be that of ssh. */
		ssh_find_working_link(self, missing, query->corosync_conf);
	}
	/* With quorum, startup fencing would switch the host on before the next confirmation. */
	if (!cluster->quorate && quorum_is_two_node(query->corosync_conf))
		plan_add_step(plan, self, "stonith_admin --confirm %s", missing);
	if (!cluster->quorate || cluster->node[node].state == NODE_LOST) {
		struct plan_step *step =
			plan_add_step(plan, self, "relevo_confirm_off %s", missing);

		step->title = arena_printf("confirming that %s is off", missing);
		step->is_required = true;
	}
	for (int i = 0; i < cluster->services; i++)
		if (needs_replicas(&takeover, &cluster->service[i]))
			takeover.left_out += !plan_service(&takeover, &cluster->service[i]);
	if (!plan->steps && takeover.is_peer_member && !takeover.left_out)
		return cli_error(0, "relevo status shows what each service waits for",
			"nothing was done: '%s' is a member of the cluster, and no service here waits for its replicas",
			missing);
	if (!plan->steps)
		return cli_error(0, NULL,
			"nothing was done: no service here can start without '%s'", missing);
	if (!plan_options.print)
		print_risk(&takeover);
	code = plan_execute(plan);
	if (plan->interrupted)
		cli_report(plan->subject,
			"some replicas may be accepted already, and their VMs then start: repeat the command if relevo status shows that a VM still waits");
	return code == EXIT_OK && takeover.left_out && !plan_options.print ? EXIT_PROBLEM : code;
}
