// SPDX-License-Identifier: GPL-2.0-or-later
/* watchdog_levels: levels and options that the administrator has set stay as they are. */
#include "remote/watchdog_levels.h"

#include "cib/fence_devices.h"
#include "cib/fence_kinds.h"
#include "cib/fence_levels.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"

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
		if (is_own(child) || is_level)
			xml_remove(child);
		else
			remove_below(child);
	}
}

void watchdog_levels_remove(xmlDoc *cib)
{
	remove_below(xml_child(xmlDocGetRootElement(cib), "configuration"));
}

static void add_option(const xmlNode *owner, const char *sets, const char *name, const char *value)
{
	const char *id = xml_get(owner, "id");
	xmlNode *set = draft_ensure((xmlNode *)owner, sets, arena_printf(PREFIX "%s", id));
	xmlNode *pair = draft_ensure(set, "nvpair", arena_printf(PREFIX "%s-%s", id, name));

	xml_set(pair, "name", name);
	xml_set(pair, "value", value);
}

bool watchdog_levels_need_limit(const xmlNode *device)
{
	return fence_agent_lacks_timeout(device) &&
	       fence_kind_of(device)->effect == EFFECT_SWITCHES &&
	       !*cib_parameter(device, "pcmk_reboot_timeout") &&
	       !*cib_parameter(device, "pcmk_off_timeout");
}

/* The time is for a whole reboot, which takes longer in a cloud. After it the watchdog fences. */
static void limit_agent(const xmlNode *device)
{
	long least = fence_kind_of(device)->is_bmc ? 30 : 60;
	long chosen = 2 * fence_seconds(cib_parameter(device, "power_timeout"));
	long waits = fence_seconds(cib_parameter(device, "delay")) +
		     2 * fence_seconds(cib_parameter(device, "power_wait"));
	const char *seconds = arena_printf("%ld", (chosen > least ? chosen : least) + waits);

	add_option(device, "instance_attributes", "pcmk_reboot_timeout", seconds);
	add_option(device, "instance_attributes", "pcmk_off_timeout", seconds);
}

/* A device that has vanished with its site is tried once, and is not restarted. */
static void add_device_options(const xmlNode *device)
{
	static const char *const retries[] = { "pcmk_reboot_retries", "pcmk_off_retries",
		"pcmk_monitor_retries" };
	const xmlNode *monitor = cib_operation(device, "monitor");

	for (size_t i = 0; i < ARRAY_SIZE(retries); i++)
		if (!*cib_parameter(device, retries[i]))
			add_option(device, "instance_attributes", retries[i], "1");
	if (fence_device_is_own(device) && fence_kind_of(device)->is_bmc &&
		!*cib_parameter(device, "silence_timeout") &&
		!*cib_parameter(device, "login_timeout"))
		add_option(device, "instance_attributes", "silence_timeout",
			arena_printf("%d", WATCHDOG_SILENCE_S));
	/* Under Pacemaker, the agents of the package fence-agents ignore their own timeouts. */
	if (!fence_device_is_own(device) && !*cib_parameter(device, "disable_timeout"))
		add_option(device, "instance_attributes", "disable_timeout", "false");
	if (monitor && !*xml_get(monitor, "on-fail"))
		add_option(monitor, "meta_attributes", "on-fail", "ignore");
}

static void fill_level(xmlNode *level, int index, const char *device)
{
	xml_set(level, "index", arena_printf("%d", index));
	xml_set(level, "devices", device);
}

/* Appends the watchdog to the administrator's topology, which several nodes may share. */
static bool append_level(xmlNode *topology, const xmlNode *last)
{
	static const char *const targets[] = { "target", "target-pattern", "target-attribute",
		"target-value" };
	int index = atoi(xml_get(last, "index")) + 1;
	xmlNode *level = draft_ensure(
		topology, "fencing-level", arena_printf(PREFIX "after-%s", xml_get(last, "id")));

	for (size_t i = 0; i < ARRAY_SIZE(targets); i++)
		if (*xml_get(last, targets[i]))
			xml_set(level, targets[i], xml_get(last, targets[i]));
	fill_level(level, index, FENCE_WATCHDOG);
	return index <= FENCE_LEVEL_MAX;
}

static bool add_level(xmlNode *topology, const char *node, int index, const char *device)
{
	xmlNode *level =
		draft_ensure(topology, "fencing-level", arena_printf(PREFIX "%s-%d", node, index));

	xml_set(level, "target", node);
	fill_level(level, index, device);
	return index <= FENCE_LEVEL_MAX;
}

/* Without a topology any one device may fence a node, so each becomes a level of its own. */
static bool add_node(struct cib_draft *draft, const char *node, bool can_limit)
{
	xmlNode *topology = draft_section(draft->cib, "fencing-topology");
	const xmlNode *device = NULL, *last = NULL, *level;
	int index = 0;

	while ((level = fence_level_next(draft->base, node, last)))
		last = level;
	while ((device = fence_device_next(draft->cib, device))) {
		if (!fence_device_is_for_host(device, node))
			continue;
		add_device_options(device);
		if (can_limit && watchdog_levels_need_limit(device))
			limit_agent(device);
		/* Such a level would end the fencing before the watchdog. */
		if (!last && fence_kind_of(device)->effect != EFFECT_UNVERIFIED)
			add_level(topology, node, ++index, xml_get(device, "id"));
	}
	return last ? append_level(topology, last)
		    : add_level(topology, node, index + 1, FENCE_WATCHDOG);
}

const char *watchdog_levels_write(const xmlNode *cib, const char *nodes, bool can_limit)
{
	const struct words *names = words_split(nodes);
	struct cib_draft draft = draft_begin(cib);

	for (int i = 0; i < names->count; i++)
		if (!add_node(&draft, names->word[i], can_limit))
			return NULL;
	return draft_take_update(&draft);
}
