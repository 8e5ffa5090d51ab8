/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The wire format of fence_xvm and fence_virt. */
#ifndef RELEVO_XVM_H
#define RELEVO_XVM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "net/prefix.h"

#define XVM_REQUEST_SIZE   176
#define XVM_CHALLENGE_SIZE 64
#define XVM_SIGNATURE_SIZE 32
#define XVM_RECORD_SIZE    130 /* of a guest in a list */
#define XVM_KEY_MAX        4096
#define XVM_GUEST_MAX      64

enum xvm_op {
	XVM_NULL,
	XVM_OFF,
	XVM_REBOOT,
	XVM_ON,
	XVM_STATUS,
	XVM_MONITOR,
	XVM_LIST,
};

enum xvm_result {
	XVM_SUCCESS = 0,
	XVM_FAILED = 1,
	XVM_IS_OFF = 2,
	XVM_DENIED = 3,
	XVM_LIST_FOLLOWS = 253,
};

struct xvm_key {
	uint8_t bytes[XVM_KEY_MAX];
	size_t size;
};

struct xvm_request {
	enum xvm_op op;
	bool by_uuid;
	char guest[XVM_GUEST_MAX]; /* name or UUID; "" if the operation needs none */
	struct prefix reply;       /* where the client listens; family 0: it did not say */
	uint16_t port;
	uint32_t sequence;                     /* the same in each repetition of a request */
	uint8_t signature[XVM_SIGNATURE_SIZE]; /* another one in each */
};

/*
 * Reads a request. 0; -EBADMSG: malformed; -EPROTONOSUPPORT: not signed, or not by SHA-256. Does
 * not check the signature.
 */
int xvm_parse(const uint8_t *bytes, size_t size, struct xvm_request *ret);

/*
 * True if the request was signed with this key. False also for one that somebody without the key
 * has made of the response to a challenge: SHA-256 of a text can be continued to that of a longer
 * one, if the key's length leaves a remainder of 16 to 55 by 64.
 */
bool xvm_signed(const uint8_t bytes[XVM_REQUEST_SIZE], const struct xvm_key *key);

/* Computes the response to a challenge, for which one needs the key. */
void xvm_respond(const uint8_t challenge[XVM_CHALLENGE_SIZE], const struct xvm_key *key,
	uint8_t response[XVM_CHALLENGE_SIZE]);

/*
 * Marks a challenge, of random bytes, as ringd's. No ringd responds to a marked one: it comes from
 * somebody who wants to have his own answered.
 */
void xvm_mark(uint8_t challenge[XVM_CHALLENGE_SIZE]);
bool xvm_is_marked(const uint8_t challenge[XVM_CHALLENGE_SIZE]);

/* True if both are the same. Takes the same time for all that differ. */
bool xvm_same(const uint8_t *left, const uint8_t *right, size_t size);

/* Writes a guest of the list, by its UUID if the name is too long. `name` NULL ends the list. */
void xvm_record(uint8_t record[XVM_RECORD_SIZE], const char *name, const char *uuid, bool on);

/*
 * The memory has the signatures of requests, so that each is taken once: the stock clients sign
 * anew whatever they send again. It has room for 131,072, then the oldest are forgotten, and lasts
 * until the host is booted.
 */

struct xvm_memory;

/* Opens the file, or makes it. Without one it remembers until this process ends. NULL: ENOMEM. */
struct xvm_memory *xvm_memory_open(const char *path);

/* True if this signature is new. From now on it is not. */
bool xvm_memory_add(struct xvm_memory *memory, const uint8_t signature[XVM_SIGNATURE_SIZE]);

#endif
