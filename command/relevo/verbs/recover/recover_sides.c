// SPDX-License-Identifier: GPL-2.0-or-later
/* recover_sides: the amounts come from DRBD's bitmaps, and the times from Pacemaker and libvirt. */
#include "verbs/recover/recover_sides.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/state.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cluster/cluster_state.h"
#include "cluster/history.h"
#include "cluster/resource_status.h"
#include "drbd/drbd.h"
#include "guest/drbd_config.h"
#include "remote/host_facts.h"
#include "remote/plan_cluster.h"
#include "remote/shell.h"
#include "remote/ssh.h"

static enum exit_code read_replica(struct side_replica *ret, const struct host_facts *facts,
	const struct host_facts *other, const char *resource)
{
	static struct drbd drbd;
	const struct drbd_peer *peer = drbd_read_host_state(facts, resource, &drbd)
					       ? drbd_find_peer(&drbd, other->name)
					       : NULL;
	char connection[2 * DRBD_NAME_MAX];

	if (!peer)
		return cli_error(0, "relevo status shows why", "'%s' is not up on '%s'", resource,
			facts->host);
	*ret = (struct side_replica){
		.disk = drbd.disk,
		.is_connected = peer->connection == DRBD_CONNECTED,
		.changed_kib = peer->out_of_sync,
		.connection = arena_printf("%s", drbd_object(&drbd, peer, resource, connection)),
	};
	return EXIT_OK;
}

/* Pacemaker forgets a host's history when it reboots, but libvirt's log remains. */
static long long find_last_start(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *self, const char *host)
{
	long long last = 0;

	cib_each_part (part, service->resource) {
		const char *id = xml_get(part, "id"), *name = cib_parameter(part, "name");
		auto_free char *reply = NULL;
		long long when;

		if (cib_kind(part) == KIND_GUEST)
			reply = host_run(self, host,
				shell_command("relevo_last_start %s", *name ? name : id),
				cli_options.timeout, NULL);
		when = reply ? strtoll(reply, NULL, 10) : 0;
		if (!when)
			when = history_since(cluster->cib, host, id);
		last = when > last ? when : last;
	}
	return last;
}

static enum exit_code read_sides(struct side ret[2], const struct cluster_state *cluster,
	const struct cluster_service *service, const struct host_facts facts[], int count)
{
	const char *first = cluster->mirror[service->mirror[0]].resource;
	const struct host_facts *found[PLAN_HOSTS];
	static struct drbd drbd;
	int sides = 0;

	for (int i = 0; i < count; i++)
		if (drbd_read_host_state(&facts[i], first, &drbd) && !drbd.client)
			found[sides++] = &facts[i];
	if (sides != 2)
		return cli_error(0,
			sides < 2 ? "start the other host first" : "see docs/split-brain.md",
			"this needs two replicas of '%s' that are up, and there are %d", first,
			sides);
	for (int i = 0; i < 2; i++) {
		int node = cluster_node_number(cluster, found[i]->host);

		ret[i] = (struct side){ .host = found[i]->host,
			.node = node,
			.runs_service = node_set_has(service->on, node) && !service->starting &&
					(service->drbd < 0 || service->promotable) };
		for (int j = 0; j < service->mirrors; j++)
			if (read_replica(&ret[i].replica[j], found[i], found[1 - i],
				    cluster->mirror[service->mirror[j]].resource) != EXIT_OK)
				return EXIT_REFUSED;
	}
	return EXIT_OK;
}

enum exit_code sides_read(struct side ret[2], const struct cluster_state *cluster,
	const struct cluster_service *service, const char *self)
{
	node_set nodes = cluster_mirror_nodes(cluster, service->mirror[0]);
	struct host_facts facts[PLAN_HOSTS] = { 0 };
	const char *hosts[PLAN_HOSTS];
	enum exit_code code = plan_check_host_count(nodes);
	int count = 0;

	if (code != EXIT_OK)
		return code;
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(nodes, i))
			hosts[count++] = cluster->node[i].name;
	code = host_facts_read(facts, self, hosts, count);
	if (code == EXIT_OK)
		code = read_sides(ret, cluster, service, facts, count);
	host_facts_free(facts, count);
	for (int i = 0; i < 2 && code == EXIT_OK; i++)
		ret[i].last_start = find_last_start(cluster, service, self, ret[i].host);
	return code;
}

int sides_find_last(const struct side sides[2])
{
	if (sides[0].runs_service != sides[1].runs_service)
		return sides[1].runs_service;
	if (sides[0].runs_service || sides[0].last_start == sides[1].last_start)
		return -1;
	return sides[1].last_start > sides[0].last_start;
}

static void print_side(const struct side *side, bool is_last, const struct cluster_state *cluster,
	const struct cluster_service *service)
{
	const char *activity = is_last ? " ran here last" : " is stopped here";
	char when[PROBLEM_TIME_MAX] = "not known", size[24];

	if (side->last_start)
		problem_time((time_t)side->last_start, when);
	cli_print_line(stdout, "%s: %s%s (last start: %s)", side->host, service->name,
		side->runs_service ? " runs here" : activity, when);
	for (int i = 0; i < service->mirrors; i++) {
		const struct side_replica *replica = &side->replica[i];
		const char *resource = cluster->mirror[service->mirror[i]].resource;

		if (replica->is_connected)
			cli_print_line(stdout, "  %s is connected, and stays as it is", resource);
		else
			cli_print_line(stdout, "  %s would lose %s of changes (%s)", resource,
				format_bytes(size, replica->changed_kib * 1024),
				drbd_disk_name(replica->disk));
	}
}

void sides_print(const struct side sides[2], const struct cluster_state *cluster,
	const struct cluster_service *service)
{
	for (int i = 0; i < 2; i++)
		print_side(&sides[i], sides_find_last(sides) == i, cluster, service);
}
