// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_request: a request is a fencing action on one guest that a client of this host wants. It
 * asks all hosts for the guest, has the one that runs it switch it, and asks all again, until the
 * verdict is as wanted or the time is over. If a host is lost it waits for the proof that the host
 * was fenced.
 */
#include <errno.h>
#include <qb/qbloop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_message.h"
#include "ring_request.h"
#include "ring_send.h"
#include "ring_table.h"
#include "ring_witness.h"

#define ANSWER_MS    3000 /* for all hosts to answer; each gives its libvirt two seconds */
#define PAUSE_MS     100  /* between two rounds of questions */
#define REQUESTS_MAX 256

enum phase { ASKING, PAUSING, SWITCHING };

struct ring_request {
	struct ring *ring;
	struct ring_request *next;
	uint64_t id; /* of this round of questions: answers to an older one do not count */
	enum ring_op op;
	enum phase phase;
	uint8_t uuid[RING_UUID_SIZE];
	long long until;
	struct ring_witness witnesses[RING_HOSTS];
	int count;
	uint32_t switcher; /* the host that was told to switch it */
	uint32_t was_on;   /* the host that had it on, 0: none */
	bool confirmed;    /* all hosts said off in the round before, too */
	bool proven_off, tried_on;
	char words[512];
	qb_loop_timer_handle timer;
	ring_answered *answered;
	void *data;
};

static void ask_hosts(void *data);

static const char *refusal_text(int r)
{
	if (r == -ENOTUNIQ)
		return "two guests have this name (give the UUID)";
	return r == -ENOENT ? "no host of the cluster knows such a guest"
			    : "ringd has too many requests already";
}

static void set_timer(struct ring_request *request, long ms, void (*call)(void *data))
{
	long long left = request->until - deadline_now();

	if (ms > left)
		ms = left > 0 ? left : 0;
	qb_loop_timer_del(request->ring->loop, request->timer);
	qb_loop_timer_add(request->ring->loop, QB_LOOP_MED, (uint64_t)ms * RING_MS + 1, request,
		call, &request->timer);
}

static void finish(struct ring_request *request, int r, enum ring_verdict state)
{
	struct ring_request **place = &request->ring->requests;

	while (*place != request)
		place = &(*place)->next;
	*place = request->next;
	qb_loop_timer_del(request->ring->loop, request->timer);
	if (r < 0)
		request->ring->counters.unproven++;
	else
		request->ring->counters.served++;
	if (request->answered)
		request->answered(request->data, r, state, request->words);
	free(request);
}

/* The guest is off and was to be started, but was not: a reboot succeeds all the same. */
static void finish_off(struct ring_request *request)
{
	finish(request, request->op == RING_REBOOT ? 0 : -EIO, RING_IS_OFF);
}

/* The time is over. A reboot succeeds if the guest was off, whatever happened to it after that. */
static void end_in_time(struct ring_request *request)
{
	if (request->op == RING_REBOOT && request->proven_off)
		finish(request, 0, RING_IS_OFF);
	else
		finish(request, -ETIMEDOUT, RING_UNKNOWN);
}

static bool is_over(const struct ring_request *request)
{
	return deadline_now() >= request->until;
}

static void ask_again_later(struct ring_request *request)
{
	if (is_over(request)) {
		end_in_time(request);
		return;
	}
	request->phase = PAUSING;
	set_timer(request, PAUSE_MS, ask_hosts);
}

static void switch_timed_out(void *data)
{
	struct ring_request *request = data;

	snprintf(request->words, sizeof(request->words),
		"the host that runs it did not switch it in time");
	end_in_time(request);
}

static void order_switch(struct ring_request *request, const struct ring_witness *host, bool on)
{
	static struct ring_message message;
	long long left = request->until - deadline_now();

	message = (struct ring_message){ .kind = RING_SWITCH,
		.to = host->id,
		.on = on,
		.instant = host->instant,
		.left = left > 0 ? (uint32_t)left : 0,
		.request = request->id };
	memcpy(message.uuid, request->uuid, RING_UUID_SIZE);
	request->phase = SWITCHING;
	request->switcher = host->id;
	ring_send(request->ring, &message);
	set_timer(request, left, switch_timed_out);
}

static void handle_on(struct ring_request *request, int host)
{
	bool wanted = request->op == RING_ON || request->op == RING_STATUS ||
		      (request->op == RING_REBOOT && request->proven_off);

	if (wanted) {
		finish(request, 0, RING_IS_ON);
		return;
	}
	request->was_on = request->witnesses[host].id;
	if (request->ring->quorate) {
		order_switch(request, &request->witnesses[host], false);
		return;
	}
	snprintf(request->words, sizeof(request->words), "this partition has no quorum");
	ask_again_later(request);
}

/* False for a UUID that no host has ever had: a misspelled one is off nowhere. */
static bool exists(const struct ring_request *request)
{
	for (int i = 0; i < request->count; i++)
		if (request->witnesses[i].state != GUEST_ABSENT)
			return true;
	return request->was_on || ring_table_knows(&request->ring->table, request->uuid);
}

static void handle_off(struct ring_request *request)
{
	int host;

	if (!exists(request)) {
		snprintf(request->words, sizeof(request->words), "%s", refusal_text(-ENOENT));
		finish(request, -ENOENT, RING_UNKNOWN);
		return;
	}
	if (request->op == RING_STATUS || request->op == RING_OFF) {
		finish(request, 0, RING_IS_OFF);
		return;
	}
	request->proven_off = true;
	host = ring_witness_choose_starter(
		request->witnesses, request->count, request->was_on, request->ring->id);
	if (host >= 0 && !request->tried_on) {
		request->tried_on = true;
		order_switch(request, &request->witnesses[host], true);
		return;
	}
	if (host < 0)
		snprintf(request->words, sizeof(request->words), "it is defined on no host");
	finish_off(request);
}

