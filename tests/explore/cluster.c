// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * cluster: corosync, pacemaker and fencing. The part of the ring that has the third vote goes on; a
 * node outside it stops what it can. Pacemaker's rules are those of its scheduler
 * (pe_fence_node(), determine_online_status()) and of cib_process_replace(): when two parts meet,
 * the configuration with the higher epoch counts, and a rebooted node knows nobody's state.
 */
#include <stddef.h>
#include <string.h>

#include "world.h"

bool is_in_ring(const struct world *world, int i)
{
	return !world->node[i].off && world->node[i].ring == RING_IN;
}

bool is_member(const struct world *world, int i)
{
	return is_in_ring(world, i) && world->cib.seen[i] == SEEN_MEMBER;
}

/*
 * Two of three votes: votequorum counts whoever is in the ring. The third vote alone is not enough,
 * and without quorum nobody is fenced: pe_can_fence().
 */
static bool has_quorum(const struct world *world)
{
	const uint8_t *seen = world->cib.seen;
	bool has_a = is_in_ring(world, 0) || seen[0] == SEEN_MEMBER;
	bool has_b = is_in_ring(world, 1) || seen[1] == SEEN_MEMBER;

	if (setup->watchdog && setup->qnetd && has_a != has_b)
		return is_quorate_alone(world, has_a ? 0 : 1);
	if (setup->watchdog && setup->qnetd)
		return has_a && is_quorate_together(world);
	if (world->pause == PAUSE_LONG)
		return false;
	if (world->voteless)
		return seen[0] == SEEN_MEMBER && seen[1] == SEEN_MEMBER;
	return has_a || has_b;
}

bool is_quorate(const struct world *world, int i)
{
	const struct node *node = &world->node[i];

	return !node->off &&
	       (node->ring == RING_SILENT || (node->ring == RING_IN && has_quorum(world)));
}

struct cib *cib_of(struct world *world, int i)
{
	return is_member(world, i) ? &world->cib : &world->node[i].cib;
}

void set_only(struct world *world, int i, int only, int epochs)
{
	struct cib *cib = cib_of(world, i);

	cib->only = (uint8_t)only;
	cib->epoch += epochs;
	if (setup->old_cib)
		world->past_constraints |= only;
	world->node[0].tried = world->node[1].tried = 0;
}

/* The constraints, as another part of the cluster has them. */
static void take_constraints(struct cib *to, const struct cib *from)
{
	to->only = from->only;
	to->aside = from->aside;
	to->epoch = from->epoch;
}

/* True if somebody is there who has the cluster's configuration, beside this node. */
static bool has_witness(const struct world *world, int i)
{
	return (!setup->qnetd && !world->voteless) || is_member(world, !i);
}

/* The node is out of the others' reach, and keeps its own configuration. */
static void leave(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!is_member(world, i))
		return;
	node->cib = world->cib;
	node->proof = world->proven[!i];
	if (has_witness(world, i))
		return;
	world->cib = (struct cib){ .seen = { SEEN_LOST, SEEN_LOST } };
}

void abort_migration(struct world *world, int i)
{
	if (world->moving == 1 + i) {
		world->moving = 0;
		world->stops = 3;
	}
}

/* What is left of a mirror, and of all that runs, when the power goes. */
static bool lose_mirror(struct world *world, int i)
{
	struct node *node = &world->node[i], old;

	abort_migration(world, i);
	drbd_lose_power(node);
	old = *node;
	memset(&node->up, 0, sizeof(*node) - offsetof(struct node, up));
	node->placed = true; /* its record is gone, and nobody knows */
	node->disk = old.disk;
	node->pdsk = old.pdsk;
	node->ahead = old.ahead;
	node->crashed = old.crashed;
	node->newer = old.newer;
	return true;
}

void stop_power(struct world *world, int i)
{
	struct node *node = &world->node[i];

	leave(world, i);
	each_mirror(world, i, setup->nine ? nine_lose_power : lose_mirror);
	watchdog_lose_power(node);
	node->off = true;
	node->changed = false;
	node->ring = node->stale = node->proof = node->silent = node->deaf = 0;
	memset(node->cib.seen, 0, sizeof(node->cib.seen));
	memset(node->cib.fenced, 0, sizeof(node->cib.fenced));
}

static bool cut_link(struct world *world, int i)
{
	(void)i;
	if (world->link)
		return false;
	world->link = true;
	return true;
}

static bool mend_link(struct world *world, int i)
{
	if (!world->link || world->line)
		return false;
	world->link = false;
	each_mirror(world, i, drbd_deliver);
	return true;
}

static bool cut_power(struct world *world, int i)
{
	if (world->node[i].off)
		return false;
	stop_power(world, i);
	return true;
}

static bool cut_site_power(struct world *world, int i)
{
	if (setup->nine || !cut_power(world, i))
		return false;
	world->node[i].dark = true;
	return true;
}

/* The node is cut off; a member does not know at once. */
void drop_out(struct world *world, int i)
{
	bool member = is_member(world, i);

	leave(world, i);
	world->node[i].ring = member ? RING_SILENT : RING_OUT;
}

