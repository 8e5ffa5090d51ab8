/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The clock that deadline.h reads and waits on. Unit tests replace it with a fake one. */
#ifndef RELEVO_DEADLINE_CLOCK_H
#define RELEVO_DEADLINE_CLOCK_H

#include <poll.h>

struct deadline_clock {
	long long (*now)(void); /* in ms */
	int (*poll)(struct pollfd *polled, nfds_t count, int ms);
};

/* CLOCK_MONOTONIC and poll(2). */
extern struct deadline_clock deadline_clock;

#endif
