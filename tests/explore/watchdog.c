// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * watchdog: fencing in two levels. If the BMC fails, Pacemaker waits stonith-watchdog-timeout and
 * then assumes that the node has reset itself (remote_op_watchdog_done() in fenced_remote.c). With
 * qnetd the cluster also has wait_for_all and relevo-quorumd, or for comparison the algorithm
 * lms. Only the daemon's effect on quorum is modelled here; tests/unit/extra_vote.c
 * explores its steps.
 */
#include "world.h"

static bool has_wait_for_all(void)
{
	return setup->watchdog && setup->qnetd;
}

bool is_stalled(const struct world *world, int i)
{
	return world->node[i].watchdog.stalled;
}

bool is_quorate_alone(const struct world *world, int i)
{
	const struct watchdog *watchdog = &world->node[i].watchdog;

	if (watchdog->keeps_vote)
		return true;
	if (world->voteless || world->pause == PAUSE_LONG)
		return false;
	return !watchdog->waits_for_all || watchdog->last_node;
}

/*
 * wait_for_all counts the vote of qnetd too (are_we_quorate() in votequorum.c), but a quorate node
 * cancels the wait of a node that joins it (message_handler_req_exec_votequorum_nodeinfo()).
 */
bool is_quorate_together(const struct world *world)
{
	return !world->voteless || !setup->lms || !world->node[0].watchdog.waits_for_all ||
	       !world->node[1].watchdog.waits_for_all;
}

/*
 * With qnetd no host counts as excluded, so a node that missed its reset still trusts its replica.
 * It can become quorate in two ways, which only an unguarded set-up tries: it wakes from a stall
 * after the peer is lost, or it rejoins the peer.
 */
static bool is_guarded(const struct world *world, int i)
{
	return setup->qnetd && !setup->unguarded && world->node[i].watchdog.broken;
}

bool watchdog_allows_entry(const struct world *world, int i)
{
	const struct watchdog *watchdog = &world->node[i].watchdog;

	if (is_guarded(world, !i) && is_in_ring(world, !i))
		return false;
	if (is_guarded(world, i))
		return !is_in_ring(world, !i) && !watchdog->woken;
	return !watchdog->overdue || watchdog->broken;
}

void watchdog_lose_power(struct node *node)
{
	struct watchdog *watchdog = &node->watchdog;

	watchdog->had_quorum = watchdog->broken = watchdog->overdue = false;
	watchdog->stalled = watchdog->woken = watchdog->keeps_vote = false;
	watchdog->waits_for_all = has_wait_for_all();
}

/*
 * are_we_quorate() in votequorum.c arms wait_for_all again when quorum is lost. That does not hold
 * for a node that wakes from a stall: it can get qnetd's vote before it has settled in its new
 * membership.
 */
static void update_wait_for_all(struct world *world, int i)
{
	struct watchdog *watchdog = &world->node[i].watchdog;

	if (is_in_ring(world, 0) && is_in_ring(world, 1) && is_quorate_together(world))
		watchdog->waits_for_all = watchdog->keeps_vote = false;
	else if (!is_quorate(world, i) && !watchdog->woken && mutant != MUTANT_WAIT_FOR_ALL)
		watchdog->waits_for_all = true;
}

/*
 * With lms, a node that is quorate alone keeps the vote when it loses qnetd, even before its peer
 * is fenced (qdevice_net_algo_lms_disconnected()). A change of its membership ends that
 * (qdevice_model_net_votequorum_node_list_notify()), and so does a stall.
 */
static void update_lms_vote(struct world *world, int i)
{
	world->node[i].watchdog.keeps_vote = is_in_ring(world, i) && !is_in_ring(world, !i) &&
					     world->cib.seen[!i] != SEEN_MEMBER &&
					     is_quorate_alone(world, i);
}

