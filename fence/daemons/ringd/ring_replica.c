// SPDX-License-Identifier: GPL-2.0-or-later
/* ring_replica: the membership answers for a host that is away, and the helper for this host. */
#include "ring_replica.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/host_name.h"
#include "ring/replica_request.h"
#include "ring_job.h"
#include "ring_send.h"

#define RESTART_MS 5000 /* a ringd that is away for longer has been stopped */
#define LONGEST_MS 60000

struct pending_reply {
	struct ring *ring;
	uint32_t to;
	uint64_t request;
};

/* NULL if the name is ambiguous: the reply of another host would prove nothing. */
static const struct ring_host *find_host(const struct ring *ring, const char *name)
{
	const struct ring_host *found = NULL;

	for (int i = 0; i < ring->table.count; i++) {
		const struct ring_host *host = &ring->table.hosts[i];

		if (host->id == ring->id || !host_name_matches(host->name, name))
			continue;
		if (found)
			return NULL;
		found = host;
	}
	return found;
}

static enum replica_reply locate(const struct ring *ring, const struct ring_host *host)
{
	if (!host || !host->serves_replicas)
		return REPLY_NO_SERVICE;
	if (!ring->joined || !ring->quorate)
		return REPLY_ABSENT;
	if (host->member)
		return REPLY_PRESENT;
	if (ring_node_is_up(ring, host->id))
		return deadline_now() - host->lost_instant < RESTART_MS ? REPLY_SILENT
									: REPLY_NO_SERVICE;
	return ring->configured_nodes && 2 * ring->node_count > ring->configured_nodes
		       ? REPLY_EXCLUDED
		       : REPLY_ABSENT;
}

/* Of a host that has never run ringd, that is certain only if no node is missing. */
static bool is_in_partition(const struct ring *ring, const struct ring_host *host)
{
	if (!ring->joined || !ring->quorate)
		return false;
	return host ? ring_node_is_up(ring, host->id) : ring->node_count >= ring->configured_nodes;
}

void ring_replica_ask(
	struct ring *ring, const char *question, long ms, ring_window_ended *ended, void *data)
{
	static struct ring_message message;
	const struct ring_host *host;
	enum replica_reply reply;
	char name[RING_NAME_MAX], digit, text[8];

	message = (struct ring_message){ .kind = RING_REPLICA };
	if (sscanf(question, "%c %127s %127s", &digit, name, message.text) != 3 || digit < '0' ||
		digit >= '0' + REQUEST_KINDS || !drbd_name_is_good(message.text)) {
		ended(data, EPROTO, "the request is malformed");
		return;
	}
	message.state = (uint8_t)(digit - '0');
	host = find_host(ring, name);
	reply = locate(ring, host);
	/* REPLY_NO_SERVICE would give an excluded host its trust back. */
	if (message.state == REQUEST_SYNCED && !is_in_partition(ring, host))
		reply = REPLY_ABSENT;
	if (reply == REPLY_PRESENT && message.state != REQUEST_LOCATE) {
		ring_window_send(ring, host, &message, ms, ended, data);
		return;
	}
	snprintf(text, sizeof(text), "%d", reply);
	ended(data, 0, text);
}

static void send_reply(void *data, int r, const char *text)
{
	struct pending_reply *pending = data;

	ring_window_answer(pending->ring, pending->to, pending->request, r, text);
	free(pending);
}

void ring_replica_receive(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message)
{
	struct pending_reply *pending = malloc(sizeof(*pending));
	int ms = message->left < LONGEST_MS ? (int)message->left : LONGEST_MS, r;
	char request[8], left[16];
	const char *const fields[] = { request, message->text, left, NULL };

	if (!pending)
		return;
	*pending = (struct pending_reply){ ring, from->id, message->request };
	snprintf(request, sizeof(request), "%d", message->state);
	snprintf(left, sizeof(left), "%d", ms);
	r = ring_job_start(ring->loop, "replica", fields, ms, send_reply, pending);
	if (r < 0)
		send_reply(pending, r, strerror(-r));
}
