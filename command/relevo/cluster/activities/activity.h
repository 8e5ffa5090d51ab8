/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What is in progress in the cluster, or was left unfinished. This is the reader of all the forms
 * in which the CIB stores that. conflicts.h says what an activity means for a new command.
 * All results are in the arena, and may point into the CIB.
 */
#ifndef RELEVO_ACTIVITY_H
#define RELEVO_ACTIVITY_H

#include "cli/common.h"
#include "cluster/activities/operation_state.h"
#include "cluster/activities/relocation_marker.h"

/* The list has the records first, and then the other kinds in this order. */
enum activity_kind {
	/* These have a record (operation_state.h). */
	ACTIVITY_RESTORE,
	ACTIVITY_ROLLBACK,
	ACTIVITY_REMOVAL,
	ACTIVITY_OPERATION, /* of any other subcommand */

	ACTIVITY_INCOMPLETE, /* a partly overwritten disk (storage/incomplete_disks.h) */
	ACTIVITY_HOLD,       /* a command uses the disks of a stopped VM (remote/hold_ban.h) */
	ACTIVITY_RELOCATION, /* a move, a drill or a failback whose constraints have not expired */
	ACTIVITY_DRAIN,      /* it has a marker until all services have left */
	ACTIVITY_UPGRADE,    /* one for each node that a rolling upgrade has not finished */
};

/* A resource that a drain has taken off a node. */
struct drained_resource {
	const char *id;   /* of the top-level resource */
	const char *node; /* that it has left, and to which it returns */
	bool is_promoted; /* only its promoted role has left */
	bool is_banned;   /* it has no failover, and stays stopped meanwhile */
	struct drained_resource *next;
};

/* No string is NULL. One that does not apply, or is unknown, is "". */
struct activity {
	enum activity_kind kind;
	enum operation_state state;
	const char *name;        /* "restore", "move", "failback" and so on */
	const char *subject;     /* the VM, service, node or site, as its command has named it */
	const char *resource;    /* the id of the resource that it changes */
	const char *node;        /* the node that is drained or upgraded */
	const char *owner;       /* the node on which its command runs or ran */
	const char *description; /* of a relocation or a drain: "the move of web to b" */
	const char *finish, *cancel; /* shell commands */

	struct operation_record record;
	bool has_intact_disks; /* a restore or a rollback was interrupted, and has damaged nothing
				*/

	struct relocation_marker marker;
	bool has_marker;   /* otherwise the constraints supply what they can of `marker` */
	long long expires; /* of a relocation, as time(2) */

	const char *constraint; /* the id of a ban; for a hold, the token in the ban */
	const char *disk;       /* that is incomplete */

	struct activity *next;
};

/* Returns the first activity, or NULL. Queries the lease of each record. */
struct activity *activities_read(const xmlNode *cib);

/* The same without any query. Without `operations`, the records are left out. */
struct activity *activities_list(
	const xmlNode *cib, const struct operations *operations, long long now);

/* The first activity of this kind, or NULL. With `resource`, only one for that resource. */
struct activity *activities_find(
	struct activity *list, enum activity_kind kind, const char *resource);

/* The first record of this subcommand, or NULL. */
const struct activity *activities_find_record(const struct activity *list, const char *subcommand);

/* The resources of the drain; NULL if there is no drain. This is cheaper than the whole list. */
const struct drained_resource *activities_drained(const xmlDoc *cib);

/* A relocation whose constraints have expired but still have their marker, or NULL. The list omits
 * it. */
const struct activity *activities_expired(const xmlNode *cib, long long now);

/* True for a restore or a rollback. */
bool activity_overwrites_disks(const struct activity *activity);

#endif
