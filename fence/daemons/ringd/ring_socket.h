/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The socket for programs on this host. */
#ifndef RELEVO_RING_SOCKET_H
#define RELEVO_RING_SOCKET_H

#include "ring.h"

/* Opens the socket. 0; -EADDRINUSE: another ringd runs on this host; or another -errno. */
int ring_socket_open(struct ring *ring);

#endif
