/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Sends messages to the ringds of all hosts, in order. */
#ifndef RELEVO_RING_SEND_H
#define RELEVO_RING_SEND_H

#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_message.h"

/*
 * Fills in the life and the sequence of the message and queues it. The queue is emptied from the
 * loop, as fast as corosync takes messages. While this host is not in the group the message is
 * dropped.
 */
void ring_send(struct ring *ring, struct ring_message *message);

/* Copies a text of any length into a message, with spaces for control characters. */
void ring_send_text(char ret[RING_TEXT_MAX], const char *text);

/* Drops all queued messages. */
void ring_send_drop_queue(struct ring *ring);

/* Sends this host's name and, once libvirt has listed them, all its guests. */
void ring_announce_all(struct ring *ring);

/* Sends the state of one guest. */
void ring_announce_guest(struct ring *ring, const struct ring_guest *guest);

#endif
