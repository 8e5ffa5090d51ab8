/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A message goes from one ringd to all others, over corosync's closed process group
 * (cpg_overview(3)).
 */
#ifndef RELEVO_RING_MESSAGE_H
#define RELEVO_RING_MESSAGE_H

#include <stddef.h>
#include <stdint.h>

#include "drbd/window.h"
#include "ring/ring_ask.h"

#define RING_MESSAGE_MAX  8192
#define RING_HOSTS        64 /* twice as many as Pacemaker supports */
#define RING_TEXT_MAX     200
#define RING_FINGERPRINT  32
#define RING_GUESTS_BYTES (RING_MESSAGE_MAX - 64) /* of the records in one message */

enum ring_kind {
	RING_HELLO = 1,   /* text: the sender's name; request: its features; its guests follow */
	RING_GUESTS,      /* records: guests and their states on the sender */
	RING_SYNCED,      /* the sender has announced all its guests since HELLO */
	RING_CLAIM,       /* fingerprint, or signature: the sender serves this of fence_xvm */
	RING_QUERY,       /* uuid, request: which state has this guest on your host? */
	RING_ANSWER,      /* to, request, state, instant; lost: hosts that have left */
	RING_SWITCH,      /* to, request, uuid, on, instant: start the guest, or end it */
	RING_SWITCHED,    /* to, request, state: after that; text: evidence or reason */
	RING_FORGET,      /* text: the name of a lost host that will not come back */
	RING_WINDOW,      /* to, request, on, span, window: open your end of it, or close it */
	RING_WINDOW_DONE, /* to, request, error; text: the reason, or the reply to RING_REPLICA */
	RING_REPLICA,     /* to, request; state: enum replica_request; text: the DRBD resource */
	RING_KINDS,
};

/* A feature: the sender answers RING_REPLICA, and its host keeps the rules of replica_trust.h. */
#define RING_SERVES_REPLICAS 1

/* A lost host, and the state of the guest in question that it announced last. */
struct ring_lost {
	uint32_t id;
	uint8_t state;
	uint8_t clean;  /* 1: it left the group in order, then its node went down */
	uint64_t lived; /* ring_host_lived() */
	char name[RING_NAME_MAX];
};

struct ring_message {
	uint8_t kind;
	uint64_t life;     /* of the sending ringd: random, another one after each start */
	uint64_t sequence; /* grows with each message of a life */
	uint32_t left;     /* ms that the sender waits for the answer */
	uint32_t span;     /* ms that a window may stay open */
	uint32_t to;       /* node ID, 0: all */
	uint64_t request;  /* its number, from the host that asks */
	uint8_t uuid[RING_UUID_SIZE];
	uint8_t state, on, error; /* an errno */
	uint64_t instant; /* of an answer, by the clock of its sender; an order repeats it */
	char text[RING_TEXT_MAX], window[WINDOW_TEXT_MAX];
	uint8_t fingerprint[RING_FINGERPRINT];
	struct ring_lost lost[RING_HOSTS];
	const uint8_t *records; /* of guests; they point into the bytes that were read */
	size_t lost_count, records_size;
};

/* Reads a message; `ret` points into `bytes`. 0; -EPROTO: another version; -EBADMSG: malformed. */
int ring_message_read(struct ring_message *ret, const uint8_t *bytes, size_t size);

/* Writes a message. Its size, or -EMSGSIZE. */
int ring_message_write(struct ring_message *message, uint8_t bytes[RING_MESSAGE_MAX]);

/* ms from `now` on for which the sender of a RING_SWITCH still waits; 0: it is too late. */
uint32_t ring_message_valid_for(const struct ring_message *message, uint64_t now);

/* Reads the next guest of `records`: 1, or 0 after the last one. */
int ring_records_next(struct ring_message *message, struct ring_guest *ret);

/* Adds a guest behind the `used` bytes of records. The bytes used then, or -EMSGSIZE: no room. */
int ring_records_add(
	uint8_t records[RING_GUESTS_BYTES], size_t used, const struct ring_guest *guest);

#endif