static void judge_answers(struct ring_request *request)
{
	struct ring *ring = request->ring;
	enum ring_verdict verdict;
	bool again;
	int host;

	ring_witness_look_up(ring, request->witnesses, request->count);
	verdict = ring_judge(request->witnesses, request->count, ring->quorate, &host,
		request->words, sizeof(request->words));
	again = verdict == RING_IS_OFF && !request->confirmed && request->count > 1;
	request->confirmed = verdict == RING_IS_OFF;
	/* Ask twice: it may have moved to a host that had answered from one that had not yet. */
	if (again) {
		snprintf(request->words, sizeof(request->words),
			"not all hosts confirmed that it is off");
		ask_hosts(request);
		return;
	}
	if (verdict == RING_IS_ON) {
		handle_on(request, host);
	} else if (verdict == RING_IS_OFF) {
		handle_off(request);
	} else if (verdict == RING_IS_MOVING && request->op == RING_STATUS) {
		finish(request, 0, RING_IS_ON);
	} else {
		/* Wait until a migration ends, a host answers, or pacemaker has fenced it. */
		if (ring->quorate)
			ring_witness_seek_proofs(ring, request->witnesses, request->count);
		ask_again_later(request);
	}
}

/* When the time is over, the reason of the last whole round is better than that of this one. */
static void answers_timed_out(void *data)
{
	struct ring_request *request = data;

	if (is_over(request) && *request->words)
		end_in_time(request);
	else
		judge_answers(request);
}

/* Begins a round of questions. Answers to earlier ones do not count any more. */
static void ask_hosts(void *data)
{
	static struct ring_message message;
	struct ring_request *request = data;
	struct ring *ring = request->ring;
	long long left = request->until - deadline_now();

	if (!ring->joined || ring->crowded) {
		snprintf(request->words, sizeof(request->words), "%s",
			ring->joined
				? "ringd has no room for all hosts (forget lost ones: ringd --forget)"
				: "corosync does not run");
		ask_again_later(request);
		return;
	}
	request->id = ++ring->request_id;
	request->count = ring_witness_list(ring, request->uuid, request->witnesses);
	request->phase = ASKING;
	message = (struct ring_message){
		.kind = RING_QUERY, .request = request->id, .left = left > 1 ? (uint32_t)left : 1
	};
	memcpy(message.uuid, request->uuid, RING_UUID_SIZE);
	ring_send(ring, &message);
	set_timer(request, ANSWER_MS, answers_timed_out);
}

void ring_request_begin(struct ring *ring, enum ring_op op, const char *guest, long ms,
	ring_answered *answered, void *data)
{
	struct ring_request *request = calloc(1, sizeof(*request));
	int r = request && ring_requests_count(ring) < REQUESTS_MAX ? 0 : -ENOMEM;

	if (r == 0)
		r = ring_table_resolve(&ring->table, guest, request->uuid);
	if (r == -ENOENT && guest_uuid_parse(guest, request->uuid) == 0)
		r = 0; /* a host may have it that has not announced its guests */
	if (r < 0) {
		answered(data, r, RING_UNKNOWN, refusal_text(r));
		free(request);
		return;
	}
	request->ring = ring;
	request->op = op;
	request->until = deadline_now() + ms;
	request->answered = answered;
	request->data = data;
	request->next = ring->requests;
	ring->requests = request;
	ask_hosts(request);
}

void ring_request_abandon(struct ring *ring, const void *data)
{
	for (struct ring_request *request = ring->requests; request; request = request->next)
		if (request->data == data)
			request->answered = NULL;
}

static void handle_switched(struct ring_request *request, const struct ring_message *message)
{
	bool failed = message->state == GUEST_UNKNOWN ||
		      (request->tried_on && message->state != GUEST_ON);

	if (request->phase != SWITCHING)
		return;
	if (failed && request->tried_on) {
		snprintf(request->words, sizeof(request->words), "%s", message->text);
		finish_off(request);
		return;
	}
	if (failed)
		ask_again_later(request);
	else
		ask_hosts(request);
}

void ring_request_receive(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message)
{
	struct ring_request *request = ring->requests;

	while (request && request->id != message->request)
		request = request->next;
	if (!request)
		return;
	if (message->kind == RING_SWITCHED && from->id == request->switcher)
		handle_switched(request, message);
	if (message->kind != RING_ANSWER || request->phase != ASKING)
		return;
	ring_witness_answer(request->witnesses, &request->count, from->id, message);
	if (ring_witness_all_answered(request->witnesses, request->count))
		judge_answers(request);
}

/* True if the host that was told to switch the guest has left the group. */
static bool lost_switcher(const struct ring_request *request)
{
	const struct ring_host *host =
		ring_host_find(&request->ring->table, request->switcher, false);

	return !host || !host->member;
}

void ring_requests_restart(struct ring *ring)
{
	for (struct ring_request *request = ring->requests; request; request = request->next)
		if (request->phase != PAUSING &&
			(request->phase == ASKING || lost_switcher(request))) {
			request->phase = PAUSING;
			request->confirmed = false;
			set_timer(request, 0, ask_hosts);
		}
}

int ring_requests_count(const struct ring *ring)
{
	int count = 0;

	for (const struct ring_request *request = ring->requests; request; request = request->next)
		count++;
	return count;
}
