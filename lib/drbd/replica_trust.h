/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * When the disk state UpToDate of DRBD 8.4 proves that a replica is current. It does not if
 * - DRBD has raised a Consistent or Outdated disk beside a diskless peer (sanitize_state());
 * - a resync has ended on the target only, so that the source may continue without its handler;
 * - the cluster has excluded this host, so that the primary may have resumed its I/O.
 * A replica therefore loses its trust whenever it is not UpToDate or its host is excluded, and
 * regains it only by evidence. Pure; replica_proof.h stores the result.
 */
#ifndef RELEVO_REPLICA_TRUST_H
#define RELEVO_REPLICA_TRUST_H

#include <stdbool.h>
#include <stdint.h>

#include "drbd.h"
#include "ring/replica_request.h"

/* A bit for each volume, by its index in struct drbd. */
struct replica_trust {
	uint64_t own;  /* the local disk is current if DRBD shows it as UpToDate */
	uint64_t peer; /* the peer's disk is, which matters once the local one is detached */
};

/* For a resource that the agent finds up, without knowing its history. */
struct replica_trust replica_trust_assume(const struct drbd *drbd);

/* The volumes whose local disk is UpToDate. */
uint64_t replica_uptodate_volumes(const struct drbd *drbd);

/* True if all volumes are UpToDate on both nodes. */
bool replica_is_in_sync(const struct drbd *drbd);

/* True if replica_trust_next() needs the peer's reply to the request `ret`. */
bool replica_trust_asks(
	struct replica_trust trust, const struct drbd *drbd, enum replica_request *ret);

/* The trust after DRBD has shown this state. `reply` is REPLY_SILENT if nobody was asked. */
struct replica_trust replica_trust_next(
	struct replica_trust trust, const struct drbd *drbd, enum replica_reply reply);

/* Sets `unconfirmed` and `unverified` in the state. */
void replica_trust_apply(struct replica_trust trust, struct drbd *drbd);

/* True if the replica must be StandAlone, because a connection would raise the peer's disk. */
bool replica_must_stand_alone(const struct drbd *drbd);

/*
 * The reply to REQUEST_OUTDATE or REQUEST_YIELD: REPLY_YES, REPLY_NO, or REPLY_SILENT for "ask
 * again". `drbd` is NULL if the resource is not up. Before it sends REPLY_YES, the caller clears
 * the trust and outdates the disk.
 */
enum replica_reply replica_judge_outdate(const struct drbd *drbd, enum replica_request request);

#endif
