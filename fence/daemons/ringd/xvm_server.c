// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xvm_server: serves the stock fence_xvm and fence_virt, which send signed requests by multicast or
 * open a TCP connection. All hosts hear a multicast request: each sends a claim to the group, and
 * the host whose claim comes first connects back to the client. Requests that are not signed,
 * repeated or sent from another address than they say are dropped and counted.
 */
#include <errno.h>
#include <net/if.h>
#include <netinet/in.h>
#include <poll.h>
#include <qb/qbloop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/digest.h"
#include "base/log.h"
#include "base/state.h"
#include "net/prefix.h"
#include "net/route.h"
#include "ring.h"
#include "ring_message.h"
#include "ring_send.h"
#include "xvm.h"
#include "xvm_client.h"
#include "xvm_server.h"

#define MEMORY       STATE_DIR "/ringd.heard"
#define AT_ONCE      64 /* packets; then the loop goes on with other things */
#define SOCKET_BYTES (4 << 20)
#define HEARD_MAX    1024   /* requests that are remembered */
#define SERVED_MS    300000 /* so long a request that was served counts as repeated */
#define FAILED_MS    1000   /* the client repeats its request after two seconds */
#define CLAIM_MS     10000  /* for the claims and the handshake */
#define LINKS_MAX    64     /* on which multicast is received */
#define LINKS_MS     2000   /* how often it is looked whether a link was made anew */
#define ROUTE_MS     500    /* for the kernel to tell a route */

/* A request that was heard. */
struct heard {
	uint8_t fingerprint[RING_FINGERPRINT];
	struct xvm_request request;
	struct sockaddr_storage address;
	long long until; /* instant; 0: free */
	uint32_t server; /* the host that serves it, 0: none yet */
};

/* A link on which multicast is received. */
struct listening {
	char link[IF_NAMESIZE]; /* empty: the one that the kernel's routes choose */
	unsigned index;         /* that it had when the group was joined there */
};

struct xvm_server {
	int multicast;
	struct listening links[LINKS_MAX];
	int link_count;
	struct heard heard[HEARD_MAX];
};

/* All packets of one request have the same fingerprint, though each is signed anew. */
static void make_fingerprint(const struct xvm_request *request, uint8_t print[RING_FINGERPRINT])
{
	struct sha256_ctx hash;
	uint8_t numbers[] = { (uint8_t)request->op, request->by_uuid,
		(uint8_t)request->reply.family, (uint8_t)request->port,
		(uint8_t)(request->port >> 8) };

	sha256_init(&hash);
	digest_update(&hash, numbers, sizeof(numbers));
	digest_update(&hash, &request->sequence, sizeof(request->sequence));
	digest_update(&hash, request->reply.bytes, sizeof(request->reply.bytes));
	digest_update(&hash, request->guest, strlen(request->guest));
	digest_finish(&hash, print);
}

static struct heard *find_heard(struct ring *ring, const uint8_t *print)
{
	for (int i = 0; i < HEARD_MAX; i++) {
		struct heard *heard = &ring->xvm_server->heard[i];

		if (heard->until && memcmp(heard->fingerprint, print, RING_FINGERPRINT) == 0)
			return heard;
	}
	return NULL;
}

/* Uses the place that is free for the longest time or, if none is, will be free first. */
static struct heard *add_heard(struct ring *ring, const uint8_t *print)
{
	struct heard *first = &ring->xvm_server->heard[0];

	for (int i = 1; i < HEARD_MAX; i++)
		if (ring->xvm_server->heard[i].until < first->until)
			first = &ring->xvm_server->heard[i];
	*first = (struct heard){ .until = deadline_now() + CLAIM_MS };
	memcpy(first->fingerprint, print, RING_FINGERPRINT);
	return first;
}

static void end_handshake(struct ring *ring, const uint8_t *print, bool proven)
{
	struct heard *heard = find_heard(ring, print);

	if (heard)
		heard->until = deadline_now() + (proven ? SERVED_MS : FAILED_MS);
}

