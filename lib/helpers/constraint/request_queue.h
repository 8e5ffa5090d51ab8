/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Shared reads of the CIB for the helper `constraint`. When a host is lost, DRBD starts one handler
 * for each resource, and each starts a helper. One of these helpers, the leader, answers all
 * requests that are waiting; the others send theirs through a socket in STATE_DIR.
 *
 * Two properties make a shared answer as good as a helper's own:
 * - A batch is closed before its leader reads the CIB, so no answer is older than its request.
 * - One batch runs at a time. If a handler gives up while its request is carried out, the change is
 *   complete before any later request from this host is looked at.
 *
 * If the leader dies, the others send their requests again. Every request can be repeated.
 */
#ifndef RELEVO_REQUEST_QUEUE_H
#define RELEVO_REQUEST_QUEUE_H

#include <stdbool.h>

#include "base/deadline.h"

#define QUEUE_BATCH_MAX 256   /* requests; any others form the next batch */
#define QUEUE_TEXT_MAX  16384 /* bytes of a request or an answer, with its terminator */

/* The requests that a leader has to answer. The first one is its own, and has no socket. */
struct queue_batch {
	int count;
	int lock; /* keeps the next batch waiting, or -1 */
	int sockets[QUEUE_BATCH_MAX];
	char *texts[QUEUE_BATCH_MAX];
};

enum queue_role { QUEUE_ANSWERED, QUEUE_LEADER };

/* A batch of this request alone, which waits for no other. */
void queue_skip(char *request, struct queue_batch *ret);

/*
 * Waits until another helper has answered `request`, or this one is the leader of `ret_batch`. An
 * enum queue_role, or -ETIMEDOUT. A user who cannot write to STATE_DIR leads a batch of one.
 */
int queue_enter(char *request, const struct deadline *deadline, struct queue_batch *ret_batch,
	char ret_answer[QUEUE_TEXT_MAX]);

/* Lets the next batch begin. The leader must not read or change the CIB afterwards. */
void queue_release(struct queue_batch *batch);

/* Sends the answer to a request other than the first. */
void queue_answer(const struct queue_batch *batch, int number, const char *answer);

#endif
