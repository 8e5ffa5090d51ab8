// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_watch: the guests of this host. The helper watch holds the connection to libvirt and reports
 * every change of a guest. It is started again when it ends, as it does when libvirtd ends, and
 * killed when it hangs. When a host, maybe this one, asks for a guest that is here, its state is
 * read by the same helper, and it is switched by the helper virt.
 */
#include <errno.h>
#include <poll.h>
#include <qb/qbloop.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "guest/guest_hosts.h"
#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_job.h"
#include "ring_message.h"
#include "ring_send.h"
#include "ring_table.h"
#include "ring_watch.h"
#include "ring_witness.h"

#define ANSWER_MS 2000  /* for libvirt to tell the state of one guest */
#define READY_MS  30000 /* to connect and tell all guests */
#define FIRST_MS  100   /* until the helper is started again, doubled each time up to */
#define LAST_MS   3000
#define QUESTIONS 256

/* Gets the state of a guest on this host; GUEST_UNKNOWN if libvirt did not answer. */
typedef void guest_answer(void *data, enum guest_state state);

struct question {
	uint8_t uuid[RING_UUID_SIZE];
	guest_answer *answer;
	void *data;
	long long until;
};

struct ring_watch {
	pid_t pid; /* of the helper; 0: it does not run */
	int to, from;
	bool failure_logged;
	int pause; /* ms until it is started again */
	char line[1024];
	size_t used;
	struct question questions[QUESTIONS]; /* a ring buffer */
	int first, count;
	qb_loop_timer_handle restart, timeout;
};

static void start_helper(void *data);

static void stop_timeout(struct ring *ring)
{
	qb_loop_timer_del(ring->loop, ring->watch->timeout);
	ring->watch->timeout = 0;
}

static struct question next_question(struct ring_watch *watch)
{
	struct question question = watch->questions[watch->first];

	watch->first = (watch->first + 1) % QUESTIONS;
	watch->count--;
	return question;
}

/* The helper or libvirt has died or hangs: no guest is known until the helper is back. */
static void stop_helper(struct ring *ring, const char *why)
{
	struct ring_watch *watch = ring->watch;
	bool was_known = ring->guests_known;

	if (watch->pid > 0) {
		qb_loop_poll_del(ring->loop, watch->from);
		close(watch->from);
		close(watch->to);
		kill(-watch->pid, SIGKILL);
	}
	stop_timeout(ring);
	watch->pid = 0;
	ring->guests_known = false;
	watch->used = 0;
	if (!watch->failure_logged)
		log_line(LOG_WARNING, "cannot watch this host's guests: %s", why);
	watch->failure_logged = true;
	while (watch->count > 0) {
		struct question question = next_question(watch);

		question.answer(question.data, GUEST_UNKNOWN);
	}
	if (was_known)
		ring_announce_all(ring);
	qb_loop_timer_add(ring->loop, QB_LOOP_MED, (uint64_t)watch->pause * RING_MS, ring,
		start_helper, &watch->restart);
	watch->pause = watch->pause * 2 < LAST_MS ? watch->pause * 2 : LAST_MS;
}

static void time_out(void *data)
{
	struct ring *ring = data;
	struct ring_watch *watch = ring->watch;
	long long now = deadline_now();

	watch->timeout = 0;
	if (ring->guests_known && watch->count == 0)
		return;
	if (ring->guests_known && watch->questions[watch->first].until > now) {
		uint64_t left = (uint64_t)(watch->questions[watch->first].until - now);

		qb_loop_timer_add(
			ring->loop, QB_LOOP_MED, left * RING_MS, ring, time_out, &watch->timeout);
		return;
	}
	stop_helper(ring, "libvirt does not answer");
}

static void start_timeout(struct ring *ring, int ms)
{
	struct ring_watch *watch = ring->watch;

	if (!watch->timeout)
		qb_loop_timer_add(ring->loop, QB_LOOP_MED, (uint64_t)ms * RING_MS, ring, time_out,
			&watch->timeout);
}

static void set_guest(struct ring *ring, const struct ring_guest *guest)
{
	struct ring_host *self = ring_self(ring);

	if (self && ring_host_set_guest(&ring->table, self, guest) == 1 && ring->guests_known)
		ring_announce_guest(ring, guest);
}

/* "UUID STATE NAME" */
static void read_guest(struct ring *ring, char *words)
{
	struct ring_guest guest = { 0 };
	char *state = strchr(words, ' '), *name = state ? strchr(state + 1, ' ') : NULL;

	if (!name)
		return;
	*state = *name = '\0';
	if (guest_uuid_parse(words, guest.uuid) < 0 || !guest_name_is_good(name + 1))
		return;
	guest.state = (uint8_t)guest_state_parse(state + 1);
	snprintf(guest.name, sizeof(guest.name), "%s", name + 1);
	set_guest(ring, &guest);
}

