// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * listener: finds the sockets that listen on this node, by sock_diag(7), and their processes, in
 * /proc.
 */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <linux/unix_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "link.h"
#include "listener.h"
#include "netlink.h"

/* The listeners that were found, in a list that grows. */
struct found {
	struct listener *list;
	int count, room;
	int protocol;          /* what is being listed now */
	unsigned long network; /* ... and where */
};

/* Adds a listener that is all zero but for the protocol and the network; NULL: no memory. */
static struct listener *add_listener(struct found *found, unsigned long inode)
{
	struct listener *listener;

	if (found->count == found->room) {
		int room = found->room ? 2 * found->room : 64;
		struct listener *larger = realloc(found->list, (size_t)room * sizeof(*larger));

		if (!larger)
			return NULL;
		found->list = larger;
		found->room = room;
	}
	listener = &found->list[found->count++];
	*listener = (struct listener){
		.protocol = found->protocol,
		.inode = inode,
		.network = found->network,
	};
	return listener;
}

static int add_internet(const struct nlmsghdr *message, void *data)
{
	const struct inet_diag_msg *socket = mnl_nlmsg_get_payload(message);
	struct found *found = data;
	struct listener *listener;
	const struct nlattr *attribute;
	bool only_sends = false, only_ipv6 = true;

	mnl_attr_for_each (attribute, message, sizeof(*socket)) {
		/* Such as one for a syslog server. 1 is the kernel's RCV_SHUTDOWN. */
		if (mnl_attr_get_type(attribute) == INET_DIAG_SHUTDOWN)
			only_sends = mnl_attr_get_u8(attribute) & 1;
		if (mnl_attr_get_type(attribute) == INET_DIAG_SKV6ONLY)
			only_ipv6 = mnl_attr_get_u8(attribute);
	}
	if (found->protocol == IPPROTO_UDP && only_sends)
		return MNL_CB_OK;
	listener = add_listener(found, socket->idiag_inode);
	if (!listener)
		return MNL_CB_ERROR;
	listener->address = (struct prefix){
		.family = socket->idiag_family,
		.length = PREFIX_NO_LENGTH,
	};
	memcpy(listener->address.bytes, socket->id.idiag_src, prefix_size(socket->idiag_family));
	listener->port = ntohs(socket->id.idiag_sport);
	listener->takes_ipv4 =
		socket->idiag_family == AF_INET6 && !only_ipv6 && prefix_any(&listener->address);
	listener->link = (int)socket->id.idiag_if;
	return MNL_CB_OK;
}

static int add_unix(const struct nlmsghdr *message, void *data)
{
	const struct unix_diag_msg *socket = mnl_nlmsg_get_payload(message);
	const struct nlattr *attribute, *name = NULL, *file = NULL;
	struct listener *listener;

	mnl_attr_for_each (attribute, message, sizeof(*socket)) {
		if (mnl_attr_get_type(attribute) == UNIX_DIAG_NAME)
			name = attribute;
		if (mnl_attr_get_type(attribute) == UNIX_DIAG_VFS)
			file = attribute;
	}
	/* One for packets is ready as soon as it has a name. */
	if (socket->udiag_state != TCP_LISTEN && (socket->udiag_type != SOCK_DGRAM || !name))
		return MNL_CB_OK;
	listener = add_listener(data, socket->udiag_ino);
	if (!listener)
		return MNL_CB_ERROR;
	if (!name || !file)
		return MNL_CB_OK;
	snprintf(listener->path, sizeof(listener->path), "%.*s",
		(int)mnl_attr_get_payload_len(name), (const char *)mnl_attr_get_payload(name));
	listener->file = ((const struct unix_diag_vfs *)mnl_attr_get_payload(file))->udiag_vfs_ino;
	return MNL_CB_OK;
}

/* -EOPNOTSUPP if this kernel cannot list them. */
static int list_internet(struct netlink *netlink, int protocol, uint8_t family, struct found *found)
{
	union netlink_request request;
	struct inet_diag_req_v2 *wanted =
		netlink_begin(&request, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, sizeof(*wanted));
	int r;

	found->protocol = protocol;
	wanted->sdiag_family = family;
	wanted->sdiag_protocol = (uint8_t)protocol;
	/* A socket of UDP that is connected to nobody has the state "close". */
	wanted->idiag_states = 1U << (protocol == IPPROTO_UDP ? TCP_CLOSE : TCP_LISTEN);
	r = netlink_ask(netlink, &request.header, add_internet, found);
	return r == -ENOENT ? -EOPNOTSUPP : r;
}

