// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * join_network: an existing cluster keeps its timeouts, unless --network is given or watchdog
 * fencing would turn a short pause into a reset of all hosts.
 */
#include "verbs/join/join_network.h"

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "cluster/fencing/watchdog_state.h"
#include "cluster/quorum_settings.h"
#include "guest/protection/second_network.h"
#include "remote/cib_edits.h"
#include "remote/plan.h"
#include "verbs/join/join_survey.h"

static enum network choose_network(const struct join *join)
{
	char token[256];

	if (join_options.network)
		return strcmp(join_options.network, "lan") == 0 ? NETWORK_LAN : NETWORK_WAN;
	if (join->watchdog.is_chosen && join->watchdog.change.wanted)
		return watchdog_kept_network(join->cib);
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
	join->changes_network |= strcmp(before, conf) != 0;
	return conf;
}

/* An address that is set changes only by the option, or for a host that is new or replaced. */
enum exit_code join_check_replication(struct join *join)
{
	struct second_network network = second_network_read(join->future.cib, join->self);

	network.conf = join->conf;
	if (join_options.replication)
		network.choice = join_options.replication;
	for (const struct survey_node *node = join->survey->node;
		node < join->survey->node + join->survey->count; node++) {
		const char *old =
			second_network_recorded(cib_node_by_name(join->future.cib, node->name));
		bool is_new = node->host && node->host->is_new;
		const char *address;

		if (!node->is_vm_host ||
			(!join_options.replication && !is_new && (old || !node->answers)))
			continue;
		if (second_network_address(&network, node->name, &address) != EXIT_OK)
			return EXIT_REFUSED;
		if (strcmp(address ? address : "", old ? old : "") == 0)
			continue;
		shell_append(&join->addresses, edit_node_attribute(EDIT_QUIET, node->name,
						       MIGRATION_ADDRESS_ATTRIBUTE, address));
		words_add(&join->new_addresses,
			arena_printf("%s (%s)", node->name, address ? address : "by its name"));
	}
	return EXIT_OK;
}

void join_describe_network(const struct join *join)
{
	struct cluster_timeouts timeouts = cluster_timeouts(NETWORK_UNCHANGED, 0, join->conf);
	long pause_ms = timeouts.pause_ms;

	if (join->new_addresses.count)
		printf("Live migrations will use these addresses: %s\n",
			words_join(&join->new_addresses, ", "));
	if (join_options.alone ||
		(!join->is_new_cluster && !join_options.network && !join->watchdog.is_chosen))
		return;
	pause_ms -= pause_ms % (pause_ms < 1000 ? 10 : 1000);
	printf("The cluster tolerates network pauses of up to %g s, and notices a failed host after %.1f s.\n",
		(double)pause_ms / 1000, (double)failure_detection_ms(join->conf) / 1000);
}

void join_plan_network(struct join *join)
{
	const char *hosts = join_names(join, JOIN_NODES);
	int count = corosync_conf_count(join->conf);

	/* The ranks compare the nodes, so an older cluster gets the service on all or on none. */
	if (words_split(hosts)->count < count)
		hosts = join_names(join, JOIN_NEW);
	if (count > 2 && *hosts)
		plan_add_step(&join->plan, hosts, "relevo_enable_tiebreak");
	if (join_options.network)
		plan_add_commands(&join->plan, join->self,
			edit_cluster_option(NETWORK_PROPERTY, join_options.network));
	if (join_options.replication)
		plan_add_commands(&join->plan, join->self,
			edit_cluster_option(REPLICATION_PROPERTY, join_options.replication));
	if (join->addresses.text)
		plan_add_commands(&join->plan, join->self, join->addresses);
}
