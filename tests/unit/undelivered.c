// SPDX-License-Identifier: GPL-2.0-or-later
/* undelivered: a guest's tap on a bridge, played by this test, and the host to which the guest
 * moves. */
#include <linux/if_tun.h>
#include <sys/ioctl.h>

#include "base/cleanup.h"
#include "fake_clock.h"
#include "helpers/migrate/undelivered.c"
#include "tap.h"
#include "wire.h"

#define TAP "fe:00:00:00:00:70"

static const uint8_t guest[ETH_ALEN] = { 2, 0, 0, 0, 0, 0x70 },
		     client[ETH_ALEN] = { 2, 0, 0, 0, 0, 9 },
		     all_hosts[ETH_ALEN] = { 0xff, 0xff, 0xff, 0xff, 0xff, 0xff };

/* The qemu that has the tap: it reads what it is told to. */
static int open_tap(void)
{
	struct ifreq tap = { .ifr_name = "vnet0", .ifr_flags = IFF_TAP | IFF_NO_PI };
	int fd = open("/dev/net/tun", O_RDWR | O_CLOEXEC | O_NONBLOCK);

	return ioctl(fd, TUNSETIFF, &tap) == 0 ? fd : -1;
}

/* A frame of an unknown protocol (IEEE 802's for experiments), with a number. */
static void say(int fd, const uint8_t *to, const uint8_t *from, char number)
{
	uint8_t frame[60] = { [12] = 0x88, 0xb5, (uint8_t)number };

	memcpy(frame, to, ETH_ALEN);
	memcpy(frame + ETH_ALEN, from, ETH_ALEN);
	if (write(fd, frame, sizeof(frame)) != sizeof(frame))
		ok(false, "frame %c must be sent for this test", number);
}

static uint8_t sender[ETH_ALEN]; /* of the last one that was heard */

/* The numbers of the frames for the guest that come out of a tap or at the other host. */
static const char *heard(int fd, char text[16])
{
	uint8_t frame[2048];
	size_t count = 0;
	struct pollfd polled = { fd, POLLIN, 0 };

	while (count < 15 && poll(&polled, 1, 300) == 1 && read(fd, frame, sizeof(frame)) > 0)
		if (memcmp(frame, guest, ETH_ALEN) == 0 && frame[12] == 0x88) {
			text[count++] = (char)frame[14];
			memcpy(sender, frame + ETH_ALEN, ETH_ALEN);
		}
	text[count] = '\0';
	return text;
}

static bool lay_bridge(void)
{
	return shell("mount -t sysfs sysfs /sys && "
		     "ip link add br0 type bridge forward_delay 0 && "
		     "echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6 && "
		     "echo 0 >/proc/sys/net/ipv4/igmp_link_local_mcast_reports && "
		     "ip link set vnet0 address " TAP " master br0 up && "
		     "ip link set eth0 master br0 && ip link set br0 up") &&
	       wait_for("ip -d link show vnet0 | grep -q 'state forwarding'") &&
	       wait_for("ip -d link show eth0 | grep -q 'state forwarding'");
}

static void a_guest_that_leaves(int tap, int peer)
{
	static const char *const taps[] = { "eth0", "nothing", "vnet0", NULL };
	struct undelivered *all;
	char text[16];

	heard(tap, text);                /* a running guest has read what came before */
	say(tap, all_hosts, guest, 'a'); /* the bridge learns where it is */
	all = undelivered_begin(taps);
	ok(all && all->count == 1, "the tap is looked after, and not what is none");
	say(peer, guest, client, '1');
	say(peer, guest, client, '2');
	same_text(heard(tap, text), "12", "the guest reads two frames");
	fake_clock_elapsed += 1100;
	say(peer, guest, client, '3');
	say(peer, all_hosts, client, '4');
	say(peer, guest, client, '5');
	same_text(heard(peer, text), "", "two more stay, as it is not known to be elsewhere");
	say(peer, all_hosts, guest, 'b');
	same_text(heard(peer, text), "35", "it speaks at the other host, and gets them there");
	ok(memcmp(sender, client, ETH_ALEN) != 0, "... in the name of this host");
	same(undelivered_end(all), 2, "these were all");
}

static void a_guest_that_stays(int tap, int peer)
{
	static const char *const taps[] = { "vnet0", NULL };
	struct undelivered *all = undelivered_begin(taps);
	char text[16];

	heard(tap, text);
	say(tap, all_hosts, guest, 'c');
	say(peer, guest, client, '6');
	same_text(heard(tap, text), "6", "a guest that stays reads");
	say(peer, all_hosts, guest, 'd');
	same_text(heard(tap, text), "", "... and what it has said comes back");
	say(peer, all_hosts, guest, 'd');
	say(tap, all_hosts, guest, 'e');
	say(peer, guest, client, '7');
	same_text(heard(tap, text), "7", "... which does not make it hear anything twice");
	same(undelivered_end(all), 0, "... and nothing is sent");
	ok(!undelivered_begin(taps + 1), "a guest without a tap needs nobody");
	same(undelivered_end(NULL), 0, "... which ends at once");
}

static void a_guest_with_nine_taps(void)
{
	const char *taps[10] = { 0 };
	struct undelivered *all;

	for (size_t i = 0; i + 1 < ARRAY_SIZE(taps); i++)
		taps[i] = "vnet0";
	all = undelivered_begin(taps);
	same(all ? all->count : 0, 9, "the ninth tap is watched, too");
	undelivered_end(all);
}

int main(void)
{
	auto_close int tap = -1, peer = -1;

	if (!private_wire())
		return skip_rest("it needs root for a network of its own");
	tap = open_tap();
	if (tap < 0)
		return skip_rest("it needs /dev/net/tun");
	ok(lay_bridge(), "a bridge with a guest's tap and a cable to another host");
	peer = peer_socket(ETH_P_ALL);
	fake_clock_start();
	a_guest_that_leaves(tap, peer);
	a_guest_that_stays(tap, peer);
	a_guest_with_nine_taps();
	return done();
}
