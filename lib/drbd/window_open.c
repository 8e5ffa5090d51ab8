// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * window_open: opens and closes a live migration's window. It does each step for one mirror after
 * the other, in the time that it may take.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/state.h"
#include "mirror_promotion.h"
#include "ring/ring_ask.h"
#include "window.h"

/* Between two tries to become secondary, in ms. */
#define PAUSE 100

/* How long opening or closing one end may take for each resource, in ms, if there is so much time.
 */
#define END_MS 15000

/* How much longer than the source's deadline the target keeps its end open by itself, in ms. */
#define MARGIN_MS 15000

/*
 * If it is not known where the guest is: this end tries so long to become secondary before the
 * other end is asked to, and waits so long for the answer, in ms.
 */
#define CLOSE_HERE 2000
#define ASK_PEER   6000

#define WHY_MAX sizeof(((struct window_work *)0)->why)

static int fail(struct mirror *mirror, int error, const char *words)
{
	snprintf(mirror->why, sizeof(mirror->why), "%s", words);
	return error;
}

/* As mirror_look(). */
static int read_state(struct mirror *mirror, const struct deadline *deadline)
{
	if (deadline_left(deadline) == 0) /* a child would need time to be ended, too */
		return fail(mirror, -ETIMEDOUT, "there is no time left to read its state");
	return mirror_look(mirror, true, deadline);
}

/* Checks a mirror before the window opens, and notes what is to be restored. */
static int check_mirror(
	struct window *window, int i, struct mirror *mirror, const struct deadline *deadline)
{
	const char *fault = "it is not up";
	int r = read_state(mirror, deadline);

	if (r == 1) {
		const struct drbd_peer *peer = drbd_find_peer(&mirror->drbd, window->peer);

		r = mirror_read_policy(mirror, peer, deadline);
		fault = dual_primary_check(mirror, peer, window->target);
	}
	if (r < 0 || fault)
		return r < 0 ? r : fail(mirror, -EPERM, fault);
	if (!window->target)
		window->mirrors[i].protocol = mirror->protocol;
	window->mirrors[i].congestion = mirror->congestion;
	return 0;
}

/* Says what holds it open here. Returns -EBUSY. */
static int fail_held(struct mirror *mirror, enum dual_primary_busy hold)
{
	char opener[200];

	mirror_opener(mirror, opener, sizeof(opener));
	snprintf(mirror->why, sizeof(mirror->why), "it is primary here%s, and held open here by %s",
		hold == DUAL_PRIMARY_BUSY_BOTH ? " and on its peer" : " and does not see its peer",
		opener);
	return -EBUSY;
}

/* Tries until at most one end is primary. 1: so it is; 0: the mirror is not up; or -errno. */
static int end_two_primaries(
	const struct window *window, struct mirror *mirror, const struct deadline *deadline)
{
	enum dual_primary_busy hold = DUAL_PRIMARY_BUSY_VM;

	for (;;) {
		int r = read_state(mirror, deadline);

		if (r == 1 && mirror->drbd.role == DRBD_PRIMARY)
			r = mirror_secondary(mirror, deadline) ?: 1;
		if (hold != DUAL_PRIMARY_BUSY_VM && r == -ETIMEDOUT && deadline_left(deadline) == 0)
			return fail_held(mirror, hold); /* in the middle of another try */
		if (r != -EBUSY)
			return r;
		hold = dual_primary_judge_busy(&mirror->drbd,
			drbd_find_peer(&mirror->drbd, window->peer), window->target, window->here);
		if (hold == DUAL_PRIMARY_BUSY_VM)
			return 1;
		if (hold == DUAL_PRIMARY_BUSY_UNKNOWN || deadline_left(deadline) == 0)
			return fail_held(mirror, hold);
		deadline_pause(deadline, PAUSE);
	}
}

/*
 * Ends two primaries, and restores the options of the connection. A new one takes them as
 * configured; but DRBD 9 keeps those of one that is StandAlone, and compares both ends' when it
 * connects again.
 */
