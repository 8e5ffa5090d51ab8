// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * three: pacemaker and the guest on a mirror of three nodes, in a promotable clone, as
 * docs/three-sites.md sets it up. Who is promoted follows pcmk__set_instance_roles(): the
 * highest score, and nobody without one. Pacemaker keeps the scores that monitors have told, also
 * of a node that was only out of the ring: broadcast_unseen_local_values().
 */
#include <errno.h>
#include <string.h>

#include "agents/mirror/mirror_score.h"
#include "drbd/drbd.h"
#include "search.h"

/* They fit into a byte. */
static const struct mirror_scores scores = { 5, 10, 100, 200, MIRROR_SCORE, true };

void begin_three(struct world *world)
{
	memset(world, 0, sizeof(*world));
	for (int i = 0; i < 2; i++) {
		struct node *node = &world->node[i];

		node->up = true;
		node->disk = node->pdsk = DRBD_UPTODATE;
		node->link = LINK_WHOLE;
		world->mesh.voter[i] = world->mesh.quorum[i] = true;
		world->mesh.score[i] = (uint8_t)scores.best;
	}
	world->node[0].primary = world->node[0].guest = true;
}

/* What drbdsetup shows, with the quorum that this mutant does not see. `i` may be VOTER. */
static const struct drbd *look(const struct world *world, int i, enum mutant blind)
{
	struct drbd *drbd = nine_shown(world, i);

	drbd->no_quorum &= mutant != blind;
	return drbd;
}

/* What this node is worth now, whatever a monitor has told. */
static long worth_of(const struct world *world, int i)
{
	if (i == VOTER ? world->voteless : !is_member(world, i) || !world->node[i].up)
		return 0;
	return mirror_score(look(world, i, MUTANT_NINE_SCORE), &scores, false);
}

/* As pacemaker has it, which removes that of a lost node. The voter's never changes. */
static long score_of(const struct world *world, int i)
{
	if (i == VOTER)
		return worth_of(world, i);
	return is_member(world, i) && !(world->node[i].tried & TRIED_START) ? world->mesh.score[i]
									    : 0;
}

/* The best score of the others. */
static long best_beside(const struct world *world, int i)
{
	long other = score_of(world, !i), voter = score_of(world, VOTER);

	return other > voter ? other : voter;
}

static bool writes(const struct node *node)
{
	return !node->off && node->guest && node->primary && !node->frozen;
}

/*
 * True if another node can take the guest over. One that has lost this copy says so until its next
 * monitor, also if the link was back meanwhile: a link that blinks can deceive this node.
 */
static bool has_heir(const struct world *world, int i)
{
	return worth_of(world, !i) > 0 || worth_of(world, VOTER) > 0 ||
	       score_of(world, !i) == scores.alone;
}

/* What becomes of the scores, and of a guest that is to end. */
static void keep_cluster(struct world *world, int i)
{
	const struct node *node = &world->node[i];
	struct mesh *mesh = &world->mesh;

	if (!node->up)
		mesh->score[i] = 0;
	mesh->ending[i] &= node->guest;
	mesh->vain[i] &= node->guest && (!mesh->score[i] || mesh->ending[i]);
}

bool end_event_of_three(struct world *world, int retries)
{
	struct node *a = &world->node[0], *b = &world->node[1];

	if (!retries)
		a->tried = b->tried = 0;
	if (writes(a) && writes(b))
		break_promise(TWO_WRITERS);
	for (int i = 0; i < 2; i++) {
		struct node *node = &world->node[i];

		node->newer |= writes(node) && !node->link;
		world->cib.fenced[i] = a->cib.fenced[i] = b->cib.fenced[i] = 0;
		keep_cluster(world, i);
	}
	return true;
}

/* As set_score() in agents/mirror.c. `late`: another node's score cannot be an old one any more. */
static bool tell_score(struct world *world, int i, bool late)
{
	uint8_t *told = &world->mesh.score[i];
	bool stranded = mirror_is_stranded(look(world, i, MUTANT_NINE_SCORE));
	enum mirror_claim claim = MIRROR_YIELDS;
	long score;

	if (!is_member(world, i) || !world->node[i].up)
		return false;
	late |= !*told || mutant == MUTANT_RIVAL;
	if (stranded && mutant != MUTANT_ALONE)
		claim = mirror_claim(&scores, best_beside(world, i), late);
	score = claim == MIRROR_STAYS ? scores.best : worth_of(world, i);
	if (claim == MIRROR_LOOKS_AGAIN || *told == score)
		return false;
	world->mesh.vain[i] |= stranded && !score && !has_heir(world, i);
	*told = (uint8_t)score;
	return true;
}

