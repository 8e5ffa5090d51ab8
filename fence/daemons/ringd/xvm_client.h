/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One TCP connection with fence_xvm or fence_virt. */
#ifndef RELEVO_XVM_CLIENT_H
#define RELEVO_XVM_CLIENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

#include "net/prefix.h"
#include "ring.h"
#include "xvm.h"

/* Called at the end of the handshake. `proven`: the client has the key. May be NULL. */
typedef void xvm_client_ended(struct ring *ring, const uint8_t *fingerprint, bool proven);

/* Connects back to the sender of a multicast request. 0, or -errno: then `ended` is not called. */
int xvm_client_connect(struct ring *ring, const struct xvm_request *request,
	const struct sockaddr_storage *address, const uint8_t *fingerprint,
	xvm_client_ended *ended);

/* Serves those who open a connection. 0, or -errno with `what` could not be done. */
int xvm_client_listen(struct ring *ring, char *what, size_t room);

/* The address of a socket as a prefix without a length. */
struct prefix xvm_client_address(const struct sockaddr_storage *address);

/* And the other way round, with a port. Returns its size. */
socklen_t xvm_client_write_address(
	struct sockaddr_storage *address, const struct prefix *prefix, long port);

#endif
