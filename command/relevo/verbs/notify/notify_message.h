/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A message says what has happened, what is at risk, and which commands help. */
#ifndef RELEVO_NOTIFY_MESSAGE_H
#define RELEVO_NOTIFY_MESSAGE_H

#include <stdbool.h>

#include "cluster/cluster_query.h"
#include "verbs/notify/notify_event.h"

#define MESSAGE_SUBJECT_MAX 300 /* bytes */

/* The strings are in the arena. They are UTF-8 without control characters, except the text's
 * newlines. */
struct message {
	enum event event;
	long long time;
	bool is_outage; /* a service is down, or may be */
	const char *cluster, *node;
	const char *subject, *text;
};

/* `query` is NULL if Pacemaker does not answer. */
struct message message_compose(enum event event, const struct cluster_query *query,
	const struct notice *last, const char *self, long long now);

/* Replaces each such character. The replacement must not be empty. */
const char *text_replace(const char *text, char character, const char *replacement);

#endif
