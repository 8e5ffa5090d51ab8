// SPDX-License-Identifier: GPL-2.0-or-later
/* xvm_client: clients on the loopback, with the key and without. Each is a process of its own. */
#include <netinet/in.h>
#include <qb/qbloop.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/digest.h"
#include "fence/daemons/ringd/ring.h"
#include "fence/daemons/ringd/ring_message.h"
#include "fence/daemons/ringd/ring_settings.h"
#include "fence/daemons/ringd/xvm.h"
#include "fence/daemons/ringd/xvm_client.h"
#include "net/prefix.h"
#include "tap.h"

#define LOOK_MS 5

enum { REQUEST_REFUSED = 10, CHALLENGE_REFUSED, RESPONSE_REFUSED };

static struct ring_settings settings = { .listen = true };
static struct ring ring = { .settings = &settings, .quorate = true, .guests_known = true };
static int claims; /* that the other hosts were sent */
static pid_t client;
static int outcome;

static int count_claim(struct ring *from, const uint8_t *bytes, size_t size)
{
	static struct ring_message message;

	(void)from;
	claims += ring_message_read(&message, bytes, size) == 0 && message.kind == RING_CLAIM;
	return 0;
}

/* Makes a request for ringd's state; `port` is that of a multicast one. */
static void sign(uint8_t request[XVM_REQUEST_SIZE], uint8_t port)
{
	struct sha256_ctx hash;

	memset(request, 0, XVM_REQUEST_SIZE);
	request[0] = XVM_MONITOR;
	request[1] = 2;
	request[96] = port;
	if (getrandom(request + 98, 6, 0) != 6)
		abort();
	sha256_init(&hash);
	digest_update(&hash, ring.key.bytes, ring.key.size);
	digest_update(&hash, request, XVM_REQUEST_SIZE);
	digest_finish(&hash, request + 112);
}

static int open_connection(const uint8_t request[XVM_REQUEST_SIZE])
{
	struct sockaddr_storage to;
	socklen_t size = xvm_client_write_address(&to, &settings.listen_address, settings.port);
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (connect(fd, (struct sockaddr *)&to, size) < 0 ||
		send(fd, request, XVM_REQUEST_SIZE, 0) != XVM_REQUEST_SIZE)
		abort();
	return fd;
}

/* Sends a challenge: true if its response came, and ringd's challenge behind it. */
static bool ask(int fd, const uint8_t *challenge, uint8_t answer[2 * XVM_CHALLENGE_SIZE])
{
	send(fd, challenge, XVM_CHALLENGE_SIZE, MSG_NOSIGNAL);
	return recv(fd, answer, 2 * XVM_CHALLENGE_SIZE, MSG_WAITALL) == 2 * XVM_CHALLENGE_SIZE;
}

/* What becomes of a request if ringd's challenge is answered with the key, or by ringd itself. */
static int try_request(const uint8_t *request, const uint8_t *other)
{
	uint8_t first[2 * XVM_CHALLENGE_SIZE] = { 1 }, second[2 * XVM_CHALLENGE_SIZE], result;
	int fd = open_connection(request);

	if (!ask(fd, first, first))
		return REQUEST_REFUSED;
	if (!other)
		xvm_respond(first + XVM_CHALLENGE_SIZE, &ring.key, second);
	else if (!ask(open_connection(other), first + XVM_CHALLENGE_SIZE, second))
		return CHALLENGE_REFUSED;
	send(fd, second, XVM_CHALLENGE_SIZE, MSG_NOSIGNAL);
	return recv(fd, &result, 1, 0) == 1 ? result : RESPONSE_REFUSED;
}

static void look(void *data)
{
	qb_loop_timer_handle timer;
	int status;

	(void)data;
	if (waitpid(client, &status, WNOHANG) == client) {
		outcome = WIFEXITED(status) ? WEXITSTATUS(status) : -1;
		qb_loop_stop(ring.loop);
		return;
	}
	qb_loop_timer_add(ring.loop, QB_LOOP_LOW, LOOK_MS * RING_MS, NULL, look, &timer);
}

static int serve(const uint8_t *request, const uint8_t *other)
{
	fflush(stdout);
	client = fork();
	if (client == 0)
		_exit(try_request(request, other));
	look(NULL);
	qb_loop_run(ring.loop);
	return outcome;
}

/* A port that is free now. */
static long find_port(void)
{
	struct sockaddr_in address = { .sin_family = AF_INET };
	socklen_t size = sizeof(address);
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	if (bind(fd, (struct sockaddr *)&address, size) < 0 ||
		getsockname(fd, (struct sockaddr *)&address, &size) < 0)
		abort();
	close(fd);
	return ntohs(address.sin_port);
}

int main(void)
{
	uint8_t request[XVM_REQUEST_SIZE], other[XVM_REQUEST_SIZE];
	char what[256];

	prefix_parse("127.0.0.1", &settings.listen_address);
	settings.port = find_port();
	ring.key.size = 512;
	ring.loop = qb_loop_create();
	ring.joined = true;
	ring.queue.transmit = count_claim;
	ring.xvm_memory = xvm_memory_open("/none/file");
	same(xvm_client_listen(&ring, what, sizeof(what)), 0, "it listens");
	sign(request, 0);
	same(serve(request, NULL), XVM_SUCCESS, "who has the key is served");
	same(claims, 1, "and the other hosts hear of his request");
	same(serve(request, NULL), REQUEST_REFUSED, "the same request again is not");
	same((long long)ring.counters.repeated, 1, "which is counted");
	sign(request, 205);
	same(serve(request, NULL), REQUEST_REFUSED, "nor is one that was made for multicast");
	same((long long)ring.counters.misplaced, 1, "which is counted, too");
	sign(request, 0);
	sign(other, 0);
	same(serve(request, other), CHALLENGE_REFUSED, "ringd does not answer its own challenge");
	same((long long)ring.counters.reflected, 1, "and counts who wants that");
	same(claims, 3, "no request that was refused was told to others");
	return done();
}
