// SPDX-License-Identifier: GPL-2.0-or-later
/* leave_guests: the host is drained or off by now, so it is compared with what it could run. */
#include "verbs/leave/leave_guests.h"

#include "balancing/served.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/activities/drain_state.h"
#include "cluster/allow_list.h"
#include "cluster/capacity.h"
#include "cluster/cib_draft.h"
#include "guest/host_list.h"
#include "guest/vm_needs.h"
#include "relocate/timed_constraints.h"

/* Counts the hosts of an allow list that have this name, or those that have another. */
static int count_entries(const xmlNode *list, const char *host, bool is_named)
{
	int count = 0;

	xml_each (entry, xml_child(list, "rule"), "expression")
		count += !host_vacancy_is_entry(entry) &&
			 host_name_equal(xml_get(entry, "value"), host) == is_named;
	return count;
}

struct words leave_list_local_vms(const xmlNode *cib, const char *host)
{
	struct words ids = { 0 };

	cib_each_of_agent (vm, cib, guest_agents)
		if (allow_list_local_host(vm) && host_name_equal(allow_list_local_host(vm), host))
			words_add(&ids, xml_get(vm, "id"));
	return ids;
}

enum exit_code leave_check_lists(const xmlNode *cib, const char *host)
{
	cib_each_primitive (primitive, cib) {
		const xmlNode *list = host_list_find(primitive);
		const char *name = xml_get(list, "rsc");
		struct served service;

		if (served_find_by_member(cib, name, &service))
			name = service.name;
		if (count_entries(list, host, true) && !count_entries(list, host, false) &&
			!allow_list_local_host(primitive))
			return cli_error(0, "give it another host first, or relevo remove it",
				"nothing was done: '%s' could run nowhere without '%s'", name,
				host);
	}
	return EXIT_OK;
}

const char *leave_write_vacancies(const xmlNode *cib, const char *host)
{
	struct cib_draft draft = draft_begin(NULL);
	struct words vacancy = { 0 }, done = { 0 };

	words_add(&vacancy, host_vacancy_name(host));
	cib_each_of_agent (vm, cib, guest_agents) {
		const xmlNode *list = host_list_find(vm);
		const char *id = xml_get(list, "rsc");

		if (!count_entries(list, host, true) || host_list_kind(list) != HOST_LIST_FIXED ||
			vm_needs_mirrors(vm).count || words_contain(&done, id))
			continue;
		words_add(&done, id);
		host_list_write(
			draft_section(draft.cib, "constraints"), id, HOST_LIST_FIXED, &vacancy);
	}
	return draft_take_update(&draft);
}

/* Removes the children whose attribute names this host. */
static void remove_children(xmlNode *parent, const char *attribute, const char *host)
{
	xmlNode *next;

	for (xmlNode *child = xml_child(parent, NULL); child; child = next) {
		next = xml_next(child, NULL);
		if (host_name_equal(xml_get(child, attribute), host))
			xml_remove(child);
	}
}

static void describe_single_hosts(const xmlNode *cib, const char *leaving)
{
	cib_each_node (node, cib) {
		const char *name = xml_get(node, "uname"), *vms = "";

		if (host_name_equal(name, leaving))
			continue;
		cib_each_of_agent (vm, cib, guest_agents) {
			const struct words hosts = host_list_of(vm);

			if (hosts.count == 2 && words_contain(&hosts, name) &&
				words_contain(&hosts, leaving))
				vms = arena_printf("%s %s", vms, xml_get(vm, "id"));
		}
		if (*vms)
			printf("These VMs will have only the host %s, and cannot fail over:%s\n",
				name, vms);
	}
}

void leave_describe_guests(const xmlNode *cib, const char *host)
{
	xmlNode *before = draft_begin(cib).cib, *after;
	struct capacity_change change;

	remove_by_id_prefix(draft_section(before, "constraints"), DRAIN_PREFIX);
	describe_single_hosts(before, host);
	after = draft_begin(before).cib;
	remove_children(draft_section(after, "nodes"), "uname", host);
	remove_children(draft_section(after, "constraints"), "node", host);
	remove_children(xml_child(after, "status"), "uname", host);
	change = capacity_compare(before, after, NULL);
	if (change.is_worse)
		printf("Without %s, N+1 does not hold.\n", host);
	for (int i = 0; i < change.lines.count && change.is_known; i++)
		puts(change.lines.word[i]);
}
