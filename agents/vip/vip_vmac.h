/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A virtual MAC is a macvlan on a link with the MAC address 00:00:5e:00:01:ID, as VRRP uses it (RFC
 * 5798, 7.3). It moves with its IP addresses, so that the ARP caches of neighbours stay valid after
 * a failover. No other cluster or VRRP router on the same segment may use that ID.
 *
 * Several resources may share one at the same time. Each calls vmac_add(), address_add(),
 * vmac_keep(), and begins again if one of the last two returns -ENODEV (or address_add()
 * -EADDRNOTAVAIL), because another one has removed the macvlan. To stop, each calls
 * address_remove() and vmac_remove_unused().
 *
 * Frames to its addresses arrive on the macvlan. If the addresses have no route
 * (IFA_F_NOPREFIXROUTE), answers leave through the parent with the parent's MAC address. Switches
 * then learn the virtual MAC only from announcements, which must be repeated (RFC 5798, 2.4).
 */
#ifndef RELEVO_VIP_VMAC_H
#define RELEVO_VIP_VMAC_H

#include "net/link.h"
#include "net/netlink.h"

/*
 * Finds the macvlan of `id` (1 to 255) on `parent`, or makes one with the name vmacID.INDEX, and
 * sets it up. It has no link-local address, answers ARP only for its own addresses, accepts packets
 * whose answers leave through the parent (rp_filter), and ignores router advertisements. From then
 * on the parent, too, uses ARP only for its own addresses (arp_ignore, arp_announce; see
 * ip-sysctl); that is not undone. The macvlan belongs to the VRF of the parent. If the parent is
 * itself a macvlan, the kernel uses the link below.
 *
 * 0; -EINVAL: wrong id; -EAFNOSUPPORT: the parent is no Ethernet link; -EBUSY: it is a port of a
 * bridge or bond; -EADDRINUSE: another namespace uses the MAC on this link; -EEXIST: another link
 * has the name; -ENAMETOOLONG; -ENODEV; -EROFS and other -errno. After a failure it removes a
 * macvlan that it made, unless that is in use.
 */
int vmac_add(struct netlink *netlink, const struct link *parent, int id, struct link *ret);

/*
 * Marks the macvlan `index` as used, after an address was added to it. 0; -ENODEV if another caller
 * has removed it, with the address; other -errno.
 */
int vmac_keep(struct netlink *netlink, int index);

/* Finds the macvlan of `id` on a link. 1, 0 if it or the link does not exist, or -errno. */
int vmac_find(struct netlink *netlink, int parent_index, int id, struct link *ret);

/*
 * Removes the link `index` if vmac_add() made it and it has no address except the link-local one of
 * its MAC. 1 if it was removed; 0 if it is in use, was not made by vmac_add(), or does not exist;
 * or -errno.
 */
int vmac_remove_unused(struct netlink *netlink, int index);

#endif
