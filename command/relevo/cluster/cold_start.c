// SPDX-License-Identifier: GPL-2.0-or-later
/* cold_start: a replica that comes up without its peer is Consistent, and may be out of date. */
#include "cluster/cold_start.h"

#include <stdbool.h>

#include "cib/constraints.h"
#include "cluster/cluster_state.h"
#include "cluster/history.h"
#include "cluster/replica_state.h"

bool cluster_is_shutting_down(const struct cluster_state *cluster)
{
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(cluster_members(cluster), i) &&
			history_attribute(cluster->cib, cluster->node[i].name, SHUTDOWN_ATTRIBUTE))
			return true;
	return false;
}

/* True if the resource is up, and none of its replicas can be used. */
static bool lacks_usable_replica(const struct cluster_state *cluster, int mirror)
{
	node_set nodes = cluster_mirror_nodes(cluster, mirror);

	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(nodes, i) && !replica_state(cluster, mirror, i).blocks_failover)
			return false;
	return node_set_any(nodes);
}

int service_awaited_node(const struct cluster_state *cluster, const struct cluster_service *service)
{
	if (node_set_any(service->on) || !service->wanted)
		return -1;
	for (int i = 0; i < service->mirrors; i++) {
		const struct cluster_drbd *mirror = &cluster->mirror[service->mirror[i]];

		if (!lacks_usable_replica(cluster, service->mirror[i]))
			continue;
		for (int node = 0; node < cluster->nodes; node++)
			if (!node_set_has(cluster_members(cluster), node) &&
				!constraints_forbid(mirror->primitive, cluster->node[node].name))
				return node;
	}
	return -1;
}
