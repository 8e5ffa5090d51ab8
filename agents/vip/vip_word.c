// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vip_word: while an address moves, the old node says to the new one each second how many of its
 * connections are left, so that both clear up as soon as it has none, or has died. A word is a
 * frame to all on the link, of a type for local use (IEEE 802, 0x88b5). Where such frames do not
 * pass, the nodes clear up when the time of `handover` is over.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_packet.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "net/link.h"
#include "net/prefix.h"
#include "vip_word.h"

#define TYPE 0x88b5

struct frame {
	char name[8]; /* "relevo" and the version */
	uint32_t count;
	uint8_t family, address[16];
} __attribute__((packed));

static const char name[8] = "relevo\1";

static struct frame make_frame(const struct prefix *address, int count)
{
	struct frame frame = { .count = htonl((uint32_t)count) };

	memcpy(frame.name, name, sizeof(name));
	frame.family = address->family == AF_INET ? 4 : 6;
	memcpy(frame.address, address->bytes, prefix_size(address->family));
	return frame;
}

int word_open(const struct link *link)
{
	struct sockaddr_ll place = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(TYPE),
		.sll_ifindex = link->index,
	};
	int fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), r;

	if (fd < 0)
		return -errno;
	if (bind(fd, (const struct sockaddr *)&place, sizeof(place)) == 0)
		return fd;
	r = -errno;
	close(fd);
	return r;
}

int word_say(int fd, const struct link *link, const struct prefix *address, int count)
{
	struct sockaddr_ll to = {
		.sll_family = AF_PACKET,
		.sll_protocol = htons(TYPE),
		.sll_ifindex = link->index,
		.sll_halen = 6,
	};
	struct frame frame = make_frame(address, count);

	memset(to.sll_addr, 0xff, 6);
	return sendto(fd, &frame, sizeof(frame), 0, (struct sockaddr *)&to, sizeof(to)) < 0 ? -errno
											    : 0;
}

int word_hear(int fd, const struct prefix *address, const uint8_t hardware[6])
{
	struct frame wanted = make_frame(address, 0), frame;
	struct sockaddr_ll from;
	uint32_t count;
	ssize_t size;

	for (;;) {
		socklen_t length = sizeof(from);

		size = recvfrom(fd, &frame, sizeof(frame), 0, (struct sockaddr *)&from, &length);
		if (size < 0)
			return -errno;
		count = ntohl(frame.count);
		frame.count = 0;
		if (size == sizeof(frame) && memcmp(&frame, &wanted, sizeof(frame)) == 0 &&
			count <= INT32_MAX && from.sll_halen == 6 &&
			memcmp(from.sll_addr, hardware, 6) == 0)
			return (int)count;
	}
}
