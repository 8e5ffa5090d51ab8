/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A TCP detour sends TCP for one address to a neighbour on another link, and leaves other protocols
 * on their route. It consists of a policy rule and a route in TCP_DETOUR_TABLE (ip-rule(8)).
 */
#ifndef RELEVO_TCP_DETOUR_H
#define RELEVO_TCP_DETOUR_H

#include "net/netlink.h"
#include "net/prefix.h"

#define TCP_DETOUR_TABLE 7198

struct tcp_detour {
	struct prefix to;
	struct prefix via;    /* family 0: the route is missing. May be IPv6 if `to` is IPv4. */
	struct prefix source; /* of new connections */
	int index;            /* of the link to `via` */
	bool has_rule;
	bool is_wanted; /* for the caller */
};

struct tcp_detours {
	struct tcp_detour *each; /* in the arena */
	int count;
};

/* Adds all detours to the list, also those that lack the rule or the route. 0 or -errno. */
int tcp_detour_list(struct netlink *netlink, struct tcp_detours *list);

/* Adds, completes or replaces the detour to an address. 0 or -errno. */
int tcp_detour_add(struct netlink *netlink, const struct tcp_detour *detour);

/* 0, also if there is none, or -errno. */
int tcp_detour_remove(struct netlink *netlink, const struct prefix *to);

#endif
