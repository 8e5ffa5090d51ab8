// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vip_leave: what the old node does while the address moves to another one. A background process
 * waits until another machine asks who has the address, and then hides it: the node still takes TCP
 * for it, but neighbours no longer learn it here. So open connections go on, which the new node
 * passes on, until the last has ended or their time is over.
 *
 * A hidden address is on no link but lo, and there without a route in the table `local`: that is
 * what makes the kernel answer ARP. A rule leads what arrives on the link to a route of its own.
 */
#include <errno.h>
#include <fcntl.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <time.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"
#include "cib/pacemaker.h"
#include "net/address.h"
#include "net/announce.h"
#include "net/connection.h"
#include "net/link.h"
#include "net/netlink.h"
#include "net/prefix.h"
#include "net/route.h"
#include "vip_background.h"
#include "vip_leave.h"
#include "vip_place.h"
#include "vip_settings.h"
#include "vip_word.h"

/* How long the new node may take until it asks. */
#define WAIT_MS 600000
/* How long a hidden address is kept at least, for neighbours that still have to learn. */
#define LEAST_MS 3000
/* How much longer than on the new node: what that no longer passes on is reset there. */
#define SPARE_MS 3000
/* How long the new node may take to hear that none is left. */
#define HEARD_MS 100
/* The clocks of nodes may differ by so much, in seconds. */
#define CLOCKS_S 10
/* How long pacemaker may take to take what it is told, in seconds. */
#define TELL_S 30
/* How often it looks whether a connection is left. */
#define LOOK_MS 1000
/* How long a request to the kernel, and the end of a killed process, may take. */
#define STEP_MS 5000

/* The index of a link that is gone: 0 would be any. */
#define NO_LINK -1

#define ADDRESS_ONLY(number) ((struct address_links){ .only = { number } })

/* The address that leaves, as the record has it. */
struct leaving {
	const char *record;
	struct prefix address;
	struct link link;
	bool hidden;
	int socket; /* hears the question, or says how many connections are left */
};

bool vip_move_possible(struct netlink *netlink, const struct vip_place *place, bool returns)
{
	struct address_links others = {
		.excluded = { place->link.index, returns ? ADDRESS_LOOPBACK : 0 },
	};
	const struct prefix *address = &place->address.prefix;
	struct address found;

	return place->link.type == ARPHRD_ETHER && announce_wanted(&place->link) &&
	       !vip.virtual_mac && !vip.lvs && !vip.shared && !link_vrf(netlink, &place->link) &&
	       !prefix_link_local(address) && address_find(netlink, address, others, &found) == 0;
}

int vip_move_read(
	const char *record, struct state *state, struct prefix *address, struct link *link)
{
	char text[PREFIX_TEXT_MAX];
	int r = state_load(state, record);

	if (r < 0)
		return r == -ENOENT ? 0 : r;
	if (!state_get(state, "address", text, sizeof(text)) || prefix_parse(text, address) < 0 ||
		!state_get(state, "link", link->name, sizeof(link->name)))
		return -EBADMSG;
	link->index = (int)if_nametoindex(link->name) ?: NO_LINK;
	return 1;
}

/* Reads the record as vip_move_read() does. */
static int load(const char *record, struct leaving *ret)
{
	struct state state;
	char text[8];
	int r;

	*ret = (struct leaving){ .record = record, .socket = -1 };
	r = vip_move_read(record, &state, &ret->address, &ret->link);
	ret->hidden = r == 1 && state_get(&state, "hidden", text, sizeof(text));
	return r;
}

/* Writes it for this process. */
static int save(const struct leaving *leaving)
{
	char text[PREFIX_TEXT_MAX], process[PROCESS_TEXT_MAX];
	struct process self;
	struct state state;

	state_load(&state, leaving->record);
	state.text[0] = '\0';
	if (process_look(getpid(), &self) == 0)
		state_set(&state, "process", process_format(&self, process));
	state_set(&state, "address", prefix_format(&leaving->address, text));
	state_set(&state, "link", leaving->link.name);
	state_set(&state, "hidden", leaving->hidden ? "yes" : NULL);
	return state_save(&state);
}

