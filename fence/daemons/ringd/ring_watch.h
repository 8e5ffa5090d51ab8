/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Watches this host's guests, and starts or destroys them when a message asks for it. */
#ifndef RELEVO_RING_WATCH_H
#define RELEVO_RING_WATCH_H

#include <stdint.h>

#include "ring.h"
#include "ring_message.h"
#include "ring_table.h"

/* Starts the helper, soon. 0 or -errno. Sets guests_known of the ring. */
int ring_watch_open(struct ring *ring);

/* Handles RING_QUERY and RING_SWITCH. */
void ring_owner_receive(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message);

/* Refuses to start a guest, for the host with the ID `starter` starts it already. */
void ring_owner_refuse(struct ring *ring, const struct ring_host *from,
	const struct ring_message *message, uint32_t starter);

#endif
