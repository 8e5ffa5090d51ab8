// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * handler: mirror-fence-peer, which DRBD calls when it has lost a peer and after a resync. What its
 * course asks for is answered here from the world. What only reads happens at once; before each
 * step that takes a while or changes something else may happen.
 */
#include <stddef.h>
#include <string.h>

#include "drbd/replica_trust.h"
#include "world.h"

/* The DC writes have-quorum after a node has joined it. A node that is cut off keeps it a while. */
static bool cib_claims_quorum(const struct world *world, int i)
{
	const struct node *node = &world->node[i];

	return node->ring == RING_SILENT || node->stale || mutant == MUTANT_QUORUM ||
	       (is_member(world, i) && is_quorate(world, i));
}

/* During a short pause the helper's calls time out, because corosync delivers no message. */
static bool cib_answers(const struct world *world)
{
	return world->pause != PAUSE_SHORT;
}

/* has_majority() of fence_view_xml.c. A stale CIB is assumed to list the quorum node as a member.
 */
static bool cib_claims_majority(struct world *world, int i)
{
	const struct node *node = &world->node[i];

	if (cib_of(world, i)->seen[!i] == SEEN_MEMBER)
		return true;
	if (setup->qnetd)
		return false;
	return is_member(world, i) ? !world->voteless : node->ring == RING_SILENT || node->stale;
}

/*
 * What corosync answers after a token round. A node that is cut off gets the answer in its new
 * membership. With qnetd the last node is the whole membership, so its token returns at once.
 */
static bool corosync_has_quorum(struct world *world, int i)
{
	if (world->node[i].ring == RING_SILENT)
		return setup->qnetd && cib_of(world, i)->seen[!i] != SEEN_MEMBER;
	return is_quorate(world, i);
}

/* confirm_quorum() of helper_constraint.c: true if the helper asks corosync. */
static bool needs_token_round(const struct fence_cluster *seen)
{
	if (mutant == MUTANT_ROUND || mutant == MUTANT_QUORUM)
		return false;
	if (seen->state == PEER_DOWN || seen->state == PEER_BACK)
		return seen->ban == BAN_PEER;
	if (mutant == MUTANT_ROUND_LOST || (mutant == MUTANT_ROUND_FIRST && seen->ban != BAN_PEER))
		return false;
	return seen->state == PEER_LOST && seen->majority;
}

static bool is_coming(const struct world *world, int i)
{
	return world->node[i].journal == JOURNAL_TARGET && mutant != MUTANT_COMING;
}

static bool is_leaving(const struct world *world, int i)
{
	return world->node[i].journal == JOURNAL_SOURCE && mutant != MUTANT_LEAVING;
}

/* What the helper `constraint` reads from the cluster, with the history where it is asked for. */
static struct fence_cluster look(struct world *world, int i)
{
	const struct cib *cib = cib_of(world, i);
	bool there = is_member(world, i) && !world->node[!i].off && !world->node[!i].ring;
	struct fence_cluster seen = { .named = true, .stonith = true };

	if (cib->seen[!i] == SEEN_MEMBER)
		seen.state = PEER_MEMBER;
	else if (cib->seen[!i] == SEEN_DOWN)
		seen.state = there ? PEER_BACK : PEER_DOWN;
	else
		seen.state = there ? PEER_MOVING : PEER_LOST;
	seen.ban = !cib->only ? BAN_NONE : cib->only == 1 + i ? BAN_PEER : BAN_US;
	seen.watchdog = setup->watchdog && mutant != MUTANT_OVERTAKEN;
	seen.majority = cib_claims_majority(world, i);
	seen.fenced = cib->fenced[!i] && (seen.state == PEER_BACK ||
						 (seen.state == PEER_DOWN && seen.ban != BAN_NONE));
	if (mutant == MUTANT_MAJORITY || mutant == MUTANT_NO_MAJORITY)
		seen.majority = mutant == MUTANT_MAJORITY;
	seen.quorate = cib_claims_quorum(world, i) &&
		       (!needs_token_round(&seen) || corosync_has_quorum(world, i));
	if (mutant == MUTANT_VERDICT)
		seen.quorate = true;
	if (mutant == MUTANT_LOST && seen.state == PEER_LOST)
		seen.state = PEER_DOWN;
	if (mutant == MUTANT_AGAINST_US && seen.ban == BAN_US)
		seen.ban = BAN_PEER;
	if (mutant == MUTANT_NO_PLACE && seen.ban == BAN_NONE)
		seen.ban = BAN_PEER;
	seen.coming = is_coming(world, i);
	seen.leaving = is_leaving(world, i);
	if (mutant == MUTANT_MIGRATION && seen.state == PEER_LOST)
		seen.coming = seen.leaving = false;
	if (mutant == MUTANT_NOT_FENCED)
		seen.fenced = true;
	return seen;
}

