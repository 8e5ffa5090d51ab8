// SPDX-License-Identifier: GPL-2.0-or-later
/* ring: looks up hosts and nodes in the state of the daemon. */
#include <string.h>
#include <time.h>

#include "ring.h"
#include "ring_table.h"

struct ring_host *ring_self(struct ring *ring)
{
	return ring_host_find(&ring->table, ring->id, false);
}

struct ring_host *ring_member(struct ring *ring, const char *name)
{
	for (int i = 0; i < ring->table.count; i++)
		if (ring->table.hosts[i].member && strcmp(ring->table.hosts[i].name, name) == 0)
			return &ring->table.hosts[i];
	return NULL;
}

bool ring_node_is_up(const struct ring *ring, uint32_t id)
{
	for (size_t i = 0; i < ring->node_count; i++)
		if (ring->nodes[i] == id)
			return true;
	return false;
}

long long ring_clock(void)
{
	return (long long)time(NULL);
}
