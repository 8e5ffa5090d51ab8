/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Is the remaining replica good? The commands that give up, invalidate or resynchronize a replica
 * need a proof, and only replica_prove() makes one. It has three parts:
 *
 * 1. DRBD's state of the kept replica suits the purpose.
 * 2. `relevo verify` has recorded neither a difference nor a read error of the kept replica. While
 *    the replicas are out of sync, the record cannot be renewed, and so causes only a warning.
 * 3. Before a resync, the kept replica is read to its end. A read error in the resync would detach
 *    the source, and leave no usable replica.
 */
#ifndef RELEVO_REMAINING_REPLICA_H
#define RELEVO_REMAINING_REPLICA_H

#include "cli/common.h"
#include "guest/guest.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"

enum replica_purpose {
	REPLICA_MOVE_HOST,     /* the other replica is recreated on another host */
	REPLICA_RESUME_HOST,   /* the same, after the old replica has stopped */
	REPLICA_FINISH_HOST,   /* the same, after the resync has begun */
	REPLICA_MOVE_VOLUME,   /* the other replica is recreated on other volumes */
	REPLICA_RESUME_VOLUME, /* the same, after an interruption */
	REPLICA_JOIN,          /* a joining host gets new disks */
	REPLICA_RECOVER,       /* the other side of a split brain is discarded */
	REPLICA_REPAIR,   /* the user has chosen one of the differing replicas as the bad one */
	REPLICA_KEEP,     /* the other replica is deleted with its VM */
	REPLICA_LEAVE,    /* the host of the other replica leaves the cluster */
	REPLICA_SNAPSHOT, /* each host makes a snapshot of its own replica */
	REPLICA_ROLLBACK, /* the kept host's snapshot overwrites all replicas */
};

struct replica_request {
	enum replica_purpose purpose;
	const char *subject; /* the VM or service, for messages */
	const xmlNode *cib;  /* NULL before there is a cluster */
	struct words resources;
	const char *kept; /* the hosts whose data remains, "a" or "a c" */
	const char
		*other; /* REPLICA_JOIN, REPLICA_RECOVER and REPLICA_REPAIR: the remaining host */
	const struct host_facts *facts; /* of these hosts, and perhaps of others */
	int hosts;

	/* The proof with which earlier steps of the same plan recreate the kept replica, or NULL.
	 */
	const struct replica_proof *earlier;
	long long rate;   /* of the reading, in bytes per second; 0: unlimited */
	bool is_compared; /* REPLICA_REPAIR: the comparison has read the kept replicas */
};

/* A request for one DRBD resource of a VM. */
struct replica_request replica_request_for(const struct guest *guest, enum replica_purpose purpose,
	const char *resource, const char *kept);

/*
 * Returns the proof, or NULL after an error message. Appends the steps that read the kept replicas
 * to the plan, which may be NULL for a purpose without a resync.
 */
const struct replica_proof *replica_prove(struct plan *plan, const struct replica_request *request);

/* The following commands run on the host whose replica is given up. */

/* New metadata makes the replicas Inconsistent, so DRBD copies everything from the kept host. */
struct commands replica_create_metadata(const struct replica_proof *proof);

/* The same for one volume, after `replacements` (OLD NEW...) in DRBD's file have named `disk`. */
struct commands replica_switch_disk(const struct replica_proof *proof,
	const struct drbd_replica *replica, const char *disk, const struct words *replacements);

/* Deletes the volumes of the old replica, which have this tag. */
struct commands replica_delete_volumes(const struct replica_proof *proof, const char *tag);

/* Gives up the "changes" or "all" of resource number `index`, and opens the connection. */
struct commands replica_discard(
	const struct replica_proof *proof, int index, const char *connection, const char *extent);

/* Starts a full resync, unless one is running. */
struct commands replica_invalidate(const struct replica_proof *proof);

/*
 * Deletes the volumes that `relevo snapshot` has made of a replica that is repaired. They keep its
 * damage, and a rollback would copy the damage to all replicas. Empty if there are none.
 */
struct commands replica_delete_snapshots(const struct replica_proof *proof);

#endif
