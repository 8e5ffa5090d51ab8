// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_window: a window (window.h) lets DRBD be primary on two hosts while a guest migrates between
 * them. The host that the guest leaves asks the other one to open its end and to close it. The
 * other one does so by the helper window, and closes by itself a window whose time is over.
 */
#include <errno.h>
#include <qb/qbloop.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/deadline.h"
#include "base/log.h"
#include "drbd/window.h"
#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_job.h"
#include "ring_message.h"
#include "ring_send.h"
#include "ring_table.h"
#include "ring_window.h"

#define HELPER     "window"
#define SWEEP_MS   60000 /* for the helper to close expired windows */
#define LATER_MS   1000  /* after the end of a window's time */
#define LONGEST_MS (24 * 3600 * 1000L)

/* A question to another host that is not answered yet. */
struct ring_window {
	struct ring *ring;
	struct ring_window *next;
	uint64_t id;
	uint32_t host;
	char name[RING_NAME_MAX]; /* of that host */
	qb_loop_timer_handle timer;
	ring_window_ended *ended;
	void *data;
};

/* What a host, maybe this one, wants done here. */
struct order {
	struct ring *ring;
	uint32_t from;
	uint64_t request;
	uint32_t span;
	bool open;
	char instance[128];
};

static void close_expired_after(struct ring *ring, long ms);

static void finish(struct ring_window *window, int error, const char *words)
{
	struct ring_window **place = &window->ring->windows;

	while (*place != window)
		place = &(*place)->next;
	*place = window->next;
	qb_loop_timer_del(window->ring->loop, window->timer);
	if (window->ended)
		window->ended(window->data, error, words);
	free(window);
}

static void time_out(void *data)
{
	struct ring_window *window = data;
	char words[RING_NAME_MAX + 64];

	window->timer = 0;
	snprintf(words, sizeof(words), "ringd on host '%s' did not answer in time", window->name);
	finish(window, ETIMEDOUT, words);
}

/* "open MS HOST LINE" or "close 0 HOST LINE" */
static int read_question(const char *question, struct ring_message *ret, char host[RING_NAME_MAX])
{
	struct window window;
	char verb[8];
	unsigned span;
	int at = 0;

	if (sscanf(question, "%7s %u %127s %n", verb, &span, host, &at) != 3 || !at ||
		(strcmp(verb, "open") != 0 && strcmp(verb, "close") != 0) ||
		window_parse(&window, question + at) < 0)
		return -EPROTO;
	*ret = (struct ring_message){ .kind = RING_WINDOW,
		.on = strcmp(verb, "open") == 0,
		.span = span < LONGEST_MS ? span : LONGEST_MS };
	snprintf(ret->window, sizeof(ret->window), "%s", question + at);
	return 0;
}

void ring_window_send(struct ring *ring, const struct ring_host *host, struct ring_message *message,
	long ms, ring_window_ended *ended, void *data)
{
	struct ring_window *window = calloc(1, sizeof(*window));

	if (!window) {
		ended(data, ENOMEM, strerror(ENOMEM));
		return;
	}
	*window = (struct ring_window){ .ring = ring,
		.next = ring->windows,
		.id = ++ring->request_id,
		.host = host->id,
		.ended = ended,
		.data = data };
	snprintf(window->name, sizeof(window->name), "%s", host->name);
	ring->windows = window;
	message->to = host->id;
	message->request = window->id;
	message->left = (uint32_t)ms;
	ring_send(ring, message);
	qb_loop_timer_add(
		ring->loop, QB_LOOP_MED, (uint64_t)ms * RING_MS, window, time_out, &window->timer);
}

void ring_window_ask(
	struct ring *ring, const char *question, long ms, ring_window_ended *ended, void *data)
{
	static struct ring_message message;
	const struct ring_host *host;
	char name[RING_NAME_MAX], words[RING_NAME_MAX + 64];

	if (read_question(question, &message, name) < 0) {
		ended(data, EPROTO, "the request is malformed");
		return;
	}
	host = ring->joined ? ring_member(ring, name) : NULL;
	snprintf(words, sizeof(words), "ringd does not run on host '%s', or not in this cluster",
		name);
	if (!host || (message.on && !ring->quorate)) {
		ended(data, host ? EPERM : ENOTCONN,
			host            ? "this partition has no quorum"
			: !ring->joined ? "corosync does not run"
					: words);
		return;
	}
	ring_window_send(ring, host, &message, ms, ended, data);
	if (message.on) /* to close the window's end on this host, too, if nobody else does */
		close_expired_after(ring, (long)message.span + LATER_MS);
}

void ring_window_abandon(struct ring *ring, const void *data)
{
	for (struct ring_window *window = ring->windows; window; window = window->next)
		if (window->data == data)
			window->ended = NULL;
}

