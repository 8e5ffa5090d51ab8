/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How long it takes from a failure until the node is fenced. Pure, by libxml2. */
#ifndef RELEVO_FENCING_TIME_H
#define RELEVO_FENCING_TIME_H

#include "cib/fence_forecast.h"
#include "cli/common.h"

/* The time of a failure after which nothing fences the node until a person confirms it. */
#define FENCING_NEEDS_PERSON (-1)

/* What the CIB does not tell. */
struct fencing_context {
	const char *conf; /* corosync.conf; NULL: the time of detection is unknown, and left out */
	struct fence_facts facts;
};

/* `watchdog_s` is sbd's watchdog timeout, and `pill_s` from pill_time_read(). 0: not known. */
struct fencing_context fencing_context_make(const char *conf, long watchdog_s, long pill_s);

/* Milliseconds from the failure until the node is fenced, or FENCING_NEEDS_PERSON. */
long fencing_time(const xmlNode *cib, const char *node, enum failure failure,
	const struct fencing_context *context);

/* The time of two nodes that fail together. */
long fencing_time_of_both(long one, long other);

/* The command that adds watchdog fencing, with the host to run it on; in the arena. */
const char *fencing_watchdog_command(const xmlNode *cib, const char *conf);

#endif
