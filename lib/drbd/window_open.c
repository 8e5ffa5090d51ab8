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
#include "mirror_gate.h"
#include "ring/ring_ask.h"
#include "window.h"

/* Between two tries to become secondary, in ms. */
#define PAUSE 100

/* How long opening or closing one end may take for a source, in ms, if there is so much time. */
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
		fault = window_fault(mirror, peer, window->target);
	}
	if (r < 0 || fault)
		return r < 0 ? r : fail(mirror, -EPERM, fault);
	if (!window->target)
		window->mirrors[i].protocol = mirror->protocol;
	window->mirrors[i].congestion = mirror->congestion;
	return 0;
}

/* Says what holds it open here. Returns -EBUSY. */
static int fail_held(struct mirror *mirror, enum window_hold hold)
{
	char opener[200];

	mirror_opener(mirror, opener, sizeof(opener));
	snprintf(mirror->why, sizeof(mirror->why), "it is primary here%s, and held open here by %s",
		hold == WINDOW_HOLD_BOTH ? " and on its peer" : " and does not see its peer",
		opener);
	return -EBUSY;
}

/* Tries until at most one end is primary. 1: so it is; 0: the mirror is not up; or -errno. */
static int end_two_primaries(
	const struct window *window, struct mirror *mirror, const struct deadline *deadline)
{
	enum window_hold hold = WINDOW_HOLD_FINE;

	for (;;) {
		int r = read_state(mirror, deadline);

		if (r == 1 && mirror->drbd.role == DRBD_PRIMARY)
			r = mirror_secondary(mirror, deadline) ?: 1;
		if (hold != WINDOW_HOLD_FINE && r == -ETIMEDOUT && deadline_left(deadline) == 0)
			return fail_held(mirror, hold); /* in the middle of another try */
		if (r != -EBUSY)
			return r;
		hold = window_hold(&mirror->drbd, drbd_find_peer(&mirror->drbd, window->peer),
			window->target, window->here);
		if (hold == WINDOW_HOLD_FINE)
			return 1;
		if (hold == WINDOW_HOLD_UNKNOWN || deadline_left(deadline) == 0)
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
static int do_mirror(struct window_work *work, struct window *window, enum window_step step, int i,
	struct mirror *mirror, const struct deadline *deadline)
{
	const struct mirror_wish wish = { .two_wanted = true, .connected = true };
	const char *hint;

	if (step == WINDOW_ALLOW)
		return mirror_set_net(mirror, drbd_find_peer(&mirror->drbd, window->peer), 'C', 'b',
			true, deadline);
	if (step == WINDOW_PROMOTE)
		return mirror_become_primary(mirror, &wish, deadline, &hint);
	*mirror = (struct mirror){ .resource = window->mirrors[i].resource,
		.config = window->config,
		.guard = work->guard };
	return step == WINDOW_CHECK ? check_mirror(window, i, mirror, deadline)
				    : close_mirror(window, i, mirror, deadline);
}

/* Stops at the first mirror that fails, except that each is closed that can be. */
static int do_mirrors(struct window_work *work, struct window *window, enum window_step step,
	struct mirror mirrors[], const struct deadline *deadline, char *why)
{
	int r = 0;

	for (int i = 0; i < window->count && (r == 0 || step == WINDOW_CLOSE); i++) {
		int one = do_mirror(work, window, step, i, &mirrors[i], deadline);

		if (one < 0)
			snprintf(why, WHY_MAX, "mirror '%.60s': %.250s", mirrors[i].resource,
				mirrors[i].why);
		r = one < 0 ? one : r;
	}
	return r == 0 && step == WINDOW_CLOSE ? window_forget(window) : r;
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

	if (work->course.job == WINDOW_RELEASE && ((r < 0 && r != -EBUSY) || !work->old.target))
		work->old = work->window;
	work->old.here = work->window.here;
	if (r < 0)
		snprintf(work->why, WHY_MAX,
			"the record '" STATE_DIR "/" WINDOW_PREFIX
			"%.100s' cannot be used: %s (remove it; but only if the guest's mirrors are as they should be)",
			work->window.instance, strerror(-r));
	return r;
}

static int carry_out(struct window_work *work, enum window_step step, struct mirror mirrors[],
	const struct deadline *deadline, char *why)
{
	struct window *window = work->course.old ? &work->old : &work->window;
	long ms = work->ms ?: (long)(deadline->end - deadline_now());
	int r;

	switch (step) {
	case WINDOW_LOAD:
		return load_old(work);
	case WINDOW_SAVE:
		r = window_save(window, ms);
		if (r < 0)
			snprintf(why, WHY_MAX, "the window's journal cannot be written: %s",
				strerror(-r));
		return r;
	case WINDOW_EXPIRE:
		return window_save(window, 0);
	case WINDOW_ASK_OPEN:
		return ask_peer(window, ms + MARGIN_MS, deadline, why);
	case WINDOW_ASK_CLOSE:
		return ask_peer(window, 0, deadline, why);
	default:
		return do_mirrors(work, window, step, mirrors, deadline, why);
	}
}

/* What a step may take. Cleaning up has the reserve. */
static struct deadline time_for(const struct window_course *course, enum window_step step,
	const struct deadline *opening, const struct deadline *deadline)
{
	struct deadline reserve = deadline_reserve(deadline);

	if (step == WINDOW_ASK_OPEN)
		return deadline_slice(deadline, END_MS);
	if (course->old && course->there)
		return deadline_slice(opening, step == WINDOW_CLOSE ? CLOSE_HERE : ASK_PEER);
	if (course->old || step < WINDOW_ASK_OPEN)
		return *opening;
	return step == WINDOW_CLOSE && course->result < 0 ? reserve
							  : deadline_slice(&reserve, END_MS);
}

int window_run(struct window_work *work, const struct deadline *deadline)
{
	struct window_course *course = &work->course;
	auto_free struct mirror *mirrors = calloc(WINDOW_MIRRORS, sizeof(*mirrors));
	struct window_answer answer = { .gone = work->gone };
	struct deadline opening = *deadline;
	const char *why;

	if (course->job == WINDOW_MOVE)
		opening = deadline_slice(deadline, END_MS);
	while (mirrors) {
		enum window_step step = window_course_next(course, &answer, &why);
		struct deadline slice = time_for(course, step, &opening, deadline);
		/* Of this end the first failure is told. */
		char *words =
			step == WINDOW_ASK_CLOSE || course->result < 0 ? work->there : work->why;

		if (why)
			snprintf(work->why, WHY_MAX, "%s", why);
		if (step == WINDOW_MIGRATE || step == WINDOW_END)
			return course->result;
		words[0] = '\0';
		answer.r = carry_out(work, step, mirrors, &slice, words);
		answer.target = work->old.target;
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
