// SPDX-License-Identifier: GPL-2.0-or-later
/* join_context: the options of `relevo join`, and sets of its hosts. */
#include "verbs/join/join_context.h"

#include <libxml/tree.h>

#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cli/arena.h"

struct join_options join_options;

bool join_needs_sbd(const struct join *join, const struct join_host *host)
{
	const xmlNode *cib = join->cib ? xmlDocGetRootElement(join->cib) : NULL, *device = NULL;

	if (join->watchdog.is_chosen)
		return join->watchdog.change.wanted && host->is_node;
	if (!host->is_node || !host->is_new || !cib)
		return join_options.disk && host->runs_guests;
	while ((device = fence_device_next(cib, device)))
		if (cib_is_agent(device, pill_agents) && fence_device_is_for(device, host->name))
			return true;
	return fence_runs_watchdog(cib, host->name);
}

const char *join_names(struct join *join, enum join_set set)
{
	const char *names = "";

	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];
		bool in = set == JOIN_ALL        ? true
			  : set == JOIN_NODES    ? host->is_node
			  : set == JOIN_OTHERS   ? host->is_node && host != join->local
			  : set == JOIN_NEW      ? host->is_node && host->is_new
			  : set == JOIN_EXISTING ? host->is_node && !host->is_new
			  : set == JOIN_SITES    ? host->runs_guests
						 : join_needs_sbd(join, host);

		if (in)
			names = arena_printf("%s%s%s", names, *names ? " " : "", host->name);
	}
	return names;
}
