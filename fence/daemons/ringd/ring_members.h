/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Tracks which hosts are members of the group, and dispatches the group's messages. */
#ifndef RELEVO_RING_MEMBERS_H
#define RELEVO_RING_MEMBERS_H

#include <stddef.h>
#include <stdint.h>

#include "ring.h"

/* Reads the names of the hosts that were known before this start. */
void ring_members_load(struct ring *ring);

/* Notes that this host has announced all its guests and leaves the group in order. */
void ring_members_left_cleanly(struct ring *ring, uint32_t id);

/* Notes which nodes are in the cluster, with or without a ringd. */
void ring_members_set_nodes(struct ring *ring, const uint32_t *nodes, size_t count);

/* Notes which hosts are in the group. */
void ring_members_set(struct ring *ring, const uint32_t *ids, size_t count);

/* Handles a message of the group. Drops and counts one that is malformed, repeated or too late. */
void ring_members_receive(struct ring *ring, uint32_t from, const uint8_t *bytes, size_t size);

/*
 * Asks all hosts to forget a lost one. 0; -ENOENT: no host has this name; -EBUSY: its node is in
 * the cluster; -ENOTCONN: corosync does not run.
 */
int ring_members_forget(struct ring *ring, const char *name);

#endif