static int close_mirror(
	const struct window *window, int i, struct mirror *mirror, const struct deadline *deadline)
{
	int r = end_two_primaries(window, mirror, deadline);
	const struct drbd_peer *peer = r == 1 ? drbd_find_peer(&mirror->drbd, window->peer) : NULL;

	if (!peer || (peer->connection == DRBD_STANDALONE && !mirror_is_9(mirror)))
		return r < 0 ? r : 0;
	return mirror_set_net(mirror, peer, window->mirrors[i].protocol,
		window->mirrors[i].congestion, false, deadline);
}

/*
 * A step for one mirror; what the check has found is kept for the steps after it. Of several peers
 * only the window's takes part: the connections with the others stay as they are.
 */
static int do_mirror(struct window_work *work, struct window *window, enum dual_primary_state step,
	int i, struct mirror *mirror, const struct deadline *deadline)
{
	const struct mirror_wish wish = { .two_wanted = true, .connected = true };
	const char *hint;

	if (step == DUAL_PRIMARY_ALLOW)
		return mirror_set_net(mirror, drbd_find_peer(&mirror->drbd, window->peer), 'C', 'b',
			true, deadline);
	if (step == DUAL_PRIMARY_PROMOTE)
		return mirror_become_primary(mirror, &wish, deadline, &hint);
	*mirror = (struct mirror){ .resource = window->mirrors[i].resource,
		.config = window->config,
		.guard = work->guard };
	return step == DUAL_PRIMARY_CHECK ? check_mirror(window, i, mirror, deadline)
					  : close_mirror(window, i, mirror, deadline);
}

/* Stops at the first mirror that fails, except that each is closed that can be. */
static int do_mirrors(struct window_work *work, struct window *window, enum dual_primary_state step,
	struct mirror mirrors[], const struct deadline *deadline, char *why)
{
	int r = 0;

	for (int i = 0; i < window->count && (r == 0 || step == DUAL_PRIMARY_CLOSE_LOCAL); i++) {
		int one = do_mirror(work, window, step, i, &mirrors[i], deadline);

		if (one < 0)
			snprintf(why, WHY_MAX, "DRBD resource '%.60s': %.250s", mirrors[i].resource,
				mirrors[i].why);
		r = one < 0 ? one : r;
	}
	return r == 0 && step == DUAL_PRIMARY_CLOSE_LOCAL ? window_forget(window) : r;
}

/* Has ringd open the peer's end and keep it open for `ms`, or close it if `ms` is 0. */
static int ask_peer(
	const struct window *window, long ms, const struct deadline *deadline, char *why)
{
	char question[256 + WINDOW_TEXT_MAX];
	int used =
		snprintf(question, 256, "%s %ld %s ", ms > 0 ? "open" : "close", ms, window->peer);
	int r = window_format(window, question + used); /* it is in the journal: it fits */
	auto_free char *answer =
		r < 0 ? NULL : ring_ask("window", question, deadline, why, WHY_MAX);

	return answer || r < 0 ? r : -errno;
}

/* As window_load(). For who releases a window the source's line will do. */
static int load_old(struct window_work *work)
{
	int r = window_load(&work->old, work->window.instance, &work->left);

	if (work->fsm.job == DUAL_PRIMARY_JOB_RELEASE &&
		((r < 0 && r != -EBUSY) || !work->old.target))
		work->old = work->window;
	work->old.here = work->window.here;
	if (r < 0)
		snprintf(work->why, WHY_MAX,
			"the record '" STATE_DIR "/" WINDOW_PREFIX
			"%.100s' cannot be used: %s (remove it; but only if the guest's DRBD resources have the correct roles)",
			work->window.instance, strerror(-r));
	return r;
}

static int carry_out(struct window_work *work, enum dual_primary_state step,
	struct mirror mirrors[], const struct deadline *deadline, char *why)
{
	struct window *window = work->fsm.recovering ? &work->old : &work->window;
	long ms = work->ms ?: (long)(deadline->end - deadline_now());
	int r;