/* "UUID STATE", the answer to the oldest question. */
static void read_answer(struct ring *ring, char *words)
{
	struct ring_watch *watch = ring->watch;
	char *state = strchr(words, ' ');
	uint8_t uuid[RING_UUID_SIZE];
	struct question question;

	if (!state)
		return;
	*state = '\0';
	if (guest_uuid_parse(words, uuid) < 0 || watch->count == 0 ||
		memcmp(uuid, watch->questions[watch->first].uuid, sizeof(uuid)) != 0)
		return;
	question = next_question(watch);
	question.answer(question.data, guest_state_parse(state + 1));
}

/* The helper has listed all guests. */
static void become_ready(struct ring *ring)
{
	struct ring_watch *watch = ring->watch;
	struct ring_host *self = ring_self(ring);

	if (watch->failure_logged)
		log_line(LOG_NOTICE, "watches this host's guests again");
	stop_timeout(ring);
	ring->guests_known = true;
	watch->failure_logged = false;
	watch->pause = FIRST_MS;
	if (self)
		ring_host_drop_stale(&ring->table, self);
	ring_announce_all(ring);
}

static void read_line(struct ring *ring, char *line)
{
	if (strncmp(line, "guest ", 6) == 0)
		read_guest(ring, line + 6);
	else if (strncmp(line, "looked ", 7) == 0)
		read_answer(ring, line + 7);
	else if (strcmp(line, "ready") == 0)
		become_ready(ring);
	else if (strncmp(line, "error ", 6) == 0)
		stop_helper(ring, line + 6);
}

static int32_t read_output(int32_t fd, int32_t events, void *data)
{
	struct ring *ring = data;
	struct ring_watch *watch = ring->watch;
	ssize_t part = read(fd, watch->line + watch->used, sizeof(watch->line) - 1 - watch->used);
	char *end;

	(void)events;
	if (part < 0 && (errno == EAGAIN || errno == EINTR))
		return 0;
	if (part > 0)
		watch->used += (size_t)part;
	while (watch->pid > 0 && (end = memchr(watch->line, '\n', watch->used))) {
		char line[sizeof(watch->line)];
		size_t length = (size_t)(end - watch->line);

		memcpy(line, watch->line, length);
		line[length] = '\0';
		watch->used -= length + 1;
		memmove(watch->line, end + 1, watch->used);
		read_line(ring, line);
	}
	if (watch->pid > 0 && (part <= 0 || watch->used == sizeof(watch->line) - 1))
		stop_helper(ring, "the connection to libvirt was closed");
	return 0;
}

static void start_helper(void *data)
{
	struct ring *ring = data;
	struct ring_watch *watch = ring->watch;
	pid_t pid;

	/* This host and its guests get a place in the table when it joins the group. */
	if (!ring_self(ring)) {
		qb_loop_timer_add(ring->loop, QB_LOOP_MED, FIRST_MS * RING_MS, ring, start_helper,
			&watch->restart);
		return;
	}
	ring->counters.watch_starts++;
	pid = ring_job_spawn("watch", &watch->to, &watch->from);
	if (pid < 0) {
		stop_helper(ring, "its helper 'watch' cannot be started");
		return;
	}
	watch->pid = pid;
	dprintf(watch->to, "%s\n", ring->settings->uri);
	ring_host_mark_stale(ring_self(ring));
	qb_loop_poll_add(ring->loop, QB_LOOP_MED, watch->from, POLLIN, ring, read_output);
	start_timeout(ring, READY_MS);
}

int ring_watch_open(struct ring *ring)
{
	ring->watch = calloc(1, sizeof(*ring->watch));
	if (!ring->watch)
		return -ENOMEM;
	ring->watch->pause = FIRST_MS;
	return qb_loop_job_add(ring->loop, QB_LOOP_LOW, ring, start_helper);
}

/* Asks libvirt for the state of a guest. Calls `answer` once, maybe at once. */
static void query_guest(struct ring *ring, const uint8_t *uuid, guest_answer *answer, void *data)
{
	struct ring_watch *watch = ring->watch;
	struct question *question = &watch->questions[(watch->first + watch->count) % QUESTIONS];
	char text[RING_UUID_TEXT];

	if (!ring->guests_known || watch->count == QUESTIONS ||
		dprintf(watch->to, "look %s\n", guest_uuid_format(uuid, text)) < 0) {
		answer(data, GUEST_UNKNOWN);
		return;
	}
	*question = (struct question){ .answer = answer, .data = data };
	memcpy(question->uuid, uuid, RING_UUID_SIZE);
	question->until = deadline_now() + ANSWER_MS;
	watch->count++;
	start_timeout(ring, ANSWER_MS);
}

