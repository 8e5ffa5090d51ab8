// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * moves: live moves. The processes at both ends of a window follow its course (window.h);
 * their steps are done here as window_open.c does them, and ringd takes the source's words to the
 * target. How pacemaker goes on after migrate_to is after its scheduler's rules: migrate_from and a
 * stop on the source, or after a failure a stop on both nodes and a start.
 */
#include <errno.h>
#include <stddef.h>
#include <string.h>

#include "world.h"

static bool both_in_ring(const struct world *world)
{
	return is_member(world, 0) && is_member(world, 1);
}

static void begin_work(struct node *node, enum window_job job)
{
	node->works = true;
	node->window = (struct window_course){ .job = (uint8_t)job };
}

static bool order_move(struct world *world, int i)
{
	struct node *node = &world->node[i], *target = &world->node[!i];

	if (!setup->moves || !both_in_ring(world) || !node->guest || node->frozen ||
		world->moving || world->stops || node->works)
		return false;
	if (target->promotion.asked && !target->promotion.wish.two_wanted)
		return false; /* Pacemaker waits for the start that it has ordered there */
	world->moving = (uint8_t)(1 + i);
	begin_work(node, WINDOW_MOVE);
	return true;
}

void settle_window(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (node->journal)
		begin_work(node, WINDOW_SETTLE);
}

/* As window_load(). */
static int load_journal(const struct node *node, struct window_answer *answer)
{
	answer->target = node->journal == JOURNAL_TARGET || node->window.job == WINDOW_RELEASE;
	if (!node->journal)
		return -ENOENT;
	return node->fresh ? -EBUSY : 0;
}

static int check_mirror(const struct world *world, int i)
{
	const struct node *node = &world->node[i];
	bool target = node->window.job == WINDOW_RECEIVE;
	static struct mirror mirror = { .protocol = 'C' };
	const char *fault;

	mirror.two_primaries = node->two;
	mirror.drbd = *drbd_shown(world, i);
	if (mutant == MUTANT_WINDOW_DATA)
		mirror.drbd.disk = mirror.drbd.peer[0].disk = DRBD_UPTODATE;
	if (mutant == MUTANT_WINDOW_LINK) {
		mirror.drbd.peer[0].connection = DRBD_CONNECTED;
		mirror.drbd.suspended = false;
	}
	fault = node->up ? window_fault(&mirror, &mirror.drbd.peer[0], target) : "it is not up";
	if (fault)
		tell(i, "@ opens no window: %s", fault);
	return fault ? -EPERM : 0;
}

static int allow_two(struct world *world, int i, bool two)
{
	struct node *node = &world->node[i], *other = &world->node[!i];

	if (!node->up || node->alone)
		return two ? -EIO : 0; /* there is no connection that has options */
	if (!two && node->link && node->primary && other->primary)
		return -EBUSY; /* _check_net_options() */
	node->two = two;
	if (node->link && drbd_reaches_peer(world, i))
		other->two = two; /* P_PROTOCOL_UPDATE */
	return 0;
}

/* As close_mirror(). 1: it waits. */
static int close_end(struct world *world, int i)
{
	struct node *node = &world->node[i];
	bool target = node->journal == JOURNAL_TARGET || node->window.job == WINDOW_RELEASE;
	int r;

	if (node->fence.promotes)
		return 1; /* DRBD is locked */
	if (node->guest || node->holds) {
		const struct drbd *drbd = drbd_shown(world, i);
		bool here = node->guest &&
			    (node->window.job == WINDOW_SETTLE || node->window.job == WINDOW_MOVE);
		enum window_hold hold = mutant == MUTANT_WINDOW_HOLD
						? WINDOW_HOLD_FINE
						: window_hold(drbd, &drbd->peer[0], target, here);

		if (hold != WINDOW_HOLD_FINE)
			return hold == WINDOW_HOLD_BOTH ? 1 : -EBUSY;
	} else {
		node->primary = false;
	}
	r = allow_two(world, i, false);
	if (r == 0)
		node->journal = node->fresh = 0;
	return r;
}

