// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * connection: the kernel's list of sockets (sock_diag(7)), and what its firewall tracks
 * (linux/netfilter/nfnetlink_conntrack.h).
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/inet_diag.h>
#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_conntrack.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "connection.h"
#include "netlink.h"

/* A UDP socket is ESTABLISHED if it has a peer and CLOSE if it has none. */
#define ALL_STATES ((2U << TCP_CLOSING) - 1)
#define CONNECTED  (ALL_STATES & ~(1U << TCP_LISTEN | 1U << TCP_CLOSE))

/* idiag_timer of what is left of a socket without a process: sock_diag(7). */
#define TIMER_TIME_WAIT 3

#define COUNT_FILE "/proc/sys/net/netfilter/nf_conntrack_count"

/*
 * True if the socket is a connection whose own address is `local`. An AF_INET6 socket may have an
 * IPv4 address in its mapped form (RFC 4291, 2.5.5.2). A socket that listens or has no peer is no
 * connection. The length of `local` does not matter.
 */
static bool connection_is_of(const struct inet_diag_msg *socket, const struct prefix *local)
{
	static const uint8_t mapped[12] = { [10] = 0xff, [11] = 0xff };
	const uint8_t *address = (const uint8_t *)socket->id.idiag_src;

	if (socket->idiag_state > TCP_CLOSING || !(CONNECTED & 1U << socket->idiag_state))
		return false;
	if (socket->idiag_family == AF_INET6 && local->family == AF_INET) {
		if (memcmp(address, mapped, sizeof(mapped)) != 0)
			return false;
		address += sizeof(mapped);
	} else if (socket->idiag_family != local->family) {
		return false;
	}
	return memcmp(address, local->bytes, prefix_size(local->family)) == 0;
}

/* One kind of socket: how the kernel is asked for all of them. */
struct kind {
	uint8_t protocol;
	uint8_t family; /* AF_UNSPEC: both */
	bool by_peer;   /* the address that selects the sockets is their peer's */
};

/* A walk through the kernel's list of sockets. Requests to close one use a second netlink socket,
 * because their answers would come in the middle of the list. */
struct walk {
	const struct prefix *local;
	struct netlink *list, *orders;
	const struct kind *kind;
	int seen, closed;
};

static int request_close(struct walk *walk, const struct inet_diag_msg *socket)
{
	union netlink_request request;
	struct inet_diag_req_v2 *wanted =
		netlink_begin(&request, SOCK_DESTROY, NLM_F_ACK, sizeof(*wanted));

	if (deadline_left(walk->orders->deadline) == 0)
		return -ETIMEDOUT;
	wanted->sdiag_family = socket->idiag_family;
	wanted->sdiag_protocol = walk->kind->protocol;
	wanted->id = socket->id; /* with its cookie: this very socket */
	return netlink_ask(walk->orders, &request.header, NULL, NULL);
}

static int close_one(const struct nlmsghdr *message, void *data)
{
	const struct inet_diag_msg *socket = mnl_nlmsg_get_payload(message);
	struct walk *walk = data;
	int r;

	if (!connection_is_of(socket, walk->local))
		return MNL_CB_OK;
	walk->seen++;
	r = request_close(walk, socket);
	/* It is closed already, or (before Linux 6.0) in TIME_WAIT. */
	if (r == -ENOENT || (r == -EOPNOTSUPP && socket->idiag_timer == TIMER_TIME_WAIT))
		return MNL_CB_OK;
	walk->closed += r == 0;
	errno = -r;
	return r < 0 ? MNL_CB_ERROR : MNL_CB_OK;
}

/* Lets the kernel leave out sockets of other addresses, which saves most of the time. It accepts
 * the mapped form for an IPv4 address (inet_diag_bc_run() in net/ipv4/inet_diag.c). */
static void put_filter(struct nlmsghdr *request, const struct prefix *local, bool by_peer)
{
	struct {
		struct inet_diag_bc_op op;
		struct inet_diag_hostcond condition;
	} head = { 0 };
	uint8_t code[sizeof(head) + sizeof(local->bytes)];
	size_t size = sizeof(head) + prefix_size(local->family);

	head.op.code = by_peer ? INET_DIAG_BC_D_COND : INET_DIAG_BC_S_COND;
	head.op.yes = (unsigned char)size;
	head.op.no = (unsigned short)(size + sizeof(head.op)); /* beyond the end: not this one */
	head.condition.family = (uint8_t)local->family;
	head.condition.prefix_len = (uint8_t)prefix_bits(local->family);
	head.condition.port = -1; /* any */
	memcpy(code, &head, sizeof(head));
	memcpy(code + sizeof(head), local->bytes, prefix_size(local->family));
	mnl_attr_put(request, INET_DIAG_REQ_BYTECODE, size, code);
}

