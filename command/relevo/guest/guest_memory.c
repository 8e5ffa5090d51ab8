// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_memory: gives the scheduler the figures for a planned change of a VM's memory. */
#include "guest/guest_memory.h"

#include <ctype.h>

#include "base/value.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cli/xml_edit.h"
#include "cluster/capacity.h"
#include "cluster/memory_use.h"
#include "guest/cib_entries.h"
#include "guest/guest.h"
#include "guest/hypervisor.h"
#include "libvirt/virt_xml.h"
#include "remote/plan_run.h"
#include "remote/reply.h"

#define MIB (1LL << 20)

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

bool guest_counts_maximum(const xmlNode *primitive)
{
	bool is_automatic = true;

	value_bool(cib_parameter(primitive, "autoset_utilization_host_memory"), &is_automatic);
	return is_automatic;
}

/* The bytes that a VM needs at least: its utilization, its parameter, or its definition. */
static long long count_memory(const struct guest *guest, const xmlNode *primitive)
{
	const char *value = cib_option(primitive, "utilization", "host_memory");
	long long bytes = 0;

	if (value)
		return atoll(value) * MIB;
	value = cib_option(primitive, "instance_attributes", "memory");
	if (value) {
		value_size(value, 1, &bytes);
		return bytes;
	}
	return guest_defined_memory(guest_resource_file(guest, 0, primitive));
}

static void set_memory(xmlDoc *cib, const xmlNode *element, long long bytes)
{
	struct cib_entries entries = entries_begin(xmlDocGetRootElement(cib));
	xmlNode *set = xml_child(element, "utilization");

	if (!set && xml_named(element,
			    "node")) /* its id is a number, which no other id may begin with */
		xml_add((xmlNode *)element, "utilization", "id",
			arena_printf("relevo-node-%s", xml_get(element, "id")), NULL);
	if (xml_named(element, "node"))
		xml_add(xml_child(element, "utilization"), "nvpair", "id",
			arena_printf("relevo-node-%s-memory", xml_get(element, "id")), "name",
			"host_memory", "value", arena_printf("%lld", bytes / MIB), NULL);
	else
		entries_set(&entries, (xmlNode *)element, "utilization", "host_memory",
			arena_printf("%lld", bytes / MIB));
}

/* A copy of the CIB. The hosts report the figures that it lacks, as in a cluster of an older
 * release. */
static xmlDoc *copy_with_figures(const struct guest *guest)
{
	xmlDoc *copy = arena_own_xml(xmlCopyDoc(guest->cib, 1));
	const xmlNode *cib = xmlDocGetRootElement(copy);

	for (int i = 0; i < guest->count; i++) {
		const xmlNode *node = cib_node_by_name(cib, guest->hosts[i]);

		if (node && cib_memory(node) < 0)
			set_memory(copy, node, memory_for_vms(guest->facts[i].memory / MIB) * MIB);
	}
	cib_each_of_agent (primitive, cib, guest_agents)
		if (cib_memory(primitive) < 0)
			set_memory(copy, primitive, count_memory(guest, primitive));
	return copy;
}

/* The first sentence, which is about the cluster without a failure, as a part of a message. */
static const char *first_as_clause(const struct words *lines)
{
	const char *line = lines->word[0];

	return arena_printf(
		"%c%.*s", tolower((unsigned char)*line), (int)strlen(line) - 2, line + 1);
}

/* The figure that the VM will have with `wanted` bytes. With a balloon, it keeps its maximum. */
static long long predict_figure(const struct guest *guest, long long wanted)
{
	const xmlNode *devices = xml_child(xmlDocGetRootElement(guest->xml), "devices");
	struct domain_size size;

	if (!guest_counts_maximum(guest->primitive) ||
		xml_is(xml_child(devices, "memballoon"), "model", "none") ||
		domain_size_parse(guest->text, strlen(guest->text), &size) < 0)
		return wanted;
	return size.memory * MIB > wanted ? size.memory * MIB : wanted;
}

/* The change is a new VM with these `entries`, or with NULL that the VM has `wanted` bytes. */
static enum exit_code check_change(const struct guest *guest, const struct cib_entries *entries,
	long long wanted, struct words *ret_lines)
{
	struct capacity_change change;
	enum exit_code code = EXIT_OK;
	xmlNode *before, *after;

	/* Only a cluster that places by memory can refuse, and a printed plan has no description.
	 */
	if (plan_options.print && !memory_is_enforced(xmlDocGetRootElement(guest->cib)))
		return EXIT_OK;
	before = xmlDocGetRootElement(copy_with_figures(guest));
	after = xmlDocGetRootElement(arena_own_xml(xmlCopyDoc(before->doc, 1)));
	if (entries)
		entries_apply(entries, after);
	else
		set_memory(after->doc, cib_find_primitive(after, guest->id),
			predict_figure(guest, wanted));
	change = capacity_compare(before, after, guest->all);
	if (change.may_move_vm && !change.stops_vm)
		code = capacity_check_moves(before, after, guest->name, &change.lines);
	*ret_lines = change.lines;
	if (!change.stops_vm)
		return code;
	return cli_error(0, "choose less memory, or add a host",
		"the hosts have no room for '%s': %s", guest->name, first_as_clause(&change.lines));
}

enum exit_code guest_check_room(
	const struct guest *guest, const struct cib_entries *entries, struct words *ret_lines)
{
	return check_change(guest, entries, 0, ret_lines);
}

enum exit_code guest_check_growth(
	const struct guest *guest, long long wanted, struct words *ret_lines)
{
	return check_change(guest, NULL, wanted, ret_lines);
}

enum exit_code guest_check_memory(const struct guest *guest, long long wanted)
{
	for (int i = 0; i < guest->count; i++)
		if (guest->facts[i].memory < wanted)
			return cli_error(0, "choose less memory",
				"'%s' has %s of memory, and '%s' is to have %s", guest->hosts[i],
				format_size(guest->facts[i].memory), guest->name,
				format_size(wanted));
	return EXIT_OK;
}
