// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vip_share: an IPv4 address that several nodes have at once. All answer ARP with the same
 * multicast MAC address, so that a switch sends each packet to all of them. A hash of the client's
 * address says to which part the packet belongs, and only the node that has this part accepts it.
 *
 * The rules for that are two tables of the kernel's packet filter nf_tables
 * (linux/netfilter/nf_tables.h), called relevo-ADDRESS, which nft(8) shows. A batch of requests to
 * it is carried out whole or not at all.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_packet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter_arp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "net/announce.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/prefix.h"
#include "nft.h"
#include "vip_record.h"
#include "vip_settings.h"
#include "vip_share.h"

#define SET "parts"
/* As nft(8) numbers the type "mark", a number in the order of the machine. */
#define TYPE_MARK 19
/* Before connections are tracked and changed by NAT, as iptables' table raw is. */
#define PRIORITY_RAW -300
/* Offsets in the headers of IPv4 (RFC 791) and of ARP for Ethernet (RFC 826). */
enum { IP_SOURCE = 12, IP_TARGET = 16, ARP_SENDER_MAC = 8, ARP_SENDER = 14 };

#define TABLE_MAX (sizeof("relevo-") + PREFIX_TEXT_MAX)

/* Bytes of a number in the state file with its end. */
#define NUMBER_MAX 16

struct share {
	struct prefix address;
	uint32_t parts; /* how many there are; each is a number from 0 */
	uint32_t seed;  /* of the hash; the same on all nodes */
	uint8_t mac[6];
};

static const char *name_table(const struct share *share, char name[TABLE_MAX])
{
	struct prefix bare = share->address;
	char text[PREFIX_TEXT_MAX];

	bare.length = PREFIX_NO_LENGTH;
	snprintf(name, TABLE_MAX, "relevo-%s", prefix_format(&bare, text));
	return name;
}

static void add_set(struct nft_batch *batch, const char *table)
{
	nft_request(batch, NFT_MSG_NEWSET, NLM_F_CREATE, NFPROTO_IPV4, table);
	nft_put_string(batch, NFTA_SET_NAME, SET);
	nft_put_number(batch, NFTA_SET_KEY_TYPE, TYPE_MARK);
	nft_put_number(batch, NFTA_SET_KEY_LEN, sizeof(uint32_t));
	nft_put_number(batch, NFTA_SET_ID, 1);
}

/* Adds a part to the set, or removes it. */
static void change_set(
	struct nft_batch *batch, int type, unsigned flags, const char *table, uint32_t part)
{
	struct nlattr *all, *one, *key;

	nft_request(batch, type, flags, NFPROTO_IPV4, table);
	nft_put_string(batch, NFTA_SET_ELEM_LIST_SET, SET);
	all = nft_begin_nest(batch, NFTA_SET_ELEM_LIST_ELEMENTS);
	one = nft_begin_nest(batch, NFTA_LIST_ELEM);
	key = nft_begin_nest(batch, NFTA_SET_ELEM_KEY);
	nft_put(batch, NFTA_DATA_VALUE, &part, sizeof(part));
	nft_end_nest(batch, key);
	nft_end_nest(batch, one);
	nft_end_nest(batch, all);
}

/* Begins a rule for what arrives on the link. */
static void begin_rule(
	struct nft_batch *batch, const char *table, const char *chain, const struct link *link)
{
	nft_begin_rule(batch, NFPROTO_IPV4, table, chain);
	nft_load_meta(batch, NFT_META_IIF, NFT_REG_1);
	nft_match(batch, NFT_REG_1, &link->index, sizeof(link->index));
}

static void match_address(struct nft_batch *batch, const struct share *share)
{
	nft_load_header(batch, IP_TARGET, 4, NFT_REG_1);
	nft_match(batch, NFT_REG_1, share->address.bytes, 4);
}

/* Ends the rule: to this node the packet is one for it, or for another host. */
static void accept_as(struct nft_batch *batch, uint8_t type)
{
	nft_load_value(batch, &type, sizeof(type), NFT_REG_1);
	nft_set_meta(batch, NFT_META_PKTTYPE, NFT_REG_1);
	nft_end_rule(batch, NF_ACCEPT);
}

