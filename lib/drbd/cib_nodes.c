// SPDX-License-Identifier: GPL-2.0-or-later
/* cib_nodes: goes through the nodes of the configuration. */
#include <stdio.h>
#include <string.h>

#include "base/host_name.h"
#include "base/xml.h"
#include "cib_nodes.h"
#include "drbd.h"

/* True for a full member whose name can be used in XPath. */
static bool is_host(const xmlNode *node)
{
	const char *type = xml_get(node, "type");

	return (!*type || strcmp(type, "member") == 0 || strcmp(type, "normal") == 0) &&
	       drbd_name_is_good(xml_get(node, "uname"));
}

/* The first host from `node` on that is not `except`. */
static const xmlNode *skip(const xmlNode *node, const xmlNode *except)
{
	while (node && (node == except || !is_host(node)))
		node = xml_next(node, "node");
	return node;
}

static const xmlNode *first_node(const xmlNode *cib, const xmlNode *except)
{
	const xmlNode *nodes = xml_child(xml_child(cib, "configuration"), "nodes");

	return skip(xml_child(nodes, "node"), except);
}

const xmlNode *cib_find_node(const xmlNode *cib, const char *name, const xmlNode *except)
{
	const xmlNode *found = NULL;
	int count = 0;

	for (const xmlNode *node = first_node(cib, except); node;
		node = skip(xml_next(node, "node"), except)) {
		if (strcasecmp(xml_get(node, "uname"), name) == 0)
			return node;
		if (host_name_matches(xml_get(node, "uname"), name)) {
			found = node;
			count++;
		}
	}
	return count == 1 ? found : NULL;
}

bool cib_is_remote(const xmlNode *cib, const char *name)
{
	const xmlNode *nodes = xml_child(xml_child(cib, "configuration"), "nodes");

	for (const xmlNode *node = xml_child(nodes, "node"); node; node = xml_next(node, "node"))
		if (strcmp(xml_get(node, "type"), "remote") == 0 &&
			host_name_matches(xml_get(node, "uname"), name))
			return true;
	return false;
}

const xmlNode *cib_other_node(const xmlNode *cib, const xmlNode *node)
{
	const xmlNode *other = first_node(cib, node);

	return other && !skip(xml_next(other, "node"), node) ? other : NULL;
}

static bool is_one_of(const xmlNode *node, const char *hosts)
{
	const char *name = xml_get(node, "uname");
	char host[DRBD_NAME_MAX];
	int length = 0;

	for (; sscanf(hosts, " %127s%n", host, &length) == 1; hosts += length)
		if (host_name_matches(host, name))
			return true;
	return false;
}

bool cib_has_stranger(const xmlNode *cib, const xmlNode *node, const char *hosts)
{
	const xmlNode *other = first_node(cib, node);

	while (other && is_one_of(other, hosts))
		other = skip(xml_next(other, "node"), node);
	return other != NULL;
}