/* Calls `each` for the sockets of this kind. 0 or -errno. */
static int ask_for_all(struct netlink *list, const struct kind *kind, const struct prefix *local,
	mnl_cb_t each, void *data)
{
	union netlink_request request;
	int r;

	if (kind->family == AF_UNSPEC) {
		/* The older request, which ss(8) uses, lists TCP of both families at once. */
		struct inet_diag_req *wanted =
			netlink_begin(&request, TCPDIAG_GETSOCK, NLM_F_DUMP, sizeof(*wanted));

		wanted->idiag_states = CONNECTED;
	} else {
		struct inet_diag_req_v2 *wanted =
			netlink_begin(&request, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, sizeof(*wanted));

		wanted->sdiag_family = kind->family;
		wanted->sdiag_protocol = kind->protocol;
		wanted->idiag_states = CONNECTED;
	}
	put_filter(&request.header, local, kind->by_peer);
	r = netlink_ask(list, &request.header, each, data);
	/* No inet_diag; one without its part for UDP cannot tell whether there is any to close. */
	if (r == -ENOENT)
		return kind->protocol == IPPROTO_UDP ? 0 : -EOPNOTSUPP;
	return r;
}

static int walk_once(struct walk *walk)
{
	walk->seen = 0;
	return ask_for_all(walk->list, walk->kind, walk->local, close_one, walk);
}

/*
 * Repeats the walk while connections remain and become fewer. One walk may not be enough: the
 * kernel finds its place in the list by counting, and skips some when the list gets shorter; and of
 * several UDP sockets with the same flow it closes the first, whichever was meant. Some may always
 * remain: peers may connect again, and before Linux 6.11 a TCP socket that its process has closed
 * may stay.
 */
static int close_kind(struct walk *walk)
{
	int r, before;

	walk->seen = INT_MAX;
	do {
		before = walk->seen;
		r = walk_once(walk);
	} while (r == 0 && walk->seen > 0 && walk->seen < before);
	return r;
}

int connection_kill(const struct prefix *local, const struct deadline *deadline)
{
	static const struct kind kinds[] = {
		{ IPPROTO_TCP, AF_UNSPEC, false },
		{ IPPROTO_UDP, AF_INET, false },
		{ IPPROTO_UDP, AF_INET6, false },
	};
	auto_netlink struct netlink list = { 0 }, orders = { 0 };
	struct walk walk = { local, &list, &orders, NULL, 0, 0 };
	int r = netlink_open_on(&list, NETLINK_SOCK_DIAG, 0, deadline);

	if (r == 0)
		r = netlink_open_on(&orders, NETLINK_SOCK_DIAG, 0, deadline);
	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(kinds); i++) {
		walk.kind = &kinds[i];
		if (walk.kind->family != AF_INET || local->family == AF_INET)
			r = close_kind(&walk);
	}
	log_trace("closed %d connections of the address: %s", walk.closed, strerror(-r));
	return r < 0 ? r : walk.closed;
}

struct listing {
	const struct prefix *local;
	void (*each)(const struct connection *connection, void *data);
	void *data;
};

static int list_one(const struct nlmsghdr *message, void *data)
{
	const struct inet_diag_msg *socket = mnl_nlmsg_get_payload(message);
	size_t size, mapped = 0;
	struct listing *listing = data;
	struct connection connection = {
		.open = socket->idiag_state != TCP_TIME_WAIT,
		.peer_port = socket->id.idiag_dport,
		.port = socket->id.idiag_sport,
	};

	if (!connection_is_of(socket, listing->local))
		return MNL_CB_OK;
	size = prefix_size(listing->local->family);
	if (socket->idiag_family == AF_INET6)
		mapped = sizeof(connection.peer) - size;
	memcpy(connection.peer, (const uint8_t *)socket->id.idiag_dst + mapped, size);
	listing->each(&connection, listing->data);
	return MNL_CB_OK;
}