void watchdog_follow_quorum(struct world *world)
{
	for (int i = 0; i < 2; i++) {
		struct watchdog *watchdog = &world->node[i].watchdog;

		if (has_wait_for_all() && setup->lms)
			update_lms_vote(world, i);
		if (has_wait_for_all())
			update_wait_for_all(world, i);
		if (is_in_ring(world, i))
			watchdog->woken = false;
		if (watchdog->had_quorum && !is_quorate(world, i) && !watchdog->woken)
			watchdog->overdue = true;
		if (is_member(world, i) && is_quorate(world, i))
			watchdog->had_quorum = true;
		if (world->cib.seen[i] != SEEN_LOST || !can_request_fencing(world, i))
			watchdog->awaited = false;
	}
}

/* no-quorum-policy=suicide: crm_update_quorum() in the controller, and compute_status() in sbd. */
static bool must_reset(const struct world *world, int i)
{
	const struct watchdog *watchdog = &world->node[i].watchdog;

	return watchdog->had_quorum && !watchdog->stalled &&
	       (watchdog->overdue || !is_quorate(world, i));
}

static bool reset_node(struct world *world, int i)
{
	if (!must_reset(world, i) || world->node[i].watchdog.broken)
		return false;
	stop_power(world, i);
	return true;
}

/* Neither the device nor sbd nor Pacemaker resets the node, and its guest keeps running. */
static bool break_watchdog(struct world *world, int i)
{
	struct watchdog *watchdog = &world->node[i].watchdog;

	if (!must_reset(world, i) || watchdog->broken)
		return false;
	watchdog->broken = true;
	return true;
}

static bool reset_late(struct world *world, int i)
{
	if (!world->node[i].watchdog.broken)
		return false;
	stop_power(world, i);
	return true;
}

static bool isolate_site(struct world *world, int i)
{
	if (world->line || world->node[i].cut || !cut_ring(world, i))
		return false;
	world->line = world->link = true;
	return true;
}

/* The watchdog stalls with the kernel, as softdog does. A reset during a stall is a power loss. */
static bool stall_node(struct world *world, int i)
{
	if (!is_member(world, i))
		return false;
	drop_out(world, i);
	world->node[i].watchdog.stalled = true;
	return true;
}

static bool wake_node(struct world *world, int i)
{
	struct watchdog *watchdog = &world->node[i].watchdog;

	if (!watchdog->stalled)
		return false;
	watchdog->stalled = false;
	watchdog->woken = true;
	return world->link || drbd_deliver(world, i);
}

/* This is not counted as a fault, so every fencing is tried with both levels. */
static bool begin_wait(struct world *world, int i)
{
	struct watchdog *watchdog = &world->node[i].watchdog;

	if (watchdog->awaited || world->cib.seen[i] != SEEN_LOST ||
		!can_request_fencing(world, i) || is_in_ring(world, i) || mutant == MUTANT_NO_LEVEL)
		return false;
	watchdog->awaited = true;
	return true;
}

/* True if the only primary still waits for this fencing, although a quorum node is with it. */
static bool waits_needlessly(struct world *world, int i)
{
	const struct node *node = &world->node[i];

	return !setup->qnetd && !world->pause && is_member(world, i) && !is_in_ring(world, !i) &&
	       node->trusts_own && node->frozen && !node->parted && !node->journal &&
	       node->disk == DRBD_UPTODATE && world->cib.only != 2 - i &&
	       node->fence.course.step == FENCE_REST && rests_on(world, i);
}

/*
 * The wait is long enough for a watchdog that works. A node that has stalled all that time is reset
 * by sbd when it wakes (inquisitor_child()). A node that is back learns that it was fenced, and
 * resets itself (handle_fence_notification()).
 */
static bool end_wait(struct world *world, int i)
{
	struct watchdog *watchdog = &world->node[i].watchdog;

	if (!watchdog->awaited || (must_reset(world, i) && !watchdog->broken))
		return false;
	if (waits_needlessly(world, !i))
		break_promise(WAITS_FOR_FENCING);
	if (watchdog->had_quorum && !watchdog->broken && !watchdog->stalled)
		stop_power(world, i);
	watchdog->overdue = watchdog->had_quorum;
	abort_migration(world, i);
	take_as_fenced(world, i);
	return true;
}