static void read_disks(struct world *world, int i, struct fence_answer *ret)
{
	const struct fence_course *course = &world->node[i].fence.course;
	bool peer_is_lost = world->cib.seen[!i] == SEEN_LOST;

	ret->gone = !world->node[i].up ||
		    fence_disks(replica_update(world, i, false), -1, &ret->disks) < 0;
	ret->failed = ret->gone;
	ret->disks.sole = !world->node[i].parted;
	ret->disks.asks_peer = setup->consumer;
	ret->disks.migrating = is_coming(world, i) || is_leaving(world, i);
	if (mutant == MUTANT_MIGRATION && peer_is_lost)
		ret->disks.migrating = false;
	if (mutant == MUTANT_SOLE && peer_is_lost)
		ret->disks.sole = true;
	if (mutant == MUTANT_PROMOTION && peer_is_lost)
		ret->disks.frozen = true;
	if (mutant == MUTANT_OLD_DISKS && course->fresh)
		ret->disks = course->facts.disks;
	if (mutant == MUTANT_DATA)
		ret->disks.data = DRBD_UPTODATE;
	if (mutant == MUTANT_CONNECTED && ret->disks.worst == DRBD_UPTODATE)
		ret->disks.worst = DRBD_DUNKNOWN;
}

static bool peer_answers(const struct world *world, int i)
{
	return mutant == MUTANT_ANSWER || (is_member(world, 0) && is_member(world, 1) &&
						  !world->node[!i].deaf && !world->pause);
}

/*
 * The rule of cib_change.h: a node that is cut off makes one change at most. The model allows
 * that change at any time, although it must really follow a token round before the cut.
 */
static bool begin_change(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (node->changed && mutant != MUTANT_CHANGES)
		return false;
	node->changed = !corosync_has_quorum(world, i);
	return true;
}

/* seal_constraint() is a second change, which a node that is cut off does not make. */
static int count_epochs(struct world *world, int i)
{
	return corosync_has_quorum(world, i) && mutant != MUTANT_EPOCH ? 2 : 1;
}

/*
 * The constraint, by the helper's verbs "place", "replace" and "remove". It changes nothing unless
 * the CIB claims quorum.
 */
static bool exclude_peer(struct world *world, int i)
{
	uint8_t only = cib_of(world, i)->only;
	bool replaces = world->node[i].fence.course.facts.cluster.ban == BAN_US;

	if (!cib_answers(world) || !cib_claims_quorum(world, i) || (only == 2 - i && !replaces))
		return false;
	world->node[i].placed = true;
	if (only == 1 + i)
		return true;
	if (!begin_change(world, i))
		return false;
	set_only(world, i, 1 + i, count_epochs(world, i));
	tell(i, "the handler on @ has the cluster promote @ alone");
	return true;
}

static bool readmit_peer(struct world *world, int i)
{
	uint8_t only = cib_of(world, i)->only;

	if (!cib_answers(world) || !cib_claims_quorum(world, i))
		return false;
	if (only != 1 + i)
		return !only;
	if (!begin_change(world, i))
		return false;
	set_only(world, i, 0, count_epochs(world, i));
	tell(i, "the constraint against ~ is removed");
	return true;
}

