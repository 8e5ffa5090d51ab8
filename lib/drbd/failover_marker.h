/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Whether this host is in the middle of a failover. Each change of a node attribute or of a
 * monitor's result makes Pacemaker abort its transition and start no further VM until the running
 * actions have ended. The agents therefore postpone such changes while the marker is set.
 *
 * Only the fence-peer handler sets it, and only if the peer's node is lost or down.
 * So while reports are postponed, the cluster's status already shows the failure.
 */
#ifndef RELEVO_FAILOVER_MARKER_H
#define RELEVO_FAILOVER_MARKER_H

#include <stdbool.h>

/* The marker expires after this many ms. */
#define FAILOVER_MARKER_MS 20000

/* For the handler's verdict on a resource. Only if the peer `is_gone` is the marker set. */
void failover_marker_note(const char *resource, bool is_gone);

/* For a resource whose peer is back, or that is stopped: ends the failover that it was part of. */
void failover_marker_end(const char *resource);

/* The instant (deadline.h) of the last verdict on this resource, if its peer was gone; or -1. */
long long failover_marker_of(const char *resource);

/* For the start of a VM: restarts the marker's time, unless it has expired. */
void failover_marker_renew(void);

bool failover_marker_is_set(void);

#endif
