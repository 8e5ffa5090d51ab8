/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A window (window.h) lets DRBD be primary on two hosts while a guest migrates between them. */
#ifndef RELEVO_RING_WINDOW_H
#define RELEVO_RING_WINDOW_H

#include "ring.h"
#include "ring_message.h"
#include "ring_table.h"

/* Gets 0 with the answer, or an errno value with the reason. */
typedef void ring_window_ended(void *data, int error, const char *words);

/* Asks another host a `question` of ring_ask.h. Calls `ended` once within `ms`, maybe at once. */
void ring_window_ask(
	struct ring *ring, const char *question, long ms, ring_window_ended *ended, void *data);

/* The same for any message that `host` answers with ring_window_answer(). */
void ring_window_send(struct ring *ring, const struct ring_host *host, struct ring_message *message,
	long ms, ring_window_ended *ended, void *data);

/* `r` is 0 or -errno. */
void ring_window_answer(struct ring *ring, uint32_t to, uint64_t request, int r, const char *words);

/* The client has gone: `ended` is not called. */
void ring_window_abandon(struct ring *ring, const void *data);

/* Handles RING_WINDOW and RING_WINDOW_DONE. */
void ring_window_receive(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message);

/* Ends the questions to hosts that have left the group. */
void ring_windows_check_hosts(struct ring *ring);

/* Closes the windows whose time is over, now and whenever the time of another one ends. */
void ring_window_close_expired(struct ring *ring);

#endif