/* For any number of DRBD resources that the model lacks. */
static bool change_for_others(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (world->turned || node->ring != RING_SILENT || node->changed || !begin_change(world, i))
		return false;
	node->cib.epoch += mutant == MUTANT_CHANGES ? 3 : 1;
	return true;
}

/* fence_request() */
static enum replica_reply ask_ringd(struct world *world, int i, enum fence_step step)
{
	struct handler *handler = &world->node[i].fence;
	enum replica_request request =
		handler->course.facts.disks.unconfirmed ? REQUEST_YIELD : REQUEST_OUTDATE;

	return replica_ask(world, i, step == FENCE_LOCATE ? REQUEST_LOCATE : request);
}

/* Answers a question that does not change the CIB. */
static struct fence_answer answer_read(struct world *world, int i, enum fence_step step)
{
	bool late = world->node[i].fence.late;
	struct fence_answer answer = { .late = late, .over = late };

	if (step == FENCE_ASK_DISKS)
		read_disks(world, i, &answer);
	else if (step == FENCE_LOOK && !cib_answers(world))
		answer.failed = true;
	else if (step == FENCE_LOOK)
		answer.cluster = look(world, i);
	else if (step == FENCE_LOCATE || step == FENCE_OUTDATE)
		answer.reply = ask_ringd(world, i, step);
	else
		answer.yes = peer_answers(world, i);
	return answer;
}

/* Answers a question, and goes on to the next step that takes a while or changes something. */
static void ask(struct world *world, int i, struct fence_answer answer)
{
	struct fence_course *course = &world->node[i].fence.course;
	const char *why;
	enum fence_step step;

	while ((step = fence_course_next(course, &answer, &why)) < FENCE_ASK_PEER)
		answer = answer_read(world, i, step);
	if (why)
		tell(i, "the handler on @%s: %s", step == FENCE_REST ? " waits" : "", why);
}

bool rests_on(struct world *world, int i)
{
	struct world trial = *world;
	struct handler *handler = &trial.node[i].fence;
	struct fence_answer answer = { .late = handler->late, .over = handler->late };
	const char *why;
	enum fence_step step;

	while ((step = fence_course_next(&handler->course, &answer, &why)) <= FENCE_OUTDATE)
		answer = answer_read(&trial, i, step);
	return memcmp(trial.node, world->node, sizeof(trial.node)) == 0;
}

bool would_rest(struct world *world, int i)
{
	const struct fence_cluster seen = look(world, i);
	const struct fence_view view = { .peer = "peer",
		.quorate = seen.quorate,
		.stonith = seen.stonith,
		.state = seen.state,
		.ban = seen.ban,
		.fenced = seen.fenced };

	return fence_is_undecided(&view, peer_answers(world, i));
}

/* DRBD calls it after a resync. */
static bool run_unfence(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!node->unfence)
		return false;
	node->unfence = false;
	if (replica_is_in_sync(replica_update(world, i, false)))
		replica_ask(world, i, REQUEST_SYNCED);
	if (node->disk == DRBD_UPTODATE && node->pdsk == DRBD_UPTODATE && cib_answers(world) &&
		look(world, i).quorate) {
		bool asks = cib_of(world, i)->only == 1 + i && mutant != MUTANT_ROUND_REMOVE;

		readmit_peer(world, i);
		if (!asks || corosync_has_quorum(world, i))
			node->placed = false;
	}
	return true;
}

/* The mirror's monitor has the constraint removed that DRBD calls no unfence-peer for. */
static bool unfence_whole(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!is_member(world, i) || !node->placed || node->link != LINK_WHOLE || node->unfence)
		return false;
	node->unfence = true;
	return true;
}

static bool fail_unfence(struct world *world, int i)
{
	if (!world->node[i].unfence)
		return false;
	world->node[i].unfence = false;
	return true;
}

/* The handler has ended. */
static void end_handler(struct world *world, int i)
{
	struct node *node = &world->node[i];
	bool again = node->fence.again, promotes = node->fence.promotes;
	bool missed = node->fence.missed;
	int code = node->fence.course.verdict;
	bool goes_on = drbd_take_verdict(world, i, code);

	tell(i, "the handler on @ returns %d", code);
	memset(&node->fence, 0, sizeof(node->fence));
	if (promotes) {
		if (missed)
			node->tried = 0;
		promotion_goes_on(world, i, goes_on);
	}
	if (again && node->primary && !node->link && node->pdsk >= DRBD_DUNKNOWN)
		call_handler(world, i, false);
}

