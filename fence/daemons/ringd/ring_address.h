/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Announces this node's virtual IPs again when their neighbours may have stale entries. */
#ifndef RELEVO_RING_ADDRESS_H
#define RELEVO_RING_ADDRESS_H

#include "ring.h"

/* Opens the sockets, for which ringd needs CAP_NET_RAW. Without that it goes on, and says so. */
void ring_addresses_open(struct ring *ring);

/* Announces all of them now and a little later. */
void ring_addresses_announce(struct ring *ring);

#endif
