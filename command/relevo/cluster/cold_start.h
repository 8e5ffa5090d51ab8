/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of a cluster that is being shut down, or that starts without one of its hosts. Pure. */
#ifndef RELEVO_COLD_START_H
#define RELEVO_COLD_START_H

#include <stdbool.h>

#include "cluster/cluster_state.h"

/* The transient attribute of each node that `relevo shutdown` has put in standby. */
#define SHUTDOWN_ATTRIBUTE "relevo-shutdown"

bool cluster_is_shutting_down(const struct cluster_state *cluster);

/*
 * The missing host that a stopped service waits for, or -1. The service waits if one of its DRBD
 * resources has no UpToDate replica on the other nodes.
 */
int service_awaited_node(
	const struct cluster_state *cluster, const struct cluster_service *service);

#endif
