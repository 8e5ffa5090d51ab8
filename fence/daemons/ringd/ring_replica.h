/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Carries the requests of replica_request.h to the other host of a DRBD resource. */
#ifndef RELEVO_RING_REPLICA_H
#define RELEVO_RING_REPLICA_H

#include "ring.h"
#include "ring_window.h"

/* `question` is "REQUEST HOST RESOURCE". Calls `ended` once within `ms`, with the reply's number.
 */
void ring_replica_ask(
	struct ring *ring, const char *question, long ms, ring_window_ended *ended, void *data);

/* Handles RING_REPLICA. */
void ring_replica_receive(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message);

#endif
