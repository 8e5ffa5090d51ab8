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
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/state.h"
#include "drbd/failover_marker.h"

#define LEADER_LOCK "constraint-leader"
#define BATCH_LOCK  "constraint-batch"
#define RETRY_MS    10 /* between two attempts to reach a leader, or to begin a batch */
#define GAP_MS      200
#define GAPS_MAX    5 /* the leader waits no longer than so many gaps in all */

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

/*
 * The handlers of early promotions do not arrive together, so the leader waits until no request has
 * come for this many ms. That costs less than another update of the CIB. The time grows with what
 * the start of this process has cost. At other times a handler holds up a VM, so none waits.
 */
static long find_gap(void)
{
	long own_start = (long)(clock() / (CLOCKS_PER_SEC / 1000));

	return failover_is_promoting() ? GAP_MS + 15 * own_start : 0;
}

/* Accepts connections while they keep coming. Their number. */
static int accept_all(int listener, const struct deadline *deadline, int ret[QUEUE_BATCH_MAX - 1])
{
	long gap = find_gap();
	struct deadline limit = deadline_slice(deadline_within_part(deadline, 4), GAPS_MAX * gap);
	struct pollfd polled = { .fd = listener, .events = POLLIN };
	int count = 0;

	while (listener >= 0 && count < QUEUE_BATCH_MAX - 1) {
		int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);

		if (fd >= 0)
			ret[count++] = fd;
		else if (errno != EAGAIN ||
			 deadline_poll(deadline_within(&limit, gap), &polled, 1) < 0)
			break;
	}
	return count;
}

static void collect_requests(
	int listener, const struct deadline *deadline, struct queue_batch *batch)
{
	int sockets[QUEUE_BATCH_MAX - 1];
	int count = accept_all(listener, deadline, sockets);

	for (int i = 0; i < count; i++) {
		auto_close int fd = sockets[i];
		char text[QUEUE_TEXT_MAX];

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
		collect_requests(listener, deadline, batch);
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
