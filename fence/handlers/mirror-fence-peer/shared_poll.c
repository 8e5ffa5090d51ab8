// SPDX-License-Identifier: GPL-2.0-or-later
/* shared_poll: the handler that polls holds a lock named after the peer; the others wait for it. */
#include "shared_poll.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/state.h"

/* A waiting handler goes on after this time, in case the one with the lock is stuck. */
#define LONGEST_SLEEP_MS 30000

/* True if frozen I/O waits for the peer's node, and not for anything about this one resource. */
static bool waits_for_node(const struct fence_course *course)
{
	const struct fence_cluster *cluster = &course->facts.cluster;
	bool is_silent = cluster->state == PEER_MEMBER && !course->facts.answers;

	return course->frozen && cluster->named && (cluster->state == PEER_LOST || is_silent) &&
	       cluster->ban != BAN_US && cluster->ban != BAN_STRANGE && !cluster->coming &&
	       !cluster->leaving;
}

bool shared_poll_wait(struct shared_poll *poll, const struct fence_course *course, const char *peer)
{
	struct deadline deadline = deadline_in(0);
	char name[DRBD_NAME_MAX + 16];
	int lock;

	if (poll->lock >= 0 || !course->knows || !waits_for_node(course))
		return false;
	snprintf(name, sizeof(name), "peer-poll-%s", peer);
	lock = state_lock(name, &deadline);
	if (lock >= 0) {
		poll->lock = lock;
		poll->seen = course->facts.cluster;
	}
	if (lock != -ETIMEDOUT)
		return false;
	deadline = deadline_in(LONGEST_SLEEP_MS);
	lock = state_lock(name, &deadline);
	if (lock >= 0)
		close(lock);
	return true;
}

void shared_poll_update(struct shared_poll *poll, const struct fence_course *course)
{
	const struct fence_cluster *now = &course->facts.cluster, *seen = &poll->seen;
	bool is_same = now->state == seen->state && now->quorate == seen->quorate &&
		       now->majority == seen->majority && now->stonith == seen->stonith;

	if (poll->lock >= 0 && !(is_same && waits_for_node(course)))
		close(steal_fd(&poll->lock));
}
