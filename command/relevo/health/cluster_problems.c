// SPDX-License-Identifier: GPL-2.0-or-later
/* cluster_problems: finds the problems of quorum, fencing and membership, each with a remedy. */
#include "health/cluster_problems.h"

#include "cib/fence_devices.h"
#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/cluster_state.h"
#include "cluster/fencing/watchdog_state.h"
#include "cluster/node_status.h"
#include "cluster/votes.h"

void find_cluster_problems(struct finder *finder)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	if (!cluster->quorate) {
		set_advice(finder,
			cluster_ignores_quorum(cluster->cib)
				? "The unreachable nodes may be running all services: check them first. With no-quorum-policy=ignore, this partition starts services too. This lists the members."
				: "The unreachable nodes may be running all services: check them first. This partition starts nothing until it has quorum again. This lists the members.",
			"corosync-quorumtool", "-s", NULL);
		report_problem(
			finder, PROBLEM_NO_QUORUM, about_cluster(), "this partition has no quorum");
	}
	if (finder->query->lacks_dc) {
		set_advice(finder,
			"That is normal for about a minute after Pacemaker has started. Look again then.",
			NULL);
		report_problem(finder, PROBLEM_NO_DC, about_cluster(),
			"the cluster has not elected its coordinator (DC) yet");
	}
	if (!cluster->fencing && !cluster_has_single_node(cluster->cib)) {
		set_advice(finder,
			"Enable fencing once each node has a working fence device; relevo doctor checks the devices.",
			"crm_attribute", "--name",
			cib_fencing_option(cluster->cib, CIB_FENCING_ENABLED), "--update", "true",
			NULL);
		report_problem(finder, PROBLEM_FENCING_OFF, about_cluster(),
			"fencing is off: the services of a lost site may be started a second time");
	}
	if (watchdog_pending(cluster->cib) >= 0) {
		set_advice(finder,
			"If no relevo join or relevo leave is running, run the one that was interrupted again.",
			NULL);
		report_problem(finder, PROBLEM_WATCHDOG_CHANGE, about_cluster(),
			"a change of watchdog fencing has not finished: nothing fails over until it has");
	}
	if (finder->query->fencer_hangs) {
		set_advice(finder, "Its log on this node may show why.", "journalctl", "--unit",
			"pacemaker", "--since", "-15min", NULL);
		report_problem(finder, PROBLEM_FENCER_HANGS, about_cluster(),
			"pacemaker's fencer did not answer in time: if a node is lost now, its services may not start elsewhere");
	}
	if (finder->query->corosync_hangs) {
		set_advice(finder, "Its log may show why.", "journalctl", "--unit", "corosync",
			"--since", "-15min", NULL);
		report_problem(finder, PROBLEM_COROSYNC_HANGS, about_cluster(),
			"corosync did not answer in time on this node");
	}
}

/* An inquorate partition must not fence. */
static void advise_lost(struct finder *finder, const char *node)
{
	const struct cluster_state *cluster = &finder->query->cluster;

	if (cluster->quorate && fence_has_watchdog(cluster->cib, node))
		set_advice(finder,
			"Wait. If no fence device can reach the node, the cluster waits for its watchdog, and then starts its services elsewhere. This shows the progress of the fencing.",
			"stonith_admin", "--history", node, NULL);
	else if (cluster->quorate)
		set_advice(finder,
			arena_printf(
				"Wait: the node's services start elsewhere once it is fenced. If the fencing has failed, stonith_admin --reboot %s retries it. Without power, no fence device can answer: only if you have seen that the node is off, run stonith_admin --confirm %s. This shows whether the fencing has failed.",
				shell_word(node), shell_word(node)),
			"stonith_admin", "--history", node, NULL);
	else
		set_advice(finder,
			"The node may be healthy, with only its link down: do not fence it from here. This shows the links.",
			"corosync-cfgtool", "-s", NULL);
}

/* A node without the vote loses quorum with its peer, whatever the other nodes count. */
static void find_missing_vote(struct finder *finder, const struct cluster_node *node)
{
	if (!votes_lacks_device(&finder->query->votes, node->id))
		return;
	set_advice(finder,
		"Check that corosync-qnetd runs, that its TCP port 5403 is open, and that no other cluster there has this one's name. If relevo-quorumd on one host logs 'keeping the extra vote', no restart helps: reboot the other host. Otherwise this restarts the node's connection.",
		"ssh", node->name, "systemctl", "restart", "corosync-qdevice", NULL);
	report_problem(finder, PROBLEM_NO_DEVICE_VOTE, about_node(finder, node->name),
		"has no vote from the quorum device");
}

/* True for the guest node of a VM that is meant to be stopped. */
static bool is_switched_off(const struct cluster_state *cluster, const struct cluster_node *node)
{
	int service = *node->container ? cluster_service_of(cluster, node->container) : -1;

	return service >= 0 &&
	       (!cluster->service[service].wanted || cluster->service[service].away);
}

void find_node_problems(struct finder *finder, int number)
{
	const struct cluster_state *cluster = &finder->query->cluster;
	const struct cluster_node *node = &cluster->node[number];

	if (node->state == NODE_LOST) {
		advise_lost(finder, node->name);
		report_problem(finder, PROBLEM_NODE_LOST, about_node(finder, node->name),
			"is lost, and not fenced yet");
	} else if (node->state == NODE_OFF && !is_switched_off(cluster, node)) {
		set_advice(finder,
			"Check that the node has power and boots. If it is lost permanently, reinstall it, and run relevo join with its name. If it is up, this makes it rejoin the cluster.",
			"ssh", node->name, "systemctl", "start", "pacemaker", NULL);
		report_problem(finder, *node->container ? PROBLEM_GUEST_NODE_OFF : PROBLEM_NODE_OFF,
			about_node(finder, node->name), "is not in the cluster");
	} else if (node->state == NODE_JOINING && node->runs && !node->is_leaving &&
		   !finder->query->lacks_dc) {
		set_advice(finder,
			"If this lasts, Pacemaker has ended there without stopping them, and nothing monitors them.",
			"ssh", node->name, "systemctl", "start", "pacemaker", NULL);
		report_problem(finder, PROBLEM_NODE_UNMONITORED, about_node(finder, node->name),
			"has services, but is not a full member of the cluster");
	}
	find_missing_vote(finder, node);
}