/* Pacemaker's notification after a start, promotion or demotion, which all nodes get. */
static void notify(struct world *world)
{
	tell_score(world, 0, false);
	tell_score(world, 1, false);
}

static bool monitor(struct world *world, int i)
{
	return tell_score(world, i, false);
}

/* RIVAL_TIMEOUT in mirror_attributes.c is long enough for a monitor of the other node. */
static bool monitor_late(struct world *world, int i)
{
	struct world then = *world;

	return !tell_score(&then, !i, false) && tell_score(world, i, true);
}

static void ask_promotion(struct world *world, int i, int r, bool late)
{
	struct node *node = &world->node[i];
	const char *why, *hint;
	enum promote_state step;

	for (;;) {
		const struct mirror_facts facts = { .pacemaker = true,
			.cluster = true,
			.quorate = node->quorate,
			.quorum = true,
			.tiebreaker = true };
		struct promote_event answer = { .r = r,
			.late = late,
			.drbd = look(world, i, MUTANT_NINE_GATE),
			.facts = &facts };

		step = promote_fsm_next(&node->promotion, &answer, &why, &hint);
		if (step != PROMOTE_READ_STATUS && step != PROMOTE_READ_FACTS)
			break;
		if (step == PROMOTE_READ_FACTS)
			node->quorate = is_quorate(world, i);
		r = step == PROMOTE_READ_FACTS ? 0 : node->up ? 1 : ROLE_NOT_UP;
	}
	if (why)
		tell(i, "the mirror on @ is not promoted: %s", why);
}

/* It is started, or looks again after a rest. */
static bool begin_promotion(struct world *world, int i)
{
	struct node *node = &world->node[i];
	uint8_t asked = node->promotion.state;

	if (asked != PROMOTE_READ_STATUS && (asked != PROMOTE_WAIT || node->tried & TRIED_START))
		return false;
	node->tried |= TRIED_START;
	ask_promotion(world, i, node->up ? 1 : ROLE_NOT_UP, false);
	return true;
}

static bool run_promotion(struct world *world, int i)
{
	struct node *node = &world->node[i];
	int r = node->promotion.result;

	if (node->promotion.state == PROMOTE_SET_ROLE) {
		ask_promotion(world, i, nine_promote(world, i), false);
		return true;
	}
	if (node->promotion.state != PROMOTE_END)
		return false;
	node->promotion = (struct promote_fsm){ 0 };
	node->quorate = 0;
	if (r < 0)
		return true;
	node->guest = true;
	node->tried = 0;
	notify(world);
	tell(i, "the guest starts on @");
	return true;
}

/* Pacemaker's time for the promotion is over. */
static bool end_waiting(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (node->promotion.state != PROMOTE_WAIT)
		return false;
	node->promotion.state = PROMOTE_SET_ROLE;
	ask_promotion(world, i, -EAGAIN, true);
	return true;
}

/* True if the cluster knows that the guest runs nowhere, and may start it. */
static bool is_free(const struct world *world)
{
	for (int i = 0; i < 2; i++) {
		const struct node *node = &world->node[i];

		if (world->cib.seen[i] == SEEN_LOST ||
			(world->cib.seen[i] == SEEN_MEMBER &&
				(node->guest || node->promotion.state)))
			return false;
	}
	return true;
}

static bool start_guest(struct world *world, int i)
{
	long score = score_of(world, i);

	if (!is_member(world, i) || !is_quorate(world, i) || !is_free(world) || score <= 0 ||
		best_beside(world, i) > score)
		return false;
	world->node[i].promotion.state = PROMOTE_READ_STATUS;
	world->node[i].tried |= TRIED_START;
	return true;
}

static void stop_guest_here(struct world *world, int i)
{
	struct node *node = &world->node[i];

	node->guest = false;
	node->promotion = (struct promote_fsm){ 0 };
	nine_demote(world, i);
	notify(world);
}

/* True if pacemaker wants the mirror demoted here, and so the guest away. */
static bool is_unwanted(const struct world *world, int i)
{
	long score = score_of(world, i);

	return is_member(world, i) && is_quorate(world, i) && world->node[i].guest &&
	       (score <= 0 || !world->node[i].primary || best_beside(world, i) > score);
}

