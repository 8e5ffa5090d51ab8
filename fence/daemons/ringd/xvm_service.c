// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xvm_service: serves a client of fence_xvm that has the key. Checks by the groups whether it may
 * fence the guest, then turns its operation into a request to the ring, with a receipt.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "base/deadline.h"
#include "base/log.h"
#include "fencing/fencing.h"
#include "net/prefix.h"
#include "ring.h"
#include "ring/ring_ask.h"
#include "ring_output.h"
#include "ring_request.h"
#include "ring_table.h"
#include "ring_witness.h"
#include "xvm.h"
#include "xvm_service.h"

#define WORD_MAX 128
#define BLANKS   " \t"

/* Reads the next word before `end` and sets `text` behind it; false if there is none. */
static bool next_word(const char **text, const char *end, char word[WORD_MAX])
{
	size_t length;

	*text += strspn(*text, BLANKS);
	if (*text >= end)
		return false;
	length = strcspn(*text, BLANKS);
	if (length > (size_t)(end - *text))
		length = (size_t)(end - *text);
	snprintf(word, WORD_MAX, "%.*s", (int)(length < WORD_MAX ? length : WORD_MAX - 1), *text);
	*text += length;
	return true;
}

/* The ':' between addresses and guests has blanks around it, unlike those in an IPv6 address. */
static const char *find_colon(const char *text, const char *end)
{
	for (const char *at = text; at < end; at++)
		if (*at == ':' && (at == text || strchr(BLANKS, at[-1])) &&
			(at + 1 == end || strchr(BLANKS, at[1])))
			return at;
	return NULL;
}

static bool matches_address(const char *word, const struct prefix *from)
{
	struct prefix prefix;

	if (prefix_parse(word, &prefix) < 0)
		return false;
	return prefix.length == PREFIX_NO_LENGTH ? prefix_same_address(&prefix, from)
						 : prefix_contains(&prefix, from);
}

static const char *check_group(const char *text, const char *end)
{
	const char *colon = find_colon(text, end);
	char word[WORD_MAX];
	struct prefix prefix;
	int addresses = 0, guests = 0;

	if (!colon)
		return "a group without ' : ' between its addresses and its guests";
	for (; next_word(&text, colon, word); addresses++)
		if (prefix_parse(word, &prefix) < 0)
			return "a group with an invalid address";
	for (text = colon + 1; next_word(&text, end, word);)
		guests++;
	return addresses && guests ? NULL : "a group without an address or without a guest";
}

static const char *group_end(const char *text)
{
	return text + strcspn(text, ";");
}

const char *xvm_groups_check(const char *groups)
{
	const char *problem = NULL;

	for (const char *text = groups, *end; !problem && *text; text = *end ? end + 1 : end) {
		end = group_end(text);
		problem = check_group(text, end);
	}
	return problem;
}

static bool group_allows(const char *text, const char *end, const struct prefix *from,
	const char *name, const char *uuid)
{
	const char *colon = find_colon(text, end);
	bool known = false;
	char word[WORD_MAX];

	while (colon && !known && next_word(&text, colon, word))
		known = matches_address(word, from);
	for (text = colon ? colon + 1 : end; known && next_word(&text, end, word);)
		if (strcmp(word, "*") == 0 || strcmp(word, name) == 0 ||
			strcasecmp(word, uuid) == 0)
			return true;
	return false;
}

bool xvm_groups_allow(
	const char *groups, const struct prefix *from, const char *name, const char *uuid)
{
	if (!groups)
		return true;
	for (const char *text = groups, *end; *text; text = *end ? end + 1 : end) {
		end = group_end(text);
		if (group_allows(text, end, from, name, uuid))
			return true;
	}
	return false;
}

struct xvm_service {
	struct xvm_service *next;
	struct ring *ring;
	struct xvm_request request;
	struct prefix from;
	char guest[RING_NAME_MAX];
	long long began; /* instant */
	time_t begun;    /* the same by the clock */
	xvm_service_answer *answer;
	void *data;
};

static void reply(struct xvm_service *service, enum xvm_result result)
{
	uint8_t byte = (uint8_t)result;

	if (service->answer)
		service->answer(service->data, &byte, 1);
}

static const char *action_name(enum xvm_op op)
{
	return op == XVM_OFF ? "off" : op == XVM_ON ? "on" : op == XVM_REBOOT ? "reboot" : "status";
}

static void write_receipt(
	const struct xvm_service *service, bool done, enum ring_verdict state, const char *words)
{
	char line[RECEIPT_MAX], address[PREFIX_TEXT_MAX];
	struct receipt receipt = {
		.program = "ringd",
		.action = action_name(service->request.op),
		.device = "the ring",
		.plug = service->guest,
		.host = service->ring->name,
		.caller = prefix_format(&service->from, address),
		.done = done,
		.state = state == RING_IS_OFF  ? "off"
			 : state == RING_IS_ON ? "on"
					       : "unknown",
		.evidence = words,
		.begun = service->begun,
		.took = (long)(deadline_now() - service->began),
	};

	receipt_format(&receipt, line);
	log_line(done ? LOG_NOTICE : LOG_ERR, "%s", line);
}

