// SPDX-License-Identifier: GPL-2.0-or-later
/* cold_start: a replica that comes up without its peer is Consistent, and may be out of date. */
#include "report/cold_start.h"

#include "cli/common.h"
#include "cluster/allow_list.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"
#include "cluster/history.h"
#include "cluster/replica_state.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/host_list.h"
#include "remote/operation.h"
#include "report/down_reason.h"

const char *cluster_shutdown_reboots(const struct cluster_state *cluster)
{
	for (int i = 0; i < cluster->nodes; i++) {
		const char *value =
			history_attribute(cluster->cib, cluster->node[i].name, SHUTDOWN_ATTRIBUTE);

		if (value && node_set_has(cluster_members(cluster), i))
			return strncmp(value, "1 ", 2) == 0 ? value + 2 : "";
	}
	return NULL;
}

/* The nodes on which a DRBD resource is up, by the state of their replicas. */
struct replicas {
	node_set up, usable, good_disk, not_outdated, unverified, suspended;
};

static struct replicas read_replicas(const struct cluster_state *cluster, int mirror)
{
	struct replicas all = { .up = cluster_mirror_nodes(cluster, mirror) };

	for (int i = 0; i < cluster->nodes; i++) {
		struct replica_state state;

		if (!node_set_has(all.up, i))
			continue;
		state = replica_state(cluster, mirror, i);
		if (!state.blocks_failover)
			node_set_add(&all.usable, i);
		if (!state.has_bad_disk)
			node_set_add(&all.good_disk, i);
		if (!state.is_out_of_date)
			node_set_add(&all.not_outdated, i);
		if (state.is_unverified && !state.is_out_of_date && !state.is_split_brain)
			node_set_add(&all.unverified, i);
		if (state.is_suspended)
			node_set_add(&all.suspended, i);
	}
	return all;
}

bool mirror_has_all_replicas(const struct cluster_state *cluster, int mirror)
{
	long most = cib_score(cib_option(
		cib_clone(cluster->mirror[mirror].primitive), "meta_attributes", "clone-max"));

	return most > 1 && node_set_count(cluster_mirror_nodes(cluster, mirror)) >= most;
}

/* The first node outside `except` that may have a replica, or -1. */
static int find_replica_host(const struct cluster_state *cluster, int mirror, node_set except)
{
	for (int i = 0; i < cluster->nodes; i++)
		if (!node_set_has(except, i) &&
			!constraints_forbid(
				cluster->mirror[mirror].primitive, cluster->node[i].name))
			return i;
	return -1;
}

static struct replica_wait find_wait(
	const struct cluster_state *cluster, const struct cluster_service *service, int mirror)
{
	const struct replica_wait none = { .kind = WAIT_NONE };
	struct replicas all = read_replicas(cluster, mirror);
	node_set holders = all.unverified, others;
	/* Pacemaker repeats a start that is refused, so one is often pending. */
	struct replica_wait wait = { .kind = WAIT_UNVERIFIED,
		.is_frozen = node_set_any(service->on) && !service->starting };

	if (wait.is_frozen)
		holders = node_set_and(node_set_and(holders, all.suspended), service->on);
	if (!node_set_any(all.up) || node_set_any(all.usable) ||
		(node_set_any(service->on) && !node_set_any(holders)))
		return none;
	wait.holder = node_set_first(node_set_any(holders) ? holders : all.up);
	wait.awaited = mirror_has_all_replicas(cluster, mirror)
			       ? -1
			       : find_replica_host(cluster, mirror, cluster_members(cluster));
	if (wait.awaited >= 0) {
		wait.kind = node_set_any(all.not_outdated) ? WAIT_UNVERIFIED : WAIT_OUT_OF_DATE;
		return wait;
	}
	if (!node_set_any(holders)) {
		holders = node_set_minus(all.up, all.not_outdated);
		wait.kind = WAIT_OUT_OF_DATE;
	}
	if (!node_set_any(holders) || node_set_any(all.good_disk))
		return none;
	wait.holder = node_set_first(holders);
	others = node_set_minus(all.up, node_set_of(wait.holder));
	wait.awaited = node_set_any(others) ? node_set_first(others)
					    : find_replica_host(cluster, mirror, all.up);
	return wait.awaited >= 0 ? wait : none;
}

struct replica_wait service_replica_wait(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	struct replica_wait worst = { .kind = WAIT_NONE };

	/* A plain clone of DRBD runs whatever the state of its data. */
	if (!service->wanted || service->away || (service->drbd >= 0 && !service->promotable))
		return worst;
	for (int i = 0; i < service->mirrors; i++) {
		struct replica_wait wait = find_wait(cluster, service, service->mirror[i]);

		if (wait.kind > worst.kind)
			worst = wait;
	}
	return worst;
}

/* The clones allow the target only once it has the VM's files and new, Inconsistent metadata. */
int service_lost_move_source(
	const struct cluster_state *cluster, const struct cluster_service *service, int target)
{
	const xmlNode *vm = service->resource, *list = host_list_find(vm);
	xmlNode *entry = xml_child(xml_child(list, "rule"), "expression");
	int source = cluster_node_number(cluster, xml_get(entry, "value"));

	if (target < 0 || source < 0 || !service->mirrors || xml_next(entry, "expression") ||
		node_set_has(cluster_members(cluster), source) ||
		!operation_new(vm->doc, "vm", xml_get(vm, "id"), DRBD_MOVE_TOPIC)->is_resumed)
		return -1;
	for (int i = 0; i < service->mirrors; i++)
		if (!host_list_entry(host_list_find(cluster->mirror[service->mirror[i]].primitive),
			    cluster->node[target].name))
			return -1;
	return allow_list_is_only_ban(vm, cluster->node[target].name) ? source : -1;
}

node_set service_ready_hosts(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	node_set ready = cluster_members(cluster);

	for (int i = 0; i < service->mirrors; i++)
		ready = node_set_and(ready, read_replicas(cluster, service->mirror[i]).usable);
	return ready;
}

bool service_has_scattered_data(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	node_set complete = cluster_members(cluster);

	if (service->mirrors < 2 || !service->wanted || service->away ||
		(node_set_any(service->on) && !service->starting))
		return false;
	for (int i = 0; i < service->mirrors; i++) {
		node_set current = read_replicas(cluster, service->mirror[i]).good_disk;

		if (!node_set_any(current))
			return false;
		complete = node_set_and(complete, current);
	}
	return !node_set_any(complete);
}

const char *replica_wait_advice(
	const struct cluster_state *cluster, const struct replica_wait *wait)
{
	const char *awaited = cluster->node[wait->awaited].name;
	const char *holder = cluster->node[wait->holder].name;

	if (node_set_has(cluster_members(cluster), wait->awaited))
		return arena_printf(
			"Let the replicas connect: check the replication link, and that DRBD is up and has its disk on %s. Only if that is impossible, and you accept the loss of anything written there alone, log in to %s and run:",
			awaited, holder);
	return arena_printf(
		"Switch %s on. Only if it stays off, and you accept the loss of anything written there alone, log in to %s and run:",
		awaited, holder);
}

bool service_needs_cleanup(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	node_set ready;

	if (!cluster->quorate || !service->mirrors || !service->wanted || service->away ||
		service->drbd >= 0 || node_set_any(service->on))
		return false;
	ready = service_ready_hosts(cluster, service);
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(ready, i) &&
			service_find_failure(cluster, service, cluster->node[i].name, "start"))
			return true;
	return false;
}
