// SPDX-License-Identifier: GPL-2.0-or-later
/* allow_list: a list is known by the ids of its entries, and its kind by its own id. */
#include "cluster/allow_list.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/constraints.h"

const xmlNode *allow_list_find(const xmlNode *resource)
{
	const char *top = xml_get(cib_top(resource), "id");

	constraints_each (location, resource, "rsc_location") {
		const xmlNode *entry = xml_child(xml_child(location, "rule"), "expression");

		if (xml_is(location, "rsc", top) && strstr(xml_get(entry, "id"), ALLOW_LIST_ENTRY))
			return location;
	}
	return NULL;
}

static bool is_of_kind(const xmlNode *location, const char *kind)
{
	const char *suffix = strrchr(xml_get(location, "id"), '.');

	return suffix && strcmp(suffix, kind) == 0;
}

bool allow_list_is_pool(const xmlNode *location)
{
	return is_of_kind(location, ALLOW_LIST_POOL);
}

bool allow_list_is_local(const xmlNode *location)
{
	return is_of_kind(location, ALLOW_LIST_LOCAL);
}

/* A list to which the administrator has added a host, or of a VM on DRBD, is a fixed one. */
const char *allow_list_local_host(const xmlNode *resource)
{
	const xmlNode *list = resource ? allow_list_find(resource) : NULL;
	xmlNode *entry = xml_child(xml_child(list, "rule"), "expression");

	if (!allow_list_is_local(list) || xml_next(entry, "expression") ||
		*cib_parameter(resource, "mirrors"))
		return NULL;
	return xml_get(entry, "value");
}

static bool is_forbidden_without_list(const xmlNode *vm, const char *host)
{
	xmlDoc *copy = xmlCopyDoc(vm->doc, 1);
	const xmlNode *twin = cib_find_primitive(xmlDocGetRootElement(copy), xml_get(vm, "id"));
	bool is_forbidden;

	xml_remove((xmlNode *)allow_list_find(twin));
	is_forbidden = constraints_forbid(twin, host);
	xmlFreeDoc(copy);
	return is_forbidden;
}

/* In an opt-in cluster, the score that allows the host comes with its entry. */
bool allow_list_is_only_ban(const xmlNode *vm, const char *host)
{
	return constraints_forbid(vm, host) && (cib_is_opt_in(xmlDocGetRootElement(vm->doc)) ||
						       !is_forbidden_without_list(vm, host));
}

bool allow_list_lacks(const xmlNode *vm, const xmlNode *node)
{
	const xmlNode *cib = xmlDocGetRootElement(vm->doc), *list = allow_list_find(vm);
	const char *host = xml_get(node, "uname");
	bool is_in_zone = false;

	if (cib_kind(vm) != KIND_GUEST || !allow_list_is_pool(list) || cib_memory(node) < 0)
		return false;
	xml_each (entry, xml_child(list, "rule"), "expression") {
		const xmlNode *listed = cib_node_by_name(cib, xml_get(entry, "value"));

		if (listed == node)
			return false;
		is_in_zone = is_in_zone || (listed && cib_is_in_zone(listed, cib_zone(node)));
	}
	return is_in_zone && allow_list_is_only_ban(vm, host);
}
