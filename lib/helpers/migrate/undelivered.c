// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * undelivered: sends a guest that has migrated the frames that still reached its old place. It
 * hears what the guest's taps are sent, and forgets what the guest has read: a tap counts that. The
 * target's qemu tells all switches where the guest is now by a broadcast with its address as the
 * sender, which its old tap is sent, too. That is the sign to send the rest, which its new tap
 * keeps until it runs.
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/if_packet.h>
#include <linux/virtio_net.h>
#include <net/ethernet.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <syslog.h>

#include "base/cleanup.h"
#include "base/log.h"
#include "net/link.h"
#include "undelivered.h"

/* Each tap takes four descriptors, and the migration needs some of the usual 1024, too. */
#define UNDELIVERED_TAPS 64

/* How many frames are kept for a tap: as many as it has room for itself. */
#define KEPT 1000

/* How much of them, in bytes: a busy guest moves for minutes. */
#define KEPT_SIZE (4 << 20)

/* How often the taps are looked after, in ms. */
#define INTERVAL 10

/*
 * qemu reads one more frame as it stops, and forgets it. So the last one that was read is sent,
 * too, if it came within so many ms: it may then be there twice, as the network also does it.
 */
#define SOON 1000

/* How long the kernel may take to tell of all taps, in ms. */
#define LOOK_TIMEOUT 1000

/* What the kernel may keep until then, in bytes. */
#define ROOM (4 << 20)

/* Marks what is sent from here, so that it is not heard again if it comes back. */
#define MARK 0x72656c76

/* The longest frame: its length is a 16-bit number in an IP header. */
#define FRAME_MAX (65536 + ETH_HLEN + 4)

/* A frame behind the head with which the kernel tells of its checksum and segments. */
struct frame {
	long number;  /* of those that the tap was sent */
	long long at; /* deadline_now() */
	size_t size;
	uint8_t bytes[];
};

/* Of frames, in sysfs. */
struct counter {
	int fd;
	long begun, last;
};

struct tap {
	struct link link, bridge;
	int hears, sends;          /* packet sockets (packet(7)) */
	struct counter read, lost; /* by the guest; before it could read them */
	long sent;                 /* frames, since this began */
	bool gone;                 /* the guest is elsewhere */
	struct frame *kept[KEPT];
	int first, count;
	size_t size; /* of what is kept */
	uint8_t heard[sizeof(struct virtio_net_hdr) + FRAME_MAX];
};

struct undelivered {
	struct tap *taps[UNDELIVERED_TAPS];
	int count;
	long forwarded;
	atomic_bool over;
	pthread_t thread;
};

static long read_counter(const struct counter *counter)
{
	char text[32] = "";

	return pread(counter->fd, text, sizeof(text) - 1, 0) > 0 ? atol(text) : counter->last;
}

static bool open_counter(const char *link, const char *name, struct counter *ret)
{
	char path[128];

	snprintf(path, sizeof(path), "/sys/class/net/%s/statistics/%s", link, name);
	ret->fd = open(path, O_RDONLY | O_CLOEXEC);
	ret->begun = ret->last = read_counter(ret);
	return ret->fd >= 0;
}

/* Nothing that was sent from here is heard. */
static int ignore_own(int fd)
{
	struct sock_filter rows[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_MARK)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, MARK, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, 0),
		BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
	};
	const struct sock_fprog program = { ARRAY_SIZE(rows), rows };

	return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program));
}

/* A socket for whole frames on a link; one that `hears` has the frames that the link is sent. */
static int open_socket(const struct link *link, bool hears)
{
	const struct sockaddr_ll place = { .sll_family = AF_PACKET,
		.sll_ifindex = link->index,
		.sll_protocol = hears ? htons(ETH_P_ALL) : 0 };
	const int yes = 1, room = ROOM, mark = MARK;
	auto_close int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0 || setsockopt(fd, SOL_PACKET, PACKET_VNET_HDR, &yes, sizeof(yes)) < 0 ||
		(hears ? ignore_own(fd)
		       : setsockopt(fd, SOL_SOCKET, SO_MARK, &mark, sizeof(mark))) < 0)
		return -1;
	if (hears && (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room)) < 0 ||
			     setsockopt(fd, SOL_PACKET, PACKET_AUXDATA, &yes, sizeof(yes)) < 0))
		return -1;
	return bind(fd, (const struct sockaddr *)&place, sizeof(place)) < 0 ? -1 : steal_fd(&fd);
}

