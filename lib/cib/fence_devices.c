// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_devices: pcmk_host_list and pcmk_host_map as the fencer reads them (parse_list_line() and
 * build_port_aliases() there), and the location constraints of each device.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/constraints.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-."

static bool is_name(const char *text, size_t length, const char *name)
{
	return length == strlen(name) && strncasecmp(text, name, length) == 0;
}

/* True for "a b,c;d" with this node. */
static bool list_has(const char *list, const char *name)
{
	while (*(list += strspn(list, " \t\r\n,;"))) {
		if (is_name(list, strspn(list, NAME_CHARACTERS), name))
			return true;
		list += strcspn(list, " \t\r\n,;");
	}
	return false;
}

/* True for "a:1;b:2,3" with this node; what it leads to is a port. */
static bool map_has(const char *map, const char *name)
{
	while (*(map += strspn(map, " \t;"))) {
		size_t word = strcspn(map, " \t;"), length = strcspn(map, ":=");

		if (length + 1 < word && is_name(map, length, name))
			return true;
		map += word;
	}
	return false;
}

const xmlNode *fence_device_next(const xmlNode *cib, const xmlNode *last)
{
	do
		last = cib_next_primitive(cib, last);
	while (last && (!cib_is_agent(last, fence_agents) || cib_is_agent(last, watchdog_agents)));
	return last;
}

bool fence_device_is_stopped(const xmlNode *device)
{
	const char *role = cib_meta(device, "target-role");

	return role && strcasecmp(role, "Stopped") == 0;
}

bool fence_device_is_for(const xmlNode *device, const char *node)
{
	const char *check = cib_parameter(device, "pcmk_host_check");
	const char *list = cib_parameter(device, "pcmk_host_list");
	const char *map = cib_parameter(device, "pcmk_host_map");

	if (*check ? strcasecmp(check, "static-list") != 0 : !*list && !*map)
		return true;
	return list_has(list, node) || map_has(map, node);
}

/*
 * True if some node can use the device to fence another one. Each node's fencer has the devices
 * that the node may run.
 */
static bool is_usable(const xmlNode *cib, const xmlNode *device, const char *target)
{
	const xmlNode *node = cib_next_node(cib, NULL);
	bool alone = !cib_next_node(cib, node);

	while (node && ((!alone && xml_is(node, "uname", target)) ||
			       constraints_forbid(device, xml_get(node, "uname"))))
		node = cib_next_node(cib, node);
	return node && !fence_device_is_stopped(device);
}

const xmlNode *fence_device_find(
	const xmlNode *cib, const char *node, const char *useless, const xmlNode **ret_idle)
{
	const xmlNode *device = NULL;

	*ret_idle = NULL;
	while ((device = fence_device_next(cib, device))) {
		if (xml_is(cib_agent(device), "type", useless) ||
			!fence_device_is_for(device, node))
			continue;
		if (is_usable(cib, device, node))
			return device;
		*ret_idle = device;
	}
	return NULL;
}

long fence_seconds(const char *text)
{
	long ms = 0, number;
	char unit;

	if (sscanf(text, "PT%ld%c", &number, &unit) == 2)
		return unit == 'M' ? number * 60 : number;
	return value_duration(text, 1000, &ms) < 0 ? 0 : ms / 1000;
}

/*
 * pcmk_delay_base for a node: a time, or "a:5s;b:0s". Before pacemaker 3.0.2 the first name counts
 * that the node's begins with.
 */
long fence_device_base_delay(const xmlNode *device, const char *node)
{
	const char *text = cib_parameter(device, "pcmk_delay_base");
	bool whole = cib_knows_new_names(xmlDocGetRootElement(device->doc));

	if (!strchr(text, ':'))
		return fence_seconds(text);
	while (*(text += strspn(text, "; \t"))) {
		size_t word = strcspn(text, "; \t"), name = strcspn(text, ":");
		char value[32];

		if (name && name + 1 < word && strncasecmp(text, node, name) == 0 &&
			(!whole || !node[name])) {
			snprintf(value, sizeof(value), "%.*s", (int)(word - name - 1),
				text + name + 1);
			return fence_seconds(value);
		}
		text += word;
	}
	return 0;
}

bool fence_device_is_for_host(const xmlNode *device, const char *node)
{
	return fence_device_is_for(device, node) &&
	       !xml_is(cib_agent(device), "type", FENCE_FOR_GUESTS);
}

bool fence_device_is_own(const xmlNode *device)
{
	static const char *const own[] = { "stonith:fence_ipmi", "stonith:fence_domain",
		"stonith:fence_pill", "stonith:fence_ring", NULL };

	return cib_is_agent(device, own);
}

bool fence_uses_pills(const xmlNode *cib)
{
	const xmlNode *device = NULL;

	while ((device = fence_device_next(cib, device)))
		if (cib_is_agent(device, pill_agents))
			return true;
	return false;
}

bool fence_is_diskless(const xmlNode *cib)
{
	return fence_watchdog_wait(cib) != 0 && !fence_uses_pills(cib);
}

bool fence_runs_watchdog(const xmlNode *cib, const char *node)
{
	const xmlNode *list = cib_next_primitive(cib, NULL);

	if (fence_watchdog_wait(cib) == 0)
		return false;
	while (list && !cib_is_agent(list, watchdog_agents))
		list = cib_next_primitive(cib, list);
	return !list || fence_device_is_for(list, node);
}

bool fence_has_watchdog(const xmlNode *cib, const char *node)
{
	const xmlNode *level = fence_level_next(cib, node, NULL);

	if (!fence_runs_watchdog(cib, node))
		return false;
	/* request_peer_fencing(): with a topology, only a level leads to the watchdog. */
	if (!level)
		return true;
	while (level && !fence_level_has_device(level, FENCE_WATCHDOG))
		level = fence_level_next(cib, node, level);
	return level != NULL;
}

int fence_devices_missing(
	const char *text, size_t size, const char *useless, char *host, size_t host_size)
{
	xmlDoc *document = xml_read(text, size);
	const xmlNode *cib = document ? xmlDocGetRootElement(document) : NULL, *idle;
	const xmlNode *node = cib_next_node(cib, NULL);
	int r = xml_named(cib, "cib") ? 0 : -EBADMSG;

	for (; r == 0 && node; node = cib_next_node(cib, node)) {
		const char *name = xml_get(node, "uname");

		if (fence_has_watchdog(cib, name) || fence_device_find(cib, name, useless, &idle))
			continue;
		snprintf(host, host_size, "%s", name);
		r = 1;
	}
	xmlFreeDoc(document);
	return r;
}
