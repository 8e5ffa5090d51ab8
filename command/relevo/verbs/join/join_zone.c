// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_zone: a zone rule alone would not do. A VM of the hosts without a zone has none, and a host
 * that returns to its zone may have outdated definitions.
 */
#include "verbs/join/join_zone.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/constraints.h"
#include "guest/host_list.h"
#include "remote/cib_steps.h"
#include "verbs/join/join_future.h"
#include "verbs/join/join_lists.h"

static struct cib_draft releases; /* of the lists and bans of the VMs; zeroed if no zone changes */

static bool changes_zone(const xmlNode *before, const xmlNode *after, const char *name)
{
	return !cib_is_in_zone(
		cib_node_by_name(after, name), cib_zone(cib_node_by_name(before, name)));
}

/* True if another of the hosts stays in the old zone of this one. */
static bool leaves_others(
	const xmlNode *before, const xmlNode *after, const struct words *hosts, const char *host)
{
	for (int i = 0; i < hosts->count; i++)
		if (cib_is_in_zone(cib_node_by_name(after, hosts->word[i]),
			    cib_zone(cib_node_by_name(before, host))))
			return true;
	return false;
}

/* `old` and `vm` are the VM before and after. Without a zone rule it follows all of its hosts. */
static enum exit_code release_vm(struct join *join, const xmlNode *old, const xmlNode *vm)
{
	const xmlNode *before = xmlDocGetRootElement(old->doc),
		      *after = xmlDocGetRootElement(vm->doc);
	const xmlNode *list = host_list_find(vm);
	const xmlNode *constraints = draft_section(join->future.cib, "constraints");
	bool is_pool = list && host_list_kind(list) == HOST_LIST_POOL;
	const struct words hosts = host_list_of(old), holders = host_list_holders(old);
	struct words kept = { 0 };

	for (int i = 0; i < holders.count && hosts.count; i++) {
		const char *host = holders.word[i];
		bool stays = !changes_zone(before, after, host) ||
			     !(constraints_forbid(vm, host) ||
				     leaves_others(before, after, &hosts, host));

		if (stays && !words_contain(&hosts, host))
			continue;
		if (stays)
			words_add(&kept, host);
		else if (is_pool)
			xml_remove((xmlNode *)host_list_entry(
				draft_child(constraints, xml_get(list, "id")), host));
		else
			host_list_write_ban(
				join->future.cib, vm, cib_node_by_name(after, host), HOST_BAN_ZONE);
	}
	if (hosts.count && !kept.count)
		return cli_error(0, "add another host to its zone first, or relevo remove it",
			"nothing was done: with this zone, '%s' could run nowhere",
			xml_get(vm, "id"));
	if (hosts.count > 1 && kept.count == 1)
		cli_report("warning", "'%s' will have only the host '%s', and cannot fail over",
			xml_get(vm, "id"), kept.word[0]);
	return EXIT_OK;
}

static enum exit_code release_vms(struct join *join, const xmlNode *before)
{
	const xmlNode *old = join_lasting_cib(before), *new = join_lasting_cib(join->future.cib);

	cib_each_of_agent (vm, new, guest_agents)
		if (release_vm(join, cib_find_primitive(old, xml_get(vm, "id")), vm) != EXIT_OK)
			return EXIT_REFUSED;
	releases = draft_begin(join->future.cib);
	releases.base = join->future.base;
	draft_advance(&join->future);
	return EXIT_OK;
}

enum exit_code join_check_zones(struct join *join, const xmlNode *before)
{
	const char *member = NULL, *disruption;

	for (int i = 0; i < join->count; i++)
		if (join->host[i].was_member &&
			changes_zone(before, join->future.cib, join->host[i].name))
			member = join->host[i].name;
	if (!member)
		return EXIT_OK;
	if (release_vms(join, before) != EXIT_OK)
		return EXIT_REFUSED;
	disruption = join_find_disruption(before, join->future.cib, false);
	if (!disruption)
		return EXIT_OK;
	return cli_error(0, "relevo move or relevo drain takes the VMs off the host first",
		"nothing was done: with '%s' in zone '%s', %s", member, join_options.zone,
		disruption);
}

void join_plan_zones(struct join *join)
{
	struct plan_step *step =
		releases.cib ? plan_commit_draft(&join->plan, &releases, NULL) : NULL;

	if (step)
		step->title = "taking the hosts out of their old zone";
}