static void free_tap(struct tap *tap)
{
	const int descriptors[] = { tap->hears, tap->sends, tap->read.fd, tap->lost.fd };

	for (size_t i = 0; i < ARRAY_SIZE(descriptors); i++)
		if (descriptors[i] >= 0)
			close(descriptors[i]);
	while (tap->count > 0)
		free(tap->kept[(tap->first + --tap->count) % KEPT]);
	free(tap);
}

/* True if the bridge tells VLANs apart: what is sent on the bridge itself is in its own alone. */
static bool has_vlans(const char *bridge)
{
	char path[128], text[4] = "";
	auto_close int fd = -1;

	snprintf(path, sizeof(path), "/sys/class/net/%s/bridge/vlan_filtering", bridge);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	return fd >= 0 && read(fd, text, sizeof(text) - 1) > 0 && *text == '1';
}

/* NULL if it is no tap on a bridge, or cannot be looked after. */
static struct tap *make_tap(struct netlink *netlink, const char *name)
{
	struct tap *tap = calloc(1, sizeof(*tap));

	if (!tap)
		return NULL;
	tap->hears = tap->sends = tap->read.fd = tap->lost.fd = -1;
	if (link_get(netlink, name, 0, &tap->link) == 0 && tap->link.master &&
		strcmp(tap->link.kind, "tun") == 0 &&
		link_get(netlink, NULL, tap->link.master, &tap->bridge) == 0 &&
		strcmp(tap->bridge.kind, "bridge") == 0 && !has_vlans(tap->bridge.name)) {
		tap->sends = open_socket(&tap->bridge, false);
		tap->hears = open_socket(&tap->link, true);
	}
	if (tap->hears >= 0 && tap->sends >= 0 &&
		open_counter(tap->link.name, "tx_packets", &tap->read) &&
		open_counter(tap->link.name, "tx_dropped", &tap->lost))
		return tap;
	free_tap(tap);
	return NULL;
}

/* libvirt gives a tap the guest's address with another first byte. */
static bool is_guests(const struct tap *tap, const uint8_t address[ETH_ALEN])
{
	return !(address[0] & 1) && address[0] != tap->link.hardware[0] &&
	       memcmp(address + 1, tap->link.hardware + 1, ETH_ALEN - 1) == 0;
}

/* Keeps what was heard last. */
static void keep(struct tap *tap, size_t size)
{
	bool fits = tap->count < KEPT && tap->size + size <= KEPT_SIZE;
	struct frame *frame = fits ? malloc(sizeof(*frame) + size) : NULL;

	if (!frame)
		return;
	tap->size += size;
	frame->number = tap->sent;
	frame->at = deadline_now();
	frame->size = size;
	memcpy(frame->bytes, tap->heard, size);
	tap->kept[(tap->first + tap->count++) % KEPT] = frame;
}

/* Takes one frame that the tap was sent. False if there is none. */
static bool hear(struct tap *tap)
{
	const uint8_t *to = tap->heard + sizeof(struct virtio_net_hdr);
	union {
		struct cmsghdr first;
		char room[CMSG_SPACE(sizeof(struct tpacket_auxdata))];
	} more;
	struct iovec part = { tap->heard, sizeof(tap->heard) };
	struct sockaddr_ll from;
	struct msghdr message = { .msg_name = &from,
		.msg_namelen = sizeof(from),
		.msg_iov = &part,
		.msg_iovlen = 1,
		.msg_control = &more,
		.msg_controllen = sizeof(more) };
	ssize_t size = recvmsg(tap->hears, &message, 0);
	const struct cmsghdr *told = size < 0 ? NULL : CMSG_FIRSTHDR(&message);
	struct tpacket_auxdata data = { 0 };

	if (size < 0)
		return false;
	if (from.sll_pkttype != PACKET_OUTGOING)
		return true;
	tap->sent++;
	if (told)
		memcpy(&data, CMSG_DATA(told), sizeof(data));
	if (size < (ssize_t)sizeof(struct virtio_net_hdr) + ETH_HLEN ||
		data.tp_status & TP_STATUS_VLAN_VALID)
		return true;
	if (is_guests(tap, to + ETH_ALEN))
		tap->gone = true;
	else if (is_guests(tap, to))
		keep(tap, (size_t)size);
	return true;
}

