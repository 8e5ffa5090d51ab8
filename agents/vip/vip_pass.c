// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vip_pass: what the new node does while the address moves here. It asks for the address until the
 * old node is silent, and then passes on to it what belongs to connections that are open there. The
 * old node answers their clients itself.
 *
 * A connection whose first packet (SYN) this node has seen is its own, and in the set `here`; all
 * others are the old node's. The rules for that are a table of nf_tables, called
 * relevo-move-ADDRESS-LINK, which sends their packets to a neighbour with the old node's MAC
 * address. That neighbour has an address which no host can have, so that this node needs to know
 * none of the old node. A kernel that has no such rules gets a program in their place
 * (vip_detour.c).
 */
#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <linux/neighbour.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "net/announce.h"
#include "net/connection.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/prefix.h"
#include "net/route.h"
#include "nft.h"
#include "vip_background.h"
#include "vip_detour.h"
#include "vip_layout.h"
#include "vip_leave.h"
#include "vip_pass.h"
#include "vip_place.h"
#include "vip_settings.h"
#include "vip_word.h"

#define TABLE_MAX (sizeof("relevo-move-") + PREFIX_TEXT_MAX + IF_NAMESIZE)
#define SET_MAX   24
#define SET_SIZE  262144
/* Before connections are tracked and changed by NAT, as iptables' table raw is. */
#define PRIORITY_RAW -300
/* After all chains of a firewall. */
#define PRIORITY_LAST (INT32_MAX - 1)
/* A request about one connection is smaller. */
#define ELEMENT_MAX 256
/* After so long without a word, in ms, a node that has said some is dead. */
#define DEAD_MS 10000
/* How long requests to the kernel, and the end of a killed process, may take. */
#define STEP_MS 5000
/* The registers of a connection's key: an address, and a port each in those after it. */
#define KEY NFT_REG32_00

/* The address that moves here, as the record has it. */
struct passing {
	const char *record;
	struct prefix address;
	struct link link;
	char table[TABLE_MAX];
	struct prefix neighbour;
	bool known;            /* the old node has answered */
	uint8_t old[ETH_ALEN]; /* its MAC address, or zero */
	int left;              /* how many connections are left there; -1: unknown */
	int turn;              /* the number of the set: an address may come back, and again */
	int socket;            /* hears the old node's words */
	int map;               /* of a detour that is being made, or -1 */
	unsigned detour;       /* its ID, if there is one in place of the rules */
};

/*
 * Chooses the table's name and the neighbour's address for this address and link. The name has only
 * characters that nft(8) can parse, so that a saved ruleset loads. The neighbour is a hash (FNV-1a)
 * in 240.0.0.0/5, which is reserved (RFC 1112, 4), or in the discard prefix 100::/64 (RFC 6666).
 */
static void choose_names(struct passing *passing)
{
	struct prefix bare = passing->address, *neighbour = &passing->neighbour;
	uint64_t hash = 0xcbf29ce484222325;
	char text[PREFIX_TEXT_MAX];

	bare.length = PREFIX_NO_LENGTH;
	snprintf(passing->table, sizeof(passing->table), "relevo-move-%s-%s",
		prefix_format(&bare, text), passing->link.name);
	for (char *c = passing->table; *c; c++) {
		hash = (hash ^ (uint8_t)*c) * 0x100000001b3;
		if (!isalnum((uint8_t)*c) && !strchr(".-", *c))
			*c = '_';
	}
	*neighbour = (struct prefix){ .family = bare.family, .length = prefix_bits(bare.family) };
	if (bare.family == AF_INET) {
		uint32_t reserved = htonl(0xf0000000 | ((hash ^ hash >> 32) & 0x07ffffff));

		memcpy(neighbour->bytes, &reserved, sizeof(reserved));
	} else {
		neighbour->bytes[0] = 1;
		memcpy(neighbour->bytes + 8, &hash, sizeof(hash));
	}
}