static int list_unix(struct netlink *netlink, struct found *found)
{
	union netlink_request request;
	struct unix_diag_req *wanted =
		netlink_begin(&request, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, sizeof(*wanted));
	int r;

	found->protocol = 0;
	wanted->sdiag_family = AF_UNIX;
	wanted->udiag_states = 1U << TCP_LISTEN | 1U << TCP_CLOSE;
	wanted->udiag_show = UDIAG_SHOW_NAME | UDIAG_SHOW_VFS;
	r = netlink_ask(netlink, &request.header, add_unix, found);
	return r == -ENOENT ? -EOPNOTSUPP : r;
}

/* Finds out about the links of those listeners that have one, from the `first` on. 0 or -errno. */
static int find_links(struct found *found, int first, const struct deadline *deadline)
{
	auto_netlink struct netlink netlink = { 0 };

	for (int i = first; i < found->count; i++) {
		struct listener *listener = &found->list[i];
		struct link link;
		int r = 0;

		if (!listener->link)
			continue;
		if (!netlink.socket)
			r = netlink_open(&netlink, 0, deadline);
		if (r == 0)
			r = link_get(&netlink, NULL, listener->link, &link);
		if (r < 0 && r != -ENODEV)
			return r;
		listener->link_gone = r == -ENODEV;
		if (r == 0)
			listener->vrf = strcmp(link.kind, "vrf") == 0 ? link.index
								      : link_vrf(&netlink, &link);
	}
	return 0;
}

/* Adds the listeners of the network namespace in which this process is. 0 or -errno. */
static int list_here(struct found *found, const struct deadline *deadline)
{
	auto_netlink struct netlink netlink = { 0 };
	int first = found->count, r;

	found->network = namespace_inode();
	r = netlink_open_on(&netlink, NETLINK_SOCK_DIAG, 0, deadline);
	if (r == 0)
		r = list_internet(&netlink, IPPROTO_TCP, AF_INET, found);
	if (r == 0)
		r = list_internet(&netlink, IPPROTO_TCP, AF_INET6, found);
	if (r < 0)
		return r;
	r = list_internet(&netlink, IPPROTO_UDP, AF_INET, found);
	if (r == 0)
		r = list_internet(&netlink, IPPROTO_UDP, AF_INET6, found);
	if (r == 0 || r == -EOPNOTSUPP)
		r = list_unix(&netlink, found);
	return r < 0 && r != -EOPNOTSUPP ? r : find_links(found, first, deadline);
}

/* True if listeners of this network namespace are in the list. */
static bool is_listed(const struct found *found, unsigned long network)
{
	for (int i = 0; i < found->count; i++)
		if (found->list[i].network == network)
			return true;
	return false;
}

/*
 * Adds the listeners of the network namespace that `path` leads to, and comes back. 0, also if this
 * process may not enter it, or -errno.
 */
static int list_there(const char *path, struct found *found, const struct deadline *deadline)
{
	auto_close int home = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	auto_close int there = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct stat seen;
	int r;

	if (home < 0 || there < 0 || fstat(there, &seen) < 0 || is_listed(found, seen.st_ino) ||
		seen.st_ino == namespace_inode())
		return 0;
	if (setns(there, CLONE_NEWNET) < 0) {
		log_trace("cannot see the listeners in '%s': %s", path, strerror(errno));
		return 0;
	}
	r = list_here(found, deadline);
	return setns(home, CLONE_NEWNET) < 0 ? -errno : r;
}

int listener_list(
	const struct listener_user *user, const struct deadline *deadline, struct listener **ret)
{
	struct found found = { 0 };
	int r = list_here(&found, deadline);

	for (int i = 0; r == 0 && user && i < user->network_count; i++) {
		char path[64];

		snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)user->pid, user->networks[i]);
		r = list_there(path, &found, deadline);
	}
	if (r < 0) {
		free(found.list);
		return r;
	}
	*ret = found.list;
	return found.count;
}

/* Pure: the inode in a link of /proc/PID/fd, "socket:[4711]"; 0 if that is no socket. */
static unsigned long listener_parse_link(const char *link)
{
	unsigned long inode;
	char *end;

	if (strncmp(link, "socket:[", 8) != 0 || !isdigit((unsigned char)link[8]))
		return 0;
	inode = strtoul(link + 8, &end, 10);
	return strcmp(end, "]") == 0 ? inode : 0;
}

/* Calls `each` for every descriptor of a process until one returns true. 1, 0 or -errno. */
static int walk_descriptors(
	pid_t pid, bool (*each)(int descriptor, const char *link, void *data), void *data)
{
	char path[64], link[64];
	struct dirent *entry;
	int r = 0;
	DIR *folder;

	snprintf(path, sizeof(path), "/proc/%d/fd", (int)pid);
	folder = opendir(path);
	if (!folder)
		return errno == ENOENT ? -ESRCH : -errno;
	while (r == 0 && (entry = readdir(folder))) {
		ssize_t size = readlinkat(dirfd(folder), entry->d_name, link, sizeof(link) - 1);

		if (size < 0)
			continue;
		link[size] = '\0';
		r = each(atoi(entry->d_name), link, data);
	}
	closedir(folder);
	return r;
}