/*
 * What belongs to another node's part must not be dropped before it is known to be for this node
 * alone: with br_netfilter a bridge has its frames looked at here, too, and then passes them on. So
 * it becomes a packet for another host, which IP neither forwards nor takes from a bridge, and
 * which the chain "input" drops from any other link. NAT would make it one for this node again.
 */
static void add_filter(struct nft_batch *batch, const char *table, const struct share *share,
	const struct link *link, bool untracked)
{
	static const uint8_t other = PACKET_OTHERHOST;

	nft_add_chain(batch, NFPROTO_IPV4, table, "prerouting",
		(struct nft_hook){ NF_INET_PRE_ROUTING, PRIORITY_RAW });
	begin_rule(batch, table, "prerouting", link);
	match_address(batch, share);
	nft_load_header(batch, IP_SOURCE, 4, NFT_REG_1);
	nft_load_hash(batch, NFT_REG_1, share->parts, share->seed, NFT_REG_2);
	nft_match_set(batch, NFT_REG_2, SET);
	accept_as(batch, PACKET_HOST); /* TCP ignores what a multicast MAC address has brought */
	begin_rule(batch, table, "prerouting", link);
	match_address(batch, share);
	if (untracked)
		nft_skip_tracking(batch);
	accept_as(batch, PACKET_OTHERHOST);
	nft_add_chain(batch, NFPROTO_IPV4, table, "input",
		(struct nft_hook){ NF_INET_LOCAL_IN, PRIORITY_RAW });
	begin_rule(batch, table, "input", link);
	nft_load_meta(batch, NFT_META_PKTTYPE, NFT_REG_1);
	nft_match(batch, NFT_REG_1, &other, sizeof(other));
	nft_end_rule(batch, NF_DROP);
}

/* Puts the shared MAC address into each ARP frame in which the node names the address as its own.
 */
static void add_arp(struct nft_batch *batch, const char *table, const struct share *share)
{
	nft_request(batch, NFT_MSG_NEWTABLE, NLM_F_CREATE, NFPROTO_ARP, table);
	nft_add_chain(batch, NFPROTO_ARP, table, "output", (struct nft_hook){ NF_ARP_OUT, 0 });
	nft_begin_rule(batch, NFPROTO_ARP, table, "output");
	nft_load_header(batch, ARP_SENDER, 4, NFT_REG_1);
	nft_match(batch, NFT_REG_1, share->address.bytes, 4);
	nft_load_value(batch, share->mac, sizeof(share->mac), NFT_REG_1);
	nft_set_header(batch, ARP_SENDER_MAC, sizeof(share->mac), NFT_REG_1);
	nft_end_rule(batch, NF_ACCEPT);
}

/* A kernel without connection tracking has no NAT either, and cannot leave packets `untracked`. */
static int make_tables(struct netlink *netlink, const struct share *share, const struct link *link,
	uint32_t part, bool untracked)
{
	char table[TABLE_MAX];
	struct nft_batch batch;
	int r;

	name_table(share, table);
	nft_begin(&batch);
	nft_request(&batch, NFT_MSG_NEWTABLE, NLM_F_CREATE | NLM_F_EXCL, NFPROTO_IPV4, table);
	add_set(&batch, table);
	change_set(&batch, NFT_MSG_NEWSETELEM, NLM_F_CREATE, table, part);
	add_filter(&batch, table, share, link, untracked);
	add_arp(&batch, table, share);
	r = nft_send(&batch, netlink);
	log_trace("asked the kernel for the rules of a shared address: %s", strerror(-r));
	if (r == -ENOENT && untracked)
		return make_tables(netlink, share, link, part, false);
	/* It knows no such request, table or expression. */
	return r == -ENOENT || r == -EPROTONOSUPPORT || r == -EINVAL ? -EOPNOTSUPP : r;
}

