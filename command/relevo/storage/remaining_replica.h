/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Is the remaining replica good? The steps that give up, invalidate or resynchronize a replica need
 * a proof, and only replica_prove() makes one. It has three parts:
 *
 * 1. DRBD's state of the kept replica suits the purpose. Each destructive step checks that again.
 * 2. `relevo verify` has recorded neither a difference nor a read error of the kept replica. While
 *    the replicas are out of sync, the record cannot be renewed. It then causes a warning, and a
 *    replica that differs is overwritten only after a prompt.
 * 3. Before a resync, the kept replica is read to its end. A read error in the resync would detach
 *    the source, and leave no usable replica.
 *
 * For a joining host, it also proves that nothing else uses the disks that are overwritten.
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
	REPLICA_ATTACH,        /* a repaired disk is attached, and receives what it has missed */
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
	const char *kept;  /* the hosts whose data remains, "a" or "a c" */
	const char *other; /* the host whose replica is overwritten, if the purpose has one */
	const struct host_facts *facts; /* of these hosts, and perhaps of others */
	int hosts;

	/* The proof with which earlier steps of the same plan recreate the kept replica, or NULL.
	 */
	const struct replica_proof *earlier;
	/* REPLICA_JOIN: the existing devices of `other` that are overwritten, and the DRBD
	 * resources that may name them, because they can have one disk for their metadata. */
	struct words disks, sharers;
	/* REPLICA_RECOVER: the resources with a split brain. The others are copied in full. */
	struct words split_brains;
	bool is_resumed;  /* an interrupted run has passed its point of no return */
	long long rate;   /* of the reading, in bytes per second; 0: unlimited */
	bool is_compared; /* REPLICA_REPAIR: the comparison has read the kept replicas */
};

/* The `facts` for a service that need not be a VM; or NULL after an error message. */
const struct host_facts *replica_hosts_query(const char *self, const struct words *hosts);

/* A request for one DRBD resource of a VM. */
struct replica_request replica_request_for(const struct guest *guest, enum replica_purpose purpose,
	const char *resource, const char *kept);

/*
 * Returns the proof, or NULL after an error message. Appends the steps that check and read the kept
 * replicas to the plan, which may be NULL for a purpose without a resync.
 */
const struct replica_proof *replica_prove(struct plan *plan, const struct replica_request *request);

/*
 * The following functions add destructive steps for the resources and hosts of a proof, each after
 * the check that the step needs. They abort the program if the proof has another purpose.
 */

/* Moves a replica to another host: `exclude` makes the cluster stop the old replica. */
void replica_plan_detach(
	struct plan *plan, const struct replica_proof *proof, struct commands exclude);

/*
 * Runs `prepare` on the other host, and creates metadata there. New metadata makes the replicas
 * Inconsistent, so DRBD copies everything from the kept host. Returns that step.
 */
struct plan_step *replica_plan_metadata(
	struct plan *plan, const struct replica_proof *proof, struct commands prepare);

/* After the resync: runs `prepare` on a former host, and deletes its volumes with this tag. */
void replica_plan_deletion(struct plan *plan, const struct replica_proof *proof, const char *host,
	struct commands prepare, const char *tag);

/* The move of one DRBD volume to other LVM volumes of the same host. */
struct replica_switch {
	const char *name;          /* of the VM's disk, for messages */
	int number;                /* of the DRBD volume */
	const char *file;          /* DRBD's configuration file */
	struct words replacements; /* of paths in that file: OLD NEW... */
	struct words disks;        /* the backing disk afterwards, and the metadata if it moves */
	struct words old_volumes;
	const char *tag; /* of the new volumes, until the old volumes are deleted */
};

/* Attaches the new volumes, waits for their resync, and deletes the old volumes. */
void replica_plan_switch(
	struct plan *plan, const struct replica_proof *proof, const struct replica_switch *move);

/* Resolves a split brain. `commit` stores the choice, and is the point of no return. */
void replica_plan_discard(
	struct plan *plan, const struct replica_proof *proof, struct commands commit);

/* Has the kept host record the leaving host's replicas as Outdated, and then runs `edit` there. */
void replica_plan_outdate(
	struct plan *plan, const struct replica_proof *proof, struct commands edit);

/* Deletes the snapshots of the repaired replica, and overwrites it unless a resync is running. */
void replica_plan_repair(struct plan *plan, const struct replica_proof *proof);

/* Only deletes those snapshots: see replica_snapshots.h. */
void replica_plan_snapshot_deletion(struct plan *plan, const struct replica_proof *proof);

/* True if a repair deletes snapshots. */
bool replica_has_damaged_snapshots(const struct replica_proof *proof);

#endif
