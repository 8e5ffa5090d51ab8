// SPDX-License-Identifier: GPL-2.0-or-later
/* ring_request: host a asks about a guest; others are lost, and b alone remembers one of them. */
#include <qb/qbloop.h>
#include <stdio.h>

#include "fence/daemons/ringd/ring.h"
#include "fence/daemons/ringd/ring_members.h"
#include "fence/daemons/ringd/ring_message.h"
#include "fence/daemons/ringd/ring_request.h"
#include "fence/daemons/ringd/ring_table.h"
#include "fence/daemons/ringd/ring_witness.h"
#include "ring/ring_ask.h"
#include "tap.h"

static const char guest[] = "5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01";
static struct ring ring;

static struct {
	int result, count;
	char words[512];
} outcome;

/* Answers each question for both hosts. */
static int transmit(struct ring *from, const uint8_t *bytes, size_t size)
{
	static struct ring_message question, answer;

	if (ring_message_read(&question, bytes, size) < 0 || question.kind != RING_QUERY)
		return 0;
	answer = (struct ring_message){
		.kind = RING_ANSWER, .request = question.request, .state = GUEST_OFF
	};
	ring_request_receive(from, ring_host_find(&from->table, 1, false), &answer);
	answer.lost[0] = (struct ring_lost){ 3, GUEST_ON, 0, 1000, "c" };
	answer.lost_count = 1;
	ring_request_receive(from, ring_host_find(&from->table, 2, false), &answer);
	return 0;
}

static void take_outcome(void *data, int r, enum ring_verdict state, const char *words)
{
	(void)data;
	outcome.result = r == 0 && state != RING_IS_OFF ? 1 : r;
	outcome.count++;
	snprintf(outcome.words, sizeof(outcome.words), "%s", words);
	qb_loop_stop(ring.loop);
}

/* 0 if the guest was proven off. */
static int fence(void)
{
	ring_request_begin(&ring, RING_OFF, guest, 300, take_outcome, NULL);
	qb_loop_run(ring.loop);
	return outcome.result;
}

static void many_nodes(void)
{
	static struct ring large;
	uint32_t nodes[100];

	for (uint32_t i = 0; i < 100; i++)
		nodes[i] = i + 1;
	ring_members_set_nodes(&large, nodes, 100);
	ok(ring_node_is_up(&large, 100), "Corosync's hundredth member is not taken for lost");
}

int main(void)
{
	many_nodes();
	ring.loop = qb_loop_create();
	ring.queue.transmit = transmit;
	ring.id = 1;
	ring.joined = ring.quorate = true;
	*ring_host_find(&ring.table, 1, true) =
		(struct ring_host){ .id = 1, .name = "a", .member = true };
	*ring_host_find(&ring.table, 2, true) =
		(struct ring_host){ .id = 2, .name = "b", .member = true };
	/* Who is asked for already is not asked for again: no answer of a real helper comes
	 * between. */
	ring.proofs[0] = (struct ring_proof){ .host = "c", .asking = true };
	ok(fence() < 0, "c had the guest on, and was not fenced: no success");
	ring.proofs[0].fenced = 2000;
	same(fence(), 0, "once it was fenced the guest is off");
	same_text(outcome.words, "a: off; b: off; c: fenced", "... and that is the evidence");
	ring.nodes[ring.node_count++] = 3;
	ok(fence() < 0, "c is in the cluster again, without its ringd: no success");
	same_text(outcome.words,
		"host 'c' is in the cluster, but its ringd does not run (start it, or fence the host)",
		"... and what to do");
	ring.node_count = 0;
	/* As by a pill, which counts only after msgwait: the node may be back before that. */
	*ring_host_find(&ring.table, 4, true) =
		(struct ring_host){ .id = 4, .name = "d", .joined = 1000, .lost = 90000 };
	ring.proofs[1] = (struct ring_proof){ .host = "d", .fenced = 1030, .asking = true };
	ok(fence() < 0, "a fencing that was done when d had joined again says nothing of its loss");
	ring.proofs[1].fenced = 89990;
	same(fence(), 0, "d was fenced before corosync missed it");
	/* The same of one whose ringd has gone before. */
	*ring_host_find(&ring.table, 5, true) =
		(struct ring_host){ .id = 5, .name = "e", .joined = 1000, .lost = 1010 };
	ring.proofs[2] = (struct ring_proof){ .host = "e", .fenced = 1030, .asking = true };
	ring.nodes[ring.node_count++] = 5;
	ring_members_set_nodes(&ring, NULL, 0);
	ok(fence() < 0, "nor does one of e, whose ringd had ended before its node was lost");
	same(outcome.count, 6, "each request has one outcome");
	qb_loop_destroy(ring.loop);
	return done();
}
