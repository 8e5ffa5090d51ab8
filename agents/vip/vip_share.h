/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An instance of a clone whose nodes all have one address on a real link has a part of it: it
 * answers a part of the clients (vip_share.c). IPaddr2 calls such an address a Cluster IP.
 */
#ifndef RELEVO_VIP_SHARE_H
#define RELEVO_VIP_SHARE_H

#include <stdbool.h>

#include "base/deadline.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/prefix.h"

/* True if an address on this link is shared like that, not that of a single node or one on lo. */
bool vip_part_wanted(const struct link *link);

/*
 * Waits until no other instance changes its part or the address on this node. A descriptor that
 * stands for that until it is closed; -ENOTSUP if nothing is shared; or another -errno.
 */
int vip_part_lock(const struct deadline *deadline);

/*
 * For stop: reads from state file `record` which part start has added. The cluster no longer says
 * so after the clone was dissolved or its clone-max was changed to 1.
 */
void vip_part_recall(const char *record);

/* Gives this instance its part, as share_add() does, and saves in `record` which one it is. */
int vip_part_add(const struct link *link, const char *record, const struct deadline *deadline);

/* share_has() and share_remove() for this instance. stop names the address that it removes. */
int vip_part_has(const struct deadline *deadline);
int vip_part_remove(const struct prefix *address, const struct deadline *deadline);

/* share_end() after the address was removed from link `index` (0: unknown), if it was shared. */
int vip_part_end(struct netlink *netlink, const struct prefix *address, int index);

#endif