struct tickler {
	struct sockaddr_in server;
	int socket; /* raw, bound to `server`; -1 until it is needed */
	int error;  /* the first -errno */
};

/* The checksum of a TCP segment without data, over IPv4 (RFC 9293, 3.1). */
static uint16_t compute_checksum(
	const struct tcphdr *header, struct in_addr from, struct in_addr to)
{
	uint16_t words[sizeof(*header) / 2];
	uint32_t sum = htons(IPPROTO_TCP + sizeof(*header));

	memcpy(words, header, sizeof(words));
	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		sum += words[i];
	sum += (from.s_addr >> 16) + (from.s_addr & 0xffff) + (to.s_addr >> 16) +
	       (to.s_addr & 0xffff);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return (uint16_t)~sum;
}

static int send_tickle(struct tickler *tickler, const struct inet_diag_msg *client)
{
	/* An AF_INET6 socket has the IPv4 address in its mapped form. */
	struct sockaddr_in to = {
		.sin_family = AF_INET,
		.sin_addr.s_addr = client->id.idiag_src[client->idiag_family == AF_INET6 ? 3 : 0],
	};
	struct tcphdr header = {
		.th_sport = client->id.idiag_dport,
		.th_dport = client->id.idiag_sport,
		.th_off = sizeof(header) / 4,
		.th_flags = TH_ACK,
	};

	if (tickler->socket < 0) {
		auto_close int fd =
			socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_TCP);

		if (fd < 0 ||
			bind(fd, (struct sockaddr *)&tickler->server, sizeof(tickler->server)) < 0)
			return -errno;
		tickler->socket = steal_fd(&fd);
	}
	header.th_sum = compute_checksum(&header, tickler->server.sin_addr, to.sin_addr);
	if (sendto(tickler->socket, &header, sizeof(header), 0, (struct sockaddr *)&to,
		    sizeof(to)) < 0)
		return -errno;
	return 0;
}

static int tickle_one(const struct nlmsghdr *message, void *data)
{
	const struct inet_diag_msg *client = mnl_nlmsg_get_payload(message);
	struct tickler *tickler = data;
	int r;

	if (client->idiag_state == TCP_SYN_SENT || client->idiag_state == TCP_TIME_WAIT)
		return MNL_CB_OK;
	r = send_tickle(tickler, client);
	if (tickler->error == 0)
		tickler->error = r;
	return MNL_CB_OK;
}

int connection_tickle_clients(const struct prefix *server, const struct deadline *deadline)
{
	static const struct kind clients = { IPPROTO_TCP, AF_UNSPEC, true };
	struct tickler tickler = { .server.sin_family = AF_INET, .socket = -1 };
	auto_netlink struct netlink netlink = { 0 };
	int r = netlink_open_on(&netlink, NETLINK_SOCK_DIAG, 0, deadline);

	memcpy(&tickler.server.sin_addr, server->bytes, sizeof(tickler.server.sin_addr));
	if (r == 0)
		r = ask_for_all(&netlink, &clients, server, tickle_one, &tickler);
	cleanup_close(&tickler.socket);
	return r < 0 ? r : tickler.error;
}

long connection_left(const char *value, long long now)
{
	long long until = 0;
	long count = 0;

	if (!value || sscanf(value, "%ld %lld", &count, &until) < 1)
		return 0;
	return until && until < now ? -1 : count;
}

/* The attributes of an entry that are needed; NULL if it lacks one. */
struct entry {
	const struct nlattr *original, *reply, *zone, *id, *status, *protocol_info;
};

/* A walk through all entries. Requests to delete one use a second netlink socket, because their
 * answers would come in the middle of the list. */
struct flows {
	const struct prefix *address;
	struct netlink *list, *orders;
	int forgotten;
	bool seen, busy;
};

/* True if this network namespace tracks any connection now. */
static bool has_tracked_flows(void)
{
	auto_close int fd = open(COUNT_FILE, O_RDONLY | O_CLOEXEC);
	char first = '0';

	return fd >= 0 && read(fd, &first, 1) == 1 && first != '0';
}

