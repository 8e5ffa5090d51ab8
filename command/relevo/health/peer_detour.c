// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * peer_detour: compares the kernel's detours with Corosync's links. Corosync uses UDP, so a detour
 * does not hide from it that the link is down.
 */
#include "health/peer_detour.h"

#include <sys/socket.h>
#include <syslog.h>

#include "base/child.h"
#include "cli/common.h"
#include "health/corosync_links.h"
#include "health/tcp_detour.h"
#include "net/address.h"
#include "net/route.h"

#define COROSYNC_MS 2000
#define RESOLVE_MS  1000 /* for all names together */
#define UPDATE_MS   5000

struct update {
	struct deadline deadline, resolving;
	struct netlink netlink;
	struct corosync_links links;
	struct tcp_detours present;
};

/* Lists the present detours. The caller closes the netlink socket, also after a failure. */
static bool begin_update(struct update *update)
{
	update->deadline = deadline_in(UPDATE_MS);
	return netlink_open(&update->netlink, 0, &update->deadline) == 0 &&
	       tcp_detour_list(&update->netlink, &update->present) == 0;
}

static void remove_unwanted(struct update *update)
{
	for (int i = 0; i < update->present.count; i++) {
		char to[PREFIX_TEXT_MAX];
		int r;

		if (update->present.each[i].is_wanted)
			continue;
		r = tcp_detour_remove(&update->netlink, &update->present.each[i].to);
		prefix_format(&update->present.each[i].to, to);
		if (r < 0)
			log_line(LOG_WARNING, "cannot remove the detour for TCP to %s: %s", to,
				strerror(-r));
		else
			log_line(LOG_NOTICE, "removed the detour for TCP to %s", to);
	}
}

/* A peer without a name in the node list may be any of the hosts. */
static bool is_cut(const struct words *cut_hosts, const char *name)
{
	for (int i = 0; i < cut_hosts->count; i++)
		if (!name || host_name_equal(cut_hosts->word[i], name))
			return true;
	return false;
}

/*
 * True if a peer's name resolves to its address on a link. The lookup runs in a child, because the
 * name server may be behind the dead link. Without an answer, link 0 counts: that is where
 * `relevo join` puts the names.
 */
static bool is_link_of_name(
	struct update *update, const char *name, int number, const struct prefix *address)
{
	const char *argv[] = { "getent", "ahosts", name, NULL };
	struct child child = { .argv = argv };
	char *rest = child.output;
	struct prefix resolved;

	if (!name || !deadline_left(&update->resolving) ||
		child_run(&child, &update->resolving) < 0 || child.status != 0)
		return number == 0;
	for (char *line; (line = strsep(&rest, "\n"));)
		if (prefix_parse(strsep(&line, " \t"), &resolved) == 0 &&
			prefix_same_address(&resolved, address))
			return true;
	return false;
}

/*
 * Chooses the first working link on which the peer is a neighbour. A router in between would send
 * the packets to the dead network. IPv6 cannot have an IPv4 next hop.
 */
static bool choose_next_hop(struct update *update, int node, struct tcp_detour *detour)
{
	for (int i = 0; i < update->links.count; i++) {
		const struct corosync_link *link = &update->links.each[i];
		struct route route;

		if (link->node != node || link->is_down ||
			!corosync_links_address(&update->links, node, link->number, &detour->via) ||
			(detour->to.family == AF_INET6 && detour->via.family == AF_INET) ||
			route_find(&update->netlink, &detour->via, &route) < 0 || route.gateway)
			continue;
		detour->index = route.index;
		return true;
	}
	return false;
}

/* False if no detour is possible. A network manager may have removed this host's own address. */
static bool plan_detour(
	struct update *update, const struct corosync_link *dead, struct tcp_detour *ret)
{
	const struct corosync_links *links = &update->links;
	struct address own;

	return corosync_links_address(links, dead->node, dead->number, &ret->to) &&
	       corosync_links_address(
		       links, corosync_links_own_node(links), dead->number, &ret->source) &&
	       address_find(&update->netlink, &ret->source, ADDRESS_ANYWHERE, &own) == 1 &&
	       choose_next_hop(update, dead->node, ret);
}

static void add_detour(struct update *update, const struct tcp_detour *detour, int dead_link)
{
	char to[PREFIX_TEXT_MAX], via[PREFIX_TEXT_MAX];
	int r = tcp_detour_add(&update->netlink, detour);

	prefix_format(&detour->to, to);
	prefix_format(&detour->via, via);
	if (r < 0)
		log_line(LOG_WARNING, "cannot add a detour for TCP to %s via %s: %s", to, via,
			strerror(-r));
	else
		log_line(LOG_NOTICE,
			"added a detour for TCP to %s via %s, because Corosync link %d is down", to,
			via, dead_link);
}

static bool is_complete(const struct tcp_detour *present, const struct tcp_detour *wanted)
{
	return present->has_rule && present->index == wanted->index &&
	       prefix_same_address(&present->via, &wanted->via) &&
	       prefix_same_address(&present->source, &wanted->source);
}

/* A detour begins with a host's fault, and lasts for as long as the link is down. */
static void update_link(struct update *update, const struct corosync_link *dead,
	const struct words *cut_hosts, const char *self)
{
	const char *peer = corosync_links_node_name(&update->links, dead->node);
	struct tcp_detour wanted = { 0 };

	if (!plan_detour(update, dead, &wanted))
		return;
	for (int i = 0; i < update->present.count; i++) {
		if (!prefix_same_address(&update->present.each[i].to, &wanted.to))
			continue;
		update->present.each[i].is_wanted = true;
		if (!is_complete(&update->present.each[i], &wanted))
			add_detour(update, &wanted, dead->number);
		return;
	}
	if ((is_cut(cut_hosts, self) || is_cut(cut_hosts, peer)) &&
		is_link_of_name(update, peer, dead->number, &wanted.to))
		add_detour(update, &wanted, dead->number);
}

/* Changes nothing if Corosync does not answer in time. */
static void update_links(struct update *update, const struct words *cut_hosts, const char *self)
{
	struct deadline asking = deadline_slice(&update->deadline, COROSYNC_MS);
	struct corosync_links *links = &update->links;

	if (!corosync_links_read(&asking, links) ||
		(links->count && !corosync_links_read_map(links, &asking)))
		return;
	update->resolving = deadline_slice(&update->deadline, RESOLVE_MS);
	for (int i = 0; i < links->count; i++)
		if (corosync_link_is_bypassed(links, &links->each[i]))
			update_link(update, &links->each[i], cut_hosts, self);
	remove_unwanted(update);
}

void peer_detours_update(const struct words *cut_hosts, const char *self)
{
	struct update update = { 0 };

	if (begin_update(&update) && (update.present.count || cut_hosts->count))
		update_links(&update, cut_hosts, self);
	netlink_close(&update.netlink);
}

bool peer_detours_exist(void)
{
	struct update update = { 0 };
	bool exists = begin_update(&update) && update.present.count > 0;

	netlink_close(&update.netlink);
	return exists;
}

void peer_detours_clear(void)
{
	struct update update = { 0 };

	if (begin_update(&update))
		remove_unwanted(&update);
	netlink_close(&update.netlink);
}
