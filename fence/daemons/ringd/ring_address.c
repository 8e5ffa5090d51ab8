// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_address: the virtual IPs that the agent vip has on this node, by the agent's records,
 * are announced again when neighbours may have learned wrong: after a node has joined the ring, as
 * when a split network is whole again, and after another machine has claimed one of them (RFC 5227,
 * 2.4). Only while this part of the ring has quorum.
 */
#include <dirent.h>
#include <errno.h>
#include <linux/if_addr.h>
#include <poll.h>
#include <qb/qbloop.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "net/address.h"
#include "net/announce.h"
#include "net/prefix.h"
#include "ring.h"
#include "ring_address.h"

#define MOST    256
#define AT_ONCE 16 /* words of other hosts; then the loop goes on with other things */
/* The agent keeps this record beside that of each address that it announces. */
#define ANNOUNCED "+announced"
/* How long the kernel may take to tell its links and addresses, in ms. */
#define LOOK_MS 500
/* When they are announced again, in ms: at first a switch may not forward from this port yet. */
#define AGAIN_MS 5000
/* Claims are looked at once in so many ms, so that two machines do not shout at each other. */
#define DEFEND_MS 10000
/* A machine that was quiet for so long, in ms, is named in the log again. */
#define QUIET_MS 600000

struct held {
	struct prefix address;
	char link[IF_NAMESIZE];
	long long answered; /* instant of the last answer to a claim; 0: none */
};

struct ring_addresses {
	int sender;
	struct held held[MOST];
	int count;
	bool crowded;         /* there are more */
	struct timespec read; /* when the folder had last changed, as the records were read */
	qb_loop_timer_handle again;
};

static struct held *find_held(struct ring_addresses *all, const struct prefix *address)
{
	for (int i = 0; i < all->count; i++)
		if (prefix_same_address(&all->held[i].address, address))
			return &all->held[i];
	return NULL;
}

/* Reads one record. False if it has no address, or one that is not announced in this way. */
static bool read_held(const char *name, struct held *ret)
{
	char text[PREFIX_TEXT_MAX], unused[STATE_MAX];
	struct state state;

	*ret = (struct held){ 0 };
	return state_load(&state, name) == 0 && state_get(&state, "address", text, sizeof(text)) &&
	       state_get(&state, "link", ret->link, sizeof(ret->link)) &&
	       prefix_parse(text, &ret->address) == 0 &&
	       !state_get(&state, "namespace", unused, sizeof(unused)) &&
	       !state_get(&state, "part", unused, sizeof(unused));
}

/* Reads all records, if any has changed. */
static void update_held(struct ring_addresses *all)
{
	struct ring_addresses now = *all;
	struct dirent *entry;
	struct stat folder;
	DIR *entries;

	if (stat(STATE_DIR, &folder) < 0 ||
		memcmp(&folder.st_mtim, &all->read, sizeof(all->read)) == 0)
		return;
	entries = opendir(STATE_DIR);
	now.read = folder.st_mtim;
	now.count = 0;
	now.crowded = false;
	while (entries && (entry = readdir(entries))) {
		char *end = strstr(entry->d_name, ANNOUNCED);
		struct held *known, *held = &now.held[now.count];

		if (!end || end[strlen(ANNOUNCED)])
			continue;
		now.crowded = now.count == MOST;
		if (now.crowded)
			break;
		*end = '\0';
		if (!read_held(entry->d_name, held))
			continue;
		known = find_held(all, &held->address);
		if (known)
			held->answered = known->answered;
		now.count++;
	}
	if (entries)
		closedir(entries);
	if (now.crowded && !all->crowded)
		log_line(LOG_WARNING,
			"announces only %d of this node's virtual IPs again: it has more", MOST);
	*all = now;
}

/* Finds the link that has the address now; false if none has, or may not use it yet. */
static bool find_link(struct netlink *netlink, const struct held *held, struct link *ret)
{
	struct address found;

	return link_get(netlink, held->link, 0, ret) == 0 && announce_wanted(ret) &&
	       address_find(netlink, &held->address,
		       (struct address_links){ .only = { ret->index } }, &found) == 1 &&
	       !(found.flags & (IFA_F_DADFAILED | IFA_F_TENTATIVE));
}