/* Sets the table and the neighbour that releases up to 0.19 use. Their records name neither. */
static void choose_legacy_names(struct passing *passing)
{
	struct prefix bare = passing->address, *neighbour = &passing->neighbour;
	char text[PREFIX_TEXT_MAX];

	bare.length = PREFIX_NO_LENGTH;
	snprintf(passing->table, sizeof(passing->table), "relevo-move-%s",
		prefix_format(&bare, text));
	*neighbour = bare;
	neighbour->length = prefix_bits(bare.family);
	if (bare.family == AF_INET) {
		neighbour->bytes[0] |= 0xf0;
	} else {
		memset(neighbour->bytes, 0, 8);
		neighbour->bytes[0] = 1;
	}
}

/*
 * The sets of connections: "here" has those of this node, "sent" those of the old node of which the
 * firewall has let a packet out, and "blocked" those of which it has not.
 */
static const char *const sets[] = { "here", "sent", "blocked" };

/* Connections of an earlier turn may have ended: another node's may have the same ports now. */
static const char *name_set(const char *kind, int turn, char name[SET_MAX])
{
	snprintf(name, SET_MAX, "%s%d", kind, turn);
	return name;
}

/* Gives the neighbour the old node's MAC address, or removes it. */
static int set_neighbour(struct netlink *netlink, const struct passing *passing, bool there)
{
	const struct prefix *neighbour = &passing->neighbour;
	union netlink_request request;
	struct ndmsg *info = netlink_begin(&request, there ? RTM_NEWNEIGH : RTM_DELNEIGH,
		there ? NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE : NLM_F_ACK, sizeof(*info));
	int r;

	info->ndm_family = (uint8_t)neighbour->family;
	info->ndm_ifindex = passing->link.index;
	info->ndm_state = NUD_PERMANENT;
	mnl_attr_put(&request.header, NDA_DST, prefix_size(neighbour->family), neighbour->bytes);
	if (there)
		mnl_attr_put(&request.header, NDA_LLADDR, ETH_ALEN, passing->old);
	r = netlink_ask(netlink, &request.header, NULL, NULL);
	return !there && (r == -ENOENT || r == -ENODEV) ? 0 : r;
}

/* Adds the way to the neighbour, or removes it. */
static int set_way(struct netlink *netlink, const struct passing *passing, bool there)
{
	const struct prefix *neighbour = &passing->neighbour;
	int r = set_neighbour(netlink, passing, there);

	if (r == 0)
		r = route_set(netlink, ROUTE_TABLE, neighbour, passing->link.index, there);
	return r < 0 ? r : rule_set(netlink, neighbour, NULL, 0, there);
}

/* Begins a rule for TCP or ICMP of which one end (an offset in the header) is the address. */
static void begin_rule(struct nft_batch *batch, const struct passing *passing, const char *chain,
	uint32_t end, uint8_t protocol)
{
	const struct vip_layout *layout = vip_layout_of(&passing->address);

	nft_begin_rule(batch, layout->family, passing->table, chain);
	nft_load_header(batch, end, layout->size, NFT_REG_1);
	nft_match(batch, NFT_REG_1, passing->address.bytes, layout->size);
	nft_load_meta(batch, NFT_META_L4PROTO, NFT_REG_1);
	nft_match(batch, NFT_REG_1, &protocol, sizeof(protocol));
}

/* Loads the key of the connection: the peer's address (an offset) and port, and the own port. */
static void load_key(struct nft_batch *batch, const struct vip_layout *layout, uint32_t peer)
{
	bool arrives = peer == layout->source;
	uint32_t ports = KEY + layout->size / 4;

	nft_load_header(batch, peer, layout->size, KEY);
	nft_load(batch, NFT_PAYLOAD_TRANSPORT_HEADER, arrives ? 0 : 2, 2, ports);
	nft_load(batch, NFT_PAYLOAD_TRANSPORT_HEADER, arrives ? 2 : 0, 2, ports + 1);
}

/* A SYN makes the connection this node's. */
static void add_syn_rule(struct nft_batch *batch, const struct passing *passing, bool arrives)
{
	const struct vip_layout *layout = vip_layout_of(&passing->address);
	static const uint8_t syn = TH_SYN;
	char set[SET_MAX];

	begin_rule(batch, passing, arrives ? "in" : "out",
		arrives ? layout->target : layout->source, IPPROTO_TCP);
	nft_load(batch, NFT_PAYLOAD_TRANSPORT_HEADER, 13, 1, NFT_REG_1);
	nft_mask(batch, NFT_REG_1, TH_SYN | TH_ACK);
	nft_match(batch, NFT_REG_1, &syn, sizeof(syn));
	load_key(batch, layout, arrives ? layout->source : layout->target);
	nft_add_to_set(batch, KEY, name_set("here", passing->turn, set));
	nft_end_rule(batch, NF_ACCEPT);
}

