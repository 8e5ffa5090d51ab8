// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_forecast: the administrator's fencing levels are reported, but not changed. Only the
 * administrator knows whether a new device replaces a level, follows it, or belongs into it.
 */
#include "verbs/join/join_forecast.h"

#include "cib/fence_devices.h"
#include "cib/fence_forecast.h"
#include "cib/fence_levels.h"
#include "cli/common.h"
#include "cluster/cib_draft.h"
#include "remote/watchdog_levels.h"
#include "verbs/join/join_context.h"

#define LEVEL_TOOLS "with crm configure edit or pcs stonith level"

/* True if the join writes or removes the levels of watchdog fencing, or has written them before. */
static bool manages_watchdog(const struct join *join)
{
	return join->watchdog.is_chosen || watchdog_levels_exist(join->cib);
}

/* True if the fencer may choose levels for the node that do not have the device. */
static bool levels_omit(const xmlNode *cib, const char *node, const char *device)
{
	const xmlNode *first = NULL;

	while ((first = fence_topology_next(cib, node, first))) {
		const xmlNode *level = first;

		while (level && !fence_level_has_device(level, device))
			level = fence_level_after(level);
		if (!level)
			return true;
	}
	return false;
}

/* The watchdog is the last level, so only a level that wrongly succeeds keeps it from fencing. */
static bool watchdog_helps(const struct join *join, const struct fence_prospect *answer)
{
	return join->watchdog.change.wanted && manages_watchdog(join) &&
	       answer->obstacle != FENCE_OBSTACLE_SHARED_PLUG &&
	       !(answer->obstacle == FENCE_OBSTACLE_UNVERIFIED && answer->level);
}

static void check_node(const struct join *join, const struct fence_scenario *question,
	const xmlNode *devices, struct words *lines)
{
	struct fence_prospect answer = fence_forecast(question);
	const char *node = question->node, *device = arena_printf("fence-%s", node);

	if (cib_find_primitive(devices, device) && levels_omit(question->cib, node, device))
		words_add(lines,
			arena_printf(
				"fence device '%s' will not be used, because the fencing levels of '%s' do not have it (add it " LEVEL_TOOLS
				")",
				device, node));
	if (answer.obstacle == FENCE_OBSTACLE_NONE ||
		(watchdog_helps(join, &answer) && !answer.level))
		return;
	words_add(lines,
		arena_printf("'%s' %s: %s (%s)", node,
			watchdog_helps(join, &answer)
				? "can be fenced only by its watchdog"
				: "cannot be fenced, so its failure will block the failover",
			answer.reason,
			answer.level ? "correct the device, or the level " LEVEL_TOOLS
				     : "correct the device, and check it with relevo doctor"));
}

static void check_limits(const xmlNode *cib, struct words *lines)
{
	const xmlNode *device = NULL;

	while ((device = fence_device_next(cib, device)))
		if (watchdog_levels_need_limit(device) && !fence_device_is_stopped(device))
			words_add(lines,
				arena_printf(
					"the agent of fence device '%s' has no timeout, and Pacemaker before 2.1.6 cannot limit it, so a site that is lost with the device fails over minutes later (%s)",
					xml_get(device, "id"),
					xml_is(cib_agent(device), "type", "fence_redfish")
						? "fence_bmc takes the same parameters"
						: "relevo status shows the time"));
}

struct words join_forecast_fencing(const struct join *join, xmlNode *cib, const xmlNode *devices)
{
	struct words lines = { 0 };

	if (join->cib && manages_watchdog(join)) { /* watchdog_helps() accounts for the watchdog */
		watchdog_levels_remove(cib->doc);
		draft_set_property(cib, cib_fencing_option(cib, CIB_FENCING_WATCHDOG_TIMEOUT), "0");
	}
	cib_each_node (node, cib)
		if (!xml_is(node, "type", "remote"))
			check_node(join,
				&(struct fence_scenario){
					.cib = cib, .node = xml_get(node, "uname") },
				devices, &lines);
	if (join->watchdog.change.wanted && manages_watchdog(join) &&
		!join->watchdog.change.can_limit)
		check_limits(cib, &lines);
	return lines;
}
