/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A connection is a TCP or UDP socket of this node with a peer (sock_diag(7)). */
#ifndef RELEVO_CONNECTION_H
#define RELEVO_CONNECTION_H

#include <stdbool.h>
#include <stdint.h>

#include "base/deadline.h"
#include "prefix.h"

/*
 * Closes every connection whose own address is `local`. Its process gets ECONNABORTED, and a TCP
 * peer gets a reset if the node still has the address. Listening sockets stay open, so peers that
 * can still reach them may connect again at once. How many were closed, or -errno: -EOPNOTSUPP if
 * the kernel cannot do it (CONFIG_INET_DIAG_DESTROY), -EPERM without CAP_NET_ADMIN if there is one
 * to close, -ETIMEDOUT. After a failure some may be closed. Without CONFIG_INET_UDP_DIAG those of
 * UDP stay open.
 */
int connection_kill(const struct prefix *local, const struct deadline *deadline);

/*
 * Sends a "tickle ACK", a segment outside the window, to every TCP socket of this node whose peer
 * is `server`, an IPv4 address that this node has. The socket answers with an ACK, and the kernel
 * resets the connection unless its other end is on this node, too. Needs CAP_NET_RAW. 0 or -errno.
 */
int connection_tickle_clients(const struct prefix *server, const struct deadline *deadline);

struct connection {
	uint8_t peer[16];         /* the peer's address, of the family of `local` */
	uint16_t peer_port, port; /* network byte order */
	bool open;                /* false: it has ended, or is listed twice and counts once */
};

/*
 * Calls `each` for every TCP socket that is a connection with the own address `local`, and for
 * every tracked TCP connection to `local` that DNAT forwards, as to a container. 0 or -errno.
 */
int connection_list(const struct prefix *local, const struct deadline *deadline,
	void (*each)(const struct connection *connection, void *data), void *data);

/*
 * The private attribute of a node, CONNECTION_LEFT and the resource's name, that has how many are
 * open there to an address which has moved to another node, and until when they have time, in
 * seconds of time(2).
 */
#define CONNECTION_LEFT "relevo-connections-"
/* The same before 0.31.2. pacemaker-attrd would keep writing this name to the CIB. */
#define CONNECTION_LEFT_IN_CIB "relevo-leaving-"

/* Pure: how many that is at `now`; 0 for NULL; -1 if it is over, and what removes it has died. */
long connection_left(const char *value, long long now);

/* How many of those are open, or -errno. */
int connection_count(const struct prefix *local, const struct deadline *deadline);

/*
 * Deletes every tracked connection, of any protocol, that was opened to `address` or is answered by
 * it; its length does not matter. One that goes on is tracked again. If the kernel tracks nothing,
 * this loads no kernel module. How many were deleted, or -errno: -EPERM without CAP_NET_ADMIN;
 * -EOPNOTSUPP if the kernel has no ctnetlink (CONFIG_NF_CT_NETLINK); -EBUSY if only those in a flow
 * table remain, which Linux before 6.4 does not delete; -ETIMEDOUT. After a failure some may be
 * deleted.
 */
int conntrack_forget(const struct prefix *address, const struct deadline *deadline);

#endif
