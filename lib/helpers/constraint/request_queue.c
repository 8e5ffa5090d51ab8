// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * request_queue: the next leader holds LEADER_LOCK and listens on the socket while it waits for
 * BATCH_LOCK. The kernel's backlog of connections is the queue.
 */
#include "request_queue.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/state.h"

#define LEADER_LOCK "constraint-leader"
#define BATCH_LOCK  "constraint-batch"
#define RETRY_MS    10 /* between two attempts to reach a leader, or to begin a batch */

/* The number is the version of the messages. */
static const struct sockaddr_un address = { .sun_family = AF_UNIX,
	.sun_path = STATE_DIR "/constraint-1.socket" };

static int open_socket(void)
{
	return socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

static bool send_text(int fd, const char *text)
{
	return send(fd, text, strlen(text), MSG_NOSIGNAL) > 0;
}

static bool receive_text(int fd, char ret[QUEUE_TEXT_MAX])
{
	ssize_t size = recv(fd, ret, QUEUE_TEXT_MAX - 1, MSG_DONTWAIT);

	ret[size > 0 ? size : 0] = '\0';
	return size > 0;
}

/* False if there is no leader, or it has ended without an answer. */
static bool ask_leader(
	const char *request, const struct deadline *deadline, char ret_answer[QUEUE_TEXT_MAX])
{
	auto_close int fd = open_socket();
	struct pollfd polled = { .fd = fd, .events = POLLIN };

	return connect(fd, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
	       send_text(fd, request) && deadline_poll(deadline, &polled, 1) > 0 &&
	       receive_text(fd, ret_answer);
}

/* The socket, or -1. Without one, the other helpers take turns as leaders. */
static int start_listening(void)
{
	auto_close int fd = open_socket();

	unlink(address.sun_path);
	if (bind(fd, (const struct sockaddr *)&address, sizeof(address)) < 0 ||
		listen(fd, QUEUE_BATCH_MAX) < 0)
		return -1;
	return steal_fd(&fd);
}

/* A request whose sender has ended is stale: its handler no longer holds the resource's lock. */
static bool is_abandoned(int fd)
{
	struct pollfd polled = { .fd = fd };

	return poll(&polled, 1, 0) != 0;
}

static void collect_requests(int listener, struct queue_batch *batch)
{
	while (batch->count < QUEUE_BATCH_MAX) {
		auto_close int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
		char text[QUEUE_TEXT_MAX];

		if (fd < 0)
			return;
		if (is_abandoned(fd) || !receive_text(fd, text))
			continue;
		batch->texts[batch->count] = strdup(text);
		if (batch->texts[batch->count])
			batch->sockets[batch->count++] = steal_fd(&fd);
	}
}

static int lead(const struct deadline *deadline, struct queue_batch *batch)
{
	auto_close int listener = start_listening();
	int lock;

	/* Short attempts, because state_lock() alone would leave pauses of 50 ms between batches.
	 */
	do
		lock = state_lock(BATCH_LOCK, deadline_within(deadline, RETRY_MS));
	while (lock == -ETIMEDOUT && deadline_left(deadline) > 0);
	batch->lock = lock < 0 ? -1 : lock;
	if (lock != -ETIMEDOUT)
		collect_requests(listener, batch);
	unlink(address.sun_path);
	return lock == -ETIMEDOUT ? lock : QUEUE_LEADER;
}

void queue_skip(char *request, struct queue_batch *ret)
{
	ret->count = 1;
	ret->lock = ret->sockets[0] = -1;
	ret->texts[0] = request;
}

int queue_enter(char *request, const struct deadline *deadline, struct queue_batch *ret_batch,
	char ret_answer[QUEUE_TEXT_MAX])
{
	queue_skip(request, ret_batch);
	while (!ask_leader(request, deadline, ret_answer)) {
		struct deadline now = deadline_in(0);
		auto_close int leader = -1;

		if (deadline_left(deadline) == 0)
			return -ETIMEDOUT;
		leader = state_lock(LEADER_LOCK, &now);
		if (leader >= 0)
			return lead(deadline, ret_batch);
		if (leader != -ETIMEDOUT)
			return QUEUE_LEADER;
		deadline_pause(deadline, RETRY_MS);
	}
	return QUEUE_ANSWERED;
}

void queue_release(struct queue_batch *batch)
{
	if (batch->lock >= 0)
		close(steal_fd(&batch->lock));
}

void queue_answer(const struct queue_batch *batch, int number, const char *answer)
{
	send_text(batch->sockets[number], answer);
}
