// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vip_release: removes the virtual IP from this node. It closes the connections of the address, so
 * that peers notice now and not at a timeout. Then it undoes the rest of what start did.
 */
#include <errno.h>
#include <string.h>
#include <sys/socket.h>

#include "base/deadline.h"
#include "base/log.h"
#include "net/address.h"
#include "net/connection.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/prefix.h"
#include "net/route.h"
#include "vip_place.h"
#include "vip_record.h"
#include "vip_release.h"
#include "vip_settings.h"
#include "vip_share.h"
#include "vip_vmac.h"

/* How long closing connections may take. */
#define CLOSE_MS 2000
/* Bytes of a value in the state file with its end. */
#define VALUE_MAX 16

/* Closes the address's connections, so that peers notice now and not at a timeout. */
static void close_connections(const struct prefix *address, const struct deadline *deadline,
	struct vip_released *released)
{
	struct deadline slice = deadline_slice(deadline, CLOSE_MS);
	int count, r;

	if (!vip.kill_connections)
		return;
	count = connection_kill(address, &slice);
	r = conntrack_forget(address, &slice);
	if (count < 0 || r < 0)
		log_trace("not all connections were closed: %s", strerror(count < 0 ? -count : -r));
	if (count == -EOPNOTSUPP)
		released->unclosed = true;
	else if (count > 0)
		released->connections += count;
}

/* True if start has "taken" the address from lo, or has "kept" it there. */
static bool has_loopback(const char *record, const char *wanted)
{
	char value[VALUE_MAX];

	return vip_record_get(record, "loopback", value, sizeof(value)) &&
	       strcmp(value, wanted) == 0;
}

/*
 * True if the address on lo was there before start, which has put it on another link as well. On a
 * full /run there is no record of that: then the missing mark of address_add() tells it or, as old
 * kernels have no marks, that /run is still full.
 */
static bool is_kept(struct netlink *netlink, const struct vip_place *place,
	const struct prefix *address, const char *record)
{
	struct address_links links = { .only = { ADDRESS_LOOPBACK } };
	struct address found;

	if (place->link.index == ADDRESS_LOOPBACK)
		return false;
	if (has_loopback(record, "kept"))
		return true;
	if (address_find(netlink, address, links, &found) != 1 || found.protocol == ADDRESS_RELEVO)
		return false;
	if (vip_record_set(record, "loopback", "kept") == -ENOSPC ||
		place->address.protocol == ADDRESS_RELEVO)
		return true;
	vip_record_set(record, "loopback", NULL);
	return false;
}

/* True if a link has the address that is none of these, nor lo: it is another resource's there. */
static bool is_shared(
	struct netlink *netlink, const struct prefix *address, const struct address_links *ours)
{
	struct address_links others = { .excluded = { ADDRESS_LOOPBACK } };
	struct address found;

	for (int i = 0; i + 1 < ADDRESS_LINKS; i++)
		others.excluded[i + 1] = ours->only[i];
	return ours->only[0] && address_find(netlink, address, others, &found) == 1;
}

int vip_release(struct netlink *netlink, const struct vip_goal *goal, const char *record,
	const struct deadline *reserve, struct vip_released *ret)
{
	const struct deadline *work = netlink->deadline;
	struct vip_place place = { 0 };
	struct address_links links;
	bool closes;
	int r = vip_place_links(netlink, goal, &links);

	*ret = (struct vip_released){ 0 };
	if (r < 0)
		return r == -ENODEV ? 0 : r; /* the address went with its link */
	r = vip_place_find(netlink, goal, &place);
	if (!links.only[0] && !links.excluded[0] &&
		is_kept(netlink, &place, &goal->address, record))
		links.excluded[0] = ADDRESS_LOOPBACK;
	ret->own = r == 1 && vip_place_is_own(netlink, &place, record);
	if (ret->own)
		return 0;
	closes = !is_shared(netlink, &goal->address, &links);
	if (r == 1 && closes)
		close_connections(&goal->address, work, ret);
	ret->index = place.link.index;
	netlink->deadline = reserve;
	r = address_remove(netlink, &goal->address, links);
	netlink->deadline = work;
	if (r > 0 && closes)
		close_connections(&goal->address, work, ret); /* opened in the meantime */
	return r;
}

static int remove_vmac(struct netlink *netlink, int index)
{
	struct link link;

	if (!index && vip.virtual_mac && vip.nic[0] && link_get(netlink, vip.nic, 0, &link) == 0 &&
		vmac_find(netlink, link.index, (int)vip.virtual_mac, &link) == 1)
		index = link.index;
	return index ? vmac_remove_unused(netlink, index) : 0;
}

/* Puts the address back on lo if start removed it there. */
static int restore_loopback(
	struct netlink *netlink, const struct prefix *address, const char *record)
{
	struct address home = {
		.prefix = *address, .index = ADDRESS_LOOPBACK, .preferred = ADDRESS_FOREVER
	};
	char text[PREFIX_TEXT_MAX + IF_NAMESIZE], *label = text;
	int r;

	if (!has_loopback(record, "taken"))
		return 0;
	home.prefix.length = prefix_bits(address->family);
	if (vip_record_get(record, "home", text, sizeof(text)) &&
		prefix_parse(strsep(&label, " "), &home.prefix) == 0 && label)
		snprintf(home.label, sizeof(home.label), "%s", label);
	r = address_add(netlink, &home);
	return r < 0 ? r : vip_record_set(record, "loopback", NULL);
}

int vip_release_restore(
	struct netlink *netlink, const struct prefix *address, int index, const char *record)
{
	struct address_links others = { .excluded = { ADDRESS_LOOPBACK } };
	int first = remove_vmac(netlink, index), r;
	struct address found;
	char value[VALUE_MAX];

	if (vip_record_get(record, "labelled", value, sizeof(value)) &&
		address_find(netlink, address, others, &found) != 1) {
		r = addrlabel_remove(netlink, address);
		first = first < 0 ? first : r;
	}
	r = vip_part_end(netlink, address, index);
	first = first < 0 ? first : r;
	r = restore_loopback(netlink, address, record);
	first = first < 0 ? first : r;
	r = vip.flush_routes ? route_flush(address->family) : 0;
	first = first < 0 ? first : r;
	return first < 0 ? first : 0;
}
