// SPDX-License-Identifier: GPL-2.0-or-later
/* memory_use: explains the scheduler's placement in figures. It never places a service itself. */
#include "cluster/memory_use.h"

#include "cli/common.h"
#include "cluster/constraints.h"

/* A host keeps memory for the cluster, libvirt and the qemu processes. */
#define RESERVE_LEAST_MIB 1024
#define RESERVE_DIVISOR   16

bool memory_is_enforced(const xmlNode *cib)
{
	const char *strategy = cib_property(cib, "placement-strategy");

	return *strategy && strcasecmp(strategy, "default") != 0;
}

long long memory_for_vms(long long total)
{
	long long reserve = total / RESERVE_DIVISOR;

	reserve = reserve < RESERVE_LEAST_MIB ? RESERVE_LEAST_MIB : reserve;
	return reserve > total / 2 ? total / 2 : total - reserve;
}

long long memory_used(const struct cluster_state *cluster, const node_set *places, int node)
{
	long long used = 0;

	for (int i = 0; i < cluster->services; i++)
		if (node_set_has(places ? places[i] : cluster->service[i].on, node))
			used += cluster->service[i].memory;
	return used;
}

const xmlNode *memory_find_uncounted(const struct cluster_service *service)
{
	cib_each_part (part, service->resource)
		if (cib_kind(part) == KIND_GUEST && cib_memory(part) < 0)
			return part;
	return NULL;
}

bool memory_is_known(const struct cluster_state *cluster, int node)
{
	if (cluster->node[node].memory < 0)
		return false;
	for (int i = 0; i < cluster->services; i++)
		if (node_set_has(cluster->service[i].on, node) &&
			memory_find_uncounted(&cluster->service[i]))
			return false;
	return true;
}

long long memory_free(const struct cluster_state *cluster, const node_set *places, int node)
{
	long long total = cluster->node[node].memory;

	if (total < 0 && !memory_is_enforced(cluster->cib))
		return MEMORY_UNLIMITED;
	return (total < 0 ? 0 : total) - memory_used(cluster, places, node);
}

node_set memory_candidates(
	const struct cluster_state *cluster, const struct cluster_service *service, node_set lost)
{
	node_set nodes = { 0 };

	for (int i = 0; i < cluster->nodes; i++)
		if (cluster->node[i].state == NODE_ONLINE && !node_set_has(lost, i) &&
			!constraints_forbid(service->resource, cluster->node[i].name))
			node_set_add(&nodes, i);
	for (int i = 0; i < service->mirrors && service->drbd < 0; i++)
		nodes = node_set_and(nodes, cluster_mirror_nodes(cluster, service->mirror[i]));
	return nodes;
}

long long memory_missing(const struct cluster_state *cluster, const node_set *places,
	const struct cluster_service *service, node_set candidates)
{
	long long least = 0;

	for (int i = 0; i < cluster->nodes && service->memory > 0; i++) {
		long long missing;

		if (!node_set_has(candidates, i))
			continue;
		missing = service->memory - memory_free(cluster, places, i);
		if (missing <= 0)
			return 0;
		if (!least || missing < least)
			least = missing;
	}
	return least;
}

static long long read_utilization(const xmlNode *element, const char *name)
{
	const char *value = element ? cib_option(element, "utilization", name) : NULL;

	if (!value && xml_named(element, "primitive"))
		value = cib_option(cib_agent(element), "utilization", name);
	return value ? atoi(value) : 0;
}

static long long sum_utilization(const struct cluster_service *service, const char *name)
{
	long long sum = 0;

	cib_each_part (part, service->resource)
		sum += read_utilization(part, name);
	return sum;
}

struct limit_search {
	const struct cluster_state *cluster;
	const node_set *places;
	const struct cluster_service *service;
	int node;
	const char *found;
};

static void check_limit(const char *name, void *data)
{
	struct limit_search *search = data;
	const struct cluster_state *cluster = search->cluster;
	long long left = read_utilization(
		cib_node_by_name(cluster->cib, cluster->node[search->node].name), name);

	for (int i = 0; i < cluster->services; i++)
		if (node_set_has(search->places ? search->places[i] : cluster->service[i].on,
			    search->node))
			left -= sum_utilization(&cluster->service[i], name);
	if (left < sum_utilization(search->service, name))
		search->found = name;
}

const char *memory_find_other_limit(const struct cluster_state *cluster, const node_set *places,
	const struct cluster_service *service, node_set candidates)
{
	const char *first = NULL;

	for (int i = 0; i < cluster->nodes && memory_is_enforced(cluster->cib); i++) {
		struct limit_search search = { cluster, places, service, i, NULL };

		if (!node_set_has(candidates, i))
			continue;
		cib_each_part (part, service->resource)
			cib_each_option(part, "utilization", check_limit, &search);
		if (!search.found)
			return NULL;
		if (!first)
			first = search.found;
	}
	return first;
}

const char *memory_format(long long mib)
{
	if (mib && mib % 1024 == 0)
		return arena_printf("%d GiB", (int)(mib / 1024));
	if (mib > 1024 && mib % 512 == 0)
		return arena_printf("%d.5 GiB", (int)(mib / 1024));
	return arena_printf("%d MiB", (int)mib);
}