/* True for a namespace with a name (ip-netns(8)), and for one without. */
static bool is_network(const char *link)
{
	return strstr(link, "/run/netns/") || strncmp(link, "net:[", 5) == 0;
}

static bool add_descriptor(int descriptor, const char *link, void *data)
{
	unsigned long inode = listener_parse_link(link);
	struct listener_user *user = data;

	if (is_network(link)) {
		int *larger = reallocarray(
			user->networks, (size_t)user->network_count + 1, sizeof(*larger));

		if (!larger)
			return true;
		user->networks = larger;
		user->networks[user->network_count++] = descriptor;
	}
	if (!inode)
		return false;
	if (user->count == user->room) {
		int room = user->room ? 2 * user->room : 64;
		unsigned long *larger =
			realloc(user->sockets, (size_t)room * sizeof(*user->sockets));

		if (!larger)
			return true;
		user->sockets = larger;
		user->room = room;
	}
	user->sockets[user->count++] = inode;
	return false;
}

int listener_user_read(pid_t pid, struct listener_user *ret)
{
	struct listener_user user = { .pid = pid };
	int r = walk_descriptors(pid, add_descriptor, &user);

	if (r != 0) {
		listener_user_free(&user);
		return r < 0 ? r : -ENOMEM;
	}
	*ret = user;
	return 0;
}

void listener_user_free(struct listener_user *user)
{
	free(user->sockets);
	free(user->networks);
	user->sockets = NULL;
	user->networks = NULL;
	user->count = user->room = user->network_count = 0;
}

bool listener_user_has(const struct listener_user *user, unsigned long inode)
{
	for (int i = 0; i < user->count; i++)
		if (user->sockets[i] == inode)
			return true;
	return false;
}

/* The kernel looks for a socket of the very address first, then for one of the very link. */
static int get_rank(const struct listener *listener)
{
	return 2 * !prefix_any(&listener->address) + (listener->link != 0);
}

bool listener_takes(const struct listener *other, const struct listener *mine)
{
	if (other->port != mine->port || other->protocol != mine->protocol ||
		other->network != mine->network || other->vrf != mine->vrf)
		return false;
	if (other->link_gone || (other->link && mine->link && other->link != mine->link))
		return false;
	/* One of IPv6 gets those of IPv4 that no socket of IPv4 wants. */
	if (other->address.family != mine->address.family)
		return mine->takes_ipv4 && get_rank(other) >= get_rank(mine);
	if (!prefix_any(&other->address) && !prefix_any(&mine->address) &&
		!prefix_same_address(&other->address, &mine->address))
		return false;
	return get_rank(other) >= get_rank(mine);
}

static bool is_same(int descriptor, const char *link, void *data)
{
	(void)descriptor;
	return listener_parse_link(link) == *(unsigned long *)data;
}

/* The program's name in /proc/PID/comm, or "?". */
static void name_program(pid_t pid, char *name, size_t size)
{
	char path[64];
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/comm", (int)pid);
	file = fopen(path, "re");
	if (!file || !fgets(name, (int)size, file))
		snprintf(name, size, "?");
	name[strcspn(name, "\n")] = '\0';
	if (file)
		fclose(file);
}

int listener_holder(unsigned long inode, pid_t *ret_pid, char *name, size_t size)
{
	DIR *proc = opendir("/proc");
	struct dirent *entry;
	int r = 0, doubt = 0;

	if (!proc)
		return -errno;
	while (r <= 0 && (entry = readdir(proc))) {
		pid_t pid = (pid_t)atoi(entry->d_name);

		if (!isdigit((unsigned char)entry->d_name[0]))
			continue;
		r = walk_descriptors(pid, is_same, &inode);
		if (r < 0 && r != -ESRCH)
			doubt = r;
		if (r == 1) {
			*ret_pid = pid;
			name_program(pid, name, size);
		}
	}
	closedir(proc);
	return r == 1 ? 1 : doubt;
}

char *listener_format(const struct listener *listener, char text[LISTENER_TEXT_MAX])
{
	char address[PREFIX_TEXT_MAX];

	if (!listener->protocol) {
		snprintf(text, LISTENER_TEXT_MAX, "%s", listener->path);
		return text;
	}
	prefix_format(&listener->address, address);
	if (prefix_any(&listener->address))
		snprintf(address, sizeof(address), "*");
	snprintf(text, LISTENER_TEXT_MAX, strchr(address, ':') ? "[%s]:%d%s" : "%s:%d%s", address,
		listener->port, listener->protocol == IPPROTO_UDP ? "/udp" : "");
	return text;
}