/* Adds the rules by which the node takes TCP for a hidden address, or removes them. */
static int set_rules(struct netlink *netlink, const struct leaving *leaving, bool there)
{
	const struct prefix *address = &leaving->address;
	const char *link = leaving->link.name;
	int r = 0;

	/* ARP asks for a route without a protocol, and must find none. */
	if (there)
		r = route_set(netlink, ROUTE_TABLE, address, ADDRESS_LOOPBACK, true);
	if (r == 0 && address->family == AF_INET)
		r = rule_set(netlink, address, link, IPPROTO_ICMP, there); /* for path MTU */
	if (r == 0)
		r = rule_set(netlink, address, link, address->family == AF_INET ? IPPROTO_TCP : 0,
			there);
	if (r == 0 && !there)
		r = route_set(netlink, ROUTE_TABLE, address, ADDRESS_LOOPBACK, false);
	return r;
}

/* Undoes hide(). Connections stay if the address is on a link again. */
static int unhide(struct netlink *netlink, const struct leaving *leaving)
{
	int r = set_rules(netlink, leaving, false);

	if (r == 0 && leaving->address.family == AF_INET)
		r = address_remove(netlink, &leaving->address, ADDRESS_ONLY(ADDRESS_LOOPBACK));
	return r < 0 ? r : 0;
}

/* Hides the address; each step may have been done before. If that fails, the address just goes. */
static int hide(struct netlink *netlink, const struct leaving *leaving)
{
	struct address home = {
		.prefix = leaving->address,
		.index = ADDRESS_LOOPBACK,
		.preferred = ADDRESS_FOREVER,
	};
	int r = set_rules(netlink, leaving, true), removed;

	/* The kernel sends nothing from an IPv4 address that it does not have. */
	home.prefix.length = prefix_bits(home.prefix.family);
	if (r == 0 && home.prefix.family == AF_INET) {
		r = address_add(netlink, &home);
		if (r == 0)
			r = route_set(
				netlink, RT_TABLE_LOCAL, &home.prefix, ADDRESS_LOOPBACK, false);
	}
	if (r < 0)
		unhide(netlink, leaving);
	removed = address_remove(netlink, &leaving->address, ADDRESS_ONLY(leaving->link.index));
	return r < 0 ? r : removed < 0 ? removed : 0;
}

/*
 * Tells pacemaker, if that runs the agent, how many connections are left here, in an attribute of
 * this node; 0: none. Nobody waits for the answer. The attribute is private, because Pacemaker
 * plans anew when one in the CIB changes, and would then stop and start a VM that follows its
 * address.
 */
static void tell_cluster(int count)
{
	const char *instance = getenv("OCF_RESOURCE_INSTANCE");
	long long until = time(NULL) + (vip.handover + SPARE_MS) / 1000 + CLOCKS_S;
	char name[256], number[48];
	const char *argv[] = { "attrd_updater", "--private", "--name", name,
		count ? "--update" : "--delete", count ? number : NULL, NULL };
	int null;

	if (!instance || !pacemaker_is_caller() || fork() != 0)
		return;
	snprintf(name, sizeof(name), CONNECTION_LEFT "%s", instance);
	snprintf(number, sizeof(number), "%d %lld", count, until);
	null = open("/dev/null", O_RDWR | O_CLOEXEC);
	for (int fd = 0; fd < 3; fd++)
		if (dup2(null, fd) < 0)
			close(fd);
	alarm(TELL_S);
	execvp(argv[0], (char *const *)argv);
	_exit(127);
}

/* Removes the record, and what the cluster knows. */
static int forget(const char *record)
{
	tell_cluster(0);
	return state_remove(record);
}

/*
 * Closes what is still open, removes everything, and then the record. 0 or -errno. An address that
 * is not hidden yet keeps its connections.
 */
static int end(const struct leaving *leaving)
{
	struct deadline deadline = deadline_in(STEP_MS);
	auto_netlink struct netlink netlink = { 0 };
	struct address found;
	int r = netlink_open(&netlink, 0, &deadline);

	if (r == 0 && vip.kill_connections &&
		address_find(&netlink, &leaving->address, ADDRESS_ONLY(leaving->link.index),
			&found) == 0) {
		connection_kill(&leaving->address, &deadline);
		conntrack_forget(&leaving->address, &deadline);
	}
	if (r == 0)
		r = unhide(&netlink, leaving);
	return r < 0 ? r : forget(leaving->record);
}

/* Waits until another machine asks for the address, or says that it has it. False: none has. */
static bool wait_for_question(const struct leaving *leaving)
{
	struct deadline deadline = deadline_in(WAIT_MS);
	struct pollfd polled = { .fd = leaving->socket, .events = POLLIN };
	struct owner_word word;
	struct owner owner;

	while (deadline_poll(&deadline, &polled, 1) == 1)
		while (owner_hear(leaving->socket, &word) == 1)
			if (word.link == leaving->link.index &&
				owner_parse(word.frame, word.size, &word.sender, &leaving->address,
					OWNER_BEFORE, &owner))
				return true;
	return false;
}

