// SPDX-License-Identifier: GPL-2.0-or-later
/* planned_starts: each <synapse> of a graph has one action, whose <attributes> are its parameters.
 */
#include "planned_starts.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/xml.h"

static const xmlNode *find_action(const xmlNode *synapse)
{
	return xml_child(xml_child(synapse, "action_set"), NULL);
}

/* Pseudo actions name their resource only in the key, which is RESOURCE_OPERATION_INTERVAL. */
static bool is_action_of(const xmlNode *action, const char *resource)
{
	const char *key = xml_get(action, "operation_key");
	const char *operation = xml_get(action, "operation");
	const char *interval = strrchr(key, '_');
	size_t length = strlen(resource);

	return strncmp(key, resource, length) == 0 && key[length] == '_' &&
	       (size_t)(interval - key) == length + 1 + strlen(operation);
}

/* A probe means that Pacemaker does not know yet whether the VM runs. */
static bool is_recurring_monitor(const xmlNode *action)
{
	const xmlNode *attributes = xml_child(action, "attributes");

	return xml_is(action, "operation", "monitor") &&
	       *xml_get(attributes, "CRM_meta_interval") &&
	       !xml_is(attributes, "CRM_meta_interval", "0");
}

static bool is_plain_start(const xmlNode *graph, const xmlNode *start, const char *node)
{
	const xmlNode *primitive = xml_child(start, "primitive");

	if (!xml_named(start, "rsc_op") || !xml_is(start, "operation", "start") ||
		!xml_is(start, "on_node", node) || !xml_is(primitive, "provider", "relevo") ||
		!xml_is(primitive, "type", "domain"))
		return false;
	xml_each (synapse, graph, "synapse") {
		const xmlNode *other = find_action(synapse);

		if (other != start && is_action_of(other, xml_get(primitive, "id")) &&
			!(is_recurring_monitor(other) && xml_is(other, "on_node", node)))
			return false;
	}
	return true;
}

/* Appends the VM of a start action to both texts. False if it is left out. */
static bool add_vm(const xmlNode *start, struct planned_starts *starts)
{
	const xmlNode *attributes = xml_child(start, "attributes");
	const char *id = xml_get(xml_child(start, "primitive"), "id");
	size_t used = strlen(starts->list), named = strlen(starts->vms), size = starts->size;
	char *list = starts->list;
	const char *mirrors = xml_get(attributes, "mirrors");
	const char *config = *xml_get(attributes, "config") ? xml_get(attributes, "config")
							    : xml_get(attributes, "xmfile");
	const char *store = xml_get(attributes, "firmware_store");
	size_t length = strlen(mirrors) + strlen(config) + strlen(store) + 3;

	if (!*mirrors || used + length >= size || named + strlen(id) + 1 >= size ||
		strpbrk(config, "\t\n") || strpbrk(store, "\t\n"))
		return false;
	if (starts->accepts && !starts->accepts(id))
		return false;
	snprintf(starts->vms + named, size - named, "%s ", id);
	snprintf(list + used, size - used, "%s\t%s\t%s\t", mirrors, config, store);
	for (size_t i = 0; mirrors[i]; i++)
		if (strchr("\t\n", mirrors[i]))
			list[used + i] = ' ';
	return true;
}

int planned_starts_read(
	const char *graph, size_t graph_size, const char *node, struct planned_starts *ret)
{
	xmlDoc *document = xml_read_bare(graph, graph_size);
	const xmlNode *root = document ? xmlDocGetRootElement(document) : NULL;
	int count = xml_named(root, "transition_graph") ? 0 : -EBADMSG;

	*ret->list = *ret->vms = '\0';
	xml_each (synapse, count == 0 ? root : NULL, "synapse") {
		const xmlNode *action = find_action(synapse);

		count += is_plain_start(root, action, node) && add_vm(action, ret);
	}
	xmlFreeDoc(document);
	return count;
}
