/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Joins and leaves corosync's process group, which connects the ringds of all hosts. */
#ifndef RELEVO_RING_GROUP_H
#define RELEVO_RING_GROUP_H

#include "ring.h"

/* Joins the group, and joins it again whenever corosync comes back. 0 or -errno. */
int ring_group_open(struct ring *ring);

/*
 * Leaves the group in order, if the other hosts know all guests of this one: they may then rely on
 * what they know. After any other end, as when ringd dies, they may not.
 */
void ring_group_leave(struct ring *ring);

#endif
