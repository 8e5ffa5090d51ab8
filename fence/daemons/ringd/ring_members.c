// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_members: keeps the table of hosts, which are in the cluster and in the group, and which
 * guests they announced, by the group's messages. A host that leaves stays in the table, as does
 * its name over a restart of ringd (in /run/relevo), until it comes back or an administrator
 * forgets it. Its guests count as known only if its ringd left the group in order and its node went
 * down right after that: on any other host a guest may have started since.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_address.h"
#include "ring_members.h"
#include "ring_message.h"
#include "ring_replica.h"
#include "ring_request.h"
#include "ring_send.h"
#include "ring_start.h"
#include "ring_table.h"
#include "ring_watch.h"
#include "ring_window.h"
#include "ring_witness.h"
#include "xvm_server.h"

#define STATE_NAME "ringd"
#define LEAVE_MS   10000 /* corosync of a host that shuts down ends so long after its ringd */

/* Saves a line "host-ID=LIVED NAME" for each host, without the oldest if there is no room. */
static void save_hosts(const struct ring *ring)
{
	struct state state;
	char key[32], value[RING_NAME_MAX + 32];

	if (state_load(&state, STATE_NAME) == -EBADMSG)
		return;
	state.text[0] = '\0';
	for (int i = 0; i < ring->table.count; i++) {
		const struct ring_host *host = &ring->table.hosts[i];

		if (!*host->name)
			continue;
		snprintf(key, sizeof(key), "host-%u", host->id);
		snprintf(value, sizeof(value), "%lld %s", ring_host_lived(host), host->name);
		state_set(&state, key, value);
	}
	if (state_save(&state) < 0)
		log_line(LOG_WARNING, "cannot save the names of the hosts in " STATE_DIR);
}

