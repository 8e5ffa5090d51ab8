/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Authorizes and executes the request of a fence_xvm client that has the key. */
#ifndef RELEVO_XVM_SERVICE_H
#define RELEVO_XVM_SERVICE_H

#include <stdbool.h>
#include <stddef.h>

#include "net/prefix.h"
#include "ring.h"
#include "xvm.h"

/*
 * Groups say which address may fence which guests, so that a cluster of guests cannot fence those
 * of another one. Text: "ADDRESS ... : GUEST ...", several with ';' between; an address may be a
 * network (192.0.2.0/28), a guest a name, a UUID or '*'. Pure.
 */

/* What is wrong with the text, as a constant; NULL: nothing. */
const char *xvm_groups_check(const char *groups);

/*
 * True if a group allows the address `from` to fence the guest with this name and UUID. Without
 * groups (NULL) everybody who has the key may fence every guest.
 */
bool xvm_groups_allow(
	const char *groups, const struct prefix *from, const char *name, const char *uuid);

/* The service does what a client wants that has the key. */

/* Gets the answer as the bytes that the client is to be sent. */
typedef void xvm_service_answer(void *data, const void *bytes, size_t size);

/* Serves a request. Calls `answer` once, maybe at once. */
void xvm_service_begin(struct ring *ring, const struct xvm_request *request,
	const struct prefix *from, xvm_service_answer *answer, void *data);

/* The client has gone: its request goes on, but `answer` is not called. */
void xvm_service_abandon(struct ring *ring, void *data);

#endif
