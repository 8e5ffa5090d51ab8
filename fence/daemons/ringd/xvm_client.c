// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xvm_client: a client is one TCP connection with the stock fence_xvm or fence_virt. Both sides
 * prove by a challenge that they have the key. Only then the request is served. Who has only
 * recorded one finds no ringd that answers a ringd's challenge for him, and none that takes a
 * request twice.
 */
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <qb/qbloop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "net/prefix.h"
#include "ring.h"
#include "ring_message.h"
#include "ring_output.h"
#include "ring_send.h"
#include "xvm.h"
#include "xvm_client.h"
#include "xvm_service.h"

#define XVM_CLIENTS  64    /* at once; then the oldest one that has proven nothing yet is closed */
#define HANDSHAKE_MS 5000  /* for the whole handshake */
#define ANSWER_MS    10000 /* for the client to read its answer */

enum stage { CONNECTING, READING_REQUEST, READING_CHALLENGE, READING_RESPONSE, SERVING, ANSWERING };

struct xvm_client {
	struct xvm_client *next;
	struct ring *ring;
	int fd;
	enum stage stage;
	struct xvm_request request;
	struct prefix from;
	uint8_t fingerprint[RING_FINGERPRINT];
	xvm_client_ended *ended;
	uint8_t input[XVM_REQUEST_SIZE], expected[XVM_CHALLENGE_SIZE];
	size_t used;
	struct ring_output output;
	qb_loop_timer_handle timer;
};

static int32_t handle_socket(int32_t fd, int32_t events, void *data);

struct prefix xvm_client_address(const struct sockaddr_storage *address)
{
	struct prefix prefix = { .family = address->ss_family, .length = PREFIX_NO_LENGTH };

	if (prefix.family == AF_INET)
		memcpy(prefix.bytes, &((const struct sockaddr_in *)address)->sin_addr, 4);
	else
		memcpy(prefix.bytes, &((const struct sockaddr_in6 *)address)->sin6_addr, 16);
	return prefix;
}

socklen_t xvm_client_write_address(
	struct sockaddr_storage *address, const struct prefix *prefix, long port)
{
	struct sockaddr_in *four = (struct sockaddr_in *)address;
	struct sockaddr_in6 *six = (struct sockaddr_in6 *)address;

	*address = (struct sockaddr_storage){ .ss_family = (sa_family_t)prefix->family };
	if (prefix->family == AF_INET) {
		four->sin_port = htons((uint16_t)port);
		memcpy(&four->sin_addr, prefix->bytes, 4);
		return sizeof(*four);
	}
	six->sin6_port = htons((uint16_t)port);
	memcpy(&six->sin6_addr, prefix->bytes, 16);
	return sizeof(*six);
}

static void close_client(struct xvm_client *client)
{
	struct xvm_client **place = &client->ring->xvm_clients;

	while (*place != client)
		place = &(*place)->next;
	*place = client->next;
	if (client->stage < SERVING && client->ended)
		client->ended(client->ring, client->fingerprint, false);
	if (client->stage == SERVING)
		xvm_service_abandon(client->ring, client);
	qb_loop_timer_del(client->ring->loop, client->timer);
	qb_loop_poll_del(client->ring->loop, client->fd);
	close(client->fd);
	ring_output_free(&client->output);
	free(client);
}

static void time_out(void *data)
{
	close_client(data);
}

static void set_timer(struct xvm_client *client, long ms)
{
	qb_loop_timer_del(client->ring->loop, client->timer);
	qb_loop_timer_add(client->ring->loop, QB_LOOP_MED, (uint64_t)ms * RING_MS, client, time_out,
		&client->timer);
}

/* Sends what the socket takes. 0, or -1 after it has closed the client. */
static int send_more(struct xvm_client *client)
{
	int r = ring_output_send(&client->output, client->fd);

	if (r < 0 || (r == 1 && client->stage == ANSWERING)) {
		close_client(client);
		return -1;
	}
	qb_loop_poll_mod(client->ring->loop, QB_LOOP_MED, client->fd,
		r == 1 ? POLLIN : POLLIN | POLLOUT, client, handle_socket);
	return 0;
}

