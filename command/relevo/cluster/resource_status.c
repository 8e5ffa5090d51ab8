// SPDX-License-Identifier: GPL-2.0-or-later
/* resource_status: reads the <resource> elements of the scheduler and of crm_mon. */
#include "cluster/resource_status.h"

#include "cli/common.h"
#include "cluster/history.h"

static int node_number(const xmlNode *status, const char *name)
{
	int number = 0;

	xml_each (node, xml_child(status, "nodes"), "node") {
		if (host_name_equal(xml_get(node, "name"), name))
			return number;
		number++;
	}
	return -1;
}

char *status_format_nodes(const xmlNode *status, node_set nodes)
{
	char *text;
	size_t size;
	FILE *to = open_memstream(&text, &size);
	int number = 0, first = node_set_first(nodes);

	if (!to)
		abort();
	xml_each (node, xml_child(status, "nodes"), "node") {
		if (node_set_has(nodes, number))
			fprintf(to, "%s%s", number == first ? "" : " ", xml_get(node, "name"));
		number++;
	}
	if (fclose(to) != 0)
		abort();
	return text;
}

const xmlNode *status_find_resource(const xmlNode *parent, const char *id)
{
	xml_each (child, parent, NULL) {
		const xmlNode *found =
			xml_is(child, "id", id) ? child : status_find_resource(child, id);

		if (found)
			return found;
	}
	return NULL;
}

static struct resource_places leaf_places(const xmlNode *status, const xmlNode *leaf)
{
	struct resource_places places = { 0 };
	node_set active = { 0 };

	if (!xml_is(leaf, "active", "true"))
		return places;
	xml_each (node, leaf, "node")
		node_set_add(&active, node_number(status, xml_get(node, "name")));
	if (!xml_is(leaf, "failed", "true"))
		places.all = places.some = active;
	if (!xml_is(leaf, "role", "Starting"))
		places.started = active;
	if (cib_is_promoted(leaf)) {
		places.promoted = places.all;
		places.started_promoted = places.started;
	}
	return places;
}

/* Adds all sets but `all`, whose meaning depends on the kind of the parent. */
static void add_places(struct resource_places *sum, struct resource_places part)
{
	sum->some = node_set_or(sum->some, part.some);
	sum->promoted = node_set_or(sum->promoted, part.promoted);
	sum->started = node_set_or(sum->started, part.started);
	sum->started_promoted = node_set_or(sum->started_promoted, part.started_promoted);
}

/*
 * A bundle's replica: its container, address and connection are on a node, and the service is on
 * the guest node that has the connection's name.
 */
static struct resource_places replica_places(const xmlNode *status, const xmlNode *replica)
{
	struct resource_places places = { 0 };
	node_set guests = { 0 };
	bool whole = true;

	xml_each (child, replica, NULL) {
		struct resource_places part = leaf_places(status, child);

		node_set_add(&guests, node_number(status, xml_get(child, "id")));
		add_places(&places, part);
		whole = whole && node_set_any(part.some);
	}
	if (whole)
		places.all = node_set_and(places.some, guests);
	return places;
}

struct resource_places status_places(const xmlNode *status, const xmlNode *element)
{
	bool together = xml_named(element, "group");
	struct resource_places places = { 0 };

	if (xml_named(element, "resource"))
		return leaf_places(status, element);
	if (xml_named(element, "replica"))
		return replica_places(status, element);
	xml_each (child, element, NULL) {
		struct resource_places part = status_places(status, child);

		if (together && child != xml_child(element, NULL))
			places.all = node_set_and(places.all, part.all);
		else
			places.all = node_set_or(places.all, part.all);
		add_places(&places, part);
	}
	places.all = node_set_and(places.all, places.some);
	return places;
}

struct resource_places status_part_places(
	const xmlNode *status, const xmlNode *element, const char *primitive)
{
	struct resource_places places = { 0 };

	if (xml_named(element, "resource"))
		return history_is_instance(xml_get(element, "id"), primitive)
			       ? leaf_places(status, element)
			       : places;
	xml_each (child, element, NULL) {
		struct resource_places part = status_part_places(status, child, primitive);

		places.all = node_set_or(places.all, part.all);
		add_places(&places, part);
	}
	return places;
}

bool status_is_starting(const xmlNode *element)
{
	xml_each (child, element, NULL)
		if (status_is_starting(child))
			return true;
	return xml_is(element, "role", "Starting");
}

bool status_is_managed(const xmlNode *element)
{
	bool together = xml_named(element, "group") || xml_named(element, "replica");
	const xmlNode *child = xml_named(element, "resource") ? NULL : xml_child(element, NULL);

	if (xml_is(element, "managed", "false"))
		return false;
	if (!child)
		return true;
	for (; child; child = xml_next(child, NULL))
		if (status_is_managed(child) != together)
			return !together;
	return together;
}

bool status_is_changing(const xmlNode *element)
{
	const char *role = xml_get(element, "role");
	size_t length = strlen(role);

	if (length > 3 && strcmp(role + length - 3, "ing") == 0)
		return true;
	xml_each (child, element, NULL)
		if (status_is_changing(child))
			return true;
	return false;
}

const char *status_active_node(const xmlNode *status, const char *primitive)
{
	const char *found = "";

	if (xml_named(status, "resource") && xml_is(status, "id", primitive) &&
		xml_is(status, "active", "true"))
		return xml_get(xml_child(status, "node"), "name");
	xml_each (child, status, NULL) {
		const char *node = status_active_node(child, primitive);

		found = *node ? node : found;
	}
	return found;
}

struct instance_count {
	int all, staying_stopped;
};

static void count_instances(
	const xmlNode *element, const char *primitive, struct instance_count *count)
{
	xml_each (child, element, NULL)
		count_instances(child, primitive, count);
	if (!xml_named(element, "resource") || !xml_is(element, "id", primitive))
		return;
	count->all++;
	count->staying_stopped += xml_is(element, "active", "false") &&
				  (strcasecmp(xml_get(element, "target_role"), "Stopped") == 0 ||
					  xml_is(element, "managed", "false"));
}

bool status_stays_stopped(const xmlNode *status, const char *primitive)
{
	struct instance_count count = { 0 };

	count_instances(status, primitive, &count);
	return count.all > 0 && count.staying_stopped == count.all;
}
