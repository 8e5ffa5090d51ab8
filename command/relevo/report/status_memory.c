// SPDX-License-Identifier: GPL-2.0-or-later
/* status_memory: a failure gets one line for each way in which its VMs would lack memory. */
#include "report/status_memory.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cluster/allow_list.h"
#include "cluster/constraints.h"
#include "cluster/memory_use.h"
#include "report/status_format.h"

#define NAMES_SHOWN 6

static const char remedy[] =
	"Stop or shrink a VM, add a host, or correct a host's figure with relevo join --host-memory.";

enum shortage { SHORTAGE_NO_ROOM, SHORTAGE_DISPLACED, SHORTAGE_OVERCOMMITS };

struct affected {
	struct words names;
	node_set targets;
	long long missing;
};

static const char *format_rounded(long long mib)
{
	return arena_printf("%s%s", mib < 0 ? "-" : "", mib ? format_size(llabs(mib) << 20) : "0");
}

bool status_node_memory(
	const struct cluster_state *cluster, int node, const char **ret_used, const char **ret_free)
{
	bool is_known = memory_is_known(cluster, node);

	if (cluster->node[node].memory < 0)
		return false;
	*ret_used = is_known ? format_rounded(memory_used(cluster, NULL, node)) : "?";
	*ret_free = is_known ? format_rounded(memory_free(cluster, NULL, node)) : "?";
	return true;
}

/* If a host has room for the service and is missing from its allow list, advises adding it. */
static bool advise_join(struct finder *finder, const struct cluster_service *service,
	const struct forecast_site *lost, const char **ret_hint)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	for (int i = 0; i < cluster->nodes; i++) {
		const char *host = cluster->node[i].name;
		const xmlNode *node = cib_node_by_name(cluster->cib, host);

		if (!node || cluster->node[i].state != NODE_ONLINE ||
			(lost && forecast_fails(node, lost->site, lost->host)) ||
			memory_free(cluster, NULL, i) < service->memory ||
			!allow_list_lacks(service->resource, node))
			continue;
		set_advice(finder, "A host with room is not in the VM's allow list. This adds it.",
			"relevo", "join", host, NULL);
		*ret_hint = arena_printf(
			" (relevo join %.64s lets %.64s run there)", host, service->name);
		return true;
	}
	return false;
}

void find_overcommitted_node(struct finder *finder, int node)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	long long room = memory_free(cluster, NULL, node);

	if (room >= 0 || cluster->node[node].memory < 0)
		return;
	set_advice(finder, remedy, NULL);
	report_problem(finder, PROBLEM_MEMORY, about_node(finder, cluster->node[node].name),
		"is overcommitted: its VMs need %s more memory than it has", memory_format(-room));
}

static bool has_host_with_figure(
	const struct cluster_state *cluster, const struct cluster_service *service)
{
	for (int i = 0; i < cluster->nodes; i++)
		if (cluster->node[i].memory >= 0 &&
			(node_set_has(service->on, i) ||
				!constraints_forbid(service->resource, cluster->node[i].name)))
			return true;
	return false;
}

void find_uncounted_guests(struct finder *finder)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	struct words names = { 0 };

	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *service = &cluster->service[i];
		const xmlNode *vm = memory_find_uncounted(service);

		/* The agent may write the figure at the end of the start. */
		if (!vm || !node_set_any(service->on) || service->starting ||
			!has_host_with_figure(cluster, service))
			continue;
		words_add(&names, xml_get(vm, "id"));
	}
	if (!names.count)
		return;
	set_advice(finder,
		"Give each of these VMs its memory in MiB, or 0 if it is not to count. This does it for the first one, with the number in place of MIB.",
		"crm_resource", "--resource", names.word[0], "--utilization", "--set-parameter",
		"host_memory", "--parameter-value", "MIB", NULL);
	report_problem(finder, PROBLEM_MEMORY, about_cluster(),
		"the memory of %s is not known (utilization host_memory), so N+1 may not hold",
		words_summarize(&names, NAMES_SHOWN));
}

bool find_unplaced_service(struct finder *finder, const struct cluster_service *service)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	const char *hint = "";
	long long missing;

	if (!cluster->quorate || !memory_is_enforced(cluster->cib))
		return false;
	missing = memory_missing(
		cluster, NULL, service, memory_candidates(cluster, service, (node_set){ 0 }));
	if (!missing)
		return false;
	if (!advise_join(finder, service, NULL, &hint))
		set_advice(finder, remedy, NULL);
	report_problem(finder, PROBLEM_NOT_RUNNING, about_resource(service->name),
		"does not run: no host has room for it, %s of memory is missing%s",
		memory_format(missing), hint);
	return true;
}

static enum shortage classify(const struct forecast *one)
{
	if (one->kind != FORECAST_ENDS)
		return SHORTAGE_OVERCOMMITS;
	return one->is_displaced ? SHORTAGE_DISPLACED : SHORTAGE_NO_ROOM;
}

/* VMs that run nowhere need their sum, less the largest gap. Each overcommitted host counts once.
 */
static struct affected list_shortage(
	const struct cluster_state *cluster, const struct forecast *result, enum shortage shortage)
{
	struct affected all = { 0 };
	long long gap = 0;

	for (int i = 0; i < cluster->services; i++) {
		const struct forecast *one = &result[i];
		long long memory = cluster->service[i].memory;

		if (one->cause != CAUSE_MEMORY || classify(one) != shortage)
			continue;
		words_add(&all.names, cluster->service[i].name);
		if (shortage != SHORTAGE_OVERCOMMITS) {
			all.missing += memory;
			gap = memory - one->missing > gap ? memory - one->missing : gap;
		} else if (!node_set_overlaps(all.targets, one->on)) {
			all.missing += one->missing;
			all.targets = node_set_or(all.targets, one->on);
		}
	}
	all.missing -= gap;
	return all;
}

void find_memory_shortfalls(struct finder *finder, const struct forecast_site *site)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	for (enum shortage shortage = 0; shortage <= SHORTAGE_OVERCOMMITS; shortage++) {
		struct affected all = list_shortage(cluster, site->result, shortage);
		const char *size, *names = words_summarize(&all.names, NAMES_SHOWN), *hint = "";

		if (!all.names.count)
			continue;
		set_advice(finder, remedy, NULL);
		for (int i = 0; i < cluster->services && shortage == SHORTAGE_NO_ROOM; i++)
			if (site->result[i].cause == CAUSE_MEMORY &&
				classify(&site->result[i]) == shortage &&
				advise_join(finder, &cluster->service[i], site, &hint))
				break;
		size = memory_format(all.missing);
		if (shortage == SHORTAGE_NO_ROOM)
			report_problem(finder, PROBLEM_MEMORY, about_failure(finder, site),
				"if it failed now, %s would not fit: %s of memory is missing%s",
				names, size, hint);
		else if (shortage == SHORTAGE_DISPLACED)
			report_problem(finder, PROBLEM_MEMORY, about_failure(finder, site),
				"if it failed now, %s would be stopped to make room for another VM: %s of memory is missing",
				names, size);
		else
			report_problem(finder, PROBLEM_MEMORY, about_failure(finder, site),
				"if it failed now, %s would start, but overcommit %s: %s of memory is missing",
				names, status_nodes(cluster, all.targets, CELL / 2), size);
	}
}
