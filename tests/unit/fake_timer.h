/* SPDX-License-Identifier: GPL-2.0-or-later */
/* fake_timer: ITIMER_REAL on the fake clock, for a .c file that is included after this header. */
#ifndef RELEVO_FAKE_TIMER_H
#define RELEVO_FAKE_TIMER_H

#include <sys/time.h>

#include "fake_clock.h"

/* When the timer expires, in microseconds since fake_clock_start(); 0: it is not armed. */
static long long fake_timer_due;

static inline int fake_timer_get(int which, struct itimerval *ret)
{
	long long left = fake_timer_due ? fake_timer_due - fake_clock_elapsed * 1000 : 0;

	(void)which;
	*ret = (struct itimerval){ .it_value = { left / 1000000, left % 1000000 } };
	return 0;
}

static inline int fake_timer_set(int which, const struct itimerval *timer, struct itimerval *old)
{
	long long left = timer->it_value.tv_sec * 1000000LL + timer->it_value.tv_usec;

	if (old)
		fake_timer_get(which, old);
	fake_timer_due = left ? fake_clock_elapsed * 1000 + left : 0;
	return 0;
}

#undef getitimer
#undef setitimer
#define getitimer fake_timer_get
#define setitimer fake_timer_set

#endif
