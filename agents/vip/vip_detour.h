/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Forwards connections to the old node with a BPF program, for kernels whose nf_tables cannot. */
#ifndef RELEVO_VIP_DETOUR_H
#define RELEVO_VIP_DETOUR_H

#include <stdbool.h>
#include <stdint.h>

#include "base/deadline.h"
#include "net/link.h"
#include "net/prefix.h"

/* Creates the map of this node's own connections. Its descriptor, or -errno. */
int detour_prepare(const struct prefix *address, const struct deadline *deadline);

/* Loads the program that forwards to the MAC address `old`. Its descriptor, or -errno. */
int detour_load(int map, const struct prefix *address, const struct link *link,
	const uint8_t old[6], unsigned *ret_id);

/*
 * Attaches the program to the link (`there`), or detaches it. An attached program keeps running
 * after its descriptor is closed. 0 or -errno.
 */
int detour_set(unsigned id, const struct link *link, bool there);

#endif
