/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A request is a fencing action on one guest that a client of this host wants. */
#ifndef RELEVO_RING_REQUEST_H
#define RELEVO_RING_REQUEST_H

#include "ring.h"
#include "ring_message.h"
#include "ring_table.h"
#include "ring_witness.h"

enum ring_op {
	RING_STATUS,
	RING_OFF,
	RING_ON,
	RING_REBOOT,
};

/*
 * Gets the outcome: 0 with the guest's state and the evidence for it, or -errno with the reason. A
 * reboot succeeds once the guest was off; the state says whether it is on again.
 */
typedef void ring_answered(void *data, int r, enum ring_verdict state, const char *words);

/* Begins a request that may take `ms`. Calls `answered` once within that time, maybe at once. */
void ring_request_begin(struct ring *ring, enum ring_op op, const char *guest, long ms,
	ring_answered *answered, void *data);

/* The client has gone: the request goes on, but `answered` is not called. */
void ring_request_abandon(struct ring *ring, const void *data);

/* Handles RING_ANSWER and RING_SWITCHED. */
void ring_request_receive(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message);

/* Asks all hosts anew, for some have joined or left the group. */
void ring_requests_restart(struct ring *ring);

/* The number of requests that have no outcome yet. */
int ring_requests_count(const struct ring *ring);

#endif
