/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The two sides of a split brain: each host's replicas of the DRBD resources in a scope. */
#ifndef RELEVO_RECOVER_SIDES_H
#define RELEVO_RECOVER_SIDES_H

#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "drbd/drbd.h"
#include "remote/host_facts.h"
#include "verbs/recover/recover_scope.h"

struct side_replica {
	enum drbd_disk disk; /* the worst of its volumes */
	bool is_primary;
	bool is_connected;     /* to the other side */
	long long changed_kib; /* written here since the connection was lost */
};

struct side {
	const char *host;
	int node;
	const struct host_facts *facts;
	struct side_replica *replica; /* for each resource of the scope, in the arena */
};

/* Queries both hosts, and reports a failure. */
enum exit_code sides_read(struct side ret[2], const struct scope *scope, const char *self);

/* True if the whole service runs on this side. A DRBD resource runs where it is promoted. */
bool side_runs(const struct side *side, const struct cluster_service *service);

/* True if any part of the service runs or starts on this side. */
bool side_is_active(const struct side *side, const struct cluster_service *service);

/*
 * The index of the side on which all users run, while nothing uses the other side; or -1. Nothing
 * tells where a stopped service has its current data: the copy that started last is usually the
 * wrong one, and a power failure leaves no end time in any log.
 */
int sides_find_used(const struct side sides[2], const struct scope *scope);

/* Prints what runs on a side, and what it would lose. */
void side_print(const struct side *side, const struct scope *scope, FILE *to);

#endif
