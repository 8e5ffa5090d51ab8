// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * replica: the trust in a replica, and the requests between the hosts. replica_trust.h decides.
 * This file stands in for replica_proof.c, helper_replica.c, and ringd's ring_replica.c and
 * ring_exclusion.c. A request and its reply are one step.
 */
#include "drbd/replica_trust.h"
#include "world.h"

static bool has_service(const struct world *world, int i)
{
	return uses_ringd() && !world->node[i].silent;
}

static bool distrust_own_disk(struct world *world, int i)
{
	world->node[i].trusts_own = false;
	return true;
}

void replica_revoke(struct node *node)
{
	node->trusts_own = node->trusts_peer = false;
}

/* Corosync's membership on this node. A node that is cut off keeps the last one for a while. */
static uint8_t find_members(const struct world *world, int i)
{
	bool has_peer = is_in_ring(world, !i) || world->cib.seen[!i] == SEEN_MEMBER;

	if (world->node[i].ring == RING_SILENT)
		return world->node[i].members;
	if (!is_in_ring(world, i))
		return 0;
	return (has_peer ? WITH_PEER : 0) | (setup->qnetd || world->voteless ? 0 : WITH_THIRD);
}

/* With qnetd a host is half of the nodes by itself, and so is never excluded. */
void replica_follow_membership(struct world *world)
{
	for (int i = 0; i < 2 && uses_ringd(); i++) {
		struct node *node = &world->node[i];
		uint8_t members = find_members(world, i);

		if (!setup->qnetd && members != node->members && !(members & node->members) &&
			mutant != MUTANT_EXCLUSION)
			each_mirror(world, i, distrust_own_disk);
		node->members = members;
		if (node->off || node->silent)
			node->knows_service = false;
		else if (is_in_ring(world, 0) && is_in_ring(world, 1))
			node->knows_service = has_service(world, !i);
	}
}

/* locate() in ring_replica.c */
static enum replica_reply locate_peer(const struct world *world, int i)
{
	const struct node *node = &world->node[i];

	if (!node->knows_service)
		return REPLY_NO_SERVICE;
	if (!is_quorate(world, i))
		return REPLY_ABSENT;
	if (node->members & WITH_PEER)
		return REPLY_PRESENT;
	if (mutant == MUTANT_MAJORITY || mutant == MUTANT_NO_MAJORITY)
		return mutant == MUTANT_MAJORITY ? REPLY_EXCLUDED : REPLY_ABSENT;
	return node->members & WITH_THIRD ? REPLY_EXCLUDED : REPLY_ABSENT;
}

static struct replica_trust load_trust(const struct node *node)
{
	return (struct replica_trust){ .own = node->trusts_own, .peer = node->trusts_peer };
}

static struct replica_trust judge_state(
	const struct node *node, struct drbd *drbd, enum replica_reply reply)
{
	struct replica_trust trust = replica_trust_next(load_trust(node), drbd, reply);

	if (mutant == MUTANT_DISKLESS && node->link == LINK_DEGRADED)
		trust.own = trust.peer = 1;
	if (mutant == MUTANT_CONFIRM && node->link == LINK_WHOLE)
		trust.own = 1;
	replica_trust_apply(trust, drbd);
	if ((mutant == MUTANT_DATA || mutant == MUTANT_GATE_DATA) && node->disk == DRBD_CONSISTENT)
		drbd->unverified = false;
	return trust;
}

static const struct drbd *store_trust(struct world *world, int i, enum replica_reply reply)
{
	struct node *node = &world->node[i];
	struct drbd *drbd = drbd_shown(world, i);
	struct replica_trust trust = judge_state(node, drbd, reply);

	node->trusts_own = node->up && trust.own;
	node->trusts_peer = node->up && trust.peer && setup->stale; /* else no disk fails */
	return drbd;
}

/* confirm_sync() in helper_replica.c */
static enum replica_reply confirm_sync(struct world *world, int i)
{
	if (!world->node[i].up || !replica_is_in_sync(drbd_shown(world, i)))
		return REPLY_NO;
	store_trust(world, i, REPLY_YES);
	return REPLY_YES;
}

