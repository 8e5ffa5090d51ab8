// SPDX-License-Identifier: GPL-2.0-or-later
/* host_list: the ids follow from the names, so that writing a list again changes nothing. */
#include "guest/host_list.h"

#include <ctype.h>

#include "cib/node_verdict.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/allow_list.h"
#include "cluster/cib_draft.h"
#include "cluster/constraints.h"
#include "cluster/node_status.h"
#include "cluster/resource_status.h"

#define VACANCY_PREFIX "relevo-vacant."

struct words host_list_of(const xmlNode *resource)
{
	struct words hosts = { 0 };

	cib_each_node (node, xmlDocGetRootElement(resource->doc))
		if (!constraints_forbid(resource, xml_get(node, "uname")))
			words_add(&hosts, xml_get(node, "uname"));
	return hosts;
}

const xmlNode *host_list_find(const xmlNode *resource)
{
	return allow_list_find(resource);
}

/*
 * A score or a temporary ban can change at any time. But crm_resource --ban also keeps VMs off a
 * quorum node for good, so such a node counts only if it is a VM host, or the only other candidate.
 */
static struct words guess_holders(const xmlNode *resource)
{
	const xmlNode *cib = xmlDocGetRootElement(resource->doc);
	struct words all = { 0 }, likely = { 0 };

	cib_each_node (node, cib) {
		const char *name = xml_get(node, "uname");

		if (node_verdict_lasting(resource, name) == NODE_BANNED)
			continue;
		words_add(&all, name);
		if (node_verdict(resource, name) != NODE_BANNED || host_list_is_vm_host(node))
			words_add(&likely, name);
	}
	return likely.count < 2 ? all : likely;
}

const xmlNode *host_list_entry(const xmlNode *list, const char *host)
{
	xml_each (entry, xml_child(list, "rule"), "expression")
		if (host_name_equal(xml_get(entry, "value"), host))
			return entry;
	return NULL;
}

/* A list that was edited by hand can allow hosts that it does not name. */
struct words host_list_holders(const xmlNode *resource)
{
	const xmlNode *rule = xml_child(host_list_find(resource), "rule");
	struct words hosts = { 0 };

	if (!rule)
		return guess_holders(resource);
	cib_each_node (node, xmlDocGetRootElement(resource->doc)) {
		const char *name = xml_get(node, "uname");

		if (!words_contain(&hosts, name) &&
			(host_list_entry(rule->parent, name) ||
				node_verdict_lasting(resource, name) != NODE_BANNED))
			words_add(&hosts, name);
	}
	return hosts;
}

void host_list_warn_of_skipped(const xmlNode *resource)
{
	const struct words holders = host_list_holders(resource);

	cib_each_node (node, xmlDocGetRootElement(resource->doc)) {
		const char *name = xml_get(node, "uname");

		if (!words_contain(&holders, name) &&
			node_verdict_lasting(resource, name) != NODE_BANNED)
			cli_report(xml_get(resource, "id"),
				"warning: %s is left out, because all VMs are banned there (if it is a VM host, clear the ban first)",
				name);
	}
}

const char *host_list_unchanged_xpath(const xmlNode *resource)
{
	const char *top = xml_get(cib_top(resource), "id"), *known = "false()";
	const char *entries = arena_printf(
		"rsc_location[@rsc='%s']/rule/expression[contains(@id,'" ALLOW_LIST_ENTRY "')]",
		top);
	int count = 0;

	constraints_each (location, resource, "rsc_location")
		xml_each (rule, location, "rule")
			xml_each (entry, rule, "expression")
				if (xml_is(location, "rsc", top) &&
					strstr(xml_get(entry, "id"), ALLOW_LIST_ENTRY)) {
					known = arena_printf(
						"%s or @id='%s'", known, xml_get(entry, "id"));
					count++;
				}
	return arena_printf("/cib/configuration/constraints[count(%s)=%d and count(%s[%s])=%d]",
		entries, count, entries, known, count);
}

enum host_list_kind host_list_kind(const xmlNode *location)
{
	if (allow_list_is_local(location))
		return HOST_LIST_LOCAL;
	return allow_list_is_pool(location) ? HOST_LIST_POOL : HOST_LIST_FIXED;
}

/* A node's name as the end of an XML id. */
static const char *encode_host(const char *host)
{
	const char *text = "";

	for (const unsigned char *at = (const unsigned char *)host; *at; at++)
		text = arena_printf(
			(*at < 128 && isalnum(*at)) || strchr("-.", *at) ? "%s%c" : "%s_%02x", text,
			tolower(*at));
	return text;
}

