// SPDX-License-Identifier: GPL-2.0-or-later
/* ring_send, ring_announce: the order of messages while corosync is busy, and what is lost. */
#include <errno.h>
#include <qb/qbloop.h>
#include <stdio.h>
#include <stdlib.h>

#include "fence/daemons/ringd/ring.h"
#include "fence/daemons/ringd/ring_message.h"
#include "fence/daemons/ringd/ring_send.h"
#include "fence/daemons/ringd/ring_table.h"
#include "ring/ring_ask.h"
#include "tap.h"

#define GUESTS 300

static struct ring ring;

/* What corosync has taken; `busy`: how often it refuses before that. */
static struct {
	int busy, count, guests;
	uint8_t kinds[600];
	uint64_t last;
	bool in_order;
} taken;

static int transmit(struct ring *from, const uint8_t *bytes, size_t size)
{
	static struct ring_message message;
	struct ring_guest guest;

	(void)from;
	if (taken.busy > 0) {
		taken.busy--;
		return -EAGAIN;
	}
	if (ring_message_read(&message, bytes, size) < 0)
		return 0;
	taken.in_order &= message.sequence > taken.last;
	taken.last = message.sequence;
	taken.kinds[taken.count++] = message.kind;
	while (message.kind == RING_GUESTS && ring_records_next(&message, &guest) == 1)
		taken.guests++;
	return 0;
}

static void end_loop(void *data)
{
	qb_loop_stop(data);
}

/* Runs the loop for so long. */
static void run(int ms)
{
	qb_loop_timer_handle timer;

	qb_loop_timer_add(
		ring.loop, QB_LOOP_LOW, (uint64_t)ms * RING_MS, ring.loop, end_loop, &timer);
	qb_loop_run(ring.loop);
}

static void begin(int busy)
{
	memset(&taken, 0, sizeof(taken));
	taken.busy = busy;
	taken.in_order = true;
}

static void send_messages(int count)
{
	for (int i = 0; i < count; i++) {
		struct ring_message message = { .kind = RING_SYNCED };

		ring_send(&ring, &message);
	}
}

static void test_queue(void)
{
	begin(0);
	send_messages(1);
	run(50);
	same(taken.count, 0, "outside of the group nothing is sent");
	ring.joined = true;
	send_messages(3);
	same(taken.count, 0, "what is sent waits for the loop");
	run(50);
	ok(taken.count == 3 && taken.in_order, "... which sends it in order");
	begin(3);
	send_messages(2);
	run(500);
	ok(taken.count == 2 && taken.in_order, "a busy corosync is asked again");
	ok(!ring.queue.torn, "... and nothing is lost");
	begin(0);
	send_messages(600);
	ok(ring.queue.torn, "too many at once: some are lost, which is noted");
	run(50);
	ok(taken.count == 512 && taken.in_order, "... the others are sent");
	send_messages(2);
	ring_send_drop_queue(&ring);
	ok(!ring.queue.torn && !ring.queue.first, "corosync has gone: the queue is dropped");
	begin(0);
	run(50);
	same(taken.count, 0, "... and not sent");
}

static void test_text(void)
{
	char text[RING_TEXT_MAX], large[2 * RING_TEXT_MAX];

	ring_send_text(text, "two\nlines\x7f");
	same_text(text, "two lines ", "a text without control characters");
	memset(large, 'x', sizeof(large));
	large[sizeof(large) - 1] = '\0';
	ring_send_text(text, large);
	same(strlen(text), RING_TEXT_MAX - 1, "one that is too long is cut");
}

static void test_announcement(void)
{
	struct ring_host *self = ring_host_find(&ring.table, 1, true);

	for (int i = 0; i < GUESTS; i++) {
		struct ring_guest guest = { .uuid = { [0] = (uint8_t)(i >> 8), (uint8_t)i },
			.state = GUEST_ON };

		snprintf(guest.name, sizeof(guest.name), "guest-with-a-name-of-some-length-%d", i);
		ring_host_set_guest(&ring.table, self, &guest);
	}
	ring.id = 1;
	snprintf(ring.name, sizeof(ring.name), "a");
	begin(0);
	ring_announce_all(&ring);
	run(50);
	ok(taken.count == 1 && taken.kinds[0] == RING_HELLO,
		"before libvirt has listed them no guests");
	ring.guests_known = true;
	begin(0);
	ring_announce_all(&ring);
	run(50);
	ok(taken.kinds[0] == RING_HELLO && taken.kinds[taken.count - 1] == RING_SYNCED,
		"then a greeting and an end");
	ok(taken.count > 3 && taken.guests == GUESTS, "... and between them each guest once");
	begin(0);
	ring_announce_guest(&ring, &self->guests[7]);
	run(50);
	ok(taken.count == 1 && taken.guests == 1, "one guest alone");
}

int main(void)
{
	ring.loop = qb_loop_create();
	ring.queue.transmit = transmit;
	test_queue();
	test_text();
	test_announcement();
	qb_loop_destroy(ring.loop);
	return done();
}
