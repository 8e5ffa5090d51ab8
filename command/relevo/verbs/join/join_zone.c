// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_zone: a zone rule alone would not do. A VM of the hosts without a zone has none, and a host
 * that returns to its zone may have outdated definitions.
 */
#include "verbs/join/join_zone.h"

#include <libxml/xpath.h>
#include <string.h>

#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/words.h"
#include "cli/xml_edit.h"
#include "cluster/constraints.h"
#include "guest/host_list.h"
#include "verbs/join/join_future.h"
#include "verbs/join/join_lists.h"

static struct {
	const char *entries; /* an XPath for the entries of pool lists that are deleted, or NULL */
	const char *bans;    /* the update for fixed lists, or NULL */
} zones;

static bool changes_zone(const xmlNode *before, const xmlNode *after, const char *name)
{
	return !cib_is_in_zone(
		cib_node_by_name(after, name), cib_zone(cib_node_by_name(before, name)));
}

static void delete_entry(struct join *join, const xmlNode *list, const char *host)
{
	const char *xpath =
		arena_printf("%s[../../@id='%s']", host_list_xpath(host), xml_get(list, "id"));
	xmlXPathContext *context = xmlXPathNewContext(join->future);
	xmlXPathObject *found = xmlXPathEval(BAD_CAST xpath, context);
	xmlNode *entry = found ? xmlXPathNodeSetItem(found->nodesetval, 0) : NULL;

	xmlXPathFreeObject(found);
	xmlXPathFreeContext(context);
	xml_remove(entry);
	zones.entries = zones.entries ? arena_printf("%s|%s", zones.entries, xpath) : xpath;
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
static enum exit_code release_vm(
	struct join *join, const xmlNode *old, const xmlNode *vm, xmlNode *bans)
{
	const xmlNode *before = xmlDocGetRootElement(old->doc),
		      *after = xmlDocGetRootElement(vm->doc);
	const xmlNode *list = host_list_find(vm);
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
			delete_entry(join, list, host);
		else
			join_write_ban(bans, vm, cib_node_by_name(after, host), JOIN_BAN_ZONE);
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

static enum exit_code release_vms(struct join *join, xmlDoc *before)
{
	xmlDoc *old = join_lasting_cib(before), *new = join_lasting_cib(join->future);
	xmlDoc *update = join_new_update();
	enum exit_code code = EXIT_OK;

	cib_each_of_agent (vm, xmlDocGetRootElement(new), guest_agents)
		if (code == EXIT_OK)
			code = release_vm(join,
				cib_find_primitive(xmlDocGetRootElement(old), xml_get(vm, "id")),
				vm, join_section(update, "constraints"));
	zones.bans = join_apply_update(join, update);
	xmlFreeDoc(old);
	xmlFreeDoc(new);
	return code;
}

enum exit_code join_check_zones(struct join *join, xmlDoc *before)
{
	const char *member = NULL, *disruption;

	for (int i = 0; i < join->count; i++)
		if (join->host[i].was_member &&
			changes_zone(xmlDocGetRootElement(before),
				xmlDocGetRootElement(join->future), join->host[i].name))
			member = join->host[i].name;
	if (!member)
		return EXIT_OK;
	if (release_vms(join, before) != EXIT_OK)
		return EXIT_REFUSED;
	disruption = join_find_disruption(before, join->future, false);
	if (!disruption)
		return EXIT_OK;
	return cli_error(0, "relevo move or relevo drain takes the VMs off the host first",
		"nothing was done: with '%s' in zone '%s', %s", member, join_options.zone,
		disruption);
}

void join_plan_zones(struct join *join)
{
	join_plan_update(join, zones.bans, NULL);
	if (zones.entries)
		plan_add_step(&join->plan, join->self, "relevo_cib_delete %s", zones.entries)
			->title = "taking the hosts out of their old zone";
}
