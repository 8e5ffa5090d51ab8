// SPDX-License-Identifier: GPL-2.0-or-later
/* host_hypervisor: the hypervisor, memory and CPUs in a reply of relevo_hypervisor_facts. */
#include <stdint.h>

#include "cli/arena.h"
#include "remote/host_facts.h"
#include "tap.h"

#define DOM0 "\1memory\nMemTotal: 4096000 kB\nMemAvailable: 3072000 kB\n\1cpus\n2\n"

static struct host_facts parse(const char *text)
{
	struct host_facts facts;

	host_facts_parse(&facts, "a", text);
	return facts;
}

static struct host_facts parse_xen(int total, int unused, const char *options, const char *setting)
{
	return parse(arena_printf(DOM0
		"\1xen\nhost                   : a\nnr_cpus                : 48\n"
		"hw_caps                : bfebfbff:77fef3ff\ntotal_memory           : %d\n"
		"sharing_freed_memory   : 7\nfree_memory            : %d\n"
		"xen_commandline        : placeholder %s\ndom0_memory : 4096\n%s\1name\na\n",
		total, unused, options, setting));
}

/* Only a dom0 that libvirt may shrink counts for the VMs. */
static void test_ballooning(void)
{
	static const struct {
		const char *options, *setting;
		bool balloons;
	} rows[] = {
		{ "", "", true },
		{ "dom0_mem=4G,max:4G", "", false },
		{ "dom0_mem=4G", "autoballoon : 1\n", true },
		{ "dom0_max_vcpus=2", "autoballoon :0 # fixed\r\n", false },
	};
	uint32_t seed = 1;
	int wrong = 0;

	for (int i = 0; i < 400; i++) {
		int total, unused, row = i % 4;
		struct host_facts facts;

		seed = seed * 1664525 + 1013904223;
		total = 8192 + (int)(seed >> 8);
		unused = (int)(seed % (uint32_t)(total - 4096));
		facts = parse_xen(total, unused, rows[row].options, rows[row].setting);
		wrong += facts.memory >> 20 != total - (rows[row].balloons ? 0 : 4096) ||
			 facts.free_memory >> 20 != unused + (rows[row].balloons ? 3000 : 0);
	}
	same(wrong, 0, "the memory is Xen's, less what dom0 keeps");
}

int main(void)
{
	struct host_facts facts = parse(DOM0);

	same_text(host_libvirt_uri(&facts), "qemu:///system", "a host without Xen uses KVM");
	ok(facts.cpus == 2 && facts.memory == 4096000LL << 10 && !facts.has_unbooted_xen,
		"and its kernel knows the machine");
	facts = parse(DOM0 "\1unbooted\n/boot/xen-4.17-amd64.gz\n");
	ok(facts.has_unbooted_xen && !facts.is_xen, "Xen can be installed without running");
	facts = parse_xen(65536, 1, "", "");
	same_text(host_libvirt_uri(&facts), "xen:///system", "dom0 uses Xen");
	same(facts.cpus, 48, "and has the machine's CPUs");
	same_text(facts.xen_features, "bfebfbff:77fef3ff", "with their features");
	same(parse_xen(1024, -5, "dom0_mem=4G", "").memory, 0, "memory is never negative");
	test_ballooning();
	return done();
}
