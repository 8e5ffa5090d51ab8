/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A stream is a connection to another process, over TCP or a Unix socket. */
#ifndef RELEVO_STREAM_H
#define RELEVO_STREAM_H

#include <netinet/in.h>
#include <stddef.h>
#include <sys/socket.h>
#include <sys/types.h>

#include "base/deadline.h"
#include "prefix.h"

union socket_address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/* Makes the socket address of an IP address and a port. Returns its size. */
socklen_t tcp_fill_address(union socket_address *to, const struct prefix *address, int port);

/* Connects. A descriptor, or -errno: -ECONNREFUSED, -EHOSTUNREACH, -ETIMEDOUT ... */
int tcp_connect(const struct prefix *address, int port, const struct deadline *deadline);

/* The same with a socket address of `size` bytes, as getaddrinfo(3) returns it. */
int tcp_connect_to(const struct sockaddr *to, socklen_t size, const struct deadline *deadline);

/* Has the kernel end the connection when the other host has been silent so long. 0 or -errno. */
int tcp_limit_silence(int fd, int ms);

/* Sends all bytes. 0 or -errno. */
int tcp_send(int fd, const char *bytes, size_t size, const struct deadline *deadline);

/* Waits for the next bytes and reads them. Their number, 0 at the end, or -errno. */
ssize_t tcp_receive(int fd, char *bytes, size_t size, const struct deadline *deadline);

/*
 * Checks whether a host answers at all on a TCP port: connects to each address of `host` until one
 * answers. 0, also if the host refuses the connection, because that is an answer. -ENOENT: it has
 * no address; -ETIMEDOUT: no answer; other -errno: the last address cannot be reached. The deadline
 * does not limit the look-up of the name.
 */
int reach_tcp(const char *host, int port, const struct deadline *deadline);

/* A control socket is a Unix socket (unix(7)) on which a program accepts commands. */

/* Connects. A descriptor that does not block, or -errno as of control_ask(). */
int control_open(const char *path, const struct deadline *deadline);

/*
 * Sends a command of `size` bytes, closes that direction, and reads the whole answer into
 * `ret_answer`, which ends with '\0' and which the caller frees. The answer's length or -errno:
 * -ENOENT or -ECONNREFUSED if no process listens, -ETIMEDOUT, -EMSGSIZE, -ENAMETOOLONG.
 */
ssize_t control_ask(const char *path, const char *command, size_t size,
	const struct deadline *deadline, char **ret_answer);

/*
 * Sends a command in the same way, and calls `each` for every line of the answer, without its line
 * end, as it comes: the answer may have any length. A longer line is cut. 0 or -errno.
 */
int control_lines(const char *path, const char *command, size_t size,
	const struct deadline *deadline, void (*each)(const char *line, void *data), void *data);

#endif
