// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fence_devices: pcmk_host_list and pcmk_host_map as the fencer reads them (parse_list_line() and
 * build_port_aliases() there), and the parameters in which some agents name their targets.
 */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "base/xml.h"
#include "base/xml_index.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_kinds.h"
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

/* The length up to the first of the separators that has no backslash before it. */
static size_t measure_field(const char *text, const char *separators)
{
	size_t length = 0;

	while (text[length] && !strchr(separators, text[length]))
		length += text[length] == '\\' && text[length + 1] ? 2 : 1;
	return length;
}

static char *copy_unescaped(const char *text, size_t length)
{
	char *copy = calloc(1, length + 1), *at = copy;

	if (!copy)
		abort();
	for (size_t i = 0; i < length; i++)
		if (text[i] != '\\')
			*at++ = text[i];
	return copy;
}

/*
 * Before Pacemaker 3.0.2, the port is the last field of an entry, and the node the last one before
 * it that is not empty. So "a:1,b:2" names the node "1,b", and neither a nor b.
 */
static char *find_old_port(const char *map, const char *node)
{
	const char *port = NULL;
	size_t port_length = 0;
	bool is_named = false;

	for (;; map++) {
		size_t length = measure_field(map, ":=; \t");

		if (map[length] == ':' || map[length] == '=') {
			is_named = length ? is_name(map, length, node) : is_named;
		} else if (is_named) {
			port = map;
			port_length = length;
			is_named = false;
		}
		map += length;
		if (!*map)
			return port ? copy_unescaped(port, port_length) : NULL;
	}
}

/* Since then, the first ':' or '=' ends the node, and a backslash has no meaning. */
static char *find_port(const char *map, const char *node)
{
	const char *port = NULL;

	while (*(map += strspn(map, " \t;"))) {
		size_t entry = strcspn(map, " \t;"), name = strcspn(map, ":=");

		if (name + 1 < entry && is_name(map, name, node))
			port = map + name + 1;
		map += entry;
	}
	return port ? strndup(port, strcspn(port, " \t;")) : NULL;
}

char *fence_map_port(const xmlNode *cib, const char *map, const char *node)
{
	if (!*map)
		return NULL;
	return cib_knows_new_names(cib) ? find_port(map, node) : find_old_port(map, node);
}

char *fence_device_port(const xmlNode *device, const char *node)
{
	return fence_map_port(
		xmlDocGetRootElement(device->doc), cib_parameter(device, "pcmk_host_map"), node);
}

const xmlNode *fence_device_next(const xmlNode *cib, const xmlNode *last)
{
	do
		last = cib_next_of_agent(cib, fence_agents, last);
	while (last && cib_is_agent(last, watchdog_agents));
	return last;
}

bool fence_device_is_stopped(const xmlNode *device)
{
	const char *role = cib_meta(device, "target-role");

	return role && strcasecmp(role, "Stopped") == 0;
}

/* True also for a parameter that is empty. */
static bool has_parameter(const xmlNode *device, const char *name)
{
	return cib_option(device, "instance_attributes", name) ||
	       cib_option(cib_agent(device), "instance_attributes", name);
}

/* True unless the agent's list of targets is in the configuration, and lacks the name. */
static bool agent_lists(const xmlNode *device, const char *name)
{
	const char *parameter = fence_kind_of(device)->targets;
	const char *list = parameter ? cib_parameter(device, parameter) : "";

	return !*list || strcmp(list, "AUTO") == 0 || list_has(list, name);
}

bool fence_agent_refuses(const xmlNode *device, const char *node)
{
	return fence_kind_of(device)->needs_target && !agent_lists(device, node);
}

bool fence_device_lists(const xmlNode *device, const char *node)
{
	auto_free char *port = fence_device_port(device, node);

	return port || list_has(cib_parameter(device, "pcmk_host_list"), node);
}

