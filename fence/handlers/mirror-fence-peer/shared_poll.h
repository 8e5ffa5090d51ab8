/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * When a node is lost, DRBD starts one handler for each resource, and all of them wait for the same
 * fencing. Only one of them polls the cluster, and the others sleep until it sees a change.
 * Otherwise twenty handlers would load Pacemaker just when sbd needs it to answer quickly.
 */
#ifndef RELEVO_SHARED_POLL_H
#define RELEVO_SHARED_POLL_H

#include "handler.h"

struct shared_poll {
	int lock;                  /* held while this handler polls for all; otherwise -1 */
	struct fence_cluster seen; /* what the cluster reported when the lock was taken */
};

/*
 * Called before a pause. Sleeps while another handler polls for the same peer, and returns true
 * then: the caller should look at the cluster at once. False if the caller has to poll.
 */
bool shared_poll_wait(
	struct shared_poll *poll, const struct fence_course *course, const char *peer);

/* Called before each step. Wakes the other handlers if what they wait for has changed. */
void shared_poll_update(struct shared_poll *poll, const struct fence_course *course);

#endif