/* Gets the answer from xvm_service_begin(). */
static void send_answer(void *data, const void *bytes, size_t size)
{
	struct xvm_client *client = data;

	client->stage = ANSWERING;
	ring_output_add(&client->output, bytes, size);
	set_timer(client, ANSWER_MS);
	qb_loop_poll_mod(
		client->ring->loop, QB_LOOP_MED, client->fd, POLLOUT, client, handle_socket);
}

/* Tells all hosts of a request that came over TCP: only this one has heard it. */
static void tell_request(struct xvm_client *client)
{
	static struct ring_message message;

	message = (struct ring_message){ .kind = RING_CLAIM };
	memcpy(message.fingerprint, client->request.signature, sizeof(message.fingerprint));
	ring_send(client->ring, &message);
}

static void check_request(struct xvm_client *client)
{
	struct ring *ring = client->ring;
	struct ring_counters *counters = &ring->counters;
	const struct xvm_request *request = &client->request;
	int r = xvm_parse(client->input, sizeof(client->input), &client->request);

	counters->packets++;
	if (r == -EPROTONOSUPPORT) {
		counters->unsigned_packets++;
	} else if (r < 0) {
		counters->malformed++;
	} else if (!xvm_signed(client->input, &ring->key)) {
		counters->forged++;
	} else if (request->port || request->reply.family) {
		counters->misplaced++; /* it was sent by multicast, for all to hear */
	} else if (!xvm_memory_add(ring->xvm_memory, request->signature)) {
		counters->repeated++;
	} else {
		client->stage = READING_CHALLENGE;
		tell_request(client);
		return;
	}
	close_client(client);
}

/* Who puts a ringd's challenge needs its response for another connection, and so lacks the key. */
static void refuse_reflection(struct xvm_client *client)
{
	char address[PREFIX_TEXT_MAX];

	client->ring->counters.reflected++;
	log_line(LOG_WARNING,
		"refuses '%s': it repeats a request of fence_xvm, and does not have the key",
		prefix_format(&client->from, address));
	close_client(client);
}

static int answer_challenge(struct xvm_client *client)
{
	uint8_t challenge[XVM_CHALLENGE_SIZE], response[XVM_CHALLENGE_SIZE];

	if (xvm_is_marked(client->input)) {
		refuse_reflection(client);
		return -1;
	}
	if (getrandom(challenge, sizeof(challenge), 0) != sizeof(challenge)) {
		close_client(client);
		return -1;
	}
	xvm_mark(challenge);
	xvm_respond(client->input, &client->ring->key, response);
	xvm_respond(challenge, &client->ring->key, client->expected);
	ring_output_add(&client->output, response, sizeof(response));
	ring_output_add(&client->output, challenge, sizeof(challenge));
	client->stage = READING_RESPONSE;
	return send_more(client);
}

static void check_response(struct xvm_client *client)
{
	if (!xvm_same(client->input, client->expected, sizeof(client->expected))) {
		client->ring->counters.forged++;
		close_client(client);
		return;
	}
	client->stage = SERVING;
	qb_loop_timer_del(client->ring->loop, client->timer);
	if (client->ended)
		client->ended(client->ring, client->fingerprint, true);
	client->ended = NULL;
	ring_output_free(&client->output);
	xvm_service_begin(client->ring, &client->request, &client->from, send_answer, client);
}

/* The whole message that this stage waits for has come. */
static void handle_input(struct xvm_client *client)
{
	client->used = 0;
	if (client->stage == READING_REQUEST)
		check_request(client);
	else if (client->stage == READING_CHALLENGE)
		answer_challenge(client);
	else
		check_response(client);
}

static void read_more(struct xvm_client *client)
{
	size_t wanted = client->stage == READING_REQUEST ? XVM_REQUEST_SIZE : XVM_CHALLENGE_SIZE;
	ssize_t part =
		recv(client->fd, client->input + client->used, wanted - client->used, MSG_DONTWAIT);

	if (part < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	/* After the handshake a client sends nothing more: it has gone, or breaks the protocol. */
	if (part <= 0 || client->stage >= SERVING) {
		close_client(client);
		return;
	}
	client->used += (size_t)part;
	if (client->used == wanted)
		handle_input(client);
}

static int32_t handle_socket(int32_t fd, int32_t events, void *data)
{
	struct xvm_client *client = data;
	int error = 0;
	socklen_t size = sizeof(error);

	if (client->stage == CONNECTING) {
		if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0 || error) {
			close_client(client);
			return 0;
		}
		client->stage = READING_CHALLENGE;
		qb_loop_poll_mod(
			client->ring->loop, QB_LOOP_MED, fd, POLLIN, client, handle_socket);
		return 0;
	}
	if ((events & POLLOUT) && send_more(client) < 0)
		return 0;
	if (events & (POLLIN | POLLHUP | POLLERR))
		read_more(client);
	return 0;
}

