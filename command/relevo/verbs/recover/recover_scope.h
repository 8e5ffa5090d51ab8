/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the recovery of a split brain concerns. A DRBD resource is recovered for all services that
 * use it, and all DRBD resources of a service must get the data of the same host. Pure.
 */
#ifndef RELEVO_RECOVER_SCOPE_H
#define RELEVO_RECOVER_SCOPE_H

#include <stdbool.h>

#include "cluster/cluster_state.h"

struct scope {
	const struct cluster_state *cluster;
	int mirrors, *mirror; /* indexes into cluster_state.mirror; those of user[0] are first */
	/*
	 * The services that use these resources; user[0] was named. A DRBD resource that no service
	 * uses is its own user.
	 */
	int users;
	const struct cluster_service **user;
	/* Those that need a user or a resource, such as a VM with an image in a file system. */
	int dependents;
	const struct cluster_service **dependent;
};

/* The scope for a service or DRBD resource, in the arena. Returns false if the name is unknown. */
bool scope_find(struct scope *ret, const struct cluster_state *cluster, const char *name);

/* DRBD's name and the clone of the resource number `index` of the scope. */
const char *scope_resource(const struct scope *scope, int index);
const struct cluster_service *scope_clone(const struct scope *scope, int index);

#endif
