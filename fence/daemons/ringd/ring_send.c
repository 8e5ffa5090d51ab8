// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_send: queues messages for the group until corosync accepts them, and announces this host's
 * guests.
 */
#include <errno.h>
#include <qb/qbloop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_message.h"
#include "ring_send.h"
#include "ring_table.h"

#define BUSY_MS    5   /* until corosync is asked again to take a message */
#define PACKET_MAX 512 /* in the queue; more would wait for seconds */

struct ring_packet {
	struct ring_packet *next;
	size_t size;
	uint8_t bytes[];
};

static void remove_first(struct ring_queue *queue)
{
	struct ring_packet *packet = queue->first;

	queue->first = packet->next;
	queue->count--;
	free(packet);
}

static void empty_queue(void *data)
{
	struct ring *ring = data;
	struct ring_queue *queue = &ring->queue;

	queue->scheduled = false;
	while (queue->first) {
		if (queue->transmit(ring, queue->first->bytes, queue->first->size) == -EAGAIN) {
			queue->scheduled = true;
			qb_loop_timer_add(ring->loop, QB_LOOP_MED, BUSY_MS * RING_MS, ring,
				empty_queue, &queue->timer);
			return;
		}
		remove_first(queue);
	}
}

void ring_send(struct ring *ring, struct ring_message *message)
{
	struct ring_queue *queue = &ring->queue;
	static uint8_t bytes[RING_MESSAGE_MAX];
	struct ring_packet *packet = NULL;
	int size;

	message->life = ring->life;
	message->sequence = ++ring->sequence;
	size = ring_message_write(message, bytes);
	if (!ring->joined)
		return;
	if (size > 0 && queue->count < PACKET_MAX)
		packet = malloc(sizeof(*packet) + (size_t)size);
	if (!packet) {
		queue->torn = true;
		return;
	}
	packet->next = NULL;
	packet->size = (size_t)size;
	memcpy(packet->bytes, bytes, packet->size);
	if (queue->first)
		queue->last->next = packet;
	else
		queue->first = packet;
	queue->last = packet;
	queue->count++;
	/*
	 * The loop empties the queue, because handling a message may free the caller's data. It
	 * uses a timer, because libqb delays a job by 50 ms if another job added it (loop.c).
	 */
	if (!queue->scheduled)
		queue->scheduled = qb_loop_timer_add(ring->loop, QB_LOOP_HIGH, 1, ring, empty_queue,
					   &queue->timer) == 0;
}

void ring_send_text(char ret[RING_TEXT_MAX], const char *text)
{
	snprintf(ret, RING_TEXT_MAX, "%.199s", text);
	for (char *c = ret; *c; c++)
		if ((unsigned char)*c < ' ' || *c == 0x7f)
			*c = ' ';
}

void ring_send_drop_queue(struct ring *ring)
{
	while (ring->queue.first)
		remove_first(&ring->queue);
	ring->queue.torn = false;
}

static void send_guests(struct ring *ring, const uint8_t *records, int size)
{
	static struct ring_message message;

	message = (struct ring_message){ .kind = RING_GUESTS, .records = records };
	message.records_size = size > 0 ? (size_t)size : 0;
	ring_send(ring, &message);
}

void ring_announce_all(struct ring *ring)
{
	static uint8_t records[RING_GUESTS_BYTES];
	static struct ring_message message;
	const struct ring_host *self = ring_self(ring);
	int used = 0, more;

	message = (struct ring_message){ .kind = RING_HELLO, .request = RING_SERVES_REPLICAS };
	snprintf(message.text, sizeof(message.text), "%s", ring->name);
	ring_send(ring, &message);
	if (!self || !ring->guests_known)
		return;
	for (size_t i = 0; i < self->count; i++, used = more) {
		more = ring_records_add(records, (size_t)used, &self->guests[i]);
		if (more > 0)
			continue;
		send_guests(ring, records, used);
		more = ring_records_add(records, 0, &self->guests[i]);
	}
	send_guests(ring, records, used);
	message = (struct ring_message){ .kind = RING_SYNCED };
	ring_send(ring, &message);
}

void ring_announce_guest(struct ring *ring, const struct ring_guest *guest)
{
	static uint8_t records[RING_GUESTS_BYTES];

	send_guests(ring, records, ring_records_add(records, 0, guest));
}