/*
 * How many of the frames that the tap was sent the guest has read, or never will. What a tap has no
 * room for after its guest has stopped is not lost: it is kept here. Who reads is not elsewhere,
 * even if a network brings back what the guest has sent.
 */
static long count_read(struct tap *tap)
{
	long read = read_counter(&tap->read);

	if (read != tap->read.last) {
		tap->lost.last = read_counter(&tap->lost);
		tap->gone = false;
	}
	tap->read.last = read;
	return read - tap->read.begun + tap->lost.last - tap->lost.begun;
}

/* What this socket had no room for counts, too. */
static long count_unheard(const struct tap *tap)
{
	struct tpacket_stats missed = { 0 };
	socklen_t size = sizeof(missed);

	getsockopt(tap->hears, SOL_PACKET, PACKET_STATISTICS, &missed, &size);
	return missed.tp_drops;
}

/* Sends a frame in this host's name, as switches would else look for the client here. */
static bool forward(const struct tap *tap, struct frame *frame)
{
	memcpy(frame->bytes + sizeof(struct virtio_net_hdr) + ETH_ALEN, tap->bridge.hardware,
		ETH_ALEN);
	return send(tap->sends, frame->bytes, frame->size, 0) >= 0;
}

static void forget_first(struct tap *tap)
{
	tap->size -= tap->kept[tap->first]->size;
	free(tap->kept[tap->first]);
	tap->first = (tap->first + 1) % KEPT;
	tap->count--;
}

/* Takes what the tap was sent, and forgets or sends what is kept. How many frames were sent. */
static long tend(struct tap *tap)
{
	long read = count_read(tap), forwarded = 0;

	for (int i = 0; i < KEPT && hear(tap); i++)
		; /* a flood has no end */
	tap->sent += count_unheard(tap);
	while (tap->count > 0 && (tap->gone || tap->kept[tap->first]->number < read)) {
		struct frame *frame = tap->kept[tap->first];

		if (frame->number > read ||
			(frame->number == read && deadline_now() - frame->at < SOON))
			forwarded += forward(tap, frame);
		forget_first(tap);
	}
	return forwarded;
}

static void *tend_all(void *data)
{
	struct undelivered *all = data;

	while (!all->over) {
		poll(NULL, 0, INTERVAL);
		for (int i = 0; i < all->count; i++)
			all->forwarded += tend(all->taps[i]);
	}
	return NULL;
}

static void free_all(struct undelivered *all)
{
	while (all->count > 0)
		free_tap(all->taps[--all->count]);
	free(all);
}

struct undelivered *undelivered_begin(const char *const taps[])
{
	struct deadline deadline = deadline_in(LOOK_TIMEOUT);
	auto_netlink struct netlink netlink = { 0 };
	struct undelivered *all = calloc(1, sizeof(*all));

	if (!all)
		return NULL;
	if (netlink_open(&netlink, 0, &deadline) == 0)
		for (; *taps && all->count < UNDELIVERED_TAPS; taps++) {
			all->taps[all->count] = make_tap(&netlink, *taps);
			all->count += all->taps[all->count] != NULL;
		}
	if (all->count == UNDELIVERED_TAPS && *taps)
		log_line(LOG_WARNING,
			"the VM has more than %d network interfaces: '%s' and later ones may lose packets at the end of the migration",
			UNDELIVERED_TAPS, *taps);
	if (all->count > 0 && pthread_create(&all->thread, NULL, tend_all, all) == 0)
		return all;
	free_all(all);
	return NULL;
}

long undelivered_end(struct undelivered *all)
{
	long forwarded;

	if (!all)
		return 0;
	all->over = true;
	pthread_join(all->thread, NULL);
	forwarded = all->forwarded;
	free_all(all);
	return forwarded;
}