bool cut_ring(struct world *world, int i)
{
	if (world->node[i].cut || !is_in_ring(world, i))
		return false;
	if (!world->node[i].watchdog.keeps_vote)
		drop_out(world, i);
	world->node[i].cut = true;
	return true;
}

/* Of two sites that are out of each other's reach one has the third vote. */
static bool cut_line(struct world *world, int i)
{
	if (world->line || world->link || !is_in_ring(world, 0) || !is_in_ring(world, 1))
		return false;
	drop_out(world, i);
	world->line = world->link = true;
	return true;
}

static bool lose_vote(struct world *world, int i)
{
	(void)i;
	if (!setup->votes || world->voteless)
		return false;
	world->voteless = true;
	if (!setup->qnetd)
		take_constraints(&world->third, &world->cib);
	if (!is_member(world, 0) && !is_member(world, 1))
		world->cib = (struct cib){ .seen = { SEEN_LOST, SEEN_LOST } };
	return true;
}

static bool regain_vote(struct world *world, int i)
{
	bool alone = !is_member(world, 0) && !is_member(world, 1);
	struct cib *cib = &world->cib;

	(void)i;
	if (!world->voteless)
		return false;
	world->voteless = false;
	if (!setup->qnetd && (alone || world->third.epoch > cib->epoch))
		take_constraints(cib, &world->third);
	world->third = (struct cib){ 0 };
	return true;
}

static bool silence_controller(struct world *world, int i)
{
	if (setup->nine || world->node[i].deaf || !is_member(world, i))
		return false;
	world->node[i].deaf = true;
	return true;
}

bool return_power(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!node->off)
		return false;
	node->off = node->dark = node->watchdog.reboots = false;
	node->ring = RING_OUT;
	node->cib.seen[0] = node->cib.seen[1] = SEEN_LOST;
	return true;
}

static bool mend_ring(struct world *world, int i)
{
	if (!world->node[i].cut)
		return false;
	world->node[i].cut = false;
	return true;
}

static bool mend_line(struct world *world, int i)
{
	if (!world->line)
		return false;
	world->line = world->link = false;
	each_mirror(world, i, drbd_deliver);
	return true;
}

static bool wake_controller(struct world *world, int i)
{
	if (!world->node[i].deaf)
		return false;
	world->node[i].deaf = false;
	return true;
}

void take_as_fenced(struct world *world, int i)
{
	world->cib.seen[i] = SEEN_DOWN;
	world->cib.fenced[i] = true;
	world->proven[i] = setup->ring;
}

/* "stonith_admin --confirm": by whoever has seen that the site is off. */
static bool confirm(struct world *world, int i)
{
	if (!world->node[i].off || !world->node[i].dark || world->cib.seen[i] != SEEN_LOST ||
		!has_witness(world, i) || setup->watchdog)
		return false;
	take_as_fenced(world, i);
	return true;
}

void find_itself_alone(struct world *world, int i)
{
	struct node *node = &world->node[i];

	node->ring = RING_OUT;
	node->stale = !setup->nine && node->cib.seen[!i] == SEEN_MEMBER;
	if (node->cib.seen[!i] == SEEN_MEMBER)
		node->cib.seen[!i] = SEEN_LOST;
}

/* corosync's token is lost: the node finds itself alone, and the others miss it. */
static bool lose_token(struct world *world, int i)
{
	struct node *node = &world->node[i];
	bool missed = world->cib.seen[i] == SEEN_MEMBER && !is_in_ring(world, i);

	if (missed)
		world->cib.seen[i] = SEEN_LOST;
	if (node->ring != RING_SILENT || is_stalled(world, i) || (setup->lms && node->cut))
		return missed;
	find_itself_alone(world, i);
	return true;
}

/*
 * The DC writes each lost node and have-quorum in separate updates (peer_update_callback() and
 * crm_update_quorum()). The worst order is assumed: the peer first, everything else here.
 */
static bool record_quorum_loss(struct world *world, int i)
{
	if (!world->node[i].stale)
		return false;
	world->node[i].stale = false;
	return true;
}

/* A boot takes longer than DRBD needs to notice the loss. */
static bool has_booted(struct world *world, int i)
{
	return world->node[i].up || !world->node[!i].link || is_stalled(world, !i);
}

static bool join_cluster(struct world *world, int i, bool wins_tie)
{
	struct node *node = &world->node[i];
	struct cib *cib = &world->cib;

	if (!is_in_ring(world, i) || cib->seen[i] == SEEN_MEMBER)
		return false;
	if (node->watchdog.awaited)
		return false; /* SBD_DELAY_START */
	if (!has_witness(world, i)) {
		*cib = (struct cib){ 0 };
		take_constraints(cib, &node->cib);
		cib->seen[!i] = SEEN_LOST;
	} else if (node->cib.epoch + wins_tie > cib->epoch) {
		take_constraints(cib, &node->cib);
	}
	cib->seen[i] = SEEN_MEMBER;
	node->cib = (struct cib){ 0 };
	node->proof = false;
	each_mirror(world, i, setup->nine ? start_three : start_mirror);
	return true;
}

