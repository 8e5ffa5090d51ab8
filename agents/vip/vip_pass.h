/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The new node's part in a planned move (vip_leave.h): it forwards the packets of open connections
 * to the old node.
 */
#ifndef RELEVO_VIP_PASS_H
#define RELEVO_VIP_PASS_H

#include "base/deadline.h"
#include "net/netlink.h"
#include "vip_place.h"

/*
 * For migrate_from, before the address is added: prepares to pass on, and asks for the address
 * until the old node is silent. 0, also if that never is, or -errno.
 */
int vip_pass_begin(struct netlink *netlink, const struct vip_place *place, const char *record);

/*
 * After the address is added: resets this node's own IPv4 connections to the old node, and starts
 * the process that ends the forwarding. 0, also if there is nothing to forward, or -errno.
 */
int vip_pass_go(const char *record, const struct deadline *deadline);

/* Ends it now: 0 or -errno; or if its process has died. */
int vip_pass_end(const char *record);
void vip_pass_tend(const char *record);

#endif