/* Announces it in both forms (announce.h). */
static void announce(int fd, const struct held *held, const struct link *link)
{
	for (long form = 0; form < 2; form++)
		announce_send(fd, link, &held->address, form, true);
}

static void announce_all(void *data)
{
	struct deadline deadline = deadline_start(LOOK_MS);
	auto_netlink struct netlink netlink = { 0 };
	struct ring *ring = data;
	struct ring_addresses *all = ring->addresses;
	struct link link;

	if (!ring->quorate || netlink_open(&netlink, 0, &deadline) < 0)
		return;
	update_held(all);
	for (int i = 0; i < all->count; i++)
		if (find_link(&netlink, &all->held[i], &link))
			announce(all->sender, &all->held[i], &link);
}

void ring_addresses_announce(struct ring *ring)
{
	struct ring_addresses *all = ring->addresses;

	if (!all)
		return;
	announce_all(ring);
	qb_loop_timer_del(ring->loop, all->again);
	qb_loop_timer_add(
		ring->loop, QB_LOOP_LOW, AGAIN_MS * RING_MS, ring, announce_all, &all->again);
}

/* Another machine has said that it has an address of this node. */
static void answer_claim(
	struct ring *ring, struct held *held, const struct owner *owner, const struct link *link)
{
	char text[PREFIX_TEXT_MAX], hardware[LINK_HARDWARE_TEXT_MAX];
	bool is_new = !held->answered || deadline_now() - held->answered > QUIET_MS;
	struct prefix bare = held->address;

	held->answered = deadline_now();
	announce(ring->addresses->sender, held, link);
	bare.length = PREFIX_NO_LENGTH;
	if (is_new)
		log_line(LOG_WARNING,
			"another machine claims '%s' on '%s': %s; it is announced again (look for that MAC address on your switches)",
			prefix_format(&bare, text), link->name,
			link_format_hardware(owner->hardware, owner->length, hardware));
}

/* Looks whether a word is a claim to an address of this node. */
static void judge_word(struct ring *ring, const struct owner_word *word, int family)
{
	struct ring_addresses *all = ring->addresses;

	for (int i = 0; i < all->count; i++) {
		struct deadline deadline = deadline_start(LOOK_MS);
		auto_netlink struct netlink netlink = { 0 };
		struct held *held = &all->held[i];
		struct owner owner;
		struct link link;

		if (held->address.family != family ||
			(held->answered && deadline_now() - held->answered < DEFEND_MS) ||
			!owner_parse(word->frame, word->size, &word->sender, &held->address,
				OWNER_WHILE, &owner))
			continue;
		if (netlink_open(&netlink, 0, &deadline) == 0 && find_link(&netlink, held, &link) &&
			link.index == word->link &&
			link_is_own(&netlink, owner.hardware, owner.length) == 0)
			answer_claim(ring, held, &owner, &link);
	}
}

static void hear(struct ring *ring, int fd, int family)
{
	struct owner_word word;

	update_held(ring->addresses);
	for (int i = 0; i < AT_ONCE && owner_hear(fd, &word) == 1; i++)
		if (ring->quorate)
			judge_word(ring, &word, family);
}

static int32_t hear_arp(int32_t fd, int32_t events, void *data)
{
	(void)events;
	hear(data, fd, AF_INET);
	return 0;
}

static int32_t hear_ndp(int32_t fd, int32_t events, void *data)
{
	(void)events;
	hear(data, fd, AF_INET6);
	return 0;
}

void ring_addresses_open(struct ring *ring)
{
	int sender = announce_open(), arp = owner_listen(AF_INET), ndp = owner_listen(AF_INET6);

	if (sender >= 0)
		ring->addresses = calloc(1, sizeof(*ring->addresses));
	if (!ring->addresses) {
		log_line(LOG_NOTICE, "does not announce virtual IPs again: %s",
			strerror(sender < 0 ? -sender : ENOMEM));
		return;
	}
	ring->addresses->sender = sender;
	if (arp >= 0)
		qb_loop_poll_add(ring->loop, QB_LOOP_LOW, arp, POLLIN, ring, hear_arp);
	if (ndp >= 0)
		qb_loop_poll_add(ring->loop, QB_LOOP_LOW, ndp, POLLIN, ring, hear_ndp);
}