/* It is started at once, and reads the disks in that moment. */
void call_handler(struct world *world, int i, bool promotes)
{
	struct handler *handler = &world->node[i].fence;

	if (handler->runs) {
		handler->again = true;
		return;
	}
	handler->runs = true;
	handler->promotes = promotes;
	ask(world, i, (struct fence_answer){ 0 });
}

/* It looks again after a rest. */
static bool look_again(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!node->fence.runs || node->fence.course.step != FENCE_REST || rests_on(world, i))
		return false;
	ask(world, i, (struct fence_answer){ .late = node->fence.late, .over = node->fence.late });
	node->fence.missed |= node->fence.late;
	if (node->fence.promotes)
		node->tried |= TRIED_START;
	return true;
}

static bool place(struct world *world, int i, bool fails)
{
	struct fence_answer answer = { .failed = fails || !exclude_peer(world, i) };

	answer.cluster = look(world, i);
	ask(world, i, answer);
	return true;
}

/*
 * True if the constraint gets into this node's own configuration alone: the ring is silent, and
 * this node is the DC. If the peer is a member its answer is missing then.
 */
static bool is_alone(const struct world *world, int i)
{
	const struct node *node = &world->node[i];

	return node->ring == RING_SILENT && node->cib.seen[!i] != SEEN_MEMBER;
}

/* That this happens in the moment between a look and the placing is a fault of its own. */
static bool place_alone(struct world *world, int i)
{
	const struct handler *handler = &world->node[i].fence;

	return handler->runs && handler->course.step == FENCE_EXCLUDE && is_alone(world, i) &&
	       place(world, i, false);
}

static bool run_handler(struct world *world, int i)
{
	struct handler *handler = &world->node[i].fence;
	struct fence_answer answer = { 0 };

	if (!handler->runs)
		return false;
	switch ((enum fence_step)handler->course.step) {
	case FENCE_END:
		end_handler(world, i);
		return true;
	case FENCE_EXCLUDE:
		return (is_member(world, i) || world->node[i].ring) &&
		       place(world, i, is_alone(world, i));
	case FENCE_ASK_PEER: /* these may take a while */
	case FENCE_OUTDATE:
		answer = answer_read(world, i, handler->course.step);
		break;
	case FENCE_READMIT:
		answer.failed = !readmit_peer(world, i);
		break;
	default:
		return false;
	}
	ask(world, i, answer);
	return true;
}

/* The time that the handler has for the cluster is over. */
static bool end_patience(struct world *world, int i)
{
	struct handler *handler = &world->node[i].fence;

	if (!handler->runs || handler->late || handler->course.step != FENCE_REST)
		return false;
	handler->missed = !rests_on(world, i);
	handler->late = true;
	return !rests_on(world, i);
}

const struct event handler_events[] = {
	{ "fence-peer", NULL, look_again, .kind = HASTE, .retries = true },
	{ "fence-peer", NULL, run_handler, .kind = HASTE, .retries = true },
	{ "late", "the time is over that the fence-peer handler on @ has", end_patience,
		.kind = CLOCK, .retries = true },
	{ "place-alone",
		"@ has just lost the others, and nobody else gets the constraint that it places",
		place_alone, .kind = FAULT, .retries = true },
	{ "change-alone", "@ is cut off while it changes the CIB for other DRBD resources",
		change_for_others, .kind = FAULT, .retries = true },
	{ "unfence-peer", NULL, run_unfence, .kind = HASTE },
	{ "monitor", "the mirror's monitor on @ finds all well, and calls unfence-peer",
		unfence_whole, .kind = CLOCK },
	{ "unfence-fails",
		"the unfence-peer handler on @ cannot change the cluster's configuration",
		fail_unfence, .kind = FAULT },
	{ 0 },
};