static void read_entry(const struct nlmsghdr *message, struct entry *ret)
{
	const struct nlattr *attr;

	*ret = (struct entry){ 0 };
	mnl_attr_for_each (attr, message, sizeof(struct nfgenmsg)) {
		switch (mnl_attr_get_type(attr)) {
		case CTA_TUPLE_ORIG:
			ret->original = attr;
			break;
		case CTA_TUPLE_REPLY:
			ret->reply = attr;
			break;
		case CTA_ZONE:
			ret->zone = attr;
			break;
		case CTA_ID:
			ret->id = attr;
			break;
		case CTA_STATUS:
			ret->status = attr;
			break;
		case CTA_PROTOINFO:
			ret->protocol_info = attr;
			break;
		}
	}
}

/* The attribute of this type in `nest`, or NULL. */
static const struct nlattr *find_attribute(const struct nlattr *nest, int type)
{
	const struct nlattr *attr;

	if (nest)
		mnl_attr_for_each_nested (attr, nest)
			if (mnl_attr_get_type(attr) == type)
				return attr;
	return NULL;
}

/* True if one end (CTA_IP_*) of a direction of the flow is `address`. */
static bool is_end(const struct nlattr *tuple, int end, const struct prefix *address)
{
	const struct nlattr *attr = find_attribute(find_attribute(tuple, CTA_TUPLE_IP), end);

	return attr && mnl_attr_get_payload_len(attr) == prefix_size(address->family) &&
	       memcmp(mnl_attr_get_payload(attr), address->bytes, prefix_size(address->family)) ==
		       0;
}

static bool is_flow_of(const struct entry *entry, const struct prefix *address)
{
	bool v4 = address->family == AF_INET;

	return is_end(entry->original, v4 ? CTA_IP_V4_DST : CTA_IP_V6_DST, address) ||
	       is_end(entry->reply, v4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, address);
}

static void begin_request(union netlink_request *request, int type, unsigned flags, int family)
{
	struct nfgenmsg *info = netlink_begin(
		request, NFNL_SUBSYS_CTNETLINK << 8 | (unsigned)type, flags, sizeof(*info));

	info->nfgen_family = (uint8_t)family;
	info->version = NFNETLINK_V0;
}

/* Adds an attribute as it was received, with its flags (NLA_F_NESTED). */
static void copy_attribute(struct nlmsghdr *request, const struct nlattr *attr)
{
	if (attr)
		mnl_attr_put(request, attr->nla_type, mnl_attr_get_payload_len(attr),
			mnl_attr_get_payload(attr));
}

static int request_forget(struct flows *flows, const struct entry *entry)
{
	union netlink_request request;

	if (deadline_left(flows->orders->deadline) == 0)
		return -ETIMEDOUT;
	begin_request(&request, IPCTNL_MSG_CT_DELETE, NLM_F_ACK, flows->address->family);
	copy_attribute(&request.header, entry->original);
	copy_attribute(&request.header, entry->zone);
	copy_attribute(&request.header, entry->id);
	return netlink_ask(flows->orders, &request.header, NULL, NULL);
}

static int forget_one(const struct nlmsghdr *message, void *data)
{
	struct flows *flows = data;
	struct entry entry;
	int r;

	read_entry(message, &entry);
	/* Without the original direction the request would delete all entries. */
	if (!entry.original || !is_flow_of(&entry, flows->address))
		return MNL_CB_OK;
	flows->seen = true;
	r = request_forget(flows, &entry);
	flows->forgotten += r == 0;
	if (r == -EBUSY)
		flows->busy = true;
	else if (r < 0 && r != -ENOENT) {
		errno = -r;
		return MNL_CB_ERROR;
	}
	return MNL_CB_OK;
}

/* One walk is enough: the kernel keeps its place in the list when entries are deleted. */
static int forget_all(struct flows *flows)
{
	union netlink_request request;
	int r;

	begin_request(&request, IPCTNL_MSG_CT_GET, NLM_F_DUMP, flows->address->family);
	r = netlink_ask(flows->list, &request.header, forget_one, flows);
	return r == 0 && flows->busy ? -EBUSY : r;
}

int conntrack_forget(const struct prefix *address, const struct deadline *deadline)
{
	auto_netlink struct netlink list = { 0 }, orders = { 0 };
	struct flows flows = { address, &list, &orders, 0, false, false };
	int r;

	if (!has_tracked_flows())
		return 0;
	r = netlink_open_on(&list, NETLINK_NETFILTER, 0, deadline);
	if (r == 0)
		r = netlink_open_on(&orders, NETLINK_NETFILTER, 0, deadline);
	if (r == 0)
		r = forget_all(&flows);
	log_trace(
		"forgot %d tracked connections of the address: %s", flows.forgotten, strerror(-r));
	/* No such netlink; no ctnetlink on it (nfnetlink_rcv_msg() in nfnetlink.c). */
	if (r == -EPROTONOSUPPORT || (r == -EINVAL && !flows.seen))
		return -EOPNOTSUPP;
	return r < 0 ? r : flows.forgotten;
}