/* A node that was never reset has joined with its guest: multiple-active=stop_start. */
static bool recover_multiple_active(struct world *world, int i)
{
	(void)i;
	if (!is_member(world, 0) || !is_member(world, 1) || world->moving || world->stops ||
		!world->node[0].guest || !world->node[1].guest)
		return false;
	world->stops = 3;
	return true;
}

static bool take_extra_vote(struct world *world, int i)
{
	struct watchdog *watchdog = &world->node[i].watchdog;

	if (!has_wait_for_all() || setup->lms || watchdog->keeps_vote || !is_member(world, i) ||
		!is_quorate(world, i) || world->cib.seen[!i] != SEEN_DOWN || is_in_ring(world, !i))
		return false;
	watchdog->keeps_vote = watchdog->last_node = true;
	return true;
}

static bool forget_last_node(struct world *world, int i)
{
	struct watchdog *watchdog = &world->node[i].watchdog;

	if (!watchdog->last_node || !is_in_ring(world, 0) || !is_in_ring(world, 1))
		return false;
	watchdog->last_node = false;
	return true;
}

/*
 * A node that has lost its peer waits up to sync_timeout for qnetd (votequorum_sync_init()). If the
 * peer has got the vote and then lost qnetd meanwhile, the peer keeps the vote, and qnetd grants it
 * again to the only partition that it sees (do_lms_algorithm()). The model has only one quorate
 * partition, so the story ends here. In other set-ups the wait is over at once.
 */
static bool take_late_vote(struct world *world, int i)
{
	const struct node *node = &world->node[i], *other = &world->node[!i];

	if (!setup->lms || node->ring != RING_SILENT || node->cut || is_stalled(world, i) ||
		node->watchdog.overdue || !is_quorate_alone(world, i) || !other->cut ||
		!other->watchdog.keeps_vote)
		return false;
	break_promise(TWO_QUORATE);
	world->over = true;
	return true;
}

static bool end_vote_wait(struct world *world, int i)
{
	if (!setup->lms || world->node[i].ring != RING_SILENT || !world->node[i].cut ||
		is_stalled(world, i))
		return false;
	find_itself_alone(world, i);
	return true;
}

const struct event watchdog_events[] = {
	{ "isolate", "the site of @ is cut off with its BMC, and keeps running", isolate_site,
		.kind = FAULT },
	{ "stall", "@ stalls, and so does its watchdog", stall_node, .kind = FAULT },
	{ "wake", "@ wakes from the stall with its old view of the cluster", wake_node,
		.kind = REPAIR },
	{ "no-reset", "@ fails to reset itself", break_watchdog, .kind = FAULT },
	{ "late-reset", "the watchdog resets @ late", reset_late, .kind = REPAIR },
	{ "reset", "@ resets itself", reset_node, .kind = STEP },
	{ "bmc-fails", "the BMC of @ does not answer, and Pacemaker waits for the watchdog",
		begin_wait, .kind = STEP },
	{ "wait-over", "the wait is over, and Pacemaker considers @ fenced", end_wait,
		.kind = CLOCK },
	{ "multiple-active", "Pacemaker finds the guest on both nodes", recover_multiple_active,
		.kind = STEP, .common = true },
	{ "extra-vote", "relevo-quorumd on @ takes the extra vote", take_extra_vote, .kind = STEP },
	{ "not-last", "relevo-quorumd on @ records that ~ has returned", forget_last_node,
		.kind = STEP },
	{ "late-vote", "@ reaches qnetd within sync_timeout, and gets the vote that ~ has kept",
		take_late_vote, .kind = HASTE },
	{ "no-vote", "sync_timeout expires on @ without the vote of qnetd", end_vote_wait,
		.kind = STEP },
	{ 0 },
};
