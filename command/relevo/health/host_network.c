// SPDX-License-Identifier: GPL-2.0-or-later
/* host_network: what cannot be found out in time is no fault. */
#include "health/host_network.h"

#include <sys/socket.h>

#include "base/state.h"
#include "cli/common.h"
#include "health/corosync_links.h"
#include "net/address.h"
#include "net/announce.h"
#include "net/link.h"
#include "net/route.h"
#include "net/uplink.h"

/* Ending a child that hangs takes another 750 ms. */
#define CHECK_MS   1700
#define GATEWAY_MS 1000 /* for all gateways together */

#define GATEWAYS_MAX 4
#define STACKED_MAX  4 /* a veth and its peer are below each other */
#define ROUTE_STATE  "default-route"

/* Adds the faults on the path of a link. True if the path works. */
static bool check_uplink(struct netlink *netlink, const struct link *link, const char *subject,
	struct host_faults *faults)
{
	struct uplink uplink;
	const struct dead_link *cause = &uplink.cause;
	const char *text;

	uplink_check(netlink, link, &uplink);
	for (int i = 0; i < uplink.dead_members; i++) {
		const struct dead_link *member = &uplink.dead_member[i];

		host_faults_add(faults, FAULT_REDUNDANCY, arena_printf("%s", member->name),
			arena_printf("its bond member %s %s", member->name, member->problem));
	}
	for (int i = 0; i < uplink.lost_ports && !cause->problem; i++) {
		const struct dead_link *port = &uplink.lost_port[i];

		host_faults_add(faults, FAULT_REDUNDANCY, arena_printf("%s", port->name),
			arena_printf("its bridge port %s %s", port->name, port->problem));
	}
	if (!cause->problem)
		return true;
	if (strcmp(cause->name, link->name) == 0)
		text = arena_printf("its interface %s %s", link->name, cause->problem);
	else
		text = arena_printf(
			"its uplink %s below %s %s", cause->name, link->name, cause->problem);
	host_faults_add(faults, FAULT_UPLINK, arena_printf("%s", subject), text);
	return false;
}

/* The same by name. A missing interface has no fault. */
static bool check_interface(struct netlink *netlink, const char *name, struct host_faults *faults)
{
	struct link link;

	return link_get(netlink, name, 0, &link) < 0 || check_uplink(netlink, &link, name, faults);
}

/* True if this host has an address on a bridge, or on a VLAN or macvlan on top of it. */
static bool has_address_above(struct netlink *netlink, int bridge)
{
	for (int index = 0; (index = address_next_link(netlink, index)) > 0;) {
		struct link link = { .lower = index };

		for (int i = 0; i < STACKED_MAX && link.lower && !link.lower_netns; i++)
			if (link.lower == bridge)
				return true;
			else if (link_get(netlink, NULL, link.lower, &link) < 0)
				break;
	}
	return false;
}

/*
 * True if the path ends at a veth or tunnel of a bridge that this host does not use, as when a
 * container stops. A Corosync link needs an address, and the default route has its own check.
 */
static bool ends_at_guest(struct netlink *netlink, const char *name)
{
	struct uplink uplink;
	struct link link;

	return link_get(netlink, name, 0, &link) == 0 &&
	       uplink_check(netlink, &link, &uplink) == 0 && uplink.cause.guessed_for &&
	       !has_address_above(netlink, uplink.cause.guessed_for);
}

static bool is_gateway_silent(struct netlink *netlink, const struct link *link,
	const struct prefix *gateway, long wait_ms)
{
	struct address_links here = { .only = { link->index } };
	struct prefix source;
	struct address own;

	if (!gateway->family || link->flags & IFF_POINTOPOINT || !announce_wanted(link))
		return false;
	/* A host that has the gateway's address, as a virtual IP, gets no answer from itself. */
	return address_find(netlink, gateway, here, &own) == 0 &&
	       route_source(netlink, gateway, link->index, &source) == 0 &&
	       neighbour_ask(netlink, link, &source, gateway, wait_ms) == 0;
}

/* Adds the faults of one next hop of the default route. True if it works. */
static bool check_hop(struct netlink *netlink, const struct route_hop *hop, long wait_ms,
	struct host_faults *faults)
{
	char gateway[PREFIX_TEXT_MAX];
	struct link link;

	if (link_get(netlink, NULL, hop->index, &link) < 0)
		return true;
	if (!check_uplink(netlink, &link, link.name, faults))
		return false;
	if (!is_gateway_silent(netlink, &link, &hop->gateway, wait_ms))
		return true;
	host_faults_add(faults, FAULT_GATEWAY, arena_printf("%s", link.name),
		arena_printf("its default gateway %s on %s does not answer",
			prefix_format(&hop->gateway, gateway), link.name));
	return false;
}

