// SPDX-License-Identifier: GPL-2.0-or-later
/* listener: who holds which socket, seen with sockets of this test. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "net/listener.c"
#include "net/netlink.h"
#include "private.h"
#include "tap.h"

static void links(void)
{
	static const struct {
		const char *link;
		unsigned long inode;
	} rows[] = { { "socket:[4711]", 4711 }, { "socket:[]", 0 }, { "socket:[4711", 0 },
		{ "socket:[4711]x", 0 }, { "socket:[-1]", 0 }, { "pipe:[4711]", 0 }, { "", 0 },
		{ "socket:[ 1]", 0 }, { "/dev/null", 0 } };

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		same((long long)listener_parse_link(rows[i].link), (long long)rows[i].inode,
			rows[i].link);
}

static struct listener make(const char *address, int port)
{
	struct listener listener = { .protocol = IPPROTO_TCP, .port = port };

	prefix_parse(address, &listener.address);
	return listener;
}

static void takes(void)
{
	static const struct {
		const char *other, *mine;
		int port, my_port;
		bool takes;
	} rows[] = {
		{ "192.0.2.1", "192.0.2.1", 80, 80, true },
		{ "192.0.2.1", "192.0.2.1", 80, 81, false },
		{ "192.0.2.1", "192.0.2.2", 80, 80, false },
		{ "192.0.2.2", "0.0.0.0", 80, 80, true },
		{ "0.0.0.0", "192.0.2.2", 80, 80, false },
		{ "0.0.0.0", "0.0.0.0", 80, 80, true },
		{ "2001:db8::1", "::", 80, 80, true },
		{ "2001:db8::2", "2001:db8::1", 80, 80, false },
		{ "192.0.2.2", "::", 80, 80, false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct listener other = make(rows[i].other, rows[i].port),
				mine = make(rows[i].mine, rows[i].my_port);

		ok(listener_takes(&other, &mine) == rows[i].takes, "%s:%d %s some of %s:%d",
			rows[i].other, rows[i].port, rows[i].takes ? "takes" : "leaves",
			rows[i].mine, rows[i].my_port);
	}
}

static void takes_on_links(void)
{
	struct listener other = make("0.0.0.0", 80), mine = make("0.0.0.0", 80);

	mine.link = 2;
	ok(!listener_takes(&other, &mine), "one on a link keeps the connections of that");
	ok(listener_takes(&mine, &other), "... and takes them from one on all links");
	other.link = 3;
	ok(!listener_takes(&other, &mine), "one on another link takes nothing");
	other.link = 2;
	ok(listener_takes(&other, &mine), "... one on the same link does");
	other.link_gone = true;
	ok(!listener_takes(&other, &mine), "... but not when that link is gone");
	other.link_gone = false;
	other.vrf = 9;
	ok(!listener_takes(&other, &mine), "... nor one in another VRF");
	other.vrf = 0;
	other.network = 1;
	ok(!listener_takes(&other, &mine), "... nor in another network namespace");
	mine = make("::", 80);
	mine.takes_ipv4 = true;
	other = make("192.0.2.1", 80);
	ok(listener_takes(&other, &mine),
		"one of IPv4 takes its address from one of IPv6 for both");
	ok(!listener_takes(&mine, &other), "... not the other way round");
}

static void texts(void)
{
	char text[LISTENER_TEXT_MAX];
	struct listener listener = make("192.0.2.1", 80);

	same_text(listener_format(&listener, text), "192.0.2.1:80", "of IPv4");
	listener = make("2001:db8::1", 65535);
	same_text(listener_format(&listener, text), "[2001:db8::1]:65535", "of IPv6");
	listener = make("::", 1);
	same_text(listener_format(&listener, text), "*:1", "of any address");
	listener = (struct listener){ .path = "/run/x" };
	same_text(listener_format(&listener, text), "/run/x", "of a Unix socket");
}

static int receive_on(int port, bool only_sends)
{
	struct sockaddr_in v4 = { .sin_family = AF_INET, .sin_port = htons((uint16_t)port) };
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (only_sends)
		shutdown(fd, SHUT_RD);
	return bind(fd, (struct sockaddr *)&v4, sizeof(v4)) < 0 ? -1 : fd;
}

/* The listeners of this network but for Unix sockets of others; their count. */
static int list_mine(struct listener **ret)
{
	struct deadline deadline = deadline_start(20000);
	auto_listener_user struct listener_user user = { 0 };
	int kept = 0, count;

	if (listener_user_read(getpid(), &user) < 0)
		return -1;
	count = listener_list(&user, &deadline, ret);
	for (int i = 0; i < count; i++)
		if (listener_user_has(&user, (*ret)[i].inode))
			(*ret)[kept++] = (*ret)[i];
	return kept;
}

