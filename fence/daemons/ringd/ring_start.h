/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Prevents two hosts from starting the same guest at once. All hosts receive the start requests
 * (RING_SWITCH) in the same order. While one host starts a guest, all ignore a request for another
 * host to start it. Pure.
 */
#ifndef RELEVO_RING_START_H
#define RELEVO_RING_START_H

#include <stdint.h>

#include "ring/ring_ask.h"
#include "ring_message.h"

#define RING_STARTS        64
#define RING_START_LAST_MS 6000 /* then no request uses answers from before the start any more */

struct ring_starts {
	struct ring_start {
		uint8_t uuid[RING_UUID_SIZE];
		uint32_t host, asker;
		uint64_t request;
		long long until; /* instant; 0: free */
	} all[RING_STARTS];
};

/*
 * Saves an order to start a guest, which the host `from` has sent, at the instant `now`. 0, or the
 * ID of another host that starts it already: then the order must be ignored.
 */
uint32_t ring_start_begin(struct ring_starts *starts, uint32_t from,
	const struct ring_message *message, long long now);

/* Handles any RING_SWITCHED: if it answers an order to start, the start has ended or soon will. */
void ring_start_end(struct ring_starts *starts, uint32_t from, const struct ring_message *message,
	long long now);

#endif