void ring_members_load(struct ring *ring)
{
	struct state state;
	char *rest, *line;

	if (state_load(&state, STATE_NAME) < 0)
		return;
	for (line = strtok_r(state.text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
		struct ring_host *host;
		char name[RING_NAME_MAX];
		long long joined;
		unsigned id;

		if (sscanf(line, "host-%u=%lld %127[^\n]", &id, &joined, name) != 3)
			continue;
		host = ring_host_find(&ring->table, id, true);
		if (!host)
			return;
		host->joined = joined;
		snprintf(host->name, sizeof(host->name), "%s", name);
	}
}

static bool is_among(uint32_t id, const uint32_t *ids, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (ids[i] == id)
			return true;
	return false;
}

void ring_members_left_cleanly(struct ring *ring, uint32_t id)
{
	struct ring_host *host = ring_host_find(&ring->table, id, false);

	if (host && host->member)
		host->clean = true;
}

void ring_members_set_nodes(struct ring *ring, const uint32_t *nodes, size_t count)
{
	bool changed = false, joined = false;

	if (count > RING_NODES)
		count = RING_NODES;
	for (size_t i = 0; i < count; i++)
		joined |= !ring_node_is_up(ring, nodes[i]);
	for (int i = 0; i < ring->table.count; i++) {
		struct ring_host *host = &ring->table.hosts[i];
		bool was = ring_node_is_up(ring, host->id), is = is_among(host->id, nodes, count);

		if (host->member || was == is)
			continue;
		/* Its node runs, or ran for a while, without ringd: it may have got a guest. */
		if (is || deadline_now() > host->lost_instant + LEAVE_MS)
			host->clean = host->serves_replicas = false;
		*(is ? &host->joined : &host->lost) = ring_clock();
		changed = true;
	}
	if (count > 0)
		memcpy(ring->nodes, nodes, count * sizeof(*nodes));
	ring->node_count = count;
	if (changed)
		save_hosts(ring);
	if (joined)
		ring_addresses_announce(ring);
}

static void add_member(struct ring_host *host)
{
	host->member = true;
	host->announced = host->clean = false;
	host->lost = 0;
	host->life = host->sequence = 0;
	host->joined = ring_clock();
}

static void remove_member(struct ring *ring, struct ring_host *host)
{
	host->member = false;
	host->lost = ring_clock();
	host->lost_instant = deadline_now();
	if (host->id != ring->id)
		log_line(LOG_NOTICE, "host '%s' left the cluster, with %zu guests known",
			host->name, host->count);
	xvm_server_release(ring, host->id);
}

void ring_members_set(struct ring *ring, const uint32_t *ids, size_t count)
{
	bool removed = false;

	for (int i = 0; i < ring->table.count; i++) {
		struct ring_host *host = &ring->table.hosts[i];

		if (!host->member || is_among(host->id, ids, count))
			continue;
		remove_member(ring, host);
		removed = true;
	}
	if (removed)
		save_hosts(ring);
	ring->crowded = false;
	for (size_t k = 0; k < count; k++) {
		struct ring_host *host = ring_host_find(&ring->table, ids[k], true);

		if (host && !host->member)
			add_member(host);
		ring->crowded |= !host;
	}
	if (ring_self(ring))
		snprintf(ring_self(ring)->name, RING_NAME_MAX, "%s", ring->name);
	ring_requests_restart(ring);
	ring_windows_check_hosts(ring);
}

static void receive_hello(struct ring *ring, struct ring_host *host, const char *name)
{
	if (host->id == ring->id)
		return;
	/* Another host has this ID now, or the host has a new name: its guests are not known. */
	if (strcmp(host->name, name) != 0)
		host->count = 0;
	snprintf(host->name, sizeof(host->name), "%.*s", RING_NAME_MAX - 1, name);
	ring_host_mark_stale(host);
	host->announced = false;
	save_hosts(ring);
}

static void receive_guests(struct ring *ring, struct ring_host *host, struct ring_message *message)
{
	struct ring_guest guest;

	while (host->id != ring->id && ring_records_next(message, &guest) == 1)
		ring_host_set_guest(&ring->table, host, &guest);
}

static void forget_host(struct ring *ring, const char *name)
{
	for (int i = ring->table.count - 1; i >= 0; i--) {
		struct ring_host *host = &ring->table.hosts[i];

		if (host->member || ring_node_is_up(ring, host->id) ||
			strcmp(host->name, name) != 0)
			continue;
		log_line(LOG_NOTICE, "forgets host '%s', as an administrator asked", name);
		ring_host_forget(&ring->table, host);
	}
	save_hosts(ring);
}

static void handle_message(struct ring *ring, struct ring_host *host, struct ring_message *message)
{
	switch (message->kind) {
	case RING_HELLO:
		host->serves_replicas = message->request & RING_SERVES_REPLICAS;
		receive_hello(ring, host, message->text);
		break;
	case RING_GUESTS:
		receive_guests(ring, host, message);
		break;
	case RING_SYNCED:
		if (host->id != ring->id)
			ring_host_drop_stale(&ring->table, host);
		host->announced = true;
		break;
	case RING_CLAIM:
		xvm_server_claimed(ring, host->id, message->fingerprint);
		break;
	case RING_FORGET:
		forget_host(ring, message->text);
		break;
	case RING_QUERY:
	case RING_SWITCH:
		ring_owner_receive(ring, host, message);
		break;
	case RING_REPLICA:
		ring_replica_receive(ring, host, message);
		break;
	case RING_WINDOW:
	case RING_WINDOW_DONE:
		ring_window_receive(ring, host, message);
		break;
	default:
		ring_request_receive(ring, host, message);
	}
}

void ring_members_receive(struct ring *ring, uint32_t from, const uint8_t *bytes, size_t size)
{
	static struct ring_message message;
	struct ring_host *host = ring_host_find(&ring->table, from, false);
	uint32_t starter = 0;
	bool new_ringd;

	ring->counters.messages++;
	if (!host || !host->member || ring_message_read(&message, bytes, size) < 0) {
		ring->counters.bad_messages++;
		return;
	}
	new_ringd = message.kind == RING_HELLO && message.life != host->life && from != ring->id;
	if (!ring_host_is_new(host, &message)) {
		ring->counters.repeated_messages++;
		return;
	}
	if (message.kind == RING_SWITCHED)
		ring_start_end(&ring->starts, from, &message, deadline_now());
	if (message.kind == RING_SWITCH && message.on)
		starter = ring_start_begin(&ring->starts, from, &message, deadline_now());
	if (message.to != 0 && message.to != ring->id)
		return;
	if (starter)
		ring_owner_refuse(ring, host, &message, starter);
	else
		handle_message(ring, host, &message);
	if (new_ringd)
		ring_proof_renew(ring, host->name);
}

int ring_members_forget(struct ring *ring, const char *name)
{
	static struct ring_message message;
	int r = -ENOENT;

	if (!ring->joined)
		return -ENOTCONN;
	for (int i = 0; r < 0 && i < ring->table.count; i++) {
		const struct ring_host *host = &ring->table.hosts[i];

		if (strcmp(host->name, name) == 0)
			r = host->member || ring_node_is_up(ring, host->id) ? -EBUSY : 0;
	}
	if (r < 0)
		return r;
	message = (struct ring_message){ .kind = RING_FORGET };
	snprintf(message.text, sizeof(message.text), "%.127s", name);
	ring_send(ring, &message);
	return 0;
}
