// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_network: an existing cluster keeps its timeouts, unless --network is given or watchdog
 * fencing would turn a short pause into a reset of all hosts.
 */
#include "verbs/join/join_network.h"

#include <libxml/tree.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cluster/cluster_timeouts.h"
#include "cluster/corosync_conf.h"
#include "cluster/node_status.h"
#include "cluster/quorum_settings.h"
#include "cluster/watchdog_state.h"
#include "remote/plan.h"

static const xmlNode *cib_root(const struct join *join)
{
	return join->cib ? xmlDocGetRootElement(join->cib) : NULL;
}

/* A conversion needs all nodes, and ends maintenance mode. */
static bool can_convert(const struct join *join)
{
	cib_each_node (node, cib_root(join))
		if (!xml_is(node, "type", "remote") &&
			!status_find_node(monitor_status(join->monitor), xml_get(node, "uname"))
				 .online)
			return false;
	return !cib_is_true(cib_property(cib_root(join), "maintenance-mode"));
}

bool join_should_convert(const struct join *join)
{
	enum network network = watchdog_kept_network(cib_root(join));

	return (cluster_timeouts(network, 0, join->old_conf).changes_totem ||
		       quorum_needs_quorumd(join->old_conf)) &&
	       can_convert(join);
}

static enum network choose_network(const struct join *join)
{
	char token[256];

	if (join_options.network)
		return strcmp(join_options.network, "lan") == 0 ? NETWORK_LAN : NETWORK_WAN;
	if (join->watchdog.is_chosen && join->watchdog.change.wanted)
		return join->cib ? watchdog_kept_network(cib_root(join)) : NETWORK_WAN;
	if (join->is_new_cluster && !corosync_conf_get(join->old_conf, "totem.token", token))
		return NETWORK_WAN;
	return NETWORK_UNCHANGED;
}

char *join_fit_network(struct join *join, char *conf)
{
	struct cluster_timeouts timeouts = cluster_timeouts(choose_network(join), 0, conf);
	auto_free char *before = strdup(conf);

	conf = timeouts_write_totem(conf, &timeouts);
	if (join->changes_votes || join_options.network ||
		(join->watchdog.is_chosen && join->watchdog.change.wanted))
		conf = quorum_prefer_active_site(conf);
	join->changes_network = strcmp(before, conf) != 0;
	return conf;
}

void join_describe_network(const struct join *join)
{
	struct cluster_timeouts timeouts = cluster_timeouts(NETWORK_UNCHANGED, 0, join->conf);
	long pause_ms = timeouts.pause_ms;

	if (!join->is_new_cluster && !join_options.network && !join->watchdog.is_chosen)
		return;
	pause_ms -= pause_ms % (pause_ms < 1000 ? 10 : 1000);
	printf("The cluster tolerates network pauses of up to %g s, and notices a failed host after %.1f s.\n",
		(double)pause_ms / 1000, (double)failure_detection_ms(join->conf) / 1000);
}

void join_plan_network(struct join *join)
{
	if (corosync_conf_count(join->conf) > 2)
		plan_add_step(&join->plan, join_names(join, JOIN_NODES), "relevo_enable_tiebreak");
	if (join_options.network)
		plan_add_step(&join->plan, join->self,
			"crm_attribute --name " NETWORK_PROPERTY " --update %s",
			join_options.network);
}
