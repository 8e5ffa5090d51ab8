// SPDX-License-Identifier: GPL-2.0-or-later
/* watchdog_levels: levels and options that the administrator has set stay as they are. */
#include "remote/watchdog_levels.h"

#include <libxml/tree.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_kinds.h"
#include "cib/fence_levels.h"

#define PREFIX "relevo-watchdog-"

static bool is_own(const xmlNode *element)
{
	return strncmp(xml_get(element, "id"), PREFIX, strlen(PREFIX)) == 0;
}

bool watchdog_levels_exist(const xmlNode *cib)
{
	const xmlNode *topology = xml_child(cib_configuration(cib), "fencing-topology");

	for (xmlNode *level = xml_child(topology, NULL); level; level = xml_next(level, NULL))
		if (is_own(level))
			return true;
	return false;
}

static void remove_below(xmlNode *parent)
{
	for (xmlNode *child = xml_child(parent, NULL), *next; child; child = next) {
		bool is_level = xml_named(child, "fencing-level") &&
				xml_is(child, "devices", FENCE_WATCHDOG);

		next = xml_next(child, NULL);
		if (is_own(child) || is_level) {
			xmlUnlinkNode(child);
			xmlFreeNode(child);
		} else {
			remove_below(child);
		}
	}
}

void watchdog_levels_remove(xmlDoc *cib)
{
	remove_below(xml_child(xmlDocGetRootElement(cib), "configuration"));
}

static void set_attribute(xmlNode *element, const char *name, const char *value)
{
	xmlSetProp(element, BAD_CAST name, BAD_CAST value);
}

/* The child with this name and id ("": none), which is added if it is missing. */
static xmlNode *ensure_child(xmlNode *parent, const char *name, const char *id)
{
	xmlNode *child = xml_child(parent, name);

	while (child && strcmp(xml_get(child, "id"), id) != 0)
		child = xml_next(child, name);
	if (!child)
		child = xmlNewChild(parent, NULL, BAD_CAST name, NULL);
	if (*id)
		set_attribute(child, "id", id);
	return child;
}

__attribute__((format(printf, 3, 4))) static xmlNode *ensure_own_child(
	xmlNode *parent, const char *name, const char *format, ...)
{
	auto_free char *id = NULL;
	va_list args;

	va_start(args, format);
	if (vasprintf(&id, format, args) < 0)
		abort();
	va_end(args);
	return ensure_child(parent, name, id);
}

/* The counterpart in the update of an element of the CIB. cibadmin needs all its ancestors. */
static xmlNode *ensure_path(xmlNode *update, const xmlNode *element)
{
	if (xml_named(element, "cib"))
		return update;
	return ensure_child(ensure_path(update, element->parent), (const char *)element->name,
		xml_get(element, "id"));
}

static void add_option(xmlNode *update, const xmlNode *owner, const char *sets, const char *name,
	const char *value)
{
	const char *id = xml_get(owner, "id");
	xmlNode *set = ensure_own_child(ensure_path(update, owner), sets, PREFIX "%s", id);
	xmlNode *pair = ensure_own_child(set, "nvpair", PREFIX "%s-%s", id, name);

	set_attribute(pair, "name", name);
	set_attribute(pair, "value", value);
}

/* A device that has vanished with its site is tried once, and is not restarted. */
static void add_device_options(xmlNode *update, const xmlNode *device)
{
	static const char *const retries[] = { "pcmk_reboot_retries", "pcmk_off_retries",
		"pcmk_monitor_retries" };
	const xmlNode *monitor = cib_operation(device, "monitor");

	for (size_t i = 0; i < ARRAY_SIZE(retries); i++)
		if (!*cib_parameter(device, retries[i]))
			add_option(update, device, "instance_attributes", retries[i], "1");
	if (xml_is(device, "type", "fence_ipmi") && !*cib_parameter(device, "silence_timeout") &&
		!*cib_parameter(device, "login_timeout"))
		add_option(update, device, "instance_attributes", "silence_timeout", "3");
	/* Under Pacemaker, the agents of the package fence-agents ignore their own timeouts. */
	if (!fence_device_is_own(device) && !*cib_parameter(device, "disable_timeout"))
		add_option(update, device, "instance_attributes", "disable_timeout", "false");
	if (monitor && !*xml_get(monitor, "on-fail"))
		add_option(update, monitor, "meta_attributes", "on-fail", "ignore");
}

static void fill_level(xmlNode *level, int index, const char *device)
{
	char number[16];

	snprintf(number, sizeof(number), "%d", index);
	set_attribute(level, "index", number);
	set_attribute(level, "devices", device);
}

/* Appends the watchdog to the administrator's topology, which several nodes may share. */
static bool append_level(xmlNode *topology, const xmlNode *last)
{
	static const char *const targets[] = { "target", "target-pattern", "target-attribute",
		"target-value" };
	int index = atoi(xml_get(last, "index")) + 1;
	xmlNode *level =
		ensure_own_child(topology, "fencing-level", PREFIX "after-%s", xml_get(last, "id"));

	for (size_t i = 0; i < ARRAY_SIZE(targets); i++)
		if (*xml_get(last, targets[i]))
			set_attribute(level, targets[i], xml_get(last, targets[i]));
	fill_level(level, index, FENCE_WATCHDOG);
	return index <= FENCE_LEVEL_MAX;
}

static bool add_level(xmlNode *topology, const char *node, int index, const char *device)
{
	xmlNode *level = ensure_own_child(topology, "fencing-level", PREFIX "%s-%d", node, index);

	set_attribute(level, "target", node);
	fill_level(level, index, device);
	return index <= FENCE_LEVEL_MAX;
}

/* Without a topology any one device may fence a node, so each becomes a level of its own. */
static bool add_node(xmlNode *update, xmlNode *topology, const xmlNode *cib, const char *node)
{
	const xmlNode *device = NULL, *last = NULL, *level;
	int index = 0;

	while ((level = fence_level_next(cib, node, last)))
		last = level;
	while ((device = fence_device_next(cib, device))) {
		if (!fence_device_is_for_host(device, node))
			continue;
		add_device_options(update, device);
		/* Such a level would end the fencing before the watchdog. */
		if (!last && fence_kind_of(device)->effect != EFFECT_UNVERIFIED)
			add_level(topology, node, ++index, xml_get(device, "id"));
	}
	return last ? append_level(topology, last)
		    : add_level(topology, node, index + 1, FENCE_WATCHDOG);
}

char *watchdog_levels_write(const xmlNode *cib, const char *nodes)
{
	xmlNode *update = xmlNewNode(NULL, BAD_CAST "cib");
	xmlNode *topology =
		ensure_child(ensure_child(update, "configuration", ""), "fencing-topology", "");
	xmlBuffer *buffer = xmlBufferCreate();
	auto_free char *list = strdup(nodes);
	char *rest = NULL, *text = NULL;
	bool fits = true;

	for (char *node = strtok_r(list, " ", &rest); node; node = strtok_r(NULL, " ", &rest))
		fits = add_node(update, topology, cib, node) && fits;
	xmlNodeDump(buffer, NULL, update, 0, 1);
	if (fits && asprintf(&text, "%s\n", (const char *)xmlBufferContent(buffer)) < 0)
		abort();
	xmlBufferFree(buffer);
	xmlFreeNode(update);
	return text;
}
