// SPDX-License-Identifier: GPL-2.0-or-later
/* tcp_detour: reads and writes the rules and routes of detours by netlink. */
#include "health/tcp_detour.h"

#include <errno.h>
#include <linux/fib_rules.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>

#include "cli/arena.h"
#include "net/address.h"
#include "net/route.h"

#define RULE_PRIORITY 98 /* before those of rule_set() */
#define PROTOCOL      ADDRESS_RELEVO

/* The entry for an address, which is added if necessary. */
static struct tcp_detour *find_entry(struct tcp_detours *list, const struct prefix *to)
{
	for (int i = 0; i < list->count; i++)
		if (prefix_same_address(&list->each[i].to, to))
			return &list->each[i];
	arena_append(list->each, list->count, (struct tcp_detour){ .to = *to });
	return &list->each[list->count - 1];
}

static int read_rule(const struct nlmsghdr *message, void *data)
{
	const struct fib_rule_hdr *info = mnl_nlmsg_get_payload(message);
	const struct nlattr *attr;
	struct prefix to = { 0 };
	uint32_t table = 0;
	int protocol = 0;

	mnl_attr_for_each (attr, message, sizeof(*info)) {
		if (mnl_attr_get_type(attr) == FRA_DST)
			route_read_address(attr, info->family, &to);
		if (mnl_attr_get_type(attr) == FRA_TABLE)
			table = mnl_attr_get_u32(attr);
		if (mnl_attr_get_type(attr) == FRA_PROTOCOL)
			protocol = mnl_attr_get_u8(attr);
	}
	if (table == TCP_DETOUR_TABLE && protocol == PROTOCOL && to.family)
		find_entry(data, &to)->has_rule = true;
	return MNL_CB_OK;
}

static int read_route(const struct nlmsghdr *message, void *data)
{
	const struct rtmsg *info = mnl_nlmsg_get_payload(message);
	struct tcp_detour route = { 0 };
	const struct nlattr *attr;
	uint32_t table = 0;

	mnl_attr_for_each (attr, message, sizeof(*info)) {
		if (mnl_attr_get_type(attr) == RTA_DST)
			route_read_address(attr, info->rtm_family, &route.to);
		if (mnl_attr_get_type(attr) == RTA_PREFSRC)
			route_read_address(attr, info->rtm_family, &route.source);
		if (mnl_attr_get_type(attr) == RTA_OIF)
			route.index = (int)mnl_attr_get_u32(attr);
		if (mnl_attr_get_type(attr) == RTA_TABLE)
			table = mnl_attr_get_u32(attr);
		route_read_gateway(attr, info->rtm_family, &route.via);
	}
	if (table == TCP_DETOUR_TABLE && info->rtm_protocol == PROTOCOL && route.to.family) {
		struct tcp_detour *entry = find_entry(data, &route.to);

		route.has_rule = entry->has_rule;
		*entry = route;
	}
	return MNL_CB_OK;
}

int tcp_detour_list(struct netlink *netlink, struct tcp_detours *list)
{
	union netlink_request request;
	int r;

	netlink_begin(&request, RTM_GETRULE, NLM_F_DUMP, sizeof(struct fib_rule_hdr));
	r = netlink_dump(netlink, &request.header, read_rule, list);
	return r == 0 ? route_dump(netlink, AF_UNSPEC, read_route, list) : r;
}

static void put_address(union netlink_request *request, uint16_t type, const struct prefix *address)
{
	mnl_attr_put(&request->header, type, prefix_size(address->family), address->bytes);
}

/*
 * The rule names no input link. With "iif lo" the kernel would not read the protocol of an arriving
 * packet, and a strict rp_filter would drop what comes over the detour.
 */
static int ask_rule(struct netlink *netlink, unsigned type, unsigned flags, const struct prefix *to)
{
	union netlink_request request;
	struct fib_rule_hdr *info = netlink_begin(&request, type, NLM_F_ACK | flags, sizeof(*info));

	info->family = (uint8_t)to->family;
	info->dst_len = (uint8_t)prefix_bits(to->family);
	info->action = FR_ACT_TO_TBL;
	put_address(&request, FRA_DST, to);
	mnl_attr_put_u32(&request.header, FRA_PRIORITY, RULE_PRIORITY);
	mnl_attr_put_u32(&request.header, FRA_TABLE, TCP_DETOUR_TABLE);
	mnl_attr_put_u8(&request.header, FRA_IP_PROTO, IPPROTO_TCP);
	mnl_attr_put_u8(&request.header, FRA_PROTOCOL, PROTOCOL);
	return netlink_ask(netlink, &request.header, NULL, NULL);
}

static void begin_route(
	union netlink_request *request, unsigned type, unsigned flags, const struct prefix *to)
{
	struct rtmsg *info = netlink_begin(request, type, NLM_F_ACK | flags, sizeof(*info));

	info->rtm_family = (unsigned char)to->family;
	info->rtm_dst_len = (unsigned char)prefix_bits(to->family);
	info->rtm_type = RTN_UNICAST;
	info->rtm_protocol = PROTOCOL;
	put_address(request, RTA_DST, to);
	mnl_attr_put_u32(&request->header, RTA_TABLE, TCP_DETOUR_TABLE);
}

int tcp_detour_add(struct netlink *netlink, const struct tcp_detour *detour)
{
	struct {
		uint16_t family;
		uint8_t bytes[sizeof(detour->via.bytes)];
	} via = { .family = (uint16_t)detour->via.family }; /* struct rtvia */
	union netlink_request request;
	int r;

	begin_route(&request, RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE, &detour->to);
	memcpy(via.bytes, detour->via.bytes, sizeof(via.bytes));
	if (detour->via.family == detour->to.family)
		put_address(&request, RTA_GATEWAY, &detour->via);
	else
		mnl_attr_put(&request.header, RTA_VIA, sizeof(via), &via);
	put_address(&request, RTA_PREFSRC, &detour->source);
	mnl_attr_put_u32(&request.header, RTA_OIF, (uint32_t)detour->index);
	r = netlink_ask(netlink, &request.header, NULL, NULL);
	/* The rule comes last, because a new rule makes open sockets look up their route again. */
	if (r == 0)
		r = ask_rule(netlink, RTM_NEWRULE, NLM_F_CREATE | NLM_F_EXCL, &detour->to);
	return r == -EEXIST ? 0 : r;
}

int tcp_detour_remove(struct netlink *netlink, const struct prefix *to)
{
	union netlink_request request;
	int r = ask_rule(netlink, RTM_DELRULE, 0, to);

	if (r < 0 && r != -ENOENT)
		return r;
	begin_route(&request, RTM_DELROUTE, 0, to);
	r = netlink_ask(netlink, &request.header, NULL, NULL);
	return r == -ESRCH ? 0 : r;
}