/* One working next hop is enough. Without one, the faults of the first count. */
static void check_hops(struct netlink *netlink, const struct route_hop hops[], int count,
	struct host_faults *faults)
{
	struct host_faults chosen = { 0 };
	bool works = false;

	for (int i = 0; i < count && !works; i++) {
		struct host_faults found = { 0 };

		works = check_hop(netlink, &hops[i], GATEWAY_MS / count, &found);
		if (works || i == 0)
			chosen = found;
	}
	host_faults_each (fault, &chosen)
		host_faults_add(faults, fault->code, fault->subject, fault->text);
}

/*
 * Checks the default route of a family. False if this host has none and has had none since it
 * booted: the state file has the interface of the last one under the family's name.
 */
static bool check_default_route(struct netlink *netlink, int family, struct host_faults *faults)
{
	const char *key = family == AF_INET ? "IPv4" : "IPv6";
	struct route_hop hops[GATEWAYS_MAX];
	int count = route_list_default(netlink, family, hops, GATEWAYS_MAX);
	char name[IF_NAMESIZE];
	struct state state;

	if (count < 0)
		return true;
	state_load(&state, ROUTE_STATE);
	if (count > 0) {
		if (if_indextoname((unsigned)hops[0].index, name) &&
			state_set(&state, key, name) == 0)
			state_save_changes(&state);
		check_hops(netlink, hops, count, faults);
		return true;
	}
	if (!state_get(&state, key, name, sizeof(name)))
		return false;
	if (check_interface(netlink, name, faults))
		host_faults_add(faults, FAULT_GATEWAY, arena_printf("%s", name),
			arena_printf("its %s default route over %s is gone "
				     "(if that is intended, remove " STATE_DIR "/" ROUTE_STATE
				     " on that host)",
				key, name));
	return true;
}

static void check_corosync(const struct deadline *deadline, struct host_faults *faults)
{
	struct corosync_links links;

	corosync_links_read(deadline, &links);
	for (int i = 0; i < links.count; i++) {
		const struct corosync_link *link = &links.each[i];
		const char *peer, *subject;

		if (!corosync_link_is_bypassed(&links, link))
			continue;
		if (!corosync_links_read_map(&links, deadline))
			return;
		peer = corosync_links_node_name(&links, link->node);
		subject = arena_printf("link %d to %s", link->number,
			peer ? peer : arena_printf("node %d", link->node));
		host_faults_add(faults, FAULT_REDUNDANCY, subject,
			arena_printf("its Corosync %s is down", subject));
	}
}

void host_network_check(const struct words *interfaces, struct host_faults *faults)
{
	struct deadline deadline = deadline_in(CHECK_MS);
	auto_netlink struct netlink netlink = { 0 };

	if (netlink_open(&netlink, 0, &deadline) == 0) {
		for (int i = 0; i < interfaces->count; i++)
			if (!ends_at_guest(&netlink, interfaces->word[i]))
				check_interface(&netlink, interfaces->word[i], faults);
		if (!check_default_route(&netlink, AF_INET, faults))
			check_default_route(&netlink, AF_INET6, faults);
	}
	check_corosync(&deadline, faults);
}

bool host_network_is_routed(const char *bridge)
{
	struct deadline deadline = deadline_in(CHECK_MS);
	auto_netlink struct netlink netlink = { 0 };
	struct link link;

	return netlink_open(&netlink, 0, &deadline) == 0 &&
	       link_get(&netlink, bridge, 0, &link) == 0 && uplink_is_absent(&netlink, &link) &&
	       address_next_link(&netlink, link.index - 1) == link.index;
}

const char *host_network_find_interface(const char *address)
{
	struct deadline deadline = deadline_in(CHECK_MS);
	auto_netlink struct netlink netlink = { 0 };
	char name[IF_NAMESIZE];
	struct prefix prefix;
	int index;

	if (prefix_parse(address, &prefix) < 0 || netlink_open(&netlink, 0, &deadline) < 0 ||
		address_choose_link(&netlink, &prefix, &index) < 0 ||
		!if_indextoname((unsigned)index, name))
		return NULL;
	return arena_printf("%s", name);
}

const char *host_network_find_default_interface(void)
{
	char name[IF_NAMESIZE];
	struct state state;

	state_load(&state, ROUTE_STATE);
	if (!state_get(&state, "IPv4", name, sizeof(name)) &&
		!state_get(&state, "IPv6", name, sizeof(name)))
		return NULL;
	return arena_printf("%s", name);
}
