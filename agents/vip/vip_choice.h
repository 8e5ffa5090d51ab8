/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Chooses the link for a virtual IP, and the settings with which it is added there. */
#ifndef RELEVO_VIP_CHOICE_H
#define RELEVO_VIP_CHOICE_H

#include "net/netlink.h"
#include "ocf/param.h"
#include "vip_place.h"

/*
 * Uses the parameters and, for what they leave out, the routes and addresses of this node. Changes
 * nothing on the node; sets the length of the network in vip.ip. 0, or -EINVAL: `fault` then has
 * the exit code, the reason and what to do.
 */
int vip_choose(struct netlink *netlink, struct vip_place *ret, struct param_fault *fault);

#endif
