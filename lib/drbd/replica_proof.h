/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps the trust in a replica (replica_trust.h) in the state file "trust-RESOURCE". The file
 * exists while the agent mirror manages a DRBD 8.4 resource under Pacemaker. A damaged file trusts
 * nothing. A reboot may remove the file, because DRBD then attaches the disk as Consistent.
 */
#ifndef RELEVO_REPLICA_PROOF_H
#define RELEVO_REPLICA_PROOF_H

#include <stdbool.h>

#include "base/deadline.h"
#include "mirror_tools.h"
#include "ring/replica_request.h"

/*
 * For the agent: creates the file of a resource that it has found up, unless there is one.
 * `asks_peer`: the hosts agree through ringd who continues alone (role_by=consumer).
 */
void replica_proof_adopt(
	const struct mirror *mirror, bool asks_peer, const struct deadline *deadline);

/* Withdraws all trust, as before the disk is attached. 0 or -errno. */
int replica_proof_revoke(const char *resource, const struct deadline *deadline);

/* Trusts the volumes that are UpToDate, on the administrator's word. 0 or -errno. */
int replica_proof_accept(const struct mirror *mirror, const struct deadline *deadline);

/* For a resource that is down. */
void replica_proof_remove(const char *resource);

bool replica_proof_asks_peer(const char *resource);

/* While a ringd that has run here does not answer: finds out whether this host was excluded. 0, or
 * -errno if that remains unknown. */
int replica_proof_check_exclusion(const struct deadline *deadline);

/*
 * After mirror_look(): stores what the state proves, and sets its `unconfirmed` and `unverified`.
 * It may read the state again, and if the caller has set `config`, ask the peer.
 */
void replica_proof_update(struct mirror *mirror, const struct deadline *deadline);

/* The same when the peer has reported that both disks are UpToDate. */
void replica_proof_confirm(struct mirror *mirror, const struct deadline *deadline);

#endif
