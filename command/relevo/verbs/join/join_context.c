// SPDX-License-Identifier: GPL-2.0-or-later
/* join_context: the options of `relevo join`, and sets of its hosts. */
#include "verbs/join/join_context.h"

#include "cib/fence_devices.h"
#include "cli/common.h"
#include "remote/reply.h"

struct join_options join_options;

bool join_is_quorum_node(const xmlNode *node)
{
	const char *value = cib_option(node, "instance_attributes", JOIN_QUORUM_ATTRIBUTE);

	return value && cib_is_true(value);
}

bool join_share_zone(const xmlNode *cib, const char *one, const char *other)
{
	return cib_is_in_zone(cib_node_by_name(cib, one), cib_zone(cib_node_by_name(cib, other)));
}

bool join_needs_sbd(const struct join *join, const struct join_host *host)
{
	const xmlNode *cib = join->cib, *device = NULL;

	if (join->watchdog.is_chosen)
		return join->watchdog.change.wanted && host->is_node;
	if (!host->is_node || !host->is_new || !cib)
		return join_options.disk && (host->runs_guests || host->is_director);
	while ((device = fence_device_next(cib, device)))
		if (cib_is_agent(device, pill_agents) && fence_device_is_for(device, host->name))
			return true;
	return fence_runs_watchdog(cib, host->name);
}

static bool is_in_set(const struct join *join, const struct join_host *host, enum join_set set)
{
	switch (set) {
	case JOIN_NAMED:
		return host->is_named;
	case JOIN_NEW_NAMED:
		return host->is_named && host->is_new;
	case JOIN_NODES:
		return host->is_node;
	case JOIN_OTHERS:
		return host->is_node && host != join->local;
	case JOIN_NEW:
		return host->is_node && host->is_new;
	case JOIN_EXISTING:
		return host->is_node && !host->is_new;
	case JOIN_SITES:
		return host->runs_guests;
	case JOIN_WORKERS:
		return host->runs_guests || host->is_director;
	case JOIN_SBD:
		return join_needs_sbd(join, host);
	case JOIN_ALL:
		break;
	}
	return true;
}

const char *join_names(const struct join *join, enum join_set set)
{
	struct words names = { 0 };

	for (int i = 0; i < join->count; i++)
		if (is_in_set(join, &join->host[i], set))
			words_add(&names, join->host[i].name);
	return words_join(&names, " ");
}

struct join_host *join_find_host(const struct join *join, const char *name)
{
	for (int i = 0; i < join->count; i++)
		if (host_name_equal(join->host[i].name, name))
			return (struct join_host *)&join->host[i];
	return NULL;
}

int join_count_nodes(const struct join *join)
{
	int count = join->is_new_cluster ? 0 : corosync_conf_count(join->old_conf);

	for (int i = 0; i < join->count; i++)
		count += join->host[i].is_node && !join->host[i].was_member;
	return count;
}

const char *join_host_fact(const struct join_host *host, const char *name)
{
	const char *part = reply_text(host->reply, name);

	return arena_printf("%.*s", (int)strcspn(part, "\n"), part);
}
