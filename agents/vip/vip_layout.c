// SPDX-License-Identifier: GPL-2.0-or-later
/* vip_layout: the header layouts of IPv4 and IPv6. */
#include <netinet/in.h> /* before the kernel's headers, which would define the same types */

#include <linux/netfilter.h>

#include "net/prefix.h"
#include "vip_layout.h"

const struct vip_layout *vip_layout_of(const struct prefix *address)
{
	static const struct vip_layout v4 = { NFPROTO_IPV4, 12, 16, 4, IPPROTO_ICMP, { 3, 11 },
		7 << 12 | 13 << 6 | 13 };
	static const struct vip_layout v6 = { NFPROTO_IPV6, 8, 24, 16, IPPROTO_ICMPV6, { 1, 2, 3 },
		8 << 12 | 13 << 6 | 13 };

	return address->family == AF_INET ? &v4 : &v6;
}
