/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The hosts of a replica move, and how far an interrupted run has come. */
#ifndef RELEVO_CHANGE_REPLICA_STATE_H
#define RELEVO_CHANGE_REPLICA_STATE_H

#include "cli/common.h"
#include "guest/guest.h"
#include "remote/operation.h"
#include "storage/remaining_replica.h"

/* Indexes into the hosts of a move. All from MOVE_OLD on lose what they have of the VM. */
enum { MOVE_KEPT, MOVE_TARGET, MOVE_OLD };

enum move_phase {
	MOVE_BEGINS,   /* the VM has two replicas, and none is on the target */
	MOVE_DETACHED, /* the VM may run only on the kept host */
	MOVE_SYNCING,  /* and the cluster runs DRBD on the target */
	MOVE_ARRIVED,  /* the VM may run on the target */
};

struct moved_resource {
	const char *name, *file;
	const xmlNode *own, *peer; /* the two sections in the kept host's configuration */
	const char *address;       /* of the target; NULL if `peer` names the target already */
};

/* A data or metadata volume of the new replica. */
struct moved_volume {
	const char *path, *group;
	long long size;
};

struct replica_move {
	struct guest guest; /* the VM with the hosts of the move, whatever the constraints allow */
	enum move_phase phase;
	const char *tag;      /* of the old and new volumes, until the move has finished */
	struct words names;   /* of the DRBD resources */
	struct words clones;  /* their ids */
	struct words missing; /* old hosts that are offline */
	struct moved_resource resource[GUEST_MIRRORS];
	struct moved_volume volume[GUEST_REPLICAS];
	int volumes;
	const struct replica_proof *proof; /* NULL if nothing is left to give up */
};

/*
 * Finds and queries the hosts, and notes them in the operation. Refuses resources that cannot be
 * moved.
 */
enum exit_code replica_move_read(struct replica_move *ret, const struct guest *guest,
	const char *target, struct operation *operation);

/* True if a volume (or NULL) has the move's tag. */
bool replica_move_has_tag(const struct replica_move *move, const struct host_volume *volume);

/* True if the host with this index has a volume with the move's tag. */
bool replica_move_has_volume(const struct replica_move *move, int host);

/* The paths of the volumes that a host's own DRBD configuration gives to the VM. */
struct words replica_move_volumes(const struct replica_move *move, int host);

#endif