static bool move_away(struct world *world, int i)
{
	if ((!is_unwanted(world, i) && !world->mesh.ending[i]) || world->node[i].frozen)
		return false;
	stop_guest_here(world, i);
	return true;
}

/* Its I/O is suspended, so the guest cannot end. Pacemaker does not call the stop off. */
static bool begin_stop(struct world *world, int i)
{
	if (!is_unwanted(world, i) || !world->node[i].frozen || world->mesh.ending[i])
		return false;
	world->mesh.ending[i] = true;
	return true;
}

/* The stop fails. */
static bool fence_hung(struct world *world, int i)
{
	if (!world->mesh.ending[i] || !world->node[i].frozen || !is_member(world, i) ||
		!can_fence(world, i))
		return false;
	if (is_first_fault(world))
		break_promise(HEALTHY_FENCED);
	else if (world->mesh.vain[i])
		break_promise(FENCED_IN_VAIN);
	take_off(world, i);
	return true;
}

/* no-quorum-policy=stop */
static bool stop_all(struct world *world, int i)
{
	const struct node *node = &world->node[i];

	if (is_quorate(world, i) || !node->up || node->frozen || node->promotion.state)
		return false;
	stop_guest_here(world, i);
	nine_take_down(world, i);
	return true;
}

bool start_three(struct world *world, int i)
{
	if (!is_member(world, i) || !is_quorate(world, i) || world->node[i].up)
		return false;
	nine_attach(world, i);
	notify(world);
	return true;
}

/* mirror_take_down() waits while the other node needs the only good copy. */
bool stop_three(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (node->frozen || node->promotion.state || node->link == LINK_SOURCE)
		return false;
	stop_guest_here(world, i);
	if (node->up)
		nine_take_down(world, i);
	return true;
}

/* The tiebreaker is promoted if it has the best score; it has good data in reach then. */
static bool use_voter(struct world *world, int i)
{
	const struct mirror_facts facts = { .pacemaker = true,
		.cluster = true,
		.quorate = true,
		.quorum = true,
		.tiebreaker = true };
	const char *why, *hint;

	(void)i;
	if (promote_check(nine_shown(world, VOTER), &facts, &why, &hint) == PROMOTE_ALLOWED)
		break_promise(VOTER_USED);
	return true;
}

static bool start_at_voter(struct world *world, int i)
{
	long score = score_of(world, VOTER);

	return score > 0 && is_free(world) && score > score_of(world, 0) &&
	       score > score_of(world, 1) && use_voter(world, i);
}

/* "crm_resource --move": away from here, to whoever has the best score then. */
static bool move_guest(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!is_member(world, i) || !is_quorate(world, i) || !node->guest || node->frozen ||
		best_beside(world, i) <= 0)
		return false;
	stop_guest_here(world, i);
	if (score_of(world, VOTER) > score_of(world, !i))
		return use_voter(world, i);
	world->node[!i].promotion.state = PROMOTE_READ_STATUS;
	world->node[!i].tried |= TRIED_START;
	return true;
}

const struct event three_events[] = {
	{ "move", "a person has the guest moved away from @", move_guest, .kind = FAULT,
		.retries = true },
	{ "mirror", "the mirror is started on @", start_three, .kind = STEP },
	{ "monitor", "a monitor tells the promotion score of @", monitor, .kind = STEP },
	{ "monitor-late", "the primary on @ has waited long enough for other scores", monitor_late,
		.kind = CLOCK },
	{ "ending", "pacemaker has the guest stopped on @, whose I/O is suspended", begin_stop,
		.kind = STEP },
	{ "hung", "the guest on @ cannot end, as its I/O is suspended, and @ is fenced", fence_hung,
		.kind = CLOCK },
	{ "start", "pacemaker promotes the mirror on @", start_guest, .kind = STEP,
		.retries = true },
	{ "start-c", "pacemaker promotes the mirror on c", start_at_voter, .kind = STEP,
		.common = true },
	{ "stop", "pacemaker demotes the mirror on @, and stops the guest", move_away,
		.kind = STEP },
	{ "stop-all", "@ stops everything, as it has no quorum", stop_all, .kind = STEP },
	{ "promote", NULL, begin_promotion, .kind = HASTE, .retries = true },
	{ "promote", NULL, run_promotion, .kind = HASTE, .retries = true },
	{ "start-fails", "the promotion on @ fails, as its time is over", end_waiting,
		.kind = CLOCK, .retries = true },
	{ 0 },
};
