/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Receives the requests of fence_xvm and fence_virt. */
#ifndef RELEVO_XVM_SERVER_H
#define RELEVO_XVM_SERVER_H

#include <stddef.h>
#include <stdint.h>

#include "ring.h"

/* Opens the sockets that the settings want. 0, or -errno with `what` could not be done. */
int xvm_server_open(struct ring *ring, char *what, size_t size);

/* Host `id` has claimed the request with this fingerprint. */
void xvm_server_claimed(struct ring *ring, uint32_t id, const uint8_t *fingerprint);

/* Host `id` has left the group: others may claim its requests. */
void xvm_server_release(struct ring *ring, uint32_t id);

#endif
