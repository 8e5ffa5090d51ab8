// SPDX-License-Identifier: GPL-2.0-or-later
/* recover_sides: the amounts come from DRBD's bitmaps. */
#include "verbs/recover/recover_sides.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cluster/cluster_state.h"
#include "cluster/resource_status.h"
#include "drbd/drbd.h"
#include "guest/drbd/drbd_config.h"
#include "remote/host_facts.h"
#include "remote/plan_cluster.h"
#include "storage/remaining_replica.h"

static enum exit_code read_replica(struct side_replica *ret, const struct host_facts *facts,
	const struct host_facts *other, const char *resource)
{
	const struct drbd *drbd = drbd_host_state(facts, resource);
	const struct drbd_peer *peer = drbd ? drbd_find_peer(drbd, other->name) : NULL;

	if (!peer)
		return cli_error(0, "relevo status shows why", "'%s' is not up on '%s'", resource,
			facts->host);
	*ret = (struct side_replica){
		.disk = drbd->disk,
		.is_primary = drbd->role == DRBD_PRIMARY,
		.is_connected = peer->connection == DRBD_CONNECTED,
		.changed_kib = peer->out_of_sync,
	};
	return EXIT_OK;
}

/* Finds the two hosts that have a replica of the resource. */
static enum exit_code find_hosts(const struct host_facts *ret[2], const char *resource,
	const struct host_facts facts[], int count)
{
	int found = 0;

	for (int i = 0; i < count; i++) {
		const struct drbd *drbd = drbd_host_state(&facts[i], resource);

		if (drbd_has_too_many_volumes(&facts[i], resource))
			return cli_error(0, "resolve it with drbdadm; see docs/split-brain.md",
				"cannot compare the replicas of '%s': it has more than %d volumes",
				resource, DRBD_VOLUMES);
		if (!drbd)
			continue;
		if (drbd->client && drbd->role == DRBD_PRIMARY)
			return cli_error(0, "stop what uses it there",
				"'%s' is primary on '%s', which has no replica", resource,
				facts[i].host);
		if (!drbd->client && found++ < 2)
			ret[found - 1] = &facts[i];
	}
	if (found != 2)
		return cli_error(0,
			found < 2 ? "start the other host first" : "see docs/split-brain.md",
			"this needs two replicas of '%s' that are up, and there are %d", resource,
			found);
	return EXIT_OK;
}

static enum exit_code read_sides(
	struct side ret[2], const struct scope *scope, const struct host_facts facts[], int count)
{
	const struct host_facts *hosts[2] = { facts, facts };

	/* If the resources are on different pairs of hosts, read_replica() reports that. */
	for (int i = 0; i < scope->mirrors; i++)
		if (find_hosts(hosts, scope_resource(scope, i), facts, count) != EXIT_OK)
			return EXIT_REFUSED;
	for (int i = 0; i < 2; i++) {
		ret[i] = (struct side){ .host = hosts[i]->host,
			.facts = hosts[i],
			.node = cluster_node_number(scope->cluster, hosts[i]->host),
			.replica = arena_alloc((size_t)scope->mirrors * sizeof(*ret->replica)) };
		for (int j = 0; j < scope->mirrors; j++)
			if (read_replica(&ret[i].replica[j], hosts[i], hosts[1 - i],
				    scope_resource(scope, j)) != EXIT_OK)
				return EXIT_REFUSED;
	}
	return EXIT_OK;
}

enum exit_code sides_read(struct side ret[2], const struct scope *scope, const char *self)
{
	const struct cluster_state *cluster = scope->cluster;
	const struct host_facts *facts;
	const struct words *hosts;
	node_set nodes = { 0 };

	for (int i = 0; i < scope->mirrors; i++)
		nodes = node_set_or(nodes, cluster_mirror_nodes(cluster, scope->mirror[i]));
	if (plan_check_host_count(nodes) != EXIT_OK)
		return EXIT_REFUSED;
	hosts = words_split(plan_host_list(cluster, nodes));
	facts = replica_hosts_query(self, hosts);
	return facts ? read_sides(ret, scope, facts, hosts->count) : EXIT_REFUSED;
}

bool side_runs(const struct side *side, const struct cluster_service *service)
{
	return node_set_has(service->on, side->node) && !service->starting &&
	       (service->drbd < 0 || service->promotable);
}

bool side_is_active(const struct side *side, const struct cluster_service *service)
{
	if (service->drbd >= 0)
		return side_runs(side, service);
	return node_set_has(service_nodes(service), side->node);
}

static bool is_only_side_in_use(
	const struct side *side, const struct side *other, const struct scope *scope)
{
	for (int i = 0; i < scope->users; i++)
		if (!side_runs(side, scope->user[i]) || side_is_active(other, scope->user[i]))
			return false;
	for (int i = 0; i < scope->mirrors; i++)
		if (other->replica[i].is_primary || side_is_active(other, scope_clone(scope, i)))
			return false;
	return true;
}

int sides_find_used(const struct side sides[2], const struct scope *scope)
{
	for (int i = 0; i < 2; i++)
		if (is_only_side_in_use(&sides[i], &sides[1 - i], scope))
			return i;
	return -1;
}

static const char *describe_activity(const struct side *side, const struct cluster_service *service)
{
	if (side_runs(side, service))
		return "runs";
	return side_is_active(side, service) ? "is partly active" : "is stopped";
}

void side_print(const struct side *side, const struct scope *scope, FILE *to)
{
	for (int i = 0; i < scope->users; i++)
		cli_print_line(to, "%s: %s %s here", side->host, scope->user[i]->name,
			describe_activity(side, scope->user[i]));
	for (int i = 0; i < scope->mirrors; i++) {
		const struct side_replica *replica = &side->replica[i];
		const char *resource = scope_resource(scope, i);

		if (replica->is_connected)
			cli_print_line(to, "  %s is connected, and stays as it is", resource);
		else
			cli_print_line(to, "  %s would lose %s of changes (%s%s)", resource,
				format_size(replica->changed_kib * 1024),
				replica->is_primary ? "Primary, " : "",
				drbd_disk_name(replica->disk));
	}
}
