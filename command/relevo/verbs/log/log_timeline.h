/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Makes one story of the records of all hosts. Its events are in the arena. */
#ifndef RELEVO_LOG_TIMELINE_H
#define RELEVO_LOG_TIMELINE_H

#include <libxml/tree.h>

#include "verbs/log/log_record.h"

struct log_event {
	long long ms;
	const char *kind;    /* a word for programs, such as "failover" */
	const char *subject; /* a resource, a DRBD resource or a user; "" if it is about the node */
	const char *node;
	const char *text;   /* for people; it follows the subject, or else the node */
	long long duration; /* ms; -1 if it has none */
	struct log_event *next;
};

/*
 * Sorts the records, and returns the first event, or NULL. The CIB tells which resources are only
 * the cluster's own means; it may be NULL.
 */
struct log_event *log_timeline_build(struct log_record records[], int count, const xmlNode *cib);

#endif