/* What a host has asked for. */
struct order {
	struct ring *ring;
	uint32_t from, left;
	uint64_t request;
	uint8_t uuid[RING_UUID_SIZE];
	bool on;
};

static void send_result(const struct order *order, enum guest_state state, const char *words)
{
	static struct ring_message message;

	message = (struct ring_message){
		.kind = RING_SWITCHED, .to = order->from, .request = order->request, .state = state
	};
	ring_send_text(message.text, words);
	ring_send(order->ring, &message);
}

static void answer_query(void *data, enum guest_state state)
{
	static struct ring_message message;
	struct order *order = data;

	message.kind = RING_ANSWER;
	message.to = order->from;
	message.request = order->request;
	message.state = (uint8_t)state;
	message.instant = (uint64_t)deadline_now();
	ring_witness_report_lost(order->ring, order->uuid, &message);
	ring_send(order->ring, &message);
	free(order);
}

/* The state that the helper read after the command. */
static enum guest_state state_after(const struct order *order, const char *words)
{
	/* After "start" the answer is the UUID of the running guest. */
	if (order->on)
		return GUEST_ON;
	switch (hosts_view(words)) {
	case HOST_OFF:
		return GUEST_OFF;
	case HOST_ABSENT:
		return GUEST_ABSENT;
	case HOST_ON:
		return GUEST_ON;
	default:
		return GUEST_UNKNOWN;
	}
}

static void report_switch(void *data, int r, const char *words)
{
	struct order *order = data;
	enum guest_state state = r == 0 ? state_after(order, words) : GUEST_UNKNOWN;
	char uuid[RING_UUID_TEXT];
	const char *host = "?";
	const struct ring_host *from = ring_host_find(&order->ring->table, order->from, false);

	if (from)
		host = from->name;
	log_line(state == GUEST_UNKNOWN ? LOG_ERR : LOG_NOTICE,
		"host '%s' asked to switch guest '%s' %s: %s", host,
		ring_table_name(&order->ring->table, order->uuid, uuid), order->on ? "on" : "off",
		state == GUEST_UNKNOWN ? words : guest_state_name(state));
	send_result(order, state, words);
	free(order);
}

/*
 * Switches the guest if its state before is the opposite. One that is being migrated is left alone,
 * for it might go on running on the other host.
 */
static void switch_from(void *data, enum guest_state state)
{
	struct order *order = data;
	char uuid[RING_UUID_TEXT];
	const char *fields[] = { order->on ? "start" : "off", order->ring->settings->uri,
		guest_uuid_format(order->uuid, uuid), "", "", NULL };
	enum guest_state wanted = order->on ? GUEST_OFF : GUEST_ON;

	if (state == wanted) {
		int r = ring_job_start(
			order->ring->loop, "virt", fields, (int)order->left, report_switch, order);

		if (r == 0)
			return;
		send_result(order, GUEST_UNKNOWN, strerror(-r));
	} else {
		send_result(order, state, guest_state_name(state));
	}
	free(order);
}

void ring_owner_receive(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message)
{
	struct order *order;
	uint32_t left = message->left;

	if (message->kind == RING_SWITCH)
		left = ring_message_valid_for(message, (uint64_t)deadline_now());
	if (left == 0) {
		ring->counters.expired_messages++;
		return;
	}
	order = malloc(sizeof(*order));
	if (!order)
		return;
	*order = (struct order){ .ring = ring,
		.from = from->id,
		.left = left < 600000 ? left : 600000,
		.request = message->request,
		.on = message->on };
	memcpy(order->uuid, message->uuid, RING_UUID_SIZE);
	query_guest(
		ring, order->uuid, message->kind == RING_QUERY ? answer_query : switch_from, order);
}

void ring_owner_refuse(struct ring *ring, const struct ring_host *from,
	const struct ring_message *message, uint32_t starter)
{
	struct order order = { .ring = ring, .from = from->id, .request = message->request };
	const struct ring_host *host = ring_host_find(&ring->table, starter, false);
	char words[RING_TEXT_MAX];

	snprintf(words, sizeof(words), "host '%.100s' starts it already", host ? host->name : "?");
	send_result(&order, GUEST_UNKNOWN, words);
}
