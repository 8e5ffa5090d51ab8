/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What this host still gets for a guest that has just moved to another one: from when the guest
 * stops here until switches know where it is now, nobody reads the frames that its tap is sent. A
 * client would send the first packet of a connection again only after a second. So they are sent
 * after it.
 */
#ifndef RELEVO_UNDELIVERED_H
#define RELEVO_UNDELIVERED_H

#include <stdbool.h>

struct undelivered;

/*
 * Begins to look after the guest's taps, in a thread of its own; NULL ends the list. Left out is
 * what is no tap on a bridge of Linux, or on one that tells VLANs apart. NULL if there is none, or
 * if this cannot be done. A warning is logged for taps beyond the first 64.
 */
struct undelivered *undelivered_begin(const char *const taps[]);

/* Ends that, and frees `all`, which may be NULL. How many frames were sent after the guest. */
long undelivered_end(struct undelivered *all);

#endif
