// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * topology: lists this machine's CPUs by hwloc, in the format of cpu_parse(). The request has the
 * folder whose proc and sys are read for interrupts, or nothing for this machine's. For tests
 * hwloc's variables HWLOC_XMLFILE and HWLOC_SYNTHETIC describe another machine.
 */
#include <errno.h>
#include <hwloc.h>
#include <limits.h>

#include "base/helper.h"
#include "cpu/cpu.h"

/* In a virtual machine hwloc may see only the caches of each core, and none that cores share. */
static bool is_shared(hwloc_topology_t topology, hwloc_obj_type_t type)
{
	return hwloc_obj_type_is_dcache(type) &&
	       hwloc_get_nbobjs_by_type(topology, type) <
		       hwloc_get_nbobjs_by_type(topology, HWLOC_OBJ_CORE);
}

/* The last cache that it shares with other cores; the NUMA node if hwloc sees none. */
static int find_last_cache(hwloc_topology_t topology, hwloc_obj_t unit, int node)
{
	int cache = node;

	for (hwloc_obj_t above = unit->parent; above; above = above->parent)
		if (is_shared(topology, above->type))
			cache = (int)above->logical_index;
	return cache;
}

static struct cpu describe_cpu(hwloc_topology_t topology, hwloc_obj_t unit)
{
	hwloc_obj_t core = hwloc_get_ancestor_obj_by_type(topology, HWLOC_OBJ_CORE, unit);
	int node = unit->nodeset ? hwloc_bitmap_first(unit->nodeset) : 0;

	if (node < 0)
		node = 0;
	return (struct cpu){ .id = (int)unit->os_index,
		.core = (int)(core ? core->logical_index : unit->logical_index),
		.cache = find_last_cache(topology, unit, node),
		.node = node,
		.online = true };
}

/* Lists all CPUs below CPU_MAX. Returns their count. */
static int list_cpus(
	hwloc_topology_t topology, const cpu_set_t *interrupted, struct cpu ret[CPU_MAX])
{
	hwloc_const_bitmap_t all = hwloc_topology_get_complete_cpuset(topology);
	int count = 0;

	for (int id = 0; id < CPU_MAX; id++) {
		hwloc_obj_t unit = hwloc_get_pu_obj_by_os_index(topology, (unsigned)id);

		if (unit)
			ret[count] = describe_cpu(topology, unit);
		else if (hwloc_bitmap_isset(all, (unsigned)id))
			ret[count] = (struct cpu){ .id = id };
		else
			continue;
		ret[count++].interrupted = CPU_ISSET((size_t)id, interrupted);
	}
	return count;
}

int main(void)
{
	char request[PATH_MAX + 2], text[HELPER_ANSWER_MAX];
	const char *fields[HELPER_FIELDS];
	hwloc_topology_t topology;
	struct cpu cpus[CPU_MAX];
	cpu_set_t interrupted;
	bool fits;
	int count;

	if (helper_request(request, sizeof(request), fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	interrupt_cpus(fields[0], &interrupted); /* or none */
	if (hwloc_topology_init(&topology) < 0)
		return helper_answer(errno, "hwloc cannot start");
	hwloc_topology_set_flags(topology, HWLOC_TOPOLOGY_FLAG_INCLUDE_DISALLOWED);
	if (hwloc_topology_load(topology) < 0)
		return helper_answer(errno, "hwloc cannot read this machine's CPUs");
	fits = hwloc_bitmap_last(hwloc_topology_get_topology_cpuset(topology)) < CPU_MAX;
	count = list_cpus(topology, &interrupted, cpus);
	hwloc_topology_destroy(topology);
	if (!fits || cpu_format(cpus, count, text, sizeof(text)) < 0)
		return helper_answer(EMSGSIZE, "this machine has too many CPUs");
	return helper_answer(0, "%s", text);
}
