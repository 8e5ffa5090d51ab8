// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_memory: whether each host has memory for all VMs after a failover. */
#include "guest/guest_memory.h"

#include <libxml/tree.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "guest/guest.h"
#include "libvirt/virt_xml.h"
#include "remote/reply.h"

#define MIB (1LL << 20)

/* The memory that a host should keep for the cluster, libvirt and the qemu processes. */
#define HOST_RESERVE (1024 * MIB)

long long guest_defined_memory(const char *xml)
{
	struct domain_size size = { 0 };
	const char *why;
	long long kib;

	if (domain_size_parse(xml, strlen(xml), &size) < 0 ||
		domain_size_current(xml, strlen(xml), &kib, &why) < 0)
		return 0;
	return kib * 1024;
}

long long guest_counted_memory(const struct guest *guest, int host, const xmlNode *primitive)
{
	const char *value = cib_option(primitive, "utilization", "host_memory");
	auto_free char *xml = NULL;
	long long bytes = 0;
	const char *begin;
	size_t size;

	if (value)
		return atoll(value) * MIB;
	value = cib_option(primitive, "instance_attributes", "memory");
	if (value) {
		value_size(value, 1, &bytes);
		return bytes;
	}
	begin = reply_part(guest->reply[host],
		arena_printf("other %s", cib_parameter(primitive, "config")), &size);
	xml = strndup(begin, size);
	return guest_defined_memory(xml);
}

/* The host's memory for VMs: its utilization attribute in Pacemaker, or else its total memory. */
static long long find_memory_capacity(const struct guest *guest, int host)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib), *node = cib_next_node(cib, NULL);
	const char *utilization;

	while (node && !xml_is(node, "uname", guest->hosts[host]))
		node = cib_next_node(cib, node);
	utilization = cib_option(node, "utilization", "host_memory");
	return utilization ? atoll(utilization) * MIB : guest->facts[host].memory;
}

long long guest_memory_left(const struct guest *guest, int host, long long wanted)
{
	const xmlNode *cib = xmlDocGetRootElement(guest->cib), *node = NULL;
	long long left = find_memory_capacity(guest, host) - wanted;

	while ((node = cib_next_primitive(cib, node)))
		if (node != guest->primitive && cib_kind(node) == KIND_GUEST &&
			!constraints_forbid(node, guest->hosts[host]))
			left -= guest_counted_memory(guest, host, node);
	return left;
}

const char *guest_memory_remark(const struct guest *guest, int host, long long left)
{
	/* The utilization attribute already excludes the host's own needs. */
	if (find_memory_capacity(guest, host) != guest->facts[host].memory)
		return "";
	return left < HOST_RESERVE
		       ? " for itself and qemu, which is little: its kernel may kill guests"
		       : " for itself and qemu";
}

enum exit_code guest_check_memory(const struct guest *guest, long long wanted)
{
	char needed[24], total[24];

	for (int i = 0; i < guest->count; i++)
		if (guest->facts[i].memory < wanted)
			return cli_error(0, "choose less memory",
				"'%s' has %s of memory, and '%s' is to have %s", guest->hosts[i],
				format_bytes(total, guest->facts[i].memory), guest->name,
				format_bytes(needed, wanted));
	return EXIT_OK;
}
