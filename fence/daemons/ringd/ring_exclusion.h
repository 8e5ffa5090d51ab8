/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A DRBD primary resumes its I/O once a majority of the nodes has excluded the peer, without
 * waiting for the fencing. So each host records when it may have been excluded, which ends the
 * trust in its replicas (replica_trust.h).
 */
#ifndef RELEVO_RING_EXCLUSION_H
#define RELEVO_RING_EXCLUSION_H

#include "ring.h"

/* For each membership: updates the state MEMBERSHIP_STATE, and sets `has_majority`. */
void ring_exclusion_update(struct ring *ring);

#endif