/* Begins a rule of the chain "in" for TCP to the address, and loads the connection's key. */
static void begin_tcp_rule(struct nft_batch *batch, const struct passing *passing)
{
	const struct vip_layout *layout = vip_layout_of(&passing->address);

	begin_rule(batch, passing, "in", layout->target, IPPROTO_TCP);
	load_key(batch, layout, layout->source);
}

/* Sends a copy of the packet to the old node. */
static void add_copy(struct nft_batch *batch, const struct passing *passing)
{
	const struct prefix *neighbour = &passing->neighbour;

	nft_load_value(batch, neighbour->bytes, prefix_size(neighbour->family), NFT_REG_1);
	/* Without a device: a saved ruleset that names one does not load before the device exists.
	 */
	nft_duplicate(batch, NFT_REG_1);
}

/* Continues the rule only if the packet's interface (NFT_META_*NAME) is not `name`. */
static void match_other_link(struct nft_batch *batch, uint32_t key, const char *name)
{
	char padded[IF_NAMESIZE] = { 0 };

	snprintf(padded, sizeof(padded), "%s", name);
	nft_load_meta(batch, key, NFT_REG_1);
	nft_match_not(batch, NFT_REG_1, padded, sizeof(padded));
}

/*
 * Leaves packets from other links to this node, which resets their connections. The old node's
 * answers would not reach those clients: IPv4 drops a packet from one of the node's own addresses,
 * and the copy lacks the source NAT of a container. IPv6 works for the node's own processes.
 */
static void add_link_rule(struct nft_batch *batch, const struct passing *passing)
{
	nft_begin_rule(batch, vip_layout_of(&passing->address)->family, passing->table, "in");
	match_other_link(batch, NFT_META_IIFNAME, passing->link.name);
	if (passing->address.family == AF_INET6)
		match_other_link(batch, NFT_META_IIFNAME, "lo");
	nft_end_rule(batch, NF_ACCEPT);
}

/*
 * Forwards TCP to the old node. The copy passes the firewall's output and postrouting chains, and
 * then the chain "post", before the next rule sees the original. If no copy of a connection has got
 * that far, the original stays on this node, which resets the connection instead of letting it
 * hang.
 */
static void add_forward_rules(struct nft_batch *batch, const struct passing *passing)
{
	const struct vip_layout *layout = vip_layout_of(&passing->address);
	char sent[SET_MAX], blocked[SET_MAX];

	name_set("sent", passing->turn, sent);
	name_set("blocked", passing->turn, blocked);
	begin_rule(batch, passing, "in", layout->target, IPPROTO_TCP);
	add_copy(batch, passing);
	nft_end_rule(batch, NFT_CONTINUE);

	begin_tcp_rule(batch, passing);
	nft_match_not_set(batch, KEY, sent);
	load_key(batch, layout, layout->source); /* nft(8) lists only a key that is used once */
	nft_add_to_set(batch, KEY, blocked);
	nft_end_rule(batch, NF_ACCEPT);

	begin_rule(batch, passing, "in", layout->target, IPPROTO_TCP);
	nft_end_rule(batch, NF_DROP);

	begin_rule(batch, passing, "post", layout->target, IPPROTO_TCP);
	match_other_link(batch, NFT_META_OIFNAME, "lo");
	load_key(batch, layout, layout->source);
	nft_add_to_set(batch, KEY, sent);
	nft_end_rule(batch, NF_ACCEPT);
}