bool fence_device_is_for(const xmlNode *device, const char *node)
{
	const struct fence_kind *kind = fence_kind_of(device);
	const char *check = cib_parameter(device, "pcmk_host_check");
	auto_free char *port = fence_device_port(device, node);

	if (!*check && !has_parameter(device, "pcmk_host_list") &&
		!has_parameter(device, "pcmk_host_map"))
		return agent_lists(device, node);
	if (!*check || strcasecmp(check, "static-list") == 0)
		return fence_device_lists(device, node);
	if (strcasecmp(check, "dynamic-list") == 0)
		return (!kind->is_bmc || kind->targets) && agent_lists(device, port ? port : node);
	return strcasecmp(check, "status") == 0 || strcasecmp(check, "none") == 0;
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

/* Adds each word of a list or a map. Some of them are ports, which only adds candidates. */
static void add_words(struct xml_keys *keys, const char *text, const char *separators, bool is_list)
{
	while (*(text += strspn(text, separators))) {
		size_t length = strcspn(text, separators);
		auto_free char *word =
			strndup(text, is_list ? strspn(text, NAME_CHARACTERS) : length);

		xml_keys_add(keys, word);
		text += length;
	}
}

static void add_targets(struct xml_keys *keys, const xmlNode *device)
{
	const char *check = cib_parameter(device, "pcmk_host_check");
	const char *list = cib_parameter(device, "pcmk_host_list");
	const char *map = cib_parameter(device, "pcmk_host_map");

	if ((*check && strcasecmp(check, "static-list") != 0) || (!*list && !*map)) {
		xml_keys_add(keys, NULL);
		return;
	}
	add_words(keys, list, " \t\r\n,;", true);
	add_words(keys, map, ":=; \t", false);
}

const xmlNode *fence_device_next_for(const xmlNode *cib, const char *node, const xmlNode *last)
{
	static const struct xml_index by_target = { .next = fence_device_next,
		.add_keys = add_targets };

	do
		last = xml_lookup(&by_target, cib, node, last);
	while (last && !fence_device_is_for(last, node));
	return last;
}

bool fence_device_is_for_host(const xmlNode *device, const char *node)
{
	return fence_device_is_for(device, node) && fence_kind_of(device)->effect != EFFECT_GUESTS;
}

bool fence_device_is_own(const xmlNode *device)
{
	static const char *const own[] = { "stonith:fence_ipmi", "stonith:fence_bmc",
		"stonith:fence_domain", "stonith:fence_pill", "stonith:fence_ring", NULL };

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
	const xmlNode *list = cib_find_primitive(cib, FENCE_WATCHDOG);

	if (fence_watchdog_wait(cib) == 0)
		return false;
	/* Only an enabled resource of this name, with targets, restricts watchdog fencing. */
	if (!list || !cib_is_agent(list, watchdog_agents) || fence_device_is_stopped(list) ||
		(!*cib_parameter(list, "pcmk_host_list") && !*cib_parameter(list, "pcmk_host_map")))
		return true;
	return fence_device_lists(list, node);
}

bool fence_has_watchdog(const xmlNode *cib, const char *node)
{
	const xmlNode *first = fence_topology_next(cib, node, NULL);

	if (!fence_runs_watchdog(cib, node))
		return false;
	/* request_peer_fencing(): with a topology, only a level leads to the watchdog. */
	if (!first)
		return true;
	for (; first; first = fence_topology_next(cib, node, first))
		for (const xmlNode *level = first; level; level = fence_level_after(level))
			if (fence_level_has_device(level, FENCE_WATCHDOG))
				return true;
	return false;
}

bool fence_is_pacemaker_since(const xmlNode *cib, const char *feature_set)
{
	return strverscmp(xml_get(cib, "crm_feature_set"), feature_set) >= 0;
}

long fence_device_timeout(const xmlNode *device, const char *action)
{
	const char *text;
	char name[32];
	long ms = 0;

	snprintf(name, sizeof(name), "pcmk_%s_timeout", action);
	text = cib_parameter(device, name);
	if (fence_is_pacemaker_since(xmlDocGetRootElement(device->doc), PACEMAKER_2_1_8)) {
		value_duration(text, 1000, &ms);
		return ms;
	}
	ms = strtol(text, NULL, 10);
	return ms > 0 && ms < LONG_MAX / 1000 ? 1000 * ms : 0;
}

long fence_priority_delay(const xmlNode *cib)
{
	long seconds = fence_seconds(cib_property(cib, "priority-fencing-delay"));

	if (seconds <= 0)
		return 0;
	cib_each_primitive (node, cib) {
		const xmlNode *clone = cib_clone(node);
		const char *copies = clone ? cib_meta(clone, "clone-max") : NULL;

		if (cib_score(cib_meta(node, "priority")) &&
			(!clone || cib_is_promotable(clone) ||
				(copies && strtol(copies, NULL, 10) == 1)))
			return seconds;
	}
	return 0;
}