static int begin(void *data)
{
	struct leaving *leaving = data;

	if (!leaving->hidden)
		leaving->socket = owner_listen(leaving->address.family);
	return !leaving->hidden && leaving->socket < 0 ? leaving->socket : save(leaving);
}

/* Keeps the hidden address while there are connections, but no longer than they have. */
static void linger(const struct leaving *leaving, int words)
{
	long long started = deadline_now(), spent;
	int count;

	do {
		struct deadline deadline = deadline_in(STEP_MS);

		count = connection_count(&leaving->address, &deadline);
		word_say(words, &leaving->link, &leaving->address, count > 0 ? count : 1);
		poll(NULL, 0, LOOK_MS);
		spent = deadline_now() - started;
	} while (spent < LEAST_MS || (count != 0 && spent < vip.handover + SPARE_MS));
	if (count > 0)
		log_line(LOG_WARNING,
			"the handover time has expired: closes %d connections that were open before the address moved",
			count);
}

static void work(void *data)
{
	auto_close int words = -1;
	struct leaving *leaving = data;
	struct deadline deadline;
	auto_netlink struct netlink netlink = { 0 };
	int r = 0;

	if (!leaving->hidden) {
		if (!wait_for_question(leaving)) {
			state_remove(leaving->record);
			return;
		}
		deadline = deadline_in(STEP_MS);
		r = netlink_open(&netlink, 0, &deadline);
		if (r == 0)
			r = hide(&netlink, leaving);
		leaving->hidden = r == 0; /* else stop has to see to it */
		save(leaving);
	}
	words = word_open(&leaving->link);
	if (r == 0)
		linger(leaving, words);
	else
		log_line(LOG_WARNING, "cannot keep open connections after the move: %s",
			strerror(-r));
	/* The new node has to hear that before: what it no longer passes on is reset there. */
	word_say(words, &leaving->link, &leaving->address, 0);
	poll(NULL, 0, HEARD_MS);
	end(leaving);
}

/* Ends the process of the record, so that nothing changes meanwhile. 0 or -errno. */
static int take_charge(const char *record)
{
	struct deadline deadline = deadline_in(STEP_MS);
	struct process process;
	int r = background_kill(record, &process);

	return r < 0 || !process.pid ? r : process_wait(&process, &deadline);
}

bool vip_leave_noted(const char *record)
{
	struct leaving leaving;

	return load(record, &leaving) == 1;
}

int vip_leave_stop(struct netlink *netlink, const char *record, int *ret_count)
{
	struct leaving leaving;
	int r = load(record, &leaving);

	if (r <= 0)
		return r == -EBADMSG ? state_remove(record) : r;
	if (!leaving.hidden || !background_runs(record) || !vip.handover) {
		r = take_charge(record);
		if (r == 0)
			r = load(record, &leaving); /* it may have ended meanwhile */
		if (r <= 0)
			return r;
		if (!vip.handover)
			return end(&leaving);
		r = hide(netlink, &leaving);
		leaving.hidden = true;
		if (r == 0)
			r = background_start("vip-leave", begin, work, &leaving, netlink->deadline);
		if (r < 0) {
			end(&leaving);
			return 0; /* it is stopped as without a move */
		}
	}
	*ret_count = connection_count(&leaving.address, netlink->deadline);
	if (*ret_count > 0)
		tell_cluster(*ret_count);
	return 1;
}

int vip_leave_return(const char *record)
{
	struct leaving leaving;
	int r = load(record, &leaving);

	return r == 1 ? take_charge(record) : 0;
}

int vip_leave_begin(
	const struct vip_place *place, const char *record, const struct deadline *deadline)
{
	struct leaving leaving = {
		.record = record,
		.address = place->address.prefix,
		.link = place->link,
		.socket = -1,
	};
	int r = vip_leave_return(record);

	return r < 0 ? r : background_start("vip-leave", begin, work, &leaving, deadline);
}

int vip_leave_end(struct netlink *netlink, const char *record, bool returned)
{
	struct leaving leaving;
	int r = load(record, &leaving);

	if (r <= 0)
		return r == -EBADMSG ? state_remove(record) : r;
	if (!returned)
		return end(&leaving);
	r = unhide(netlink, &leaving);
	return r < 0 ? r : forget(record);
}

void vip_leave_tend(const char *record)
{
	struct leaving leaving;

	if (load(record, &leaving) == 1 && !background_runs(record))
		end(&leaving);
}