static void end_work(struct world *world, int i);

/* Goes on with the course after the answer `r`. */
static void go_on(struct world *world, int i, int r)
{
	struct node *node = &world->node[i];
	struct window_answer answer = { .r = r, .gone = node->gone };
	const char *why;
	enum window_step step = window_course_next(&node->window, &answer, &why);

	while (step == WINDOW_LOAD || step == WINDOW_CHECK) {
		answer.r =
			step == WINDOW_LOAD ? load_journal(node, &answer) : check_mirror(world, i);
		step = window_course_next(&node->window, &answer, &why);
	}
	if (why)
		tell(i, "@: %s", why);
	if (step == WINDOW_END)
		end_work(world, i);
}

void window_goes_on(struct world *world, int i, int r)
{
	if (world->node[i].works && world->node[i].window.asked == WINDOW_PROMOTE)
		go_on(world, i, r < 0 ? r : 0);
}

/* True if the source waits for what the target does. */
static bool is_awaited(const struct world *world, int i)
{
	const struct node *source = &world->node[!i];

	return source->works && (source->window.asked == WINDOW_ASK_OPEN ||
					source->window.asked == WINDOW_ASK_CLOSE);
}

/* A process has ended its work at a window. */
static void end_work(struct world *world, int i)
{
	struct node *node = &world->node[i];
	enum window_job job = node->window.job;
	int r = node->window.result;
	bool gone = node->gone;

	node->works = node->gone = 0;
	memset(&node->window, 0, sizeof(node->window));
	if (job == WINDOW_MOVE && world->moving != 1 + i) {
		node->fresh =
			false; /* Pacemaker considers this node fenced, and ignores the result */
	} else if (job == WINDOW_MOVE) {
		node->fresh = false;
		world->moving = 0;
		world->stops = gone ? (uint8_t)(1 << i) : 3;
		if (gone)
			settle_window(world, !i); /* migrate_from */
		tell(i, gone ? "the guest has left @" : "the live move from @ has failed");
	} else if (job == WINDOW_SWEEP) {
		node->tried |= r < 0 ? TRIED_SWEEP : 0;
	} else if (job != WINDOW_SETTLE && is_awaited(world, i) && both_in_ring(world)) {
		go_on(world, !i, r < 0 ? r : 0);
	}
}

/* ringd starts the helper `window` on the other node. */
static bool ask_target(struct world *world, int i, bool opens)
{
	struct node *target = &world->node[!i];

	if (!both_in_ring(world)) {
		go_on(world, i, -EHOSTUNREACH);
		return true;
	}
	if (target->works)
		return false; /* the lock "windows", or the answer is awaited */
	begin_work(target, opens ? WINDOW_RECEIVE : WINDOW_RELEASE);
	return true;
}

static bool run_window(struct world *world, int i)
{
	struct node *node = &world->node[i];
	int r = 0;

	if (!node->works)
		return false;
	switch ((enum window_step)node->window.asked) {
	case WINDOW_SAVE:
		node->journal = node->window.job == WINDOW_MOVE ? JOURNAL_SOURCE : JOURNAL_TARGET;
		node->fresh = true;
		break;
	case WINDOW_ALLOW:
		r = allow_two(world, i, true);
		break;
	case WINDOW_PROMOTE:
		if (node->promotion.asked)
			return false;
		node->promotion = (struct promotion_course){
			.wish = { .two_wanted = true, .connected = true }, .asked = PROMOTION_LOOK
		};
		return true;
	case WINDOW_ASK_OPEN:
	case WINDOW_ASK_CLOSE:
		return ask_target(world, i, node->window.asked == WINDOW_ASK_OPEN);
	case WINDOW_CLOSE:
		r = close_end(world, i);
		if (r == 1)
			return false;
		break;
	case WINDOW_EXPIRE:
		node->fresh = false;
		break;
	case WINDOW_MIGRATE:
		return false;
	default:
		break;
	}
	go_on(world, i, r);
	return true;
}

