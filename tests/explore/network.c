// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * network: cuts between the sites that relevo-tiebreak decides, and pauses of all links. A cut is
 * possible after each step of a site's return, so a link that flaps is a second cut. The loss of
 * the third location is in cluster.c.
 */
#include "fence/daemons/relevo-tiebreak/host_rank.h"
#include "world.h"

/* What rank_facts_read() finds. The heuristic for qnetd reports only whether the host is active. */
static enum host_rank find_rank(const struct node *node)
{
	const struct rank_facts facts = {
		.runs_vm = node->guest,
		.has_replica = node->up,
		.has_primary = node->primary,
		.has_stale_replica = node->up && node->disk != DRBD_UPTODATE,
		.lacks_data = node->up && node->disk == DRBD_INCONSISTENT,
		.needs_peer = node->primary && node->disk != DRBD_UPTODATE,
		.peer_lacks_data = node->up && node->pdsk == DRBD_INCONSISTENT,
	};
	enum host_rank rank = host_rank(&facts);

	if (mutant == MUTANT_RANK || (setup->qnetd && rank != RANK_ACTIVE))
		return RANK_STANDBY;
	return rank;
}

/*
 * qnetd prefers the partition whose heuristic passes (do_lms_algorithm() in qnetd-algo-lms.c, and
 * qnetd_algo_ffsplit_partition_cmp()). A quorum node follows the host whose consensus timeout
 * expires first (memb_join_process() in totemsrp.c). A tie is tried both ways, because either site
 * may have the lower node id. Returns false if this node is not the one that is excluded.
 */
static bool exclude_node(struct world *world, int i)
{
	if (world->line || world->apart || world->pause == PAUSE_LONG)
		return false;
	if (!is_in_ring(world, i))
		return true;
	if (!is_in_ring(world, !i))
		return false;
	if (!world->voteless && find_rank(&world->node[i]) < find_rank(&world->node[!i]))
		return false;
	drop_out(world, i);
	return true;
}

static bool cut_both_links(struct world *world, int i)
{
	if (world->link || !exclude_node(world, i))
		return false;
	world->line = world->link = true;
	return true;
}

static bool cut_cluster_link(struct world *world, int i)
{
	if (!exclude_node(world, i))
		return false;
	world->apart = true;
	return true;
}

static bool mend_cluster_link(struct world *world, int i)
{
	(void)i;
	if (!world->apart)
		return false;
	world->apart = false;
	return true;
}

/* The links return before the consensus timeout: tolerated_pause_ms() in cluster_timeouts.c. */
static bool begin_short_pause(struct world *world, int i)
{
	(void)i;
	if (world->pause)
		return false;
	world->pause = PAUSE_SHORT;
	return true;
}

static bool end_pause(struct world *world)
{
	world->pause = PAUSE_NONE;
	return world->link || drbd_deliver(world, 0);
}

static bool end_short_pause(struct world *world, int i)
{
	(void)i;
	return world->pause == PAUSE_SHORT && end_pause(world);
}

/* Only a node that is already quorate alone with lms keeps its membership and its vote. */
static bool begin_long_pause(struct world *world, int i)
{
	if (world->pause)
		return false;
	world->pause = PAUSE_LONG;
	world->blackout = true;
	for (i = 0; i < 2; i++) {
		struct watchdog *watchdog = &world->node[i].watchdog;

		if (!is_in_ring(world, i) || watchdog->keeps_vote)
			continue;
		drop_out(world, i);
		watchdog->reboots = watchdog->had_quorum;
	}
	return true;
}

/* The pause is long, so every node has noticed it. */
static bool end_long_pause(struct world *world, int i)
{
	for (i = 0; i < 2; i++)
		if (world->node[i].ring == RING_SILENT ||
			(world->cib.seen[i] == SEEN_MEMBER && !is_in_ring(world, i)))
			return false;
	return world->pause == PAUSE_LONG && end_pause(world);
}

/* Elsewhere a boot is a repair that may never come. Here the recovery depends on it. */
static bool reboot_node(struct world *world, int i)
{
	return world->node[i].watchdog.reboots && !world->pause && return_power(world, i);
}

/* True if this node runs the guest on good data, and the other site runs nothing. */
static bool is_running_site(const struct world *world, int i)
{
	const struct node *node = &world->node[i], *other = &world->node[!i];

	return is_member(world, i) && is_quorate(world, i) && node->guest && !node->frozen &&
	       node->disk == DRBD_UPTODATE && other->link != LINK_SOURCE && !other->guest &&
	       !other->primary && world->cib.only != 2 - i && !world->moving && !world->stops &&
	       !node->journal && !node->cut && !node->watchdog.overdue && !world->voteless &&
	       !has_broken_watchdog(world);
}

void network_protect_site(struct world *world, const struct event *event)
{
	if (event->kind != FAULT)
		return;
	if (!event->tolerated)
		world->running_site = 0;
	for (int i = 0; event->tolerated && i < 2; i++)
		if (is_running_site(world, i))
			world->running_site = (uint8_t)(1 + i);
}

void network_check_site(struct world *world)
{
	int i = world->running_site - 1;

	if (!world->running_site)
		return;
	if (world->voteless && (!is_member(world, 0) || !is_member(world, 1)))
		world->running_site = 0; /* two of the three votes are missing */
	else if (!world->node[i].guest)
		break_promise(RUNNING_SITE_STOPPED);
}

const struct event network_events[] = {
	{ "cut", "the sites lose each other on both links but reach c, and @ is excluded",
		cut_both_links, .kind = FAULT, .tolerated = true },
	{ "cut-cluster", "the sites lose each other on the cluster link only, and @ is excluded",
		cut_cluster_link, .kind = FAULT, .tolerated = true },
	{ "cluster-mended", "the cluster link between the sites is mended", mend_cluster_link,
		.kind = REPAIR, .common = true },
	{ "pause", "all links pause, too briefly to change the membership", begin_short_pause,
		.kind = FAULT, .common = true, .tolerated = true },
	{ "pause-over", "the short pause is over", end_short_pause, .kind = STEP, .common = true },
	{ "long-pause", "all links pause until the membership has changed", begin_long_pause,
		.kind = FAULT, .common = true },
	{ "long-pause-over", "the long pause is over", end_long_pause, .kind = REPAIR,
		.common = true },
	{ "reboot", "@ boots after its reset", reboot_node, .kind = STEP },
	{ 0 },
};