static void add_rules(struct nft_batch *batch, const struct passing *passing)
{
	const struct vip_layout *layout = vip_layout_of(&passing->address);
	char set[SET_MAX];

	add_syn_rule(batch, passing, true);
	begin_tcp_rule(batch, passing);
	nft_match_set(batch, KEY, name_set("here", passing->turn, set));
	nft_end_rule(batch, NF_ACCEPT);
	/* A packet from the old node is not sent back, because it would loop. */
	nft_begin_rule(batch, layout->family, passing->table, "in");
	nft_load(batch, NFT_PAYLOAD_LL_HEADER, ETH_ALEN, ETH_ALEN, NFT_REG_1);
	nft_match(batch, NFT_REG_1, passing->old, ETH_ALEN);
	nft_end_rule(batch, NF_ACCEPT);
	for (int i = 0; i < 3 && layout->errors[i]; i++) {
		begin_rule(batch, passing, "in", layout->target, layout->icmp);
		nft_load(batch, NFT_PAYLOAD_TRANSPORT_HEADER, 0, 1, NFT_REG_1);
		nft_match(batch, NFT_REG_1, &layout->errors[i], 1);
		add_copy(batch, passing);
		nft_end_rule(batch, NFT_CONTINUE);
	}
	add_link_rule(batch, passing);
	add_forward_rules(batch, passing);
	add_syn_rule(batch, passing, false);
}

static void add_set(struct nft_batch *batch, const struct passing *passing, unsigned index)
{
	const struct vip_layout *layout = vip_layout_of(&passing->address);
	char set[SET_MAX];
	struct nlattr *nest;

	nft_request(batch, NFT_MSG_NEWSET, NLM_F_CREATE, layout->family, passing->table);
	nft_put_string(batch, NFTA_SET_NAME, name_set(sets[index], passing->turn, set));
	nft_put_number(batch, NFTA_SET_FLAGS, NFT_SET_EVAL);
	nft_put_number(batch, NFTA_SET_KEY_TYPE, layout->key_type);
	nft_put_number(batch, NFTA_SET_KEY_LEN, layout->size + 8);
	nft_put_number(batch, NFTA_SET_ID, index + 1);
	nest = nft_begin_nest(batch, NFTA_SET_DESC);
	nft_put_number(batch, NFTA_SET_DESC_SIZE, SET_SIZE);
	nft_end_nest(batch, nest);
}

/* Makes the sets of this turn, and before the first one the table and its chains. */
static int make_sets(struct netlink *netlink, const struct passing *passing)
{
	const struct vip_layout *layout = vip_layout_of(&passing->address);
	struct nft_batch batch;

	nft_begin(&batch);
	if (passing->turn == 1) {
		nft_request(&batch, NFT_MSG_NEWTABLE, NLM_F_CREATE, layout->family, passing->table);
		nft_add_chain(&batch, layout->family, passing->table, "in",
			(struct nft_hook){ NF_INET_PRE_ROUTING, PRIORITY_RAW });
		nft_add_chain(&batch, layout->family, passing->table, "out",
			(struct nft_hook){ NF_INET_LOCAL_OUT, PRIORITY_RAW });
		nft_add_chain(&batch, layout->family, passing->table, "post",
			(struct nft_hook){ NF_INET_POST_ROUTING, PRIORITY_LAST });
	}
	for (unsigned i = 0; i < ARRAY_SIZE(sets); i++)
		add_set(&batch, passing, i);
	return nft_send(&batch, netlink);
}

/* The connections that this node has already, as from an earlier move. */
struct own {
	const struct passing *passing;
	struct netlink *netlink;
	struct nft_batch batch;
	int r;
};

static void add_own(const struct connection *connection, void *data)
{
	struct own *own = data;
	const struct vip_layout *layout = vip_layout_of(&own->passing->address);
	uint8_t key[24] = { 0 };
	char set[SET_MAX];
	struct nlattr *all, *one, *nest;

	if (!nft_has_room(&own->batch, ELEMENT_MAX)) {
		own->r = own->r < 0 ? own->r : nft_send(&own->batch, own->netlink);
		nft_begin(&own->batch);
	}
	memcpy(key, connection->peer, layout->size);
	memcpy(key + layout->size, &connection->peer_port, 2);
	memcpy(key + layout->size + 4, &connection->port, 2);
	nft_request(
		&own->batch, NFT_MSG_NEWSETELEM, NLM_F_CREATE, layout->family, own->passing->table);
	nft_put_string(
		&own->batch, NFTA_SET_ELEM_LIST_SET, name_set("here", own->passing->turn, set));
	all = nft_begin_nest(&own->batch, NFTA_SET_ELEM_LIST_ELEMENTS);
	one = nft_begin_nest(&own->batch, NFTA_LIST_ELEM);
	nest = nft_begin_nest(&own->batch, NFTA_SET_ELEM_KEY);
	nft_put(&own->batch, NFTA_DATA_VALUE, key, layout->size + 8);
	nft_end_nest(&own->batch, nest);
	nft_end_nest(&own->batch, one);
	nft_end_nest(&own->batch, all);
}

