// SPDX-License-Identifier: GPL-2.0-or-later
/* replica_request: the verb "replica" of ring_ask.h. */
#include "replica_request.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "ring_ask.h"

#define REQUEST_MS 8000

enum replica_reply replica_request(enum replica_request request, const char *peer,
	const char *resource, const struct deadline *deadline)
{
	char question[3 * RING_NAME_MAX], why[256] = "";
	auto_free char *text = NULL;
	long reply;

	if (!*peer)
		return REPLY_NO_SERVICE;
	snprintf(question, sizeof(question), "%d %s %s", request, peer, resource);
	text = ring_ask(
		"replica", question, deadline_within(deadline, REQUEST_MS), why, sizeof(why));
	if (!text)
		return errno == ENOENT || errno == ECONNREFUSED ||
				       strcmp(why, RING_UNKNOWN_VERB) == 0
			       ? REPLY_NO_SERVICE
			       : REPLY_SILENT;
	text[strcspn(text, "\n")] = '\0';
	return value_integer(text, &reply) == 0 && reply >= 0 && reply < REPLY_KINDS
		       ? (enum replica_reply)reply
		       : REPLY_SILENT;
}