/* Copies the attribute of this type in `nest`. False if there is none of this size. */
static bool read_attribute(const struct nlattr *nest, int type, void *ret, size_t size)
{
	const struct nlattr *attr = find_attribute(nest, type);

	if (!attr || mnl_attr_get_payload_len(attr) != size)
		return false;
	memcpy(ret, mnl_attr_get_payload(attr), size);
	return true;
}

static int list_one_dnat(const struct nlmsghdr *message, void *data)
{
	struct listing *listing = data;
	const struct prefix *local = listing->local;
	int source = local->family == AF_INET ? CTA_IP_V4_SRC : CTA_IP_V6_SRC;
	int destination = local->family == AF_INET ? CTA_IP_V4_DST : CTA_IP_V6_DST;
	struct connection connection = { 0 };
	const struct nlattr *addresses, *ports, *tcp;
	struct entry entry;
	uint8_t state;

	read_entry(message, &entry);
	if (!entry.status || !(ntohl(mnl_attr_get_u32(entry.status)) & IPS_DST_NAT) ||
		!is_end(entry.original, destination, local))
		return MNL_CB_OK;
	addresses = find_attribute(entry.original, CTA_TUPLE_IP);
	ports = find_attribute(entry.original, CTA_TUPLE_PROTO);
	tcp = find_attribute(entry.protocol_info, CTA_PROTOINFO_TCP);
	if (!read_attribute(tcp, CTA_PROTOINFO_TCP_STATE, &state, sizeof(state)) ||
		!read_attribute(addresses, source, connection.peer, prefix_size(local->family)) ||
		!read_attribute(
			ports, CTA_PROTO_SRC_PORT, &connection.peer_port, sizeof(uint16_t)) ||
		!read_attribute(ports, CTA_PROTO_DST_PORT, &connection.port, sizeof(uint16_t)))
		return MNL_CB_OK;
	/* If NAT changes only the port, the connection's socket has been counted already. */
	connection.open = state >= TCP_CONNTRACK_SYN_RECV && state <= TCP_CONNTRACK_LAST_ACK &&
			  !is_end(entry.reply, source, local);
	listing->each(&connection, listing->data);
	return MNL_CB_OK;
}

/* Lists the TCP connections that DNAT forwards. 0, also without ctnetlink, or -errno. */
static int list_dnat(struct listing *listing, const struct deadline *deadline)
{
	auto_netlink struct netlink netlink = { 0 };
	union netlink_request request;
	int r;

	if (!has_tracked_flows())
		return 0;
	begin_request(&request, IPCTNL_MSG_CT_GET, NLM_F_DUMP, listing->local->family);
	/* Since Linux 5.15 the kernel leaves out entries without this status. */
	mnl_attr_put_u32(&request.header, CTA_STATUS, htonl(IPS_DST_NAT));
	r = netlink_open_on(&netlink, NETLINK_NETFILTER, 0, deadline);
	if (r == 0)
		r = netlink_ask(&netlink, &request.header, list_one_dnat, listing);
	return r == -EPROTONOSUPPORT || r == -EINVAL ? 0 : r;
}

int connection_list(const struct prefix *local, const struct deadline *deadline,
	void (*each)(const struct connection *connection, void *data), void *data)
{
	static const struct kind tcp = { IPPROTO_TCP, AF_UNSPEC, false };
	struct listing listing = { local, each, data };
	auto_netlink struct netlink netlink = { 0 };
	int r = netlink_open_on(&netlink, NETLINK_SOCK_DIAG, 0, deadline);

	if (r == 0)
		r = ask_for_all(&netlink, &tcp, local, list_one, &listing);
	return r < 0 ? r : list_dnat(&listing, deadline);
}

static void count_one(const struct connection *connection, void *data)
{
	*(int *)data += connection->open;
}

int connection_count(const struct prefix *local, const struct deadline *deadline)
{
	int count = 0, r = connection_list(local, deadline, count_one, &count);

	return r < 0 ? r : count;
}
