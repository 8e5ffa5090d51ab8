// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * recover_alone: a host that starts alone may wait for quorum, for the fencing of its peer, and for
 * the peer's replicas. The administrator's word that the peer is off overrides all three.
 */
#include "verbs/recover/recover_alone.h"

#include <stdbool.h>
#include <stdio.h>

#include "cli/arena.h"
#include "cli/message.h"
#include "cli/words.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"
#include "cluster/quorum_settings.h"
#include "cluster/replica_state.h"
#include "cluster/votes.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "remote/shell.h"

/* True for a service that should run, and whose replicas are on both hosts. */
static bool needs_replicas(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *self, const char *missing)
{
	int node = cluster_node_number(cluster, self);
	/* Pacemaker repeats a start that DRBD refuses, so one is often pending. */
	bool starts_here = service->starting && node >= 0 && node_set_has(service->on, node);

	if (!service->mirrors || service->is_below || !service->wanted || service->away ||
		(node_set_any(service->on) && !service->lost && !starts_here))
		return false;
	return !constraints_forbid(service->resource, self) &&
	       !constraints_forbid(cluster->mirror[service->mirror[0]].primitive, missing);
}

static bool is_out_of_date_here(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *self)
{
	int node = cluster_node_number(cluster, self);

	for (int i = 0; node >= 0 && i < service->mirrors; i++)
		if (replica_state(cluster, service->mirror[i], node).is_out_of_date)
			return true;
	return false;
}

/*
 * Clears the failures that keep the service from starting. Pacemaker counts a degraded monitor as a
 * failure too. Clearing that would probe the DRBD resource again, and restart what runs on it.
 */
static void add_cleanups(struct commands *commands, const struct cluster_state *cluster,
	const struct cluster_service *service, const char *self)
{
	for (int i = 0; i < service->mirrors; i++) {
		const struct cluster_service *mirror =
			&cluster->service[cluster->mirror[service->mirror[i]].service];

		if (mirror->promotable)
			shell_add(commands,
				"crm_resource --cleanup --resource %s --node %s --operation promote",
				mirror->name, self);
	}
	if (service->drbd < 0)
		shell_add(commands, "crm_resource --cleanup --resource %s --node %s", service->name,
			self);
}

/* Returns the names of the services, and counts those that cannot start. */
static struct words plan_replicas(
	struct plan *plan, const struct cluster_state *cluster, const char *missing, int *left_out)
{
	struct words names = { 0 };

	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *service = &cluster->service[i];
		struct words resources = { 0 };
		struct plan_step *step;

		if (!needs_replicas(cluster, service, plan->self, missing))
			continue;
		if (is_out_of_date_here(cluster, service, plan->self)) {
			cli_report(service->name,
				"stays stopped until %s returns, because its replica here is out of date",
				missing);
			++*left_out;
			continue;
		}
		for (int j = 0; j < service->mirrors; j++)
			words_add(&resources, cluster->mirror[service->mirror[j]].resource);
		step = plan_add_step(plan, plan->self, "relevo_replicas_accept %s %p",
			service->name, &resources);
		step->title = arena_printf("accepting the replicas of %s", service->name);
		add_cleanups(&step->run, cluster, service, plan->self);
		words_add(&names, service->name);
	}
	return names;
}

static enum exit_code check_cluster(const struct cluster_query *query, int node)
{
	const struct cluster_node *missing = &query->cluster.node[node];
	const char *conf = query->corosync_conf;

	if (node_set_has(cluster_members(&query->cluster), node) ||
		votes_has_member(&query->votes, missing->id))
		return cli_error(0, "name the host that is off", "'%s' is a member of the cluster",
			missing->name);
	if (query->lacks_dc)
		return cli_error(0, "try again in a minute", "Pacemaker is still starting");
	if (!query->cluster.quorate &&
		!(conf && (watchdog_waits_for_all(conf) || quorum_is_two_node(conf))))
		return cli_error(0, "start the quorum node or qnetd first",
			"this host has no quorum, and would have none without '%s' either",
			missing->name);
	return EXIT_OK;
}

enum exit_code recover_alone(
	const struct cluster_query *query, const char *self, const char *missing)
{
	const struct cluster_state *cluster = &query->cluster;
	struct plan plan = {
		.subject = "cluster", .self = self, .hosts = self, .best_effort = true
	};
	int node = plan_find_node(cluster, missing);
	struct plan_step *step;
	struct words services;
	enum exit_code code;
	int left_out = 0;

	if (node < 0 || check_cluster(query, node) != EXIT_OK)
		return EXIT_REFUSED;
	plan.confirm = missing = cluster->node[node].name;
	/* With quorum, startup fencing would switch the host on before the next confirmation. */
	if (!cluster->quorate && quorum_is_two_node(query->corosync_conf))
		plan_add_step(&plan, self, "stonith_admin --confirm %s", missing);
	if (!cluster->quorate || cluster->node[node].state == NODE_LOST) {
		step = plan_add_step(&plan, self, "relevo_confirm_off %s", missing);
		step->title = arena_printf("confirming that %s is off", missing);
		step->is_required = true;
	}
	services = plan_replicas(&plan, cluster, missing, &left_out);
	if (!plan.steps)
		return cli_error(0, NULL,
			"nothing was done: no service here can start without '%s'", missing);
	if (!plan_options.print) {
		cli_print_line(stdout,
			"Continue only if you have seen that %s is off. If it runs, services will run twice.",
			missing);
		if (services.count)
			cli_print_line(stdout,
				"Whatever %s has written alone will be a split brain when it returns. These start with the data on %s, unless DRBD finds it out of date:",
				missing, self);
		for (int i = 0; i < services.count; i++)
			cli_print_line(stdout, "  %s", services.word[i]);
	}
	code = plan_execute(&plan);
	return code == EXIT_OK && left_out && !plan_options.print ? EXIT_PROBLEM : code;
}
