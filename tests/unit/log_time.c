// SPDX-License-Identifier: GPL-2.0-or-later
/* log_time: a system log that blocks does not delay an action beyond its timer, on a fake clock. */
#include <syslog.h>

#include "fake_timer.h"
#include "tap.h"

static long stall; /* ms for which the process is not scheduled during a call */

/* As glibc's with a full queue: it returns when the timer has interrupted it twice. */
static void blocked_syslog(void)
{
	fake_clock_elapsed += 2 * (fake_timer_due / 1000 - fake_clock_elapsed) + stall;
}

#undef syslog
#define syslog(priority, ...) ((void)(priority), blocked_syslog())
#include "base/log.c"

/* How long these lines take, in ms, in an action whose timer expires after `due` ms (0: never). */
static long long log_lines(int count, long due)
{
	fake_clock_start();
	fake_timer_due = due * 1000LL;
	for (int i = 0; i < count; i++)
		log_line(LOG_INFO, "a line");
	return fake_clock_elapsed;
}

int main(void)
{
	same(log_lines(1, 0), 500, "a line is given up after half a second");
	same(fake_timer_due, 0, "... and arms no timer");
	same(log_lines(3, 60000), 1500, "three lines take three times as long");
	same(fake_timer_due, 60000000, "... and do not postpone the action's timer");
	same(log_lines(1, 800), 200, "near the timer a line has a quarter of what is left");
	ok(log_lines(10, 750) < 750, "... so that ten lines end before it");
	stall = 2000;
	log_lines(1, 800);
	same(fake_timer_due, fake_clock_elapsed * 1000 + 1,
		"a timer that is overdue expires at once");
	return done();
}
