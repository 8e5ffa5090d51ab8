// SPDX-License-Identifier: GPL-2.0-or-later
/* planned_starts: which starts of a transition graph count. domain-failover has the real scheduler.
 */
#include "helpers/starts/planned_starts.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "tap.h"

#define SYNAPSE(action) "<synapse><action_set>" action "</action_set></synapse>"
#define ACTION(vm, operation, node, type, attributes)                                              \
	SYNAPSE("<rsc_op operation='" operation "' operation_key='" vm "_" operation               \
		"_0' on_node='" node "'><primitive id='" vm "' provider='relevo' type='" type      \
		"'/><attributes " attributes "/></rsc_op>")
#define START(vm, attributes) ACTION(vm, "start", "b", "domain", attributes)
#define WEB                   START("web", "mirrors='r0 r1' config='/web.xml'")
#define LISTED                "r0 r1\t/web.xml\t\t"

static char vms[256];

static int read_list(const char *synapses, char *list, size_t size)
{
	char graph[8192];
	struct planned_starts starts = { .list = list, .vms = vms, .size = size };

	snprintf(graph, sizeof(graph), "<transition_graph>%s</transition_graph>", synapses);
	return planned_starts_read(graph, strlen(graph), "b", &starts);
}

static void check(const char *synapses, const char *wanted, const char *what)
{
	char list[256];

	read_list(synapses, list, sizeof(list));
	same_text(list, wanted, what);
}

/* Whatever the room, the list has whole VMs only. */
static void test_any_size(void)
{
	static const char *const starts[] = { WEB, START("db", "mirrors='db' firmware_store='/s'"),
		START("odd", "mirrors='a&#9;b&#10;c'"), START("san", "config='/san.xml'") };
	unsigned seed = 85;
	bool good = true;

	for (int run = 0; run < 200; run++) {
		char synapses[4096] = "", list[64];
		size_t size = 1 + (size_t)rand_r(&seed) % sizeof(list), used = 0;
		int count, tabs = 0, ids = 0;

		for (size_t i = 0; i < ARRAY_SIZE(starts); i++)
			used += (size_t)snprintf(synapses + used, sizeof(synapses) - used, "%s",
				rand_r(&seed) % 2 ? starts[i] : "");
		count = read_list(synapses, list, size);
		for (const char *at = list; *at; at++)
			tabs += *at == '\t';
		for (const char *at = vms; *at; at++)
			ids += *at == ' ';
		good &= ids == count && tabs == 3 * count && strlen(list) < size &&
			!strchr(list, '\n');
	}
	ok(good, "a list of any size has three fields for each VM");
}

int main(void)
{
	char list[8];
	struct planned_starts starts = { .list = list, .vms = vms, .size = sizeof(list) };

	check(WEB ACTION("web", "monitor", "b", "domain", "CRM_meta_interval='10000'"), LISTED,
		"a start and its monitor");
	check(WEB ACTION("web_stop", "stop", "a", "domain", ""), LISTED, "a stop of another VM");
	check(START("xen", "mirrors='r0' xmfile='/x.cfg' firmware_store='/s'"), "r0\t/x.cfg\t/s\t",
		"the other parameters");
	same_text(vms, "xen ", "the VM's id");
	check(ACTION("web", "stop", "a", "domain", "") WEB, "", "a VM that is stopped first");
	check(WEB SYNAPSE("<pseudo_event operation='stop' operation_key='web_stop_0'/>"), "",
		"a VM whose host is not fenced yet");
	check(WEB ACTION("web", "monitor", "b", "domain", ""), "", "a VM that is not probed yet");
	check(ACTION("web", "start", "c", "domain", "mirrors='r0'"), "", "a start on another node");
	check(ACTION("web", "start", "b", "vip", "mirrors='r0'"), "", "another agent");
	check(START("web", "mirrors='r0' config='/a&#9;b'"), "", "a path with a tab");
	same(planned_starts_read("<cib/>", 6, "b", &starts), -EBADMSG, "not a graph");
	test_any_size();
	return done();
}