/* Makes room for one more: closes the oldest client that has proven nothing yet. */
static bool make_room(struct ring *ring)
{
	struct xvm_client *oldest = NULL;
	int count = 0;

	for (struct xvm_client *client = ring->xvm_clients; client; client = client->next, count++)
		if (client->stage < SERVING)
			oldest = client;
	if (count < XVM_CLIENTS)
		return true;
	ring->counters.crowded++;
	if (oldest)
		close_client(oldest);
	return oldest != NULL;
}

static struct xvm_client *add_client(
	struct ring *ring, int fd, const struct sockaddr_storage *address, enum stage stage)
{
	struct xvm_client *client = make_room(ring) ? calloc(1, sizeof(*client)) : NULL;

	if (!client)
		return NULL;
	client->ring = ring;
	client->fd = fd;
	client->stage = stage;
	client->from = xvm_client_address(address);
	if (qb_loop_poll_add(ring->loop, QB_LOOP_MED, fd, stage == CONNECTING ? POLLOUT : POLLIN,
		    client, handle_socket) < 0) {
		free(client);
		return NULL;
	}
	client->next = ring->xvm_clients;
	ring->xvm_clients = client;
	set_timer(client, HANDSHAKE_MS);
	return client;
}

int xvm_client_connect(struct ring *ring, const struct xvm_request *request,
	const struct sockaddr_storage *address, const uint8_t *fingerprint, xvm_client_ended *ended)
{
	struct sockaddr_storage to = *address;
	int fd = socket(to.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	socklen_t size = sizeof(struct sockaddr_in);
	struct xvm_client *client;

	if (fd < 0)
		return -errno;
	if (to.ss_family == AF_INET6) {
		size = sizeof(struct sockaddr_in6);
		((struct sockaddr_in6 *)&to)->sin6_port = htons(request->port);
	} else {
		((struct sockaddr_in *)&to)->sin_port = htons(request->port);
	}
	if (connect(fd, (struct sockaddr *)&to, size) < 0 && errno != EINPROGRESS) {
		int r = -errno;

		close(fd);
		return r;
	}
	client = add_client(ring, fd, address, CONNECTING);
	if (!client) {
		close(fd);
		return -ENOBUFS;
	}
	client->request = *request;
	memcpy(client->fingerprint, fingerprint, sizeof(client->fingerprint));
	client->ended = ended;
	return 0;
}

static int32_t accept_client(int32_t fd, int32_t events, void *data)
{
	struct sockaddr_storage address = { 0 };
	socklen_t length = sizeof(address);
	int client =
		accept4(fd, (struct sockaddr *)&address, &length, SOCK_CLOEXEC | SOCK_NONBLOCK);

	(void)events;
	if (client >= 0 && !add_client(data, client, &address, READING_REQUEST))
		close(client);
	return 0;
}

int xvm_client_listen(struct ring *ring, char *what, size_t room)
{
	static const struct prefix any;
	const struct prefix *own = &ring->settings->listen_address;
	auto_close int fd = socket(own->family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct sockaddr_storage address;
	socklen_t size = xvm_client_write_address(&address, own, ring->settings->port);
	int one = 1, r;

	snprintf(what, room, "listen on TCP port %ld (see listen_address)", ring->settings->port);
	if (fd < 0)
		return -errno;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof(one));
	if (bind(fd, (struct sockaddr *)&address, size) < 0 || listen(fd, SOMAXCONN) < 0)
		return -errno;
	r = qb_loop_poll_add(ring->loop, QB_LOOP_LOW, fd, POLLIN, ring, accept_client);
	if (r < 0)
		return r;
	if (memcmp(own->bytes, any.bytes, sizeof(any.bytes)) == 0)
		log_line(LOG_NOTICE,
			"listens for fence_virt on all addresses of this host (listen_address sets one)");
	steal_fd(&fd);
	return 0;
}
