/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What `relevo status` and `relevo metrics` make of a look at the cluster: its problems, the ledger
 * of outages, and their texts.
 */
#ifndef RELEVO_STATUS_H
#define RELEVO_STATUS_H

#include <jansson.h>
#include <stdio.h>

#include "base/deadline.h"
#include "look.h"
#include "verb.h"

/* Problems: what an administrator must know of a look at the cluster, a sentence for each. Pure. */

#define PROBLEM_MAX 1024

/* All texts are as they came. */
struct problem {
	const char *about;   /* the name of a service or node, or "" for the cluster */
	const char *text;    /* follows it */
	const char *advice;  /* what helps, a sentence or two */
	const char *command; /* that mends it or says more, for a shell on this node; "": none */
};
typedef void problem_taker(void *data, const struct problem *problem);

/* Tells each problem to `take`; their number. */
int problems_find(const struct look *look, problem_taker *take, void *data);

/*
 * Seconds by calendar month, as a JSON object {"2026-12": 4.5}. A month begins at midnight of this
 * node's time zone.
 */

#define MONTHS    13 /* that are shown: this one, and those of a year before it */
#define MONTH_MAX 16

/* The name of the month that is `back` months before the one of `now`: "2026-12". */
char *month_name(double now, int back, char name[MONTH_MAX]);

/*
 * The ledger counts what happens to services between two looks at the cluster: outages, how long
 * they were, in which months, and fencings. The times are pacemaker's own where it has them; else
 * an outage counts from the last look at which the service ran. It is a JSON object, for
 * ledger_file.c.
 */

/* What it has counted for one service. */
struct ledger_service {
	long long outages, failovers;
	double seconds; /* of all outages, with one that lasts */
	double last;    /* of the last one that has ended; negative: there was none */
};

/* Takes a look into the ledger, an object that may be empty. `now` is a time of time(2). */
void ledger_take(json_t *ledger, const struct picture *picture, long long now);

/*
 * Makes one of a ledger that relevo 0.12 has begun when the node was booted: that counted no
 * months.
 */
void ledger_adopt(json_t *ledger, long long booted, long long now);

/* The clock was set forward by so many seconds since the last look. */
void ledger_shift(json_t *ledger, double seconds);

/* What is counted. */
struct ledger_service ledger_read(const json_t *ledger, const char *service, long long now);

/* The seconds of outage in each of the MONTHS in which it was counted; a new object. */
json_t *ledger_months(const json_t *ledger, const char *service, long long now);

/*
 * When the outages of the last day began and ended, in order; one that lasts ends now. A new array:
 * [[1766000000, 1766000045.5]].
 */
json_t *ledger_recent(const json_t *ledger, const char *service, long long now);

/* When the service was last seen to run, or known not to; 0: never. */
double ledger_seen(const json_t *ledger, const char *service);

/* When it began to count; 0: it has not. */
long long ledger_began(const json_t *ledger);

long long ledger_fencings(const json_t *ledger, const char *node);

/*
 * The file in which a node keeps its ledger: private to whom its folder belongs to, replaced whole,
 * and there after a reboot.
 */

/*
 * The ledger as the last look left it; NULL: this node keeps none, it is not for this user, or
 * CIB_file is set.
 */
json_t *ledger_file_read(void);

/*
 * Takes a look into the ledger and keeps it; NULL if that cannot be, as for a user. A file that is
 * no ledger is put aside, with a line on standard error.
 */
json_t *ledger_file_update(
	const struct picture *picture, long long now, const struct deadline *deadline);

/* The words of `relevo status` for people. A cell has CELL bytes. */

#define CELL 256

/* A time that has passed, "3 d 4 h", in two units at most. */
char *status_age(long long seconds, char *text, size_t size);

/* "a, b" */
void status_nodes(const struct picture *picture, node_set set, char *text, size_t size);

/* Where a service runs, or why it does not. */
void status_place(const struct picture *picture, const struct picture_service *service, char *cell);

/* How the mirrors below a service are, in a word or two; "" if it has none. */
void status_mirror(
	const struct picture *picture, const struct picture_service *service, char *cell);

/* True for a mirror that a service on top of it shows already. */
bool status_is_below(const struct picture *picture, int service);

/* What the seconds of a forecast include, a sentence without its full stop. */
const char *status_seconds_note(const struct look *look);

/* What can be seen without pacemaker: corosync's ring, and the guests by ringd's list. */
void status_rest(struct look *look, const struct deadline *deadline, FILE *to);

/* Puts a text into a file, whole or not at all; what is wrong has been told. */
enum verb_code status_save(const char *path, const char *text, size_t size);

/*
 * The page for a browser: one HTML file without anything from elsewhere. What others wrote stays
 * text in it.
 */

#define PAGE_MOST (16 << 20) /* bytes */

/* Prints its Content-Security-Policy: nothing is loaded, and no other script runs. */
void page_put_policy(FILE *to);

/*
 * Prints the page of a look that was taken at `now`; `ledger` may be NULL. The number of problems.
 */
int page_print(const struct look *look, const json_t *ledger, long long now, FILE *to);

/*
 * The same if the look has failed, and why. What the page `before` has shown is still there; NULL:
 * there is none.
 */
void page_print_down(struct look *look, const char *why, const char *before,
	const struct deadline *deadline, FILE *to);

/*
 * Metrics in Prometheus' text format 0.0.4, by its conventions for names and units
 * (prometheus.io/docs/practices/naming).
 */

/* Prints the metrics of a look; `ledger` may be NULL: then nothing is counted. */
void metrics_text(const struct look *look, const json_t *ledger, long long now, FILE *to);

/* The same without a look: the cluster does not answer. */
void metrics_text_down(FILE *to);

#endif