void xvm_server_claimed(struct ring *ring, uint32_t id, const uint8_t *print)
{
	struct heard *heard = ring->xvm_server ? find_heard(ring, print) : NULL;

	if (!ring->xvm_server || (heard && heard->server && heard->until > deadline_now()))
		return; /* another was first */
	if (!heard) {
		heard = add_heard(ring, print);
		xvm_memory_add(ring->xvm_memory, print); /* if it came over TCP */
	}
	heard->server = id;
	heard->until = deadline_now() + CLAIM_MS;
	if (id == ring->id && heard->request.port &&
		xvm_client_connect(ring, &heard->request, &heard->address, print, end_handshake) <
			0)
		heard->until = deadline_now() + FAILED_MS;
}

void xvm_server_release(struct ring *ring, uint32_t id)
{
	for (int i = 0; ring->xvm_server && i < HEARD_MAX; i++)
		if (ring->xvm_server->heard[i].server == id)
			ring->xvm_server->heard[i].until = 0;
}

/*
 * True if a request came from the address that it wants the connection to. Else a copied packet
 * could make ringd connect to another address.
 */
static bool has_own_address(
	const struct xvm_request *request, const struct sockaddr_storage *address)
{
	struct prefix from = xvm_client_address(address);

	return request->port != 0 && request->reply.family == from.family &&
	       prefix_same_address(&request->reply, &from);
}

static void receive_packet(struct ring *ring, const uint8_t *bytes, size_t size,
	const struct sockaddr_storage *address)
{
	static struct ring_message message;
	struct xvm_request request;
	uint8_t print[RING_FINGERPRINT];
	struct heard *heard;
	int r = xvm_parse(bytes, size, &request);

	ring->counters.packets++;
	if (r == -EPROTONOSUPPORT)
		ring->counters.unsigned_packets++;
	else if (r < 0)
		ring->counters.malformed++;
	else if (!xvm_signed(bytes, &ring->key))
		ring->counters.forged++;
	else if (!has_own_address(&request, address))
		ring->counters.misplaced++;
	else if (!xvm_memory_add(ring->xvm_memory, request.signature))
		ring->counters.repeated++;
	else
		r = 1;
	if (r != 1 || !ring->joined)
		return;
	make_fingerprint(&request, print);
	heard = find_heard(ring, print);
	if (heard && heard->until > deadline_now()) {
		ring->counters.repeated++;
		return;
	}
	if (!heard)
		heard = add_heard(ring, print);
	heard->server = 0;
	heard->request = request;
	heard->address = *address;
	heard->until = deadline_now() + CLAIM_MS;
	message = (struct ring_message){ .kind = RING_CLAIM };
	memcpy(message.fingerprint, print, sizeof(print));
	ring_send(ring, &message);
}

static int32_t read_packets(int32_t fd, int32_t events, void *data)
{
	struct ring *ring = data;

	(void)events;
	for (int i = 0; i < AT_ONCE; i++) {
		struct sockaddr_storage address = { 0 };
		socklen_t length = sizeof(address);
		uint8_t bytes[XVM_REQUEST_SIZE + 1];
		ssize_t size = recvfrom(fd, bytes, sizeof(bytes), MSG_DONTWAIT,
			(struct sockaddr *)&address, &length);

		if (size < 0)
			break;
		receive_packet(ring, bytes, (size_t)size, &address);
	}
	return 0;
}

/*
 * Joins a multicast group on the link `index`, or leaves it (`option`). 0: on the one that the
 * kernel's routes choose.
 */
static int change_group(int fd, int option, const struct prefix *group, unsigned index)
{
	struct group_req request = { .gr_interface = index };
	struct sockaddr_storage address;
	socklen_t size = xvm_client_write_address(&address, group, 0);

	memcpy(&request.gr_group, &address, size);
	return setsockopt(fd, group->family == AF_INET ? IPPROTO_IP : IPPROTO_IPV6, option,
		       &request, sizeof(request)) == 0
		       ? 0
		       : -errno;
}

/* The index of the link now, or 0. */
static unsigned find_link(const struct listening *listening, const struct prefix *group)
{
	struct deadline deadline = deadline_start(ROUTE_MS);
	auto_netlink struct netlink netlink = { 0 };
	struct route route;

	if (*listening->link)
		return if_nametoindex(listening->link);
	if (netlink_open(&netlink, 0, &deadline) < 0 || route_find(&netlink, group, &route) < 0)
		return 0;
	return (unsigned)route.index;
}