static bool join(struct world *world, int i)
{
	return join_cluster(world, i, false);
}

/* Between equal epochs num_updates decides, which counts changes of the status. */
static bool join_with_tie(struct world *world, int i)
{
	const struct cib *own = &world->node[i].cib, *cib = &world->cib;

	return own->epoch == cib->epoch && (own->only != cib->only || own->aside != cib->aside) &&
	       join_cluster(world, i, true);
}

/* The node is in the ring again, or the third vote goes to it. */
static bool enter_ring(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!setup->nine && !each_mirror(world, i, has_booted))
		return false;

	if (node->off || node->ring != RING_OUT || node->stale || node->cut ||
		((world->line || world->apart || world->node[!i].cut) && is_in_ring(world, !i)) ||
		world->cib.seen[i] == SEEN_MEMBER)
		return false;
	if (world->pause || !watchdog_allows_entry(world, i))
		return false;
	node->ring = RING_IN;
	node->changed = false;
	world->proven[i] = world->clean[i] = false;
	return true;
}

bool can_request_fencing(const struct world *world, int i)
{
	return has_witness(world, i) && has_quorum(world);
}

bool can_fence(const struct world *world, int i)
{
	const struct node *node = &world->node[i];
	bool is_isolated = setup->watchdog && world->line && (node->cut || world->node[!i].cut);

	return !node->dark && !is_isolated && !world->pause && !node->watchdog.awaited &&
	       can_request_fencing(world, i);
}

void take_off(struct world *world, int i)
{
	if (!world->node[i].off)
		stop_power(world, i);
	take_as_fenced(world, i);
}

static bool fence(struct world *world, int i)
{
	if (world->cib.seen[i] != SEEN_LOST || !can_fence(world, i) || is_in_ring(world, i))
		return false;
	take_off(world, i);
	return true;
}

static bool has_noticed(struct world *world, int i)
{
	return !world->node[i].link || drbd_reaches_peer(world, i);
}

static bool forget_fencing(struct world *world, int i)
{
	struct cib *own = &world->node[!i].cib;

	if (!world->cib.fenced[i] && !own->fenced[i])
		return false;
	if (!each_mirror(world, !i, has_noticed))
		return false; /* DRBD has by then */
	world->cib.fenced[i] = own->fenced[i] = false;
	return true;
}

static bool shut_down(struct world *world, int i)
{
	if (!is_member(world, i) || !each_mirror(world, i, setup->nine ? stop_three : stop_mirror))
		return false;
	stop_power(world, i);
	world->cib.seen[i] = has_witness(world, i) ? SEEN_DOWN : SEEN_LOST;
	world->clean[i] = setup->ring;
	return true;
}

const struct event cluster_events[] = {
	{ "link", "the replication link is cut", cut_link, .kind = FAULT, .common = true,
		.tolerated = true },
	{ "link-mended", "the replication link is mended", mend_link, .kind = REPAIR,
		.common = true },
	{ "power", "@ loses its power", cut_power, .kind = FAULT },
	{ "site", "the whole site of @ loses its power, and so does its fence device",
		cut_site_power, .kind = FAULT },
	{ "ring", "@ is cut off from the ring", cut_ring, .kind = FAULT },
	{ "line", "the line between the sites is cut; the third vote is with ~", cut_line,
		.kind = FAULT },
	{ "vote", "c, the third vote, is lost", lose_vote, .kind = FAULT, .common = true,
		.tolerated = true },
	{ "vote-back", "c is back", regain_vote, .kind = REPAIR, .common = true },
	{ "deaf", "@ is so busy that its controller does not answer", silence_controller,
		.kind = FAULT },
	{ "shutdown", "a person shuts @ down", shut_down, .kind = FAULT },
	{ "power-back", "@ has power again, and boots", return_power, .kind = REPAIR },
	{ "ring-mended", "the ring reaches @ again", mend_ring, .kind = REPAIR },
	{ "line-mended", "the line between the sites is mended", mend_line, .kind = REPAIR,
		.common = true },
	{ "answers", "the controller of @ answers again", wake_controller, .kind = REPAIR },
	{ "confirm", "a person has seen that @ is off, and types stonith_admin --confirm", confirm,
		.kind = REPAIR },
	{ "missed", "the cluster misses @", lose_token, .kind = HASTE },
	{ "inquorate", "the CIB on @ records the loss of quorum", record_quorum_loss,
		.kind = HASTE },
	{ "enter", "@ is in the ring, and has quorum", enter_ring, .kind = STEP },
	{ "join", "@ joins the cluster, and the mirror is up there", join, .kind = STEP },
	{ "join-tie", "@ joins the cluster, and its CIB wins with the same epoch", join_with_tie,
		.kind = STEP },
	{ "fence", "@ is fenced", fence, .kind = STEP },
	{ "minute", "a minute has passed since @ was fenced", forget_fencing, .kind = CLOCK },
	{ 0 },
};