/* Loads the rules, whole or not at all, in place of older ones, and removes the sets of turn `old`.
 */
static int load_rules(struct netlink *netlink, const struct passing *passing, int old)
{
	const struct vip_layout *layout = vip_layout_of(&passing->address);
	static const char *const chains[] = { "in", "out", "post" };
	char set[SET_MAX];
	struct nft_batch batch;

	nft_begin(&batch);
	for (size_t i = 0; i < ARRAY_SIZE(chains); i++) {
		nft_request(&batch, NFT_MSG_DELRULE, 0, layout->family, passing->table);
		nft_put_string(&batch, NFTA_RULE_CHAIN, chains[i]);
	}
	add_rules(&batch, passing);
	for (size_t i = 0; old && i < ARRAY_SIZE(sets); i++) {
		nft_request(&batch, NFT_MSG_DELSET, 0, layout->family, passing->table);
		nft_put_string(&batch, NFTA_SET_NAME, name_set(sets[i], old, set));
	}
	return nft_send(&batch, netlink);
}

/* Prepares the rules, with the connections that are this node's. */
static int prepare(struct netlink *filter, const struct passing *passing)
{
	struct own own = { .passing = passing, .netlink = filter };
	int r = make_sets(filter, passing);

	nft_begin(&own.batch);
	if (r == 0)
		r = connection_list(&passing->address, filter->deadline, add_own, &own);
	if (r == 0)
		r = own.r;
	if (r == 0 && own.batch.last->nlmsg_type != NFNL_MSG_BATCH_BEGIN)
		r = nft_send(&own.batch, filter);
	/* Now, as that may load the kernel's modules. Older rules stay until the old node is known.
	 */
	return r == 0 && passing->turn == 1 ? load_rules(filter, passing, 0) : r;
}

/* Whether the kernel says so of a thing, or of a part of nf_tables, that it does not have. */
static bool is_lacking(int r)
{
	return r == -ENOENT || r == -EPROTONOSUPPORT || r == -EOPNOTSUPP || r == -EINVAL;
}

static int remove_table(const struct passing *passing, const struct deadline *deadline)
{
	auto_netlink struct netlink filter = { 0 };
	struct nft_batch batch;
	int r = netlink_open_on(&filter, NETLINK_NETFILTER, 0, deadline);

	if (r == 0) {
		nft_begin(&batch);
		nft_request(&batch, NFT_MSG_DELTABLE, 0, vip_layout_of(&passing->address)->family,
			passing->table);
		r = nft_send(&batch, &filter);
	}
	return is_lacking(r) ? 0 : r;
}

/* Reads the record as vip_move_read() does. */
static int load(const char *record, struct passing *ret)
{
	char text[PREFIX_TEXT_MAX];
	struct state state;
	int r;

	*ret = (struct passing){ .record = record, .left = -1, .socket = -1, .map = -1 };
	r = vip_move_read(record, &state, &ret->address, &ret->link);
	if (r != 1)
		return r;
	if (!state_get(&state, "table", ret->table, sizeof(ret->table)) ||
		!state_get(&state, "neighbour", text, sizeof(text)) ||
		prefix_parse(text, &ret->neighbour) < 0)
		choose_legacy_names(ret);
	if (state_get(&state, "turn", text, sizeof(text)))
		ret->turn = atoi(text);
	if (state_get(&state, "detour", text, sizeof(text)))
		ret->detour = (unsigned)strtoul(text, NULL, 10);
	ret->known = state_get(&state, "old", text, sizeof(text)) &&
		     sscanf(text, "%hhx:%hhx:%hhx:%hhx:%hhx:%hhx", ret->old, ret->old + 1,
			     ret->old + 2, ret->old + 3, ret->old + 4, ret->old + 5) == ETH_ALEN;
	return 1;
}