/* outdate() in helper_replica.c. While a promotion waits for its handler, DRBD is locked. */
static enum replica_reply outdate_replica(struct world *world, int i, enum replica_request request)
{
	struct node *node = &world->node[i];
	enum replica_reply reply =
		replica_judge_outdate(node->up ? drbd_shown(world, i) : NULL, request);

	if (reply != REPLY_YES || !node->up || mutant == MUTANT_OUTDATE)
		return reply;
	if (node->fence.runs && node->fence.course.step != FENCE_REST)
		return REPLY_SILENT;
	replica_revoke(node);
	if (node->fence.promotes)
		return request == REQUEST_YIELD ? REPLY_SILENT : REPLY_YES;
	if (node->disk > DRBD_OUTDATED)
		node->disk = DRBD_OUTDATED;
	return REPLY_YES;
}

enum replica_reply replica_ask(struct world *world, int i, enum replica_request request)
{
	enum replica_reply reply = locate_peer(world, i);

	if (request == REQUEST_SYNCED &&
		(!is_quorate(world, i) || !(world->node[i].members & WITH_PEER)))
		return REPLY_ABSENT;
	if (reply != REPLY_PRESENT || request == REQUEST_LOCATE)
		return reply;
	if (!is_in_ring(world, 0) || !is_in_ring(world, 1) || world->pause || world->node[!i].deaf)
		return REPLY_SILENT;
	return request == REQUEST_SYNCED ? confirm_sync(world, !i)
					 : outdate_replica(world, !i, request);
}

const struct drbd *replica_shown(const struct world *world, int i)
{
	struct drbd *drbd = drbd_shown(world, i);

	judge_state(&world->node[i], drbd, REPLY_SILENT);
	return drbd;
}

const struct drbd *replica_update(struct world *world, int i, bool may_ask)
{
	enum replica_request request;

	if (!replica_trust_asks(load_trust(&world->node[i]), drbd_shown(world, i), &request))
		return store_trust(world, i, REPLY_SILENT);
	if (!has_service(world, i))
		return store_trust(world, i, REPLY_NO_SERVICE);
	return store_trust(world, i, may_ask ? replica_ask(world, i, request) : REPLY_SILENT);
}

/* replica_proof_update() and mirror_isolate_diskless() */
void replica_update_and_isolate(struct world *world, int i)
{
	const struct drbd *drbd = replica_update(world, i, true);

	if (setup->consumer && replica_must_stand_alone(drbd)) {
		world->node[i].alone = true;
		world->node[i].two = false;
	}
}

/* monitor() in agents/mirror.c. Any number of other events can happen between two monitors. */
static bool monitor_replica(struct world *world, int i)
{
	struct node *node = &world->node[i];
	const struct node before = *node;

	if (!node->up)
		return false;
	replica_update_and_isolate(world, i);
	if (!node->primary && node->trusts_own && node->pdsk == DRBD_DUNKNOWN &&
		cib_of(world, i)->only == 2 - i)
		replica_revoke(node); /* obey_constraint() */
	return node->trusts_own != before.trusts_own || node->trusts_peer != before.trusts_peer ||
	       node->alone != before.alone;
}

void replica_await_monitors(struct world *world, int i)
{
	for (int k = 0; k < 2 && world->node[i].disk_failed && !setup->unlucky; k++)
		monitor_replica(world, k);
	world->node[i].disk_failed = false;
}

bool replica_stands_alone_first(const struct world *world, int i)
{
	const struct node *peer = &world->node[!i];
	bool is_barred = world->cib.only == 1 + i && peer->trusts_own;
	bool missed_reset = peer->watchdog.overdue || peer->watchdog.broken;

	return setup->consumer && !setup->unlucky &&
	       ((is_barred && setup->no_ringd) || missed_reset) &&
	       replica_must_stand_alone(drbd_shown(world, i));
}

const struct event replica_events[] = {
	{ "trust", "the mirror's monitor on @ updates the trust in the replica", monitor_replica,
		.kind = STEP },
	{ 0 },
};