static void end_service(struct xvm_service *service)
{
	struct xvm_service **place = &service->ring->xvm_services;

	while (*place != service)
		place = &(*place)->next;
	*place = service->next;
	free(service);
}

static void report_outcome(void *data, int r, enum ring_verdict state, const char *words)
{
	struct xvm_service *service = data;
	enum xvm_result result = r == 0 ? XVM_SUCCESS : XVM_FAILED;

	if (service->request.op == XVM_STATUS) {
		if (r == 0 && state == RING_IS_OFF)
			result = XVM_IS_OFF;
		if (r < 0)
			log_line(LOG_WARNING, "cannot tell the state of guest '%s': %s",
				service->guest, words);
	} else {
		write_receipt(service, r == 0, state, words);
	}
	reply(service, result);
	end_service(service);
}

static bool is_allowed(
	const struct ring *ring, const struct prefix *from, const char *name, const uint8_t *uuid)
{
	char text[RING_UUID_TEXT];

	return xvm_groups_allow(ring->settings->groups, from, name, guest_uuid_format(uuid, text));
}

/* Checks the groups by the name of the guest, even if the client gave its UUID. */
static bool may_fence(struct xvm_service *service)
{
	struct ring *ring = service->ring;
	uint8_t uuid[RING_UUID_SIZE];
	char text[RING_UUID_TEXT], address[PREFIX_TEXT_MAX];

	snprintf(service->guest, sizeof(service->guest), "%s", service->request.guest);
	if (ring_table_resolve(&ring->table, service->request.guest, uuid) < 0)
		return !ring->settings->groups;
	snprintf(service->guest, sizeof(service->guest), "%s",
		ring_table_name(&ring->table, uuid, text));
	if (is_allowed(ring, &service->from, service->guest, uuid))
		return true;
	log_line(LOG_WARNING, "refuses %s of guest '%s' to %s: no group allows it",
		action_name(service->request.op), service->guest,
		prefix_format(&service->from, address));
	return false;
}

struct listing {
	const struct xvm_service *service;
	struct ring_output output;
};

static void add_guest(const struct ring_host *host, const struct ring_guest *guest, void *data)
{
	struct listing *listing = data;
	const struct xvm_service *service = listing->service;
	uint8_t record[XVM_RECORD_SIZE];
	char uuid[RING_UUID_TEXT];

	(void)host;
	if (!is_allowed(service->ring, &service->from, guest->name, guest->uuid))
		return;
	xvm_record(record, guest->name, guest_uuid_format(guest->uuid, uuid),
		guest->state == GUEST_ON || guest->state == GUEST_MOVING);
	ring_output_add(&listing->output, record, sizeof(record));
}

static void list_guests(struct xvm_service *service)
{
	static const uint8_t follows = XVM_LIST_FOLLOWS, success = XVM_SUCCESS;
	struct listing listing = { service, { 0 } };
	uint8_t last[XVM_RECORD_SIZE];

	ring_output_add(&listing.output, &follows, 1);
	ring_table_list(&service->ring->table, add_guest, &listing);
	xvm_record(last, NULL, NULL, false);
	ring_output_add(&listing.output, last, sizeof(last));
	ring_output_add(&listing.output, &success, 1);
	service->answer(service->data, listing.output.bytes, listing.output.size);
	ring_output_free(&listing.output);
}

static void perform(struct xvm_service *service)
{
	static const enum ring_op ops[] = { [XVM_OFF] = RING_OFF,
		[XVM_REBOOT] = RING_REBOOT,
		[XVM_ON] = RING_ON,
		[XVM_STATUS] = RING_STATUS };
	struct ring *ring = service->ring;

	switch (service->request.op) {
	case XVM_OFF:
	case XVM_REBOOT:
	case XVM_ON:
	case XVM_STATUS:
		if (may_fence(service)) {
			ring_request_begin(ring, ops[service->request.op], service->request.guest,
				ring->settings->timeout, report_outcome, service);
			return;
		}
		ring->counters.denied++;
		reply(service, XVM_DENIED);
		break;
	case XVM_LIST:
		list_guests(service);
		break;
	case XVM_MONITOR:
		reply(service, ring->quorate && ring->guests_known ? XVM_SUCCESS : XVM_FAILED);
		break;
	default: /* the operation "null" fails, as it does with fence_virtd */
		reply(service, XVM_FAILED);
	}
	end_service(service);
}

void xvm_service_begin(struct ring *ring, const struct xvm_request *request,
	const struct prefix *from, xvm_service_answer *answer, void *data)
{
	struct xvm_service *service = calloc(1, sizeof(*service));
	static const uint8_t failed = XVM_FAILED;

	if (!service) {
		answer(data, &failed, 1);
		return;
	}
	*service = (struct xvm_service){ .next = ring->xvm_services,
		.ring = ring,
		.request = *request,
		.from = *from,
		.began = deadline_now(),
		.begun = (time_t)ring_clock(),
		.answer = answer,
		.data = data };
	ring->xvm_services = service;
	perform(service);
}

void xvm_service_abandon(struct ring *ring, void *data)
{
	for (struct xvm_service *service = ring->xvm_services; service; service = service->next)
		if (service->data == data)
			service->answer = NULL;
}