/* Writes it, with `process` or none. */
static int save(const struct passing *passing, pid_t process)
{
	char text[LINK_HARDWARE_TEXT_MAX];
	struct process self;
	struct state state;

	state_load(&state, passing->record);
	state.text[0] = '\0';
	if (process && process_look(process, &self) == 0)
		state_set(&state, "process", process_format(&self, text));
	state_set(&state, "address", prefix_format(&passing->address, text));
	state_set(&state, "link", passing->link.name);
	state_set(&state, "table", passing->table);
	state_set(&state, "neighbour", prefix_format(&passing->neighbour, text));
	link_format_hardware(passing->old, ETH_ALEN, text);
	state_set(&state, "old", passing->known ? text : NULL);
	snprintf(text, sizeof(text), "%d", passing->left);
	state_set(&state, "left", passing->left < 0 ? NULL : text);
	snprintf(text, sizeof(text), "%d", passing->turn);
	state_set(&state, "turn", text);
	snprintf(text, sizeof(text), "%u", passing->detour);
	state_set(&state, "detour", passing->detour ? text : NULL);
	return state_save(&state);
}

/* Removes everything, and then the record. 0 or -errno. */
static int end(const struct passing *passing)
{
	struct deadline deadline = deadline_in(STEP_MS);
	auto_netlink struct netlink netlink = { 0 };
	int r = passing->detour ? detour_set(passing->detour, &passing->link, false)
				: remove_table(passing, &deadline);

	if (r == 0)
		r = netlink_open(&netlink, 0, &deadline);
	if (r == 0)
		r = set_way(&netlink, passing, false);
	return r < 0 ? r : state_remove(passing->record);
}

static int begin(void *data)
{
	struct passing *passing = data;

	passing->socket = word_open(&passing->link);
	return save(passing, getpid());
}

/* Logs a warning if the firewall has dropped the copies of a connection. True if it has. */
static bool warn_if_blocked(const struct passing *passing)
{
	struct deadline deadline = deadline_in(STEP_MS);
	auto_netlink struct netlink filter = { 0 };
	char set[SET_MAX];

	if (passing->detour || netlink_open_on(&filter, NETLINK_NETFILTER, 0, &deadline) < 0 ||
		nft_set_has_elements(&filter, vip_layout_of(&passing->address)->family,
			passing->table, name_set("blocked", passing->turn, set)) != 1)
		return false;
	log_line(LOG_WARNING,
		"this node's firewall drops the packets that are forwarded to the old node, so open connections are reset; allow them in its output chain with 'ct state untracked accept'");
	return true;
}

/* Passes on until the old node has no connection left, is dead, or the time is over. */
static void work(void *data)
{
	struct deadline whole = deadline_in(vip.handover), next = whole;
	struct passing *passing = data;
	struct pollfd polled = { .fd = passing->socket, .events = POLLIN };
	bool warned = false;

	while (deadline_poll(&next, &polled, 1) == 1) {
		int left = word_hear(passing->socket, &passing->address, passing->old);

		if (left == 0)
			break;
		if (left < 0)
			continue;
		next = deadline_slice(&whole, DEAD_MS);
		if (!warned)
			warned = warn_if_blocked(passing);
		if (left == passing->left)
			continue;
		passing->left = left;
		save(passing, getpid());
	}
	if (!warned)
		warn_if_blocked(passing);
	end(passing);
}

static int pass_by_rules(const struct passing *passing)
{
	struct deadline deadline = deadline_in(STEP_MS);
	auto_netlink struct netlink netlink = { 0 }, filter = { 0 };
	int r = netlink_open(&netlink, 0, &deadline);

	if (r == 0)
		r = netlink_open_on(&filter, NETLINK_NETFILTER, 0, &deadline);
	if (r == 0)
		r = set_way(&netlink, passing, true);
	return r < 0 ? r : load_rules(&filter, passing, passing->turn - 1);
}

/* It is in the record before it is on the link, so that it is found whenever this is killed. */
static int pass_by_detour(struct passing *passing)
{
	auto_close int program = detour_load(
		passing->map, &passing->address, &passing->link, passing->old, &passing->detour);
	int r = program < 0 ? program : save(passing, 0);

	return r < 0 ? r : detour_set(passing->detour, &passing->link, true);
}

static void warn_of_cut(int r)
{
	log_line(LOG_WARNING, "cannot pass on the connections that are open on the old node: %s",
		strerror(-r));
}

