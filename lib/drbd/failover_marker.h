/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Whether this host is in the middle of a failover. Each change of a node attribute or of a
 * monitor's result makes Pacemaker abort its transition and start no further VM until the running
 * actions have ended. The agents therefore postpone such changes while the marker is set.
 *
 * Only the fence-peer handler sets it, and only if the CIB shows the peer's node as lost or down.
 * So while reports are postponed, the cluster's status already shows the failure.
 */
#ifndef RELEVO_FAILOVER_MARKER_H
#define RELEVO_FAILOVER_MARKER_H

#include <stdbool.h>

/* The marker expires after this many ms. */
#define FAILOVER_MARKER_MS 20000

void failover_marker_set(void);

/* For the start of a VM: restarts the marker's time, unless it has expired. */
void failover_marker_renew(void);

bool failover_marker_is_set(void);

/* The lock (state.h) that is held while the replicas of many VMs are promoted at once. */
#define FAILOVER_TAKEOVER_LOCK "takeover"

/* True if another process holds that lock. The test takes it for a moment. */
bool failover_is_taking_over(void);

#endif
