/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Messages in which the old node tells the new one how many connections it still has. */
#ifndef RELEVO_VIP_WORD_H
#define RELEVO_VIP_WORD_H

#include <stdint.h>

#include "net/link.h"
#include "net/prefix.h"

/* A socket for words on a link, or -errno. */
int word_open(const struct link *link);

/* Says it to all on the link. 0 or -errno. */
int word_say(int fd, const struct link *link, const struct prefix *address, int count);

/* The next word about the address from the host with this MAC address, or -EAGAIN. */
int word_hear(int fd, const struct prefix *address, const uint8_t hardware[6]);

#endif
