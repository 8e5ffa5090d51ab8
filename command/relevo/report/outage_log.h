/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The outage log counts outages, their duration by calendar month, and fencings. It uses
 * Pacemaker's timestamps where they exist; otherwise an outage counts from the last query that saw
 * the service running. A month begins at midnight in this node's time zone. The log is a JSON
 * object in a private file that is replaced atomically.
 */
#ifndef RELEVO_OUTAGE_LOG_H
#define RELEVO_OUTAGE_LOG_H

#include <jansson.h>

#include "base/deadline.h"
#include "cluster/cluster_state.h"

#define MONTHS    13 /* that are shown: this one, and those of a year before it */
#define MONTH_MAX 16

/* The name of the month that is `back` months before the one of `now`: "2026-12". */
char *month_name(double now, int back, char name[MONTH_MAX]);

/* What it has counted for one service. */
struct outage_totals {
	long long outages, failovers;
	double seconds; /* of all outages, with one that lasts */
	double last;    /* of the last one that has ended; negative: there was none */
};

/* Updates the log, which may be an empty object, from the cluster's state. `now` is a time(2). */
void outage_log_update(json_t *outage_log, const struct cluster_state *cluster, long long now);

/* Converts a log of relevo 0.12, which began at boot and did not count by month. */
void outage_log_migrate(json_t *outage_log, long long booted, long long now);

/* Adjusts the log after the clock was stepped forward by this many seconds. */
void outage_log_shift(json_t *outage_log, double seconds);

/* What is counted. */
struct outage_totals outage_log_totals(
	const json_t *outage_log, const char *service, long long now);

/* The seconds of outage in each of the MONTHS in which it was counted; a new object. */
json_t *outage_log_months(const json_t *outage_log, const char *service, long long now);

/* The same for all services, by month and then by service, without zeroes; a new object. */
json_t *outage_log_downtimes(const json_t *outage_log, long long now);

/*
 * When the outages of the last day began and ended, in order; one that lasts ends now. A new array:
 * [[1766000000, 1766000045.5]].
 */
json_t *outage_log_recent(const json_t *outage_log, const char *service, long long now);

/* When the service was last seen to run, or known not to; 0: never. */
double outage_log_last_seen(const json_t *outage_log, const char *service);

/* When it began to count; 0: it has not. */
long long outage_log_began(const json_t *outage_log);

long long outage_log_fencings(const json_t *outage_log, const char *node);

/*
 * The log as last saved. NULL if this node has none, this user cannot read it, or CIB_file is set.
 */
json_t *outage_log_load(void);

/*
 * Updates and saves the log. NULL if that fails, as it does for an unprivileged user. A damaged
 * file is renamed, with a message on standard error.
 */
json_t *outage_log_record(
	const struct cluster_state *cluster, long long now, const struct deadline *deadline);

#endif
