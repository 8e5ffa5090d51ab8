/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A DRBD primary resumes its I/O once a majority of the nodes has excluded the peer, without
 * waiting for the fencing. So each host records when it may have been excluded, which ends the
 * trust in its replicas (replica_trust.h).
 */
#ifndef RELEVO_RING_EXCLUSION_H
#define RELEVO_RING_EXCLUSION_H

#include <stddef.h>

/* ringd's state file (state.h), and its key that changes whenever this host was excluded. */
#define MEMBERSHIP_STATE    "membership"
#define MEMBERSHIP_EXCLUDED "excluded"

/* For each membership: updates that file by libcmap. The number of configured nodes, or 0. */
size_t ring_exclusion_update(void);

#endif
