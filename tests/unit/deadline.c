// SPDX-License-Identifier: GPL-2.0-or-later
/* deadline: the arithmetic of the reserve, and waits that end in time whatever happens. */
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "fake_clock.h"
#include "tap.h"

/* A machine that is busy may be this late, in ms. */
#define LATE 20000

static volatile sig_atomic_t alarms;

static void count_alarm(int signal)
{
	(void)signal;
	alarms++;
}

static void reserves(void)
{
	static const struct {
		long timeout, reserve;
		const char *what;
	} rows[] = {
		{ 60000, 12000, "a fifth of a minute" },
		{ 10000, 2000, "a fifth of ten seconds" },
		{ 9000, 2000, "at least two seconds" },
		{ 4001, 2000, "two seconds of four" },
		{ 4000, 2000, "half of four seconds" },
		{ 3000, 1500, "at most half" },
		{ 1000, 500, "at most half of a second" },
		{ 1, 0, "nothing of a millisecond" },
		{ 0, 0, "nothing of nothing" },
		{ 75000, 15000, "a fifth of 75 seconds" },
		{ 75005, 15000, "at most fifteen seconds" },
		{ 86400000, 15000, "fifteen seconds of a day" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct deadline deadline = fake_clock_action(rows[i].timeout);

		same(deadline.end - deadline.work, rows[i].reserve, rows[i].what);
		same(deadline.end - deadline_now(), rows[i].timeout,
			"... and the end is the timeout from now");
	}
}

static void left(void)
{
	struct deadline deadline = fake_clock_action(60000), far = deadline_in(1LL << 40);

	same(deadline_left(&far), INT_MAX, "a deadline that is far away has what poll(2) can wait");
	far = deadline_start(LONG_MAX);
	same(far.end - deadline_now(), 1000000000, "a timeout is eleven days at most");
	fake_clock_elapsed = 47999;
	same(deadline_left(&deadline), 1, "what is left is the time until the end of work");
	fake_clock_elapsed = 48005;
	same(deadline_left(&deadline), 0, "a deadline that is over has nothing left");
}

static void slices(void)
{
	struct deadline whole = fake_clock_action(60000);
	struct deadline slice = deadline_slice(&whole, 1000);

	same(deadline_left(&slice), 1000, "a slice ends its work sooner");
	same(slice.end, whole.end, "... and has the same end");
	same(deadline_slice(&whole, 100000).work, whole.work, "a longer slice is the whole");
	same(deadline_left(deadline_within(&whole, -1)), 0, "a slice of less than nothing is over");
	same(deadline_left(deadline_within_part(&whole, 2)), 24000, "half of the time");
	fake_clock_elapsed = 18000;
	same(deadline_left(deadline_within_part(&whole, 3)), 10000, "a third of the rest");
	deadline_pause(&whole, 500);
	same(fake_clock_elapsed, 18500, "a pause takes its time");
	deadline_pause(&whole, 100000);
	same(fake_clock_elapsed, 48000, "... but none of the reserve");
}

/* The time that is left for cleaning up. */
static int cleanup_left(struct deadline deadline)
{
	struct deadline cleaning = deadline_reserve(&deadline);

	return deadline_left(&cleaning);
}

static void reserve(void)
{
	static const long rows[][2] = { { 1, 1 }, { 5000, 4500 }, { 15000, 13500 },
		{ 90000, 88500 }, { 86400000, 86398500 } };
	struct deadline deadline;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		same(cleanup_left(fake_clock_action(rows[i][0])), rows[i][1],
			"cleaning up ends a tenth of the timeout early, 1.5 s at most");
	deadline = fake_clock_action(8000);
	same(deadline_reserve(&deadline).end, deadline.end, "... and the end stays");
	same(cleanup_left(deadline_slice(&deadline, 100)), 7200, "a slice has the same reserve");
	fake_clock_elapsed = 7000;
	same(cleanup_left(deadline), 200, "cleaning up that begins later ends at the same instant");
	same(cleanup_left(deadline_in(10000)), 9500, "without a reserve a twentieth is kept");
	same(cleanup_left(deadline_in(60000)), 59250, "... of 15 s at most");
	same(cleanup_left(deadline_in(-5)), 0, "after the end there is no reserve");
}

/* How long a poll of `fd` takes and what it returns, with `ms` to wait. */
static long long poll_for(int fd, long ms, int *ret)
{
	struct deadline deadline = deadline_start(120000);
	struct deadline slice = deadline_slice(&deadline, ms);
	struct pollfd polled = { .fd = fd, .events = POLLIN };
	long long begin = deadline_now();

	*ret = deadline_poll(&slice, &polled, 1);
	return deadline_now() - begin;
}

static void polls(void)
{
	int ends[2], r;
	long long took;

	if (pipe(ends) < 0)
		ok(false, "the test needs a pipe");
	took = poll_for(ends[0], 200, &r);
	same(r, -ETIMEDOUT, "a pipe that says nothing is too late");
	same(took, 200, "... at the deadline");
	took = poll_for(ends[0], 0, &r);
	same(r, -ETIMEDOUT, "without time it is too late at once");
	same(took, 0, "... without a wait");
	ok(write(ends[1], "x", 1) == 1, "a byte is written");
	took = poll_for(ends[0], 60000, &r);
	same(r, 1, "then the pipe is ready");
	same(took, 0, "... without a wait");
	took = poll_for(ends[0], -5, &r);
	same(r, 1, "what is ready is seen even when it is late");
	close(ends[1]);
	close(ends[0]);
	same(deadline_poll(&(struct deadline){ 0 }, NULL, 4), -EFAULT,
		"poll's own error is passed on");
	took = poll_for(-1, 100, &r);
	ok(r == -ETIMEDOUT && took == 100, "no descriptor: a pause");
}

/* On the real clock. */
static void signals(void)
{
	const struct itimerval often = { { 0, 10000 }, { 0, 10000 } }, never = { 0 };
	struct sigaction action = { .sa_handler = count_alarm };
	int ends[2], r;
	long long took;

	if (pipe(ends) < 0)
		ok(false, "the test needs a pipe");
	sigaction(SIGALRM, &action, NULL);
	setitimer(ITIMER_REAL, &often, NULL);
	took = poll_for(ends[0], 300, &r);
	setitimer(ITIMER_REAL, &never, NULL);
	same(r, -ETIMEDOUT, "signals do not end a poll");
	ok(alarms > 0, "... that were delivered");
	ok(took >= 300 && took < 300 + LATE, "... nor make it longer: %lld ms", took);
	close(ends[0]);
	close(ends[1]);
}

int main(void)
{
	reserves();
	left();
	slices();
	reserve();
	polls();
	fake_clock_stop();
	signals();
	return done();
}
