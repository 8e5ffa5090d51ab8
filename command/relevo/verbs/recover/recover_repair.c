// SPDX-License-Identifier: GPL-2.0-or-later
/* recover_repair: DRBD decides the direction of the resync, and refuses to connect a split brain.
 */
#include "verbs/recover/recover_repair.h"

#include "cluster/replica_state.h"
#include "guest/drbd/drbd_config.h"
#include "remote/cleanup_steps.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "storage/remaining_replica.h"

/* Reads the replica that will be the sync source. False after an error message. */
static bool prove_source(struct plan *plan, struct replica_request request)
{
	const char *resource = request.resources.word[0];

	for (int i = 0; i < request.hosts; i++) {
		const struct drbd *drbd = drbd_host_state(&request.facts[i], resource);

		request.kept = request.facts[i].host;
		if (drbd && drbd->disk == DRBD_UPTODATE &&
			!unverified_is_published(request.cib, request.kept, resource))
			return replica_prove(plan, &request);
	}
	return true; /* the detached disk may have the only current data */
}

/* The agent must have seen the failure, or it would go on trusting the disk's old data. */
static enum exit_code plan_attach(struct plan *plan, const struct cluster_state *cluster,
	int mirror, struct replica_request request)
{
	const char *resource = cluster->mirror[mirror].resource;

	words_add(&request.resources, resource);
	for (int i = 0; i < request.hosts; i++) {
		const struct drbd *drbd = drbd_host_state(&request.facts[i], resource);
		const char *host = request.other = request.facts[i].host;
		struct plan_step *step;

		if (!drbd || drbd->client || drbd->disk != DRBD_DISKLESS)
			continue;
		if (!replica_state(cluster, mirror, cluster_node_number(cluster, host))
				.has_bad_disk)
			return cli_error(0, "try again when relevo status shows it",
				"nothing was done: no monitor has seen yet that '%s' has lost its disk on '%s'",
				resource, host);
		if (!prove_source(plan, request))
			return EXIT_REFUSED;
		step = plan_add_step(plan, host, "relevo_replica_attach %s %s", resource, host);
		step->title = arena_printf("attaching the disk of %s on %s", resource, host);
		step->no_rollback = true;
	}
	return EXIT_OK;
}

/* Both sides of a connection may be StandAlone, so all connect before the first one waits. */
static void plan_connect(struct plan *plan, const char *resource, const struct host_facts facts[],
	int hosts, bool waits)
{
	for (int i = 0; i < hosts; i++) {
		const struct drbd *drbd = drbd_host_state(&facts[i], resource);
		char name[2 * DRBD_NAME_MAX];

		for (int j = 0; drbd && j < drbd->peers; j++)
			if (drbd->peer[j].connection == DRBD_STANDALONE)
				plan_add_step(plan, facts[i].host, "%s %s",
					waits ? "relevo_replica_reconnect"
					      : "relevo_replica_connect",
					drbd_object(drbd, &drbd->peer[j], resource, name))
					->title =
					waits ? arena_printf("connecting %s", resource) : NULL;
	}
}

enum exit_code recover_repair(const struct scope *scope, const char *self)
{
	const struct cluster_state *cluster = scope->cluster;
	struct plan plan = { .subject = scope->user[0]->name, .self = self };
	struct replica_request request = {
		.purpose = REPLICA_ATTACH, .subject = plan.subject, .cib = cluster->cib
	};
	struct words ids = { 0 };
	struct commands cleanup;
	node_set nodes = { 0 };
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < scope->mirrors; i++)
		nodes = node_set_or(nodes, cluster_mirror_nodes(cluster, scope->mirror[i]));
	nodes = node_set_and(nodes, cluster_members(cluster));
	if (plan_check_host_count(nodes) != EXIT_OK)
		return EXIT_REFUSED;
	plan.hosts = node_set_any(nodes) ? plan_host_list(cluster, nodes) : self;
	request.hosts = node_set_count(nodes);
	if (request.hosts && !(request.facts = replica_hosts_query(self, words_split(plan.hosts))))
		return EXIT_REFUSED;
	for (int i = 0; i < scope->mirrors && code == EXIT_OK; i++) {
		const char *resource = scope_resource(scope, i);

		if (mirror_has_split_brain(cluster, scope->mirror[i]))
			continue; /* of another VM, which shares a resource with this one */
		code = plan_attach(&plan, cluster, scope->mirror[i], request);
		plan_connect(&plan, resource, request.facts, request.hosts, false);
		if (node_set_count(node_set_and(
			    nodes, cluster_mirror_nodes(cluster, scope->mirror[i]))) > 1)
			plan_connect(&plan, resource, request.facts, request.hosts, true);
	}
	/* A replica whose start has failed for lack of its disk is attached by its next start. */
	cleanup_add_service(&ids, cluster, scope->user[0]);
	cleanup = cleanup_failures(cluster->cib, &ids, NULL);
	if (cleanup.text)
		plan_add_commands(&plan, self, cleanup);
	if (code == EXIT_OK && !plan.steps)
		return cli_error(0,
			"repair the other host or the link; DRBD then connects by itself",
			"nothing was done: '%s' has no split brain, no detached disk and no replica that is StandAlone",
			plan.subject);
	if (code == EXIT_OK)
		code = plan_execute(&plan);
	if (code == EXIT_OK && !plan_options.print)
		cli_report(plan.subject, "done: relevo status shows the resync");
	return code;
}
