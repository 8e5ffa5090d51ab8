/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * fake_clock: a clock for deadline.h that advances only when the code waits, or when the test says
 * so. A wait for a descriptor that is not ready takes its whole timeout, and no real time; so the
 * code under test must not wait for a real process.
 */
#ifndef RELEVO_FAKE_CLOCK_H
#define RELEVO_FAKE_CLOCK_H

#include <errno.h>

#include "base/deadline.h"
#include "base/deadline_clock.h"

/* Not 0, which stands for "not set" in a deadline. */
#define FAKE_CLOCK_START 1000000

/* A duration that is longer than any deadline, in ms. */
#define FOREVER 2000000000

static _Atomic long long fake_clock_elapsed; /* ms since fake_clock_start() */
static struct deadline_clock fake_clock_replaced;

static inline long long fake_clock_now(void)
{
	return FAKE_CLOCK_START + fake_clock_elapsed;
}

static inline int fake_clock_poll(struct pollfd *polled, nfds_t count, int ms)
{
	int ready = fake_clock_replaced.poll(polled, count, 0);

	if (ready == 0)
		fake_clock_elapsed += ms;
	return ready;
}

/* Installs the fake clock, or resets it. */
static inline void fake_clock_start(void)
{
	if (!fake_clock_replaced.now)
		fake_clock_replaced = deadline_clock;
	deadline_clock = (struct deadline_clock){ fake_clock_now, fake_clock_poll };
	fake_clock_elapsed = 0;
}

/* Returns to the real clock. */
static inline void fake_clock_stop(void)
{
	deadline_clock = fake_clock_replaced;
}

/* Resets the clock, and returns the deadline of an action with this timeout. */
static inline struct deadline fake_clock_action(long timeout)
{
	fake_clock_start();
	return deadline_start(timeout);
}

/* When the work of a deadline ends, in ms since fake_clock_start(). */
static inline long long fake_clock_due(const struct deadline *deadline)
{
	return deadline->work - FAKE_CLOCK_START;
}

/* For a stub: an operation that takes `ms`. 0, or -ETIMEDOUT if the deadline cuts it short. */
static inline int fake_clock_spend(const struct deadline *deadline, long long ms)
{
	int left = deadline_left(deadline);

	fake_clock_elapsed += ms < left ? ms : left;
	return ms <= left ? 0 : -ETIMEDOUT;
}

#endif