void ring_windows_check_hosts(struct ring *ring)
{
	struct ring_window *window = ring->windows, *next;

	for (; window; window = next) {
		char words[RING_NAME_MAX + 32];

		next = window->next;
		if (ring_member(ring, window->name))
			continue;
		snprintf(words, sizeof(words), "host '%s' left the cluster", window->name);
		finish(window, ENOTCONN, words);
	}
}

void ring_window_answer(struct ring *ring, uint32_t to, uint64_t request, int r, const char *words)
{
	static struct ring_message answer;

	answer = (struct ring_message){ .kind = RING_WINDOW_DONE,
		.to = to,
		.request = request,
		.error = (uint8_t)(r <= -256 ? EIO
				   : r < 0   ? -r
					     : 0) };
	ring_send_text(answer.text, words);
	ring_send(ring, &answer);
}

static void report_order(void *data, int r, const char *words)
{
	struct order *order = data;

	if (r < 0)
		log_line(LOG_WARNING, "cannot %s the dual-primary phase of '%s': %s",
			order->open ? "begin" : "end", order->instance, words);
	else
		log_line(LOG_NOTICE, "%s the dual-primary phase of '%s'",
			order->open ? "began" : "ended", order->instance);
	ring_window_answer(order->ring, order->from, order->request, r, words);
	if (order->open || r < 0)
		close_expired_after(order->ring, (order->open ? (long)order->span : 0) + LATER_MS);
	free(order);
}

/* Opens or closes this host's end of a window. */
static void handle_order(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message)
{
	struct order *order = calloc(1, sizeof(*order));
	char left[24], span[24];
	const char *fields[] = { message->on ? "open" : "close", message->window, left, span,
		from->name, NULL };
	struct window window;
	int r = -ENOMEM;

	if (!order)
		return;
	window_parse(&window, message->window);
	*order = (struct order){ .ring = ring,
		.from = from->id,
		.request = message->request,
		.span = message->span,
		.open = message->on };
	snprintf(order->instance, sizeof(order->instance), "%s", window.instance);
	snprintf(left, sizeof(left), "%u", message->left);
	snprintf(span, sizeof(span), "%u", message->span);
	if (message->on && !ring->quorate)
		r = -EPERM;
	else
		r = ring_job_start(
			ring->loop, HELPER, fields, (int)message->left, report_order, order);
	if (r < 0)
		report_order(order, r, r == -EPERM ? "this partition has no quorum" : strerror(-r));
}

void ring_window_receive(
	struct ring *ring, const struct ring_host *from, const struct ring_message *message)
{
	struct ring_window *window = ring->windows;

	if (message->kind == RING_WINDOW) {
		if (message->left > 0 && message->left <= LONGEST_MS)
			handle_order(ring, from, message);
		return;
	}
	while (window && (window->id != message->request || window->host != from->id))
		window = window->next;
	if (window)
		finish(window, message->error, message->text);
}

static void close_expired(void *data)
{
	struct ring *ring = data;

	ring->sweep = 0;
	ring_window_close_expired(ring);
}

/* An earlier time that was set before stays: what is open then is closed later. */
static void close_expired_after(struct ring *ring, long ms)
{
	long long at = deadline_now() + ms;

	if (ring->sweep && ring->sweep_at <= at)
		return;
	qb_loop_timer_del(ring->loop, ring->sweep);
	ring->sweep = 0;
	ring->sweep_at = at;
	qb_loop_timer_add(
		ring->loop, QB_LOOP_LOW, (uint64_t)ms * RING_MS, ring, close_expired, &ring->sweep);
}

/* Once for each problem: the helper looks every few seconds. */
static void log_unclosed(const char *problem)
{
	static char last[REASON_MAX];

	if (*problem && strncmp(problem, last, sizeof(last) - 1) != 0)
		log_line(LOG_WARNING, "cannot end a leftover dual-primary phase: %s", problem);
	snprintf(last, sizeof(last), "%s", problem);
}

/*
 * The helper's answer is "MS" until the next window expires, or 0 if none is open; after a tab
 * follows what could not be closed.
 */
static void report_closed(void *data, int r, const char *words)
{
	const char *problem = r < 0 ? words : strchr(words, '\t');
	struct ring *ring = data;
	long ms = r < 0 ? SWEEP_MS : atol(words); /* a helper that hung may work the next time */

	log_unclosed(problem ? problem + (r == 0) : "");
	if (ms > 0)
		close_expired_after(ring, ms + LATER_MS);
}

void ring_window_close_expired(struct ring *ring)
{
	const char *const fields[] = { "settle", NULL };
	int r = ring_job_start(ring->loop, HELPER, fields, SWEEP_MS, report_closed, ring);

	if (r == 0)
		return;
	log_line(LOG_WARNING, "cannot look for leftover dual-primary phases: %s", strerror(-r));
	close_expired_after(ring, SWEEP_MS + LATER_MS);
}
