// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * delay_line: writes each frame back to a tap device after a fixed time. It replaces netem, which
 * the machine's kernel may lack.
 * usage: delay_line TAP MICROSECONDS. Closes its standard output when it is attached.
 */
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define FRAME_MAX 2048 /* the kernel segments longer ones for a tap without offloads */
#define QUEUE_MAX 16384

static struct frame {
	long long due_us;
	ssize_t size;
	char bytes[FRAME_MAX];
} queue[QUEUE_MAX];

static long long now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

static void relay(int tap, long long delay_us)
{
	size_t sent = 0, received = 0;

	for (;;) {
		struct frame *oldest = &queue[sent % QUEUE_MAX];
		struct frame *next = &queue[received % QUEUE_MAX];
		struct pollfd input = { .fd = tap,
			.events = received - sent < QUEUE_MAX ? POLLIN : 0 };
		long long left_us = oldest->due_us - now_us();
		struct timespec left = { left_us / 1000000, left_us % 1000000 * 1000 };

		if (sent < received && left_us <= 0) {
			if (write(tap, oldest->bytes, (size_t)oldest->size) < 0)
				perror("delay_line: a frame is lost");
			if (++sent == received) /* touch no more memory than the traffic needs */
				sent = received = 0;
		} else if (ppoll(&input, 1, sent < received ? &left : NULL, NULL) > 0) {
			next->size = read(tap, next->bytes, FRAME_MAX);
			next->due_us = now_us() + delay_us;
			if (next->size < 0)
				return;
			received++;
		}
	}
}

int main(int argc, char **argv)
{
	struct ifreq request = { .ifr_flags = IFF_TAP | IFF_NO_PI };
	int tap;

	if (argc != 3)
		return 2;
	snprintf(request.ifr_name, IFNAMSIZ, "%s", argv[1]);
	tap = open("/dev/net/tun", O_RDWR | O_CLOEXEC);
	if (tap < 0 || ioctl(tap, TUNSETIFF, &request) < 0) {
		printf("cannot open the tap '%s': %m\n", argv[1]);
		return 1;
	}
	/* A cable does not wait for a CPU. Without the permission, the delay only varies more. */
	sched_setscheduler(0, SCHED_RR, &(struct sched_param){ .sched_priority = 99 });
	close(STDOUT_FILENO);
	relay(tap, atoll(argv[2]));
	return 1;
}
