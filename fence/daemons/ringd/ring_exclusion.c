// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_exclusion: quorum does not show an exclusion, because a host that has stalled goes from one
 * quorate membership to the next. But Corosync counts a join for each node that comes from another
 * membership. If half of the nodes have stayed with this host, there was no majority without it.
 * The counts are saved, so that a restart of ringd neither hides nor fakes an exclusion.
 */
#include "ring_exclusion.h"

#include <corosync/cmap.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/state.h"
#include "ring/replica_request.h"

static size_t count_configured_nodes(cmap_handle_t cmap)
{
	static const char *const keys[] = { "ring0_addr", "nodeid" };

	for (size_t count = 0;; count++) {
		bool exists = false;

		for (size_t i = 0; i < 2 && !exists; i++) {
			char key[64];

			snprintf(key, sizeof(key), "nodelist.node.%zu.%s", count, keys[i]);
			exists = cmap_get(cmap, key, NULL, NULL, NULL) == CS_OK;
		}
		if (!exists)
			return count;
	}
}

/* 0 if it is not known. The second key is that of Corosync 2. */
static uint32_t count_joins(cmap_handle_t cmap, uint32_t node)
{
	static const char *const prefixes[] = { "runtime", "runtime.totem.pg.mrp.srp" };
	uint32_t joins;

	for (size_t i = 0; i < 2; i++) {
		char key[80];

		snprintf(key, sizeof(key), "%s.members.%u.join_count", prefixes[i], node);
		if (cmap_get_uint32(cmap, key, &joins) == CS_OK)
			return joins;
	}
	return 0;
}

/* A new Corosync counts from the beginning. */
static int find_corosync_pid(cmap_handle_t cmap)
{
	struct ucred server = { 0 };
	socklen_t size = sizeof(server);
	int fd;

	if (cmap_fd_get(cmap, &fd) == CS_OK)
		getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &server, &size);
	return server.pid;
}

/* Adds the members to `now`. Returns how many of them have stayed since `before`. */
static size_t record_members(
	const struct ring *ring, cmap_handle_t cmap, const struct state *before, struct state *now)
{
	int pid = find_corosync_pid(cmap);
	size_t stayed = 0;

	for (size_t i = 0; i < ring->node_count; i++) {
		uint32_t joins = count_joins(cmap, ring->nodes[i]);
		char key[24], value[32], old[32];

		snprintf(key, sizeof(key), "node-%u", ring->nodes[i]);
		snprintf(value, sizeof(value), "%d %u", pid, joins);
		state_set(now, key, value);
		stayed += joins && state_get(before, key, old, sizeof(old)) &&
			  strcmp(old, value) == 0;
	}
	return stayed;
}

void ring_exclusion_update(struct ring *ring)
{
	static struct state before, now;
	size_t configured = 0, stayed = 0;
	cmap_handle_t cmap;
	char instant[24] = "0";
	bool is_excluded;

	if (!*now.path)
		state_load(&now, MEMBERSHIP_STATE);
	before = now;
	now.text[0] = '\0';
	if (cmap_initialize(&cmap) == CS_OK) {
		configured = count_configured_nodes(cmap);
		stayed = record_members(ring, cmap, &before, &now);
		cmap_finalize(cmap);
	}
	ring->has_majority = configured && 2 * ring->node_count > configured;
	/* Before its first membership, this ringd has not offered its service to any peer. */
	is_excluded = state_get(&before, MEMBERSHIP_EXCLUDED, instant, sizeof(instant)) &&
		      (!stayed || 2 * stayed < configured);
	if (is_excluded)
		snprintf(instant, sizeof(instant), "%lld", deadline_now());
	state_set(&now, MEMBERSHIP_EXCLUDED, instant);
	if (state_save(&now) < 0 && is_excluded)
		(void)!truncate(now.path, 0); /* readers take a damaged file for an exclusion */
}
