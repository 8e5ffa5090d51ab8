/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The differences between IPv4 and IPv6 that matter to a packet filter. */
#ifndef RELEVO_VIP_LAYOUT_H
#define RELEVO_VIP_LAYOUT_H

#include <stdint.h>

#include "net/prefix.h"

struct vip_layout {
	int family;
	uint32_t source, target, size; /* of an address, in the header */
	uint8_t icmp, errors[3];       /* 0: none */
	uint32_t key_type; /* as nft(8) numbers ip(6)_addr . inet_service . inet_service */
};

const struct vip_layout *vip_layout_of(const struct prefix *address);

#endif
