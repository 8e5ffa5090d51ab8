/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A backend report says which servers of a load balancer are up, as seen from one node. The agent
 * balancer publishes it in a private node attribute, and relevo status reads it. Pure.
 *
 * Version 1 is "1 UP DOWN RESTING UNCHECKED", followed by as many servers as fit: first
 * " -BACKEND/SERVER" for those that are down, then " +BACKEND/SERVER" for the others.
 */
#ifndef RELEVO_BACKEND_REPORT_H
#define RELEVO_BACKEND_REPORT_H

#include <stdbool.h>
#include <stddef.h>

#define BACKEND_REPORT_ATTRIBUTE "relevo-backends-" /* followed by the id of the primitive */
#define BACKEND_LIST_MAX         4096
#define BACKEND_REPORT_MAX       (2 * BACKEND_LIST_MAX + 64)
#define BACKEND_NAME_MAX         130

enum backend_state {
	BACKEND_UP,
	BACKEND_DOWN,
	BACKEND_RESTING,   /* in maintenance or drain mode */
	BACKEND_UNCHECKED, /* it has no health check, or the first one has not ended */
	BACKEND_STATES,
};

/* A zeroed report has no servers. */
struct backend_report {
	int count[BACKEND_STATES];
	char down[BACKEND_LIST_MAX], others[BACKEND_LIST_MAX]; /* "BACKEND/SERVER ..." */
};

/* Counts a server, and lists it if there is room. Unusual characters in a name become '_'. */
void backend_report_add(struct backend_report *report, const char *backend, const char *server,
	enum backend_state state);

int backend_report_total(const struct backend_report *report);

void backend_report_format(const struct backend_report *report, char ret[BACKEND_REPORT_MAX]);

/* Reads `length` bytes. False if they are no report, or one of another version. */
bool backend_report_parse(const char *text, size_t length, struct backend_report *ret);

/* Copies the next "BACKEND/SERVER" of a list, and moves `*list` behind it. False at the end. */
bool backend_list_next(const char **list, char ret[BACKEND_NAME_MAX]);

/* The part of such a name after the slash. */
const char *backend_server_name(const char *name);

/* The number of this backend's listed servers if it certainly has none that is not down, or -1. */
int backend_report_all_down(const struct backend_report *report, const char *backend);

/* True if the lists certainly lack a server of this name: they are complete, and do not have it. */
bool backend_report_lacks(const struct backend_report *report, const char *server);

#endif
