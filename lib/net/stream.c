// SPDX-License-Identifier: GPL-2.0-or-later
/* stream: connects with a deadline, and has a conversation of one question and its answer. */
#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "base/cleanup.h"
#include "stream.h"

#define ROOM_FIRST 16384
/* The pause before it connects again to a listener whose queue is full, in ms. */
#define RETRY 10

/* The longest answer that control_ask() reads, in bytes. */
#define CONTROL_ANSWER_MAX (8 * 1024 * 1024)

/* The longest line that control_lines() gives, in bytes with its end. */
#define CONTROL_LINE_MAX 8192

socklen_t tcp_fill_address(union socket_address *to, const struct prefix *address, int port)
{
	*to = (union socket_address){ .any.sa_family = (sa_family_t)address->family };
	if (address->family == AF_INET) {
		to->v4.sin_port = htons((uint16_t)port);
		memcpy(&to->v4.sin_addr, address->bytes, sizeof(to->v4.sin_addr));
		return sizeof(to->v4);
	}
	to->v6.sin6_port = htons((uint16_t)port);
	memcpy(&to->v6.sin6_addr, address->bytes, sizeof(to->v6.sin6_addr));
	return sizeof(to->v6);
}

static int wait_for(int fd, short events, const struct deadline *deadline)
{
	struct pollfd polled = { fd, events, 0 };

	return deadline_poll(deadline, &polled, 1);
}

int tcp_connect_to(const struct sockaddr *to, socklen_t size, const struct deadline *deadline)
{
	auto_close int fd =
		socket(to->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_TCP);
	socklen_t error_size = sizeof(int);
	int error = 0, r;

	if (fd < 0)
		return -errno;
	if (connect(fd, to, size) == 0)
		return steal_fd(&fd);
	if (errno != EINPROGRESS)
		return -errno;
	r = wait_for(fd, POLLOUT, deadline);
	if (r < 0)
		return r;
	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &error_size) < 0)
		return -errno;
	return error ? -error : steal_fd(&fd);
}

int tcp_connect(const struct prefix *address, int port, const struct deadline *deadline)
{
	union socket_address to;
	socklen_t size = tcp_fill_address(&to, address, port);

	return tcp_connect_to(&to.any, size, deadline);
}

int tcp_limit_silence(int fd, int ms)
{
	const int on = 1, probe_seconds = 1;

	if (setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &ms, sizeof(int)) < 0 ||
		setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &probe_seconds, sizeof(int)) < 0 ||
		setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &probe_seconds, sizeof(int)) < 0 ||
		setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof(int)) < 0)
		return -errno;
	return 0;
}

int tcp_send(int fd, const char *bytes, size_t size, const struct deadline *deadline)
{
	while (size) {
		ssize_t sent = send(fd, bytes, size, MSG_NOSIGNAL);
		int r = sent < 0 && errno != EAGAIN && errno != EINTR ? -errno : 0;

		if (sent < 0 && r == 0)
			r = wait_for(fd, POLLOUT, deadline);
		if (r < 0)
			return r;
		bytes += sent > 0 ? sent : 0;
		size -= sent > 0 ? (size_t)sent : 0;
	}
	return 0;
}

ssize_t tcp_receive(int fd, char *bytes, size_t size, const struct deadline *deadline)
{
	for (;;) {
		int r = wait_for(fd, POLLIN, deadline);
		ssize_t got = r < 0 ? r : recv(fd, bytes, size, 0);

		if (r < 0 || got >= 0)
			return got;
		if (errno != EAGAIN && errno != EINTR)
			return -errno;
	}
}

/* A host that refuses the connection has answered. */
static int reach_address(const struct addrinfo *address, const struct deadline *deadline)
{
	auto_close int fd = tcp_connect_to(address->ai_addr, address->ai_addrlen, deadline);

	return fd >= 0 || fd == -ECONNREFUSED ? 0 : fd;
}

