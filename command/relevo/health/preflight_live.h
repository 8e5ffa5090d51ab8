/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The checks of a preflight that the cluster's state cannot answer. Each call may take --timeout.
 */
#ifndef RELEVO_PREFLIGHT_LIVE_H
#define RELEVO_PREFLIGHT_LIVE_H

#include <libxml/tree.h>

#include "cluster/cluster_state.h"
#include "health/preflight.h"

/* Checks that the fencer has a device for the node, and that it answers. `self` is this node. */
void preflight_query_fence_devices(const struct cluster_state *cluster, const char *self,
	const char *node, struct preflight *ret);

/* Checks by Corosync's present votes that quorum survives the loss of `nodes`, up to NULL. */
void preflight_query_quorum(const xmlDoc *cib, const char *const nodes[], struct preflight *ret);

#endif