/* The time for a step at a window is over, while it waits for something. */
static bool end_window_step(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!node->works ||
		(node->window.asked != WINDOW_CLOSE && node->window.asked != WINDOW_ASK_OPEN &&
			node->window.asked != WINDOW_ASK_CLOSE))
		return false;
	go_on(world, i, node->window.asked == WINDOW_CLOSE ? -EBUSY : -ETIMEDOUT);
	return true;
}

static bool is_migrating(const struct node *node)
{
	return node->works && node->window.asked == WINDOW_MIGRATE;
}

static bool arrive(struct world *world, int i)
{
	struct node *source = &world->node[i], *target = &world->node[!i];

	if (!is_migrating(source) || !target->primary || world->line || source->frozen ||
		!source->link || !source->guest || is_stalled(world, !i))
		return false;
	if (target->disk != DRBD_UPTODATE)
		break_promise(MOVED_TO_OLD);
	source->guest = false;
	target->guest = source->gone = true;
	go_on(world, i, 0);
	return true;
}

/* mirror_watch.c: a mirror that loses its peer aborts the migration, as does a lost target. */
static bool abort_move(struct world *world, int i)
{
	struct node *source = &world->node[i];

	if (!is_migrating(source) || (source->link && world->node[!i].primary && !world->line))
		return false;
	world->node[!i].holds = world->node[!i].primary;
	go_on(world, i, -EIO);
	return true;
}

static bool let_go(struct world *world, int i)
{
	if (!world->node[i].holds)
		return false;
	world->node[i].holds = false;
	return true;
}

static bool kill_move(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!node->works || node->window.job != WINDOW_MOVE)
		return false;
	node->works = node->fresh = false;
	memset(&node->window, 0, sizeof(node->window));
	abort_migration(world, i);
	return true;
}

/* Pacemaker recovers a guest whose live move has failed. */
static bool stop_first(struct world *world, int i)
{
	struct node *node = &world->node[i];
	bool hangs = (node->guest && node->frozen) || node->holds || node->fence.promotes;

	if (!(world->stops >> i & 1) || (hangs && is_member(world, i)))
		return false;
	if (!is_member(world, i) && world->cib.seen[i] != SEEN_DOWN)
		return false;
	if (is_member(world, i))
		stop_guest(world, i);
	world->stops &= (uint8_t) ~(1 << i);
	return true;
}

static bool expire(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!node->fresh || node->journal != JOURNAL_TARGET)
		return false;
	node->fresh = false;
	return true;
}

/* ringd closes a window whose time is over. */
static bool sweep(struct world *world, int i)
{
	struct node *node = &world->node[i];

	if (!node->journal || node->fresh || node->works || node->tried & TRIED_SWEEP || node->off)
		return false;
	begin_work(node, WINDOW_SWEEP);
	return true;
}

const struct event move_events[] = {
	{ "live-move", "a person has the guest moved live from @ to ~", order_move, .kind = FAULT },
	{ "window", NULL, run_window, .kind = HASTE },
	{ "arrive", "the guest arrives at ~", arrive, .kind = CLOCK },
	{ "abort", "the live move from @ is aborted", abort_move, .kind = STEP },
	{ "let-go", "libvirt on @ ends what is left of the guest that did not arrive", let_go,
		.kind = STEP },
	{ "window-late", "@ has waited long enough to open or close the window", end_window_step,
		.kind = CLOCK },
	{ "kill", "the agent that moves the guest from @ is killed", kill_move, .kind = FAULT },
	{ "stop-first", "pacemaker has the guest stopped on @", stop_first, .kind = STEP,
		.remote = true },
	{ "expire", "the time of the window on @ is over", expire, .kind = CLOCK },
	{ "sweep", "ringd on @ closes the window", sweep, .kind = STEP },
	{ 0 },
};