/* Begins to pass on to the old node, as soon as it has answered. */
static int hear_owner(const struct owner *owner, void *data)
{
	struct passing *passing = data;
	int r;

	if (owner->length != ETH_ALEN || !passing->record)
		return 0;
	memcpy(passing->old, owner->hardware, ETH_ALEN);
	r = passing->map < 0 ? pass_by_rules(passing) : pass_by_detour(passing);
	passing->known = r == 0;
	log_trace("passes on the old connections: %s", strerror(-r));
	if (r < 0)
		warn_of_cut(r);
	return 0; /* without them the address moves, too */
}

/* Prepares the rules or, if the kernel lacks something for them, a detour. */
static int prepare_either(struct passing *passing, const struct deadline *deadline)
{
	auto_netlink struct netlink filter = { 0 };
	int r = netlink_open_on(&filter, NETLINK_NETFILTER, 0, deadline);

	if (r == 0)
		r = prepare(&filter, passing);
	if (!is_lacking(r))
		return r;
	log_trace("no rules of nf_tables: %s", strerror(-r));
	r = remove_table(passing, deadline);
	if (r == 0)
		r = passing->map = detour_prepare(&passing->address, deadline);
	return r < 0 ? r : 0;
}

/*
 * Returns the turn of an earlier move whose table can be used again. Otherwise removes what earlier
 * moves have left, with or without a record, and returns 0.
 */
static int reuse_earlier_move(const struct passing *passing, const struct deadline *deadline)
{
	struct passing earlier, legacy = *passing;

	if (load(passing->record, &earlier) == 1) {
		if (earlier.known && !earlier.detour && earlier.link.index == passing->link.index &&
			strcmp(earlier.table, passing->table) == 0)
			return earlier.turn;
		end(&earlier);
	}
	choose_legacy_names(&legacy);
	remove_table(&legacy, deadline);
	end(passing);
	return 0;
}

/* Makes the rules before the old node is asked. False: the connections there will not be kept. */
static bool begin_rules(struct passing *passing, const struct deadline *deadline)
{
	struct process process;
	int r = background_kill(passing->record, &process);

	if (r == 0 && process.pid)
		r = process_wait(&process, deadline);
	passing->turn = reuse_earlier_move(passing, deadline) + 1;
	if (r == 0 && vip.handover)
		r = save(passing, 0);
	if (r == 0 && vip.handover)
		r = prepare_either(passing, deadline);
	if (r < 0)
		warn_of_cut(r);
	if (r == 0 && vip.handover)
		return true;
	end(passing);
	return false;
}

int vip_pass_begin(struct netlink *netlink, const struct vip_place *place, const char *record)
{
	struct passing passing = {
		.record = record,
		.address = place->address.prefix,
		.link = place->link,
		.left = -1,
		.map = -1,
	};
	int r;

	choose_names(&passing);
	if (!begin_rules(&passing, netlink->deadline))
		passing.record = NULL;
	r = owner_relieve(netlink, &place->link, &passing.address, hear_owner, &passing);
	cleanup_close(&passing.map);
	if (passing.record && passing.known)
		save(&passing, 0);
	else if (passing.record)
		end(&passing);
	return r == -EBUSY ? 0 : r;
}

int vip_pass_go(const char *record, const struct deadline *deadline)
{
	struct passing passing;
	int r = load(record, &passing);

	if (r != 1)
		return r;
	/* Otherwise a local client that only waits for an answer would never be reset. */
	if (passing.address.family == AF_INET) {
		r = connection_tickle_clients(&passing.address, deadline);
		if (r < 0)
			log_line(LOG_WARNING,
				"cannot reset this node's own connections to the address: %s",
				strerror(-r));
	}
	return background_start("vip-pass", begin, work, &passing, deadline);
}

int vip_pass_end(const char *record)
{
	struct deadline deadline = deadline_in(STEP_MS);
	struct passing passing;
	struct process process;
	int r = load(record, &passing);

	if (r <= 0)
		return r == -EBADMSG ? state_remove(record) : r;
	r = background_kill(record, &process);
	if (r == 0 && process.pid)
		r = process_wait(&process, &deadline);
	return r < 0 ? r : end(&passing);
}

void vip_pass_tend(const char *record)
{
	struct passing passing;

	if (load(record, &passing) == 1 && !background_runs(record))
		end(&passing);
}