static void datagrams(void)
{
	int fd = receive_on(514, false), log = receive_on(1514, true);
	auto_free struct listener *list = NULL;
	char text[LISTENER_TEXT_MAX];
	struct listener tcp;

	ok(fd >= 0 && log >= 0, "a socket of UDP that receives, and one that only sends");
	same(list_mine(&list), 1, "... of which one is listed");
	if (!list)
		return;
	same_text(listener_format(&list[0], text), "*:514/udp", "... as such");
	tcp = make("0.0.0.0", 514);
	tcp.network = list[0].network;
	ok(!listener_takes(&tcp, &list[0]), "one of TCP may have the same port");
	ok(listener_takes(&list[0], &list[0]), "... but no other of UDP");
	close(fd);
	close(log);
}

static int listen_on(int family, int port)
{
	struct sockaddr_in v4 = { .sin_family = AF_INET,
		.sin_port = htons((uint16_t)port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port) };
	int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	int r = family == AF_INET ? bind(fd, (struct sockaddr *)&v4, sizeof(v4))
				  : bind(fd, (struct sockaddr *)&v6, sizeof(v6));

	return r < 0 || listen(fd, 1) < 0 ? -1 : fd;
}

static void held(void)
{
	int v4 = listen_on(AF_INET, 8080), v6 = listen_on(AF_INET6, 8081);
	auto_free struct listener *list = NULL;
	char text[LISTENER_TEXT_MAX], name[32];
	struct listener_user user;
	pid_t pid = 0;

	ok(v4 >= 0 && v6 >= 0, "two sockets listen");
	same(list_mine(&list), 2, "... and are listed as those of this process");
	if (!list)
		return;
	same_text(listener_format(&list[0], text), "127.0.0.1:8080", "... that of IPv4");
	same_text(listener_format(&list[1], text), "*:8081", "... that of IPv6");
	ok(!list[0].takes_ipv4 && list[1].takes_ipv4, "... which takes IPv4, too");
	same(listener_holder(list[1].inode, &pid, name, sizeof(name)), 1, "its holder is found");
	same(pid, getpid(), "... this process");
	same_text(name, "listener", "... by its name");
	close(v4);
	same(listener_holder(list[0].inode, &pid, name, sizeof(name)), 0, "a closed one has none");
	same(listener_user_read(INT_MAX, &user), -ESRCH, "no process holds none");
	close(v6);
}

static int bind_unix(int type, const struct sockaddr_un *address, size_t size)
{
	int fd = socket(AF_UNIX, type, 0);

	return bind(fd, (const struct sockaddr *)address, (socklen_t)size) < 0 ? -1 : fd;
}

static void unix_ones(void)
{
	struct sockaddr_un any = { .sun_family = AF_UNIX }, named = any;
	auto_free struct listener *list = NULL, *again = NULL;
	int packets, silent, stream;
	struct stat seen;

	snprintf(named.sun_path, sizeof(named.sun_path), "/tmp/listener-%d", (int)getpid());
	packets = bind_unix(SOCK_DGRAM, &named, sizeof(named));
	silent = bind_unix(SOCK_STREAM, &any, sizeof(any.sun_family)); /* gets an abstract name */
	ok(packets >= 0 && silent >= 0, "two Unix sockets with names");
	same(list_mine(&list), 1, "... the one for packets listens");
	ok(list && stat(named.sun_path, &seen) == 0 && list[0].file == seen.st_ino, "... its file");
	same_text(list ? list[0].path : "", named.sun_path, "... by its path");
	stream = listen(silent, 1);
	ok(stream == 0 && list_mine(&again) == 2, "... the other one, too, when it is told to");
	unlink(named.sun_path);
	close(packets);
	close(silent);
}

/* A namespace that this process has open, but is not in. */
static void other_network(void)
{
	int home = open("/proc/self/ns/net", O_RDONLY), there, fd, others[70];
	auto_free struct listener *list = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		others[i] = dup(home);
	unshare(CLONE_NEWNET);
	there = open("/proc/self/ns/net", O_RDONLY);
	fd = listen_on(AF_INET6, 8082);
	ok(fd >= 0 && there >= 0 && setns(home, CLONE_NEWNET) == 0, "one in another namespace");
	same(list_mine(&list), 1,
		"... is listed, because this process has that open, after 70 others");
	ok(list && list[0].port == 8082 && list[0].network != namespace_inode(), "... as such");
	close(fd);
	close(there);
	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		close(others[i]);
	close(home);
}

int main(void)
{
	links();
	takes();
	takes_on_links();
	texts();
	if (!private_network())
		return skip_rest("needs root");
	held();
	datagrams();
	unix_ones();
	other_network();
	return done();
}