/* Lets the link receive what is sent to the shared MAC address, or no longer. */
static int set_mac(const struct share *share, const struct link *link, bool received)
{
	auto_close int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct ifreq request = { 0 };

	if (fd < 0)
		return -errno;
	snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", link->name);
	request.ifr_hwaddr.sa_family = AF_UNSPEC;
	memcpy(request.ifr_hwaddr.sa_data, share->mac, sizeof(share->mac));
	return ioctl(fd, received ? SIOCADDMULTI : SIOCDELMULTI, &request) < 0 ? -errno : 0;
}

struct parts {
	uint32_t wanted;
	int count;
	bool found;
};

static void count_element(const struct nlattr *element, struct parts *parts)
{
	const struct nlattr *key, *value;

	mnl_attr_for_each_nested (key, element) {
		if (mnl_attr_get_type(key) != NFTA_SET_ELEM_KEY)
			continue;
		mnl_attr_for_each_nested (value, key)
			if (mnl_attr_get_type(value) == NFTA_DATA_VALUE)
				parts->found |= mnl_attr_get_u32(value) == parts->wanted;
	}
	parts->count++;
}

static int count_parts(const struct nlmsghdr *message, void *data)
{
	const struct nlattr *attr, *element;

	mnl_attr_for_each (attr, message, sizeof(struct nfgenmsg))
		if (mnl_attr_get_type(attr) == NFTA_SET_ELEM_LIST_ELEMENTS)
			mnl_attr_for_each_nested (element, attr)
				count_element(element, data);
	return MNL_CB_OK;
}

/* Opens the socket and reads the parts of this node. 0, -ENOENT if there is no table, or -errno. */
static int read_parts(struct netlink *netlink, const struct share *share, struct parts *parts,
	const struct deadline *deadline)
{
	union netlink_request request;
	struct nfgenmsg *info = netlink_begin(&request,
		NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_GETSETELEM, NLM_F_DUMP, sizeof(*info));
	char table[TABLE_MAX];
	int r = netlink_open_on(netlink, NETLINK_NETFILTER, 0, deadline);

	if (r < 0)
		return r;
	info->nfgen_family = NFPROTO_IPV4;
	mnl_attr_put_strz(&request.header, NFTA_SET_ELEM_LIST_TABLE, name_table(share, table));
	mnl_attr_put_strz(&request.header, NFTA_SET_ELEM_LIST_SET, SET);
	do {
		parts->count = 0;
		parts->found = false;
		r = netlink_ask(netlink, &request.header, count_parts, parts);
	} while (r == -EINTR && deadline_left(netlink->deadline));
	return r == -EPROTONOSUPPORT || r == -EINVAL ? -ENOENT : r; /* there is no nf_tables */
}

/*
 * Gives a part to this node, also if it has others, and makes the tables with the first one. 0;
 * -EOPNOTSUPP if the kernel lacks nf_tables or its hash; or another -errno.
 */
static int share_add(const struct share *share, const struct link *link, uint32_t part,
	const struct deadline *deadline)
{
	auto_netlink struct netlink netlink = { 0 };
	struct parts parts = { .wanted = part };
	char table[TABLE_MAX];
	struct nft_batch batch;
	int r = read_parts(&netlink, share, &parts, deadline);

	if (r == -ENOENT)
		r = make_tables(&netlink, share, link, part, true);
	else if (r == 0 && !parts.found) {
		nft_begin(&batch);
		change_set(
			&batch, NFT_MSG_NEWSETELEM, NLM_F_CREATE, name_table(share, table), part);
		r = nft_send(&batch, &netlink);
	}
	if (r == -EPROTONOSUPPORT)
		return -EOPNOTSUPP;
	return r < 0 ? r : set_mac(share, link, true);
}

/* 1 if this node has the part, 0 if it has only others, -ENOENT if it has none, or -errno. */
static int share_has(const struct share *share, uint32_t part, const struct deadline *deadline)
{
	auto_netlink struct netlink netlink = { 0 };
	struct parts parts = { .wanted = part };
	int r = read_parts(&netlink, share, &parts, deadline);

	if (r == 0 && parts.count == 0)
		return -ENOENT;
	return r < 0 ? r : parts.found;
}

/*
 * Takes a part from this node. How many it still has, or -errno. After the last one it accepts no
 * client, until share_end().
 */