int reach_tcp(const char *host, int port, const struct deadline *deadline)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV };
	struct addrinfo *addresses;
	char service[16];
	int r = -ENOENT;

	snprintf(service, sizeof(service), "%d", port);
	if (getaddrinfo(host, service, &hints, &addresses) != 0)
		return -ENOENT;
	for (const struct addrinfo *one = addresses; one && r != 0; one = one->ai_next)
		r = reach_address(one, deadline);
	freeaddrinfo(addresses);
	return r;
}

int control_open(const char *path, const struct deadline *deadline)
{
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	auto_close int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

	if (strlen(path) >= sizeof(to.sun_path))
		return -ENAMETOOLONG;
	memcpy(to.sun_path, path, strlen(path) + 1);
	while (fd >= 0 && connect(fd, (struct sockaddr *)&to, sizeof(to)) < 0) {
		if (errno != EAGAIN && errno != EINTR)
			return -errno;
		if (deadline_left(deadline) == 0)
			return -ETIMEDOUT;
		poll(NULL, 0, RETRY);
	}
	return fd < 0 ? -errno : steal_fd(&fd);
}

/* Reads up to the end: the size, or -errno. */
static ssize_t read_answer(int fd, const struct deadline *deadline, char **text)
{
	size_t room = 0, used = 0;
	ssize_t got;

	do {
		if (used + 1 >= room) {
			char *larger = NULL;

			room = room ? room * 4 : ROOM_FIRST;
			if (room > CONTROL_ANSWER_MAX)
				return -EMSGSIZE;
			larger = realloc(*text, room);
			if (!larger)
				return -ENOMEM;
			*text = larger;
		}
		got = tcp_receive(fd, *text + used, room - used - 1, deadline);
		if (got < 0)
			return got;
		used += (size_t)got;
	} while (got > 0);
	(*text)[used] = '\0';
	return (ssize_t)used;
}

/* Sends a command on a connection and closes that direction. 0 or -errno. */
static int send_command(int fd, const char *command, size_t size, const struct deadline *deadline)
{
	int r = fd < 0 ? fd : tcp_send(fd, command, size, deadline);

	if (r == 0 && shutdown(fd, SHUT_WR) < 0)
		return -errno;
	return r;
}

ssize_t control_ask(const char *path, const char *command, size_t size,
	const struct deadline *deadline, char **ret_answer)
{
	auto_close int fd = control_open(path, deadline);
	auto_free char *text = NULL;
	ssize_t r = send_command(fd, command, size, deadline);

	if (r == 0)
		r = read_answer(fd, deadline, &text);
	if (r < 0)
		return r;
	*ret_answer = text;
	text = NULL;
	return r;
}

/* The line that is being received. */
struct line {
	char text[CONTROL_LINE_MAX];
	size_t length;
};

/* Adds received bytes, and gives away each line that is complete. */
static void add_bytes(struct line *line, const char *bytes, size_t size,
	void (*each)(const char *line, void *data), void *data)
{
	for (const char *end = bytes + size; bytes < end; bytes++) {
		if (*bytes == '\n') {
			line->text[line->length] = '\0';
			each(line->text, data);
			line->length = 0;
		} else if (line->length + 1 < sizeof(line->text)) {
			line->text[line->length++] = *bytes;
		}
	}
}

int control_lines(const char *path, const char *command, size_t size,
	const struct deadline *deadline, void (*each)(const char *line, void *data), void *data)
{
	auto_close int fd = control_open(path, deadline);
	struct line line = { .length = 0 };
	char bytes[16384];
	ssize_t got = send_command(fd, command, size, deadline);

	while (got == 0 && (got = tcp_receive(fd, bytes, sizeof(bytes), deadline)) > 0) {
		add_bytes(&line, bytes, (size_t)got, each, data);
		got = 0;
	}
	if (got == 0 && line.length)
		add_bytes(&line, "\n", 1, each, data);
	return (int)got;
}
