/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A listener is a socket that accepts connections, or packets from anybody: of TCP, of UDP, or a
 * Unix socket (sock_diag(7)). It is known by its inode, which /proc/PID/fd shows for each process
 * that has the socket open (proc(5)).
 */
#ifndef RELEVO_LISTENER_H
#define RELEVO_LISTENER_H

#include <stdbool.h>
#include <sys/types.h>
#include <sys/un.h>

#include "base/deadline.h"
#include "prefix.h"

/* Bytes for the text of a listener, or the path of a Unix socket, with its end. */
#define LISTENER_TEXT_MAX (sizeof(((struct sockaddr_un *)0)->sun_path) + 1)

struct listener {
	int protocol; /* IPPROTO_TCP, IPPROTO_UDP, or 0 for a Unix socket */
	unsigned long inode;
	unsigned long network; /* the inode of its network namespace */

	struct prefix address; /* zero: any address */
	int port;
	bool takes_ipv4; /* one of IPv6 for any address that accepts IPv4, too */
	int link;        /* the index of the only link on which it listens; 0: all */
	bool link_gone;  /* there is no such link any more: the listener hears nothing */
	int vrf;         /* the VRF of that link (ip-vrf(8)), or 0 */

	/* Of a Unix socket: its file and the inode of that; "" for one without a file. */
	char path[LISTENER_TEXT_MAX];
	unsigned long file;
};

/* What a process has open. */
struct listener_user {
	pid_t pid;
	unsigned long
		*sockets; /* the inodes of all its sockets, also of those that do not listen */
	int count, room;
	/* Its descriptors of network namespaces, in which it may have sockets, too. */
	int *networks;
	int network_count;
};

#define auto_listener_user __attribute__((cleanup(listener_user_free)))

/* Reads what a process has open. 0 or -errno; -ESRCH when the process has ended. */
int listener_user_read(pid_t pid, struct listener_user *ret);
void listener_user_free(struct listener_user *user);

/* True if the process has this socket open. */
bool listener_user_has(const struct listener_user *user, unsigned long inode);

/*
 * Lists all listeners of this network namespace, and with `user` also those of the namespaces that
 * it has open; the caller frees the list. Their count, or -errno. Missing are kinds that this
 * kernel cannot list, except TCP, and namespaces that this process may not enter.
 */
int listener_list(
	const struct listener_user *user, const struct deadline *deadline, struct listener **ret);

/*
 * Pure: true if connections or packets that are meant for `mine` reach `other`, or some of them do.
 * Not for Unix sockets.
 */
bool listener_takes(const struct listener *other, const struct listener *mine);

/*
 * Finds a process that has the socket open, and the name of its program. 1; 0 if there is none; or
 * -errno if a part of /proc could not be read.
 */
int listener_holder(unsigned long inode, pid_t *ret_pid, char *name, size_t size);

/*
 * "192.0.2.1:80", "[2001:db8::1]:80", "*:80" for any address, "*:443/udp", or the path of a Unix
 * socket. Returns `text`.
 */
char *listener_format(const struct listener *listener, char text[LISTENER_TEXT_MAX]);

#endif