/* Receives multicast on the link, which has this index. 0 or -errno. */
static int join_link(
	int fd, const struct prefix *group, struct listening *listening, unsigned index)
{
	bool named = *listening->link;
	int r = named && !index ? -ENODEV
				: change_group(fd, MCAST_JOIN_GROUP, group, named ? index : 0);

	if (r == 0 || r == -EADDRINUSE) /* it had been joined there */
		listening->index = index;
	return r;
}

/*
 * A link that was removed and made anew, as a bridge is by "virsh net-start", has another index,
 * and is in no group. The socket stays in that of the old one until it leaves, and has room for
 * few.
 */
static void follow_links(void *data)
{
	struct ring *ring = data;
	struct xvm_server *server = ring->xvm_server;
	const struct prefix *group = &ring->settings->multicast_address;
	qb_loop_timer_handle timer;
	char name[IF_NAMESIZE];

	for (int i = 0; i < server->link_count; i++) {
		struct listening *listening = &server->links[i];
		unsigned index = find_link(listening, group);

		if (index == 0 || index == listening->index)
			continue;
		if (listening->index && !if_indextoname(listening->index, name))
			change_group(server->multicast, MCAST_LEAVE_GROUP, group, listening->index);
		if (join_link(server->multicast, group, listening, index) == 0)
			log_line(LOG_NOTICE, "receives fence_xvm's multicast on link '%s' now",
				if_indextoname(index, name) ? name : "?");
	}
	qb_loop_timer_add(ring->loop, QB_LOOP_LOW, LINKS_MS * RING_MS, ring, follow_links, &timer);
}

/* Joins the group on a link of this name; without a name where the kernel chooses. */
static int add_link(struct ring *ring, int fd, const char *name, size_t length)
{
	const struct prefix *group = &ring->settings->multicast_address;
	struct xvm_server *server = ring->xvm_server;
	struct listening *listening = &server->links[server->link_count];

	if (server->link_count == LINKS_MAX)
		return -E2BIG;
	if (length >= sizeof(listening->link))
		return -ENODEV;
	memcpy(listening->link, name, length);
	server->link_count++;
	return join_link(fd, group, listening, find_link(listening, group));
}

static int add_links(struct ring *ring, int fd, char *what, size_t size)
{
	const char *names = ring->settings->interface;
	int r = 0;

	snprintf(
		what, size, "receive multicast on the link of the kernel's choice (see interface)");
	if (!names)
		return add_link(ring, fd, "", 0);
	while (r == 0 && *(names += strspn(names, " \t,"))) {
		size_t length = strcspn(names, " \t,");

		snprintf(what, size, "receive multicast on link '%.*s' (see interface)",
			(int)length, names);
		r = add_link(ring, fd, names, length);
		names += length;
	}
	return r;
}

static int open_multicast(struct ring *ring, char *what, size_t room)
{
	const struct prefix *group = &ring->settings->multicast_address;
	auto_close int fd = socket(group->family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct sockaddr_storage address;
	socklen_t size = xvm_client_write_address(&address, group, ring->settings->port);
	int bytes = SOCKET_BYTES, r;

	snprintf(what, room, "use UDP port %ld", ring->settings->port);
	if (fd < 0)
		return -errno;
	/* Room for genuine requests even while a flood of others comes in. */
	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &bytes, sizeof(bytes)) < 0)
		setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &bytes, sizeof(bytes));
	if (bind(fd, (struct sockaddr *)&address, size) < 0)
		return -errno;
	r = add_links(ring, fd, what, room);
	if (r == 0)
		r = qb_loop_poll_add(ring->loop, QB_LOOP_LOW, fd, POLLIN, ring, read_packets);
	if (r < 0)
		return r;
	ring->xvm_server->multicast = steal_fd(&fd);
	follow_links(ring);
	return 0;
}

int xvm_server_open(struct ring *ring, char *what, size_t size)
{
	int r = 0;

	if (ring->key.size == 0) /* as it is not wanted, or has no good key */
		return 0;
	ring->xvm_server = calloc(1, sizeof(*ring->xvm_server));
	snprintf(what, size, "serve fence_xvm");
	ring->xvm_memory = xvm_memory_open(MEMORY);
	if (!ring->xvm_server || !ring->xvm_memory)
		return -ENOMEM;
	ring->xvm_server->multicast = -1;
	if (ring->settings->multicast)
		r = open_multicast(ring, what, size);
	if (r == 0 && ring->settings->listen)
		r = xvm_client_listen(ring, what, size);
	return r;
}