xmlNode *host_list_write(xmlNode *constraints, const char *resource, enum host_list_kind kind,
	const struct words *hosts)
{
	static const char *const suffixes[] = { [HOST_LIST_FIXED] = ALLOW_LIST_FIXED,
		[HOST_LIST_POOL] = ALLOW_LIST_POOL,
		[HOST_LIST_LOCAL] = ALLOW_LIST_LOCAL };
	const char *id = arena_printf("%s%s", resource, suffixes[kind]);
	xmlNode *location = xml_add(constraints, "rsc_location", "id", id, "rsc", resource,
		"resource-discovery", "never", NULL);
	xmlNode *rule = xml_add(location, "rule", "id", arena_printf("%s-rule", id), "score",
		"-INFINITY", "boolean-op", "and", NULL);

	for (int i = 0; i < hosts->count; i++)
		xml_add(rule, "expression", "id",
			arena_printf(
				"%s" ALLOW_LIST_ENTRY "%s", resource, encode_host(hosts->word[i])),
			"attribute", "#uname", "operation", "ne", "value", hosts->word[i], NULL);
	return location;
}

const char *host_list_xpath(const char *host)
{
	return arena_printf("//rsc_location/rule/expression[substring-after(@id,'" ALLOW_LIST_ENTRY
			    "')='%s']",
		encode_host(host));
}

const char *host_list_ban_id(const xmlNode *vm, const xmlNode *node, enum host_ban kind)
{
	return arena_printf("%s" CONSTRAINT_UNPREPARED "%s%s", xml_get(vm, "id"),
		xml_get(node, "id"), kind == HOST_BAN_ZONE ? ".zone" : "");
}

void host_list_write_ban(xmlNode *cib, const xmlNode *vm, const xmlNode *node, enum host_ban kind)
{
	xmlNode *ban = draft_ensure(draft_section(cib, "constraints"), "rsc_location",
		host_list_ban_id(vm, node, kind));

	xml_set(ban, "rsc", xml_get(cib_top(vm), "id"));
	xml_set(ban, "node", xml_get(node, "uname"));
	xml_set(ban, "score", "-INFINITY");
	xml_set(ban, "resource-discovery", "never");
}

static bool is_unprepared(const xmlNode *vm, const char *host)
{
	const xmlNode *cib = xmlDocGetRootElement(vm->doc);

	return draft_child(xml_child(cib_configuration(cib), "constraints"),
		host_list_ban_id(vm, cib_node_by_name(cib, host), HOST_BAN_UNPREPARED));
}

bool host_list_is_outdated(const xmlNode *vm, const char *host)
{
	const struct words holders =
		is_unprepared(vm, host) ? host_list_holders(vm) : (struct words){ 0 };

	for (int i = 0; i < holders.count; i++)
		if (!is_unprepared(vm, holders.word[i]))
			return true;
	return false;
}

bool host_list_is_director(const xmlNode *node)
{
	const char *role = node ? cib_option(node, "instance_attributes", "role") : NULL;

	return role && strcmp(role, "balancer") == 0;
}

bool host_list_may_have_vms(const xmlNode *cib, const char *node)
{
	if (cib_memory(cib_node_by_name(cib, node)) >= 0)
		return true;
	cib_each_of_agent (primitive, cib, guest_agents)
		if (node_verdict(primitive, node) != NODE_BANNED)
			return true;
	return false;
}

bool host_list_is_vm_host(const xmlNode *node)
{
	return host_list_may_have_vms(xmlDocGetRootElement(node->doc), xml_get(node, "uname"));
}

/* In a cluster without VMs, any node may have some that the cluster does not manage. */
static bool may_run_guests(const xmlNode *cib, const char *node)
{
	return !cib_next_of_agent(cib, guest_agents, NULL) || host_list_may_have_vms(cib, node);
}

/* A guest node is itself a VM or a container, and is a host only if a VM runs inside it. */
static bool is_host(const xmlNode *status, const xmlNode *cib, const struct node_status *node)
{
	if (!node->is_guest)
		return true;
	if (!node->runs_resources)
		return false;
	cib_each_of_agent (primitive, cib, guest_agents)
		if (strcmp(status_active_node(status, xml_get(primitive, "id")), node->name) == 0)
			return true;
	return false;
}

/* A quorum node or a load balancer has no VMs, and need not answer by ssh. */
struct words guest_list_online_hosts(const xmlNode *cib, const xmlDoc *monitor)
{
	const xmlNode *status = monitor_status(monitor);
	struct words hosts = { 0 };

	status_each_node (node, status)
		if (node.online && is_host(status, cib, &node) && may_run_guests(cib, node.name))
			words_add(&hosts, node.name);
	return hosts;
}

/* Each host leaves a vacancy of its own, so writing it again changes nothing. */
const char *host_vacancy_name(const char *host)
{
	return arena_printf(VACANCY_PREFIX "%s", host ? host : "host");
}

bool host_vacancy_is_entry(const xmlNode *entry)
{
	return strncmp(xml_get(entry, "value"), VACANCY_PREFIX, strlen(VACANCY_PREFIX)) == 0;
}

const xmlNode *host_vacancy_find(const xmlNode *list)
{
	xml_each (entry, xml_child(list, "rule"), "expression")
		if (host_vacancy_is_entry(entry))
			return entry;
	return NULL;
}