static int share_remove(const struct share *share, uint32_t part, const struct deadline *deadline)
{
	auto_netlink struct netlink netlink = { 0 };
	struct parts parts = { .wanted = part };
	char table[TABLE_MAX];
	struct nft_batch batch;
	int r = read_parts(&netlink, share, &parts, deadline);

	if (r < 0)
		return r == -ENOENT || r == -EPROTONOSUPPORT ? 0 : r;
	if (parts.found) {
		nft_begin(&batch);
		change_set(&batch, NFT_MSG_DELSETELEM, 0, name_table(share, table), part);
		r = nft_send(&batch, &netlink);
	}
	return r < 0 ? r : parts.count - parts.found;
}

/*
 * Removes the tables, and the shared MAC address from the link (which may be gone). Remove the
 * address before: without the tables the node names its own MAC address to neighbours that ask for
 * it, and they would no longer reach the other nodes. 0 or -errno.
 */
static int share_end(
	const struct share *share, const struct link *link, const struct deadline *deadline)
{
	auto_netlink struct netlink netlink = { 0 };
	struct parts parts = { 0 };
	char table[TABLE_MAX];
	struct nft_batch batch;
	int r = read_parts(&netlink, share, &parts, deadline);

	if (r < 0)
		return r == -ENOENT || r == -EPROTONOSUPPORT ? 0 : r;
	name_table(share, table);
	nft_begin(&batch);
	nft_request(&batch, NFT_MSG_DELTABLE, 0, NFPROTO_IPV4, table);
	/* Made first, as the removal of one that is missing would fail. */
	nft_request(&batch, NFT_MSG_NEWTABLE, NLM_F_CREATE, NFPROTO_ARP, table);
	nft_request(&batch, NFT_MSG_DELTABLE, 0, NFPROTO_ARP, table);
	r = nft_send(&batch, &netlink);
	if (r == 0 && link->index)
		set_mac(share, link, false);
	return r;
}

static struct share get_share(const struct prefix *address)
{
	struct share share = { .address = *address, .parts = vip.parts, .seed = vip.seed };

	memcpy(share.mac, vip.mac, sizeof(share.mac));
	return share;
}

bool vip_part_wanted(const struct link *link)
{
	return vip.shared && announce_wanted(link);
}

int vip_part_lock(const struct deadline *deadline)
{
	char text[PREFIX_TEXT_MAX], name[PREFIX_TEXT_MAX + 8];
	struct prefix bare = vip.ip;

	if (!vip.shared || !vip.globally_unique || !vip.ip.family)
		return -ENOTSUP;
	bare.length = PREFIX_NO_LENGTH;
	snprintf(name, sizeof(name), "vip+%s", prefix_format(&bare, text));
	return state_lock(name, deadline);
}

void vip_part_recall(const char *record)
{
	char part[NUMBER_MAX];

	if (!vip_record_get(record, "part", part, sizeof(part)))
		return;
	vip.part = (uint32_t)strtoul(part, NULL, 10);
	vip.shared = vip.globally_unique = true;
}

int vip_part_add(const struct link *link, const char *record, const struct deadline *deadline)
{
	struct share share = get_share(&vip.ip);
	char part[NUMBER_MAX];
	int r = share_add(&share, link, vip.part, deadline);

	snprintf(part, sizeof(part), "%u", vip.part);
	if (r == 0)
		vip_record_set(record, "part", part); /* stop mostly knows it by its parameters */
	return r;
}

int vip_part_has(const struct deadline *deadline)
{
	struct share share = get_share(&vip.ip);

	return share_has(&share, vip.part, deadline);
}

int vip_part_remove(const struct prefix *address, const struct deadline *deadline)
{
	struct share share = get_share(address);

	return share_remove(&share, vip.part, deadline);
}

int vip_part_end(struct netlink *netlink, const struct prefix *address, int index)
{
	struct share share = get_share(address);
	struct link link = { 0 };

	if (!vip.shared || !vip.globally_unique ||
		(index && link_get(netlink, NULL, index, &link) == 0 && !vip_part_wanted(&link)))
		return 0;
	return share_end(&share, &link, netlink->deadline);
}
