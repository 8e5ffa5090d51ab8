// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * no_spin: a library to preload into Corosync. Its main loop polls without a pause during the last
 * millisecond before each timer, and for as long as a client waits for a synchronisation to end.
 * Here such a loop sleeps for a millisecond, which leaves the CPU to the other test hosts.
 */
#include <poll.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <time.h>

/* A loop that has work to do does not come round this often in this time. */
#define SPIN_CALLS 32
#define SPIN_NS    300000

static long long now_ns(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000000LL + now.tv_nsec;
}

int epoll_wait(int epfd, struct epoll_event *events, int maxevents, int timeout)
{
	static __thread long long began;
	static __thread int calls;

	if (++calls == SPIN_CALLS) {
		if (now_ns() - began < SPIN_NS)
			poll(NULL, 0, 1);
		began = now_ns();
		calls = 0;
	}
	return epoll_pwait(epfd, events, maxevents, timeout, NULL);
}