	switch (step) {
	case DUAL_PRIMARY_LOAD_JOURNAL:
		return load_old(work);
	case DUAL_PRIMARY_SAVE_JOURNAL:
		r = window_save(window, ms);
		if (r < 0)
			snprintf(why, WHY_MAX, "the dual-primary journal cannot be written: %s",
				strerror(-r));
		return r;
	case DUAL_PRIMARY_EXPIRE_JOURNAL:
		return window_save(window, 0);
	case DUAL_PRIMARY_OPEN_PEER:
		return ask_peer(window, ms + MARGIN_MS, deadline, why);
	case DUAL_PRIMARY_CLOSE_PEER:
		return ask_peer(window, 0, deadline, why);
	default:
		return do_mirrors(work, window, step, mirrors, deadline, why);
	}
}

/* What a step may take. Cleaning up has the reserve. */
static struct deadline time_for(const struct dual_primary_fsm *fsm, long end_ms,
	enum dual_primary_state step, const struct deadline *opening,
	const struct deadline *deadline)
{
	struct deadline reserve = deadline_reserve(deadline);

	if (step == DUAL_PRIMARY_OPEN_PEER)
		return deadline_slice(deadline, end_ms);
	if (fsm->recovering && fsm->close_peer)
		return deadline_slice(
			opening, step == DUAL_PRIMARY_CLOSE_LOCAL ? CLOSE_HERE : ASK_PEER);
	if (fsm->recovering || step < DUAL_PRIMARY_OPEN_PEER)
		return *opening;
	return step == DUAL_PRIMARY_CLOSE_LOCAL && fsm->result < 0
		       ? reserve
		       : deadline_slice(&reserve, end_ms);
}

int window_run(struct window_work *work, const struct deadline *deadline)
{
	struct dual_primary_fsm *fsm = &work->fsm;
	auto_free struct mirror *mirrors = calloc(WINDOW_MIRRORS, sizeof(*mirrors));
	struct dual_primary_event event = { .gone = work->gone };
	long end_ms = (long)END_MS * (work->window.count > 1 ? work->window.count : 1);
	struct deadline opening = *deadline;
	const char *why;

	if (fsm->job == DUAL_PRIMARY_JOB_MIGRATE)
		opening = deadline_slice(deadline, end_ms);
	while (mirrors) {
		enum dual_primary_state step = dual_primary_fsm_next(fsm, &event, &why);
		struct deadline slice = time_for(fsm, end_ms, step, &opening, deadline);
		/* Of this end the first failure is told. */
		char *words = step == DUAL_PRIMARY_CLOSE_PEER || fsm->result < 0 ? work->there
										 : work->why;

		if (why)
			snprintf(work->why, WHY_MAX, "%s", why);
		if (step == DUAL_PRIMARY_MIGRATE || step == DUAL_PRIMARY_END)
			return fsm->result;
		words[0] = '\0';
		event.r = carry_out(work, step, mirrors, &slice, words);
		event.target = work->old.target;
	}
	return -ENOMEM;
}

int window_settle(struct window_work *work, const char *instance, const struct deadline *deadline)
{
	snprintf(work->window.instance, sizeof(work->window.instance), "%s", instance);
	return window_run(work, deadline);
}

void mirror_watch_begin(struct mirror_watch *ret, const char *names)
{
	*ret = (struct mirror_watch){ 0 };
	for (names += strspn(names, " "); *names && ret->count < WINDOW_MIRRORS;
		names += strspn(names, " ")) {
		size_t length = strcspn(names, " ");
		char *name = ret->names[ret->count];

		snprintf(name, DRBD_NAME_MAX, "%.*s", (int)length, names);
		ret->mirrors[ret->count++].resource = name;
		names += length;
	}
}

const char *mirror_watch_look(struct mirror_watch *watch, const struct deadline *deadline)
{
	for (int i = 0; i < watch->count; i++) {
		const struct drbd *drbd = &watch->mirrors[i].drbd;

		if (mirror_look(&watch->mirrors[i], false, deadline) == 1 &&
			(drbd->suspended || mirror_has_lost_end(drbd)))
			return watch->names[i];
	}
	return NULL;
}
