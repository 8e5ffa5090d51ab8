/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Removes a virtual IP from this node, and restores what start changed for it. */
#ifndef RELEVO_VIP_RELEASE_H
#define RELEVO_VIP_RELEASE_H

#include <stdbool.h>

#include "base/deadline.h"
#include "net/netlink.h"
#include "net/prefix.h"
#include "vip_place.h"

struct vip_released {
	int connections; /* how many were closed */
	bool unclosed;   /* there are some that this kernel cannot close */
	int index;       /* of the link that had it, or 0 */
	bool own;        /* it is the node's own, and stays */
};

/*
 * Removes the address from all links that may have it (vip_place_links()), but neither the node's
 * own (vip_place_is_own()) nor one that start has kept on lo, as state file `record` says. With
 * kill_connections it closes the address's connections before and after that, for some seconds at
 * most; a failure is only traced, but for `unclosed`. The removal itself may use the `reserve`. How
 * often the address was there, or -errno.
 */
int vip_release(struct netlink *netlink, const struct vip_goal *goal, const char *record,
	const struct deadline *reserve, struct vip_released *ret);

/*
 * After the address was removed from link `index` (0: unknown): removes its macvlan, its label and
 * the rules by which nodes share it, puts it back on lo if start removed it there, and flushes
 * routes. Tries all of that. 0 or the first -errno.
 */
int vip_release_restore(
	struct netlink *netlink, const struct prefix *address, int index, const char *record);

#endif
