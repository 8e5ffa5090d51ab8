/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Asks the ringd of this host, by the socket RING_SOCKET. The request is one line, "VERB MS
 * ARGUMENT", where MS is how long the client waits. The answer is "ok TEXT" or "error ERRNO
 * REASON"; it ends with the connection. Verbs:
 * - status, off, on, reboot, with a guest: the text is "STATE EVIDENCE";
 * - list: lines of NAME, UUID, STATE and HOST, with tabs between them;
 * - show and json: the state of this ringd;
 * - forget, with the name of a lost host;
 * - replica, with "REQUEST HOST RESOURCE": the text is the reply (replica_request.h);
 * - window, with "open MS HOST LINE" or "close 0 HOST LINE": that host opens its end of a window
 * for MS, or closes it. LINE describes the window (window.h).
 */
#ifndef RELEVO_RING_ASK_H
#define RELEVO_RING_ASK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/deadline.h"

#define RING_SOCKET "/run/relevo/ringd.sock"

/* The reason that every release gives for a verb of a later one. */
#define RING_UNKNOWN_VERB "unknown operation"

/*
 * Asks, and returns the answer without "ok " as memory that the caller frees. NULL with errno and
 * the reason in `why`: what ringd said, ENOENT or ECONNREFUSED if it does not run, or ETIMEDOUT.
 */
char *ring_ask(const char *verb, const char *argument, const struct deadline *deadline, char *why,
	size_t size);

/* A guest of the ring: its UUID, its name, and its state on one host. Pure. */

#define RING_UUID_SIZE 16
#define RING_UUID_TEXT 37
#define RING_NAME_MAX  128 /* bytes of a guest's or host's name with its end */

/* Zero means that the state is not known. */
enum guest_state {
	GUEST_UNKNOWN,
	GUEST_ABSENT, /* not known on this host */
	GUEST_OFF,    /* defined, but not running */
	GUEST_MOVING, /* migrating to this host or away from it */
	GUEST_ON,
	GUEST_STATES,
};

struct ring_guest {
	uint8_t uuid[RING_UUID_SIZE];
	char name[RING_NAME_MAX];
	uint8_t state; /* enum guest_state */
	bool stale;    /* not announced yet since the host began to announce all */
};

/* "unknown", "absent", "off", "moving" or "on". */
const char *guest_state_name(int state);

/* The state with this name; GUEST_UNKNOWN for any other text. */
enum guest_state guest_state_parse(const char *name);

/* Reads a UUID with its four hyphens. 0 or -EINVAL. */
int guest_uuid_parse(const char *text, uint8_t uuid[RING_UUID_SIZE]);

/* Writes a UUID in lower case, and returns `text`. */
char *guest_uuid_format(const uint8_t uuid[RING_UUID_SIZE], char text[RING_UUID_TEXT]);

/* True for a name without control characters that is neither empty nor too long. */
bool guest_name_is_good(const char *name);

#endif
