/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Moves services away and back, for move, drain and drill. The services return whatever happens to
 * this process.
 */
#ifndef RELEVO_RELOCATE_H
#define RELEVO_RELOCATE_H

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>
#include <time.h>

#include "base/log.h"
#include "cli/message.h"
#include "relocate/relocation_record.h"
#include "relocate/timed_constraints.h"

struct relocation;

/* A way to make a node fail other than by its fence device. */
struct relocation_fault {
	const char *warning;                             /* follows "node NAME" */
	bool empties_first;                              /* its services leave before it fails */
	enum exit_code (*check)(struct relocation *run); /* refuses; changes nothing */
	int (*inject)(struct relocation *run);           /* until the node is fenced; 0 or -errno */
	void (*verify)(struct relocation *run);          /* when the node is back */
};

struct relocation {
	struct relocation_record *record;
	struct timed_constraints lease;       /* its times are set by the run */
	const char *cut;                      /* the node that is fenced, or NULL */
	const struct relocation_fault *fault; /* or NULL */
	bool was_missed;                      /* the cluster has noticed that the node failed */
	const xmlDoc *cib;                    /* the configuration before */
	long limit;                           /* ms that each of its two ways may take */
	long patience;                        /* ms for an answer of the cluster */
	FILE *says;                           /* where it tells what it does */

	time_t home;             /* from when on the cluster moves everything back by itself */
	long long looked;        /* when the cluster was last asked for its state */
	pid_t fencing;           /* of `cut`, while it goes on */
	long long since;         /* when old connections were first seen; 0: none were */
	long long rest;          /* since when the cluster has had nothing to do; 0: it has */
	bool boots;              /* it has said that it waits for guests to boot */
	long long mirrors_since; /* when it began to wait for mirrors; 0: it has not */
	char waits[REASON_MAX];  /* what it waits for */
	bool has_said;           /* ... and it has said so */
};

/* Sets the times of a lease that begins now: its services may be away for `limit` ms. */
void relocate_set_times(struct relocation *run);

/* The same of one by which they go home at once. */
void relocate_set_failback_times(struct relocation *run);

/*
 * The way there alone: the cluster has been told, and this waits until all have left. False, and
 * why has been told, if not all have; after a signal, too.
 */
bool relocate_away(struct relocation *run);

/* Notes a problem for the report, and prints it. */
void relocate_record_problem(struct relocation *run, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Waits until the cluster has lost the record's node and fenced it. 0, or -errno after a blame. */
int relocate_await_fencing(struct relocation *run);

/* Waits until nodes and mirrors are fit. 0; -EINTR and the like. */
int relocate_await_health(struct relocation *run);

/* Signals end the process again, as before a run. False: one has come meanwhile. */
bool relocate_release_signals(void);

/*
 * The way home alone, for services whose home is elsewhere than they are: waits until nodes and
 * mirrors are fit, leads them home, and has `release` remove what keeps them away. 0; -EINTR and
 * the like, and nothing was changed; -EINPROGRESS, the cluster goes on by itself.
 */
int relocate_fail_back(struct relocation *run, int (*release)(struct relocation *run));

/*
 * Leads those services to their `home` that have a change, whatever that does to the others, and
 * removes the lease. A second signal leaves all that to the cluster. False, and why has been told,
 * if not all have arrived.
 */
bool relocate_move(struct relocation *run);

/*
 * Goes there and back. SIGINT, SIGTERM and SIGHUP end the way there; another one, while it leads
 * all back, leaves that to the cluster. What went wrong is in the record. False if it may not
 * change the cluster, and has not.
 */
bool relocate_round_trip(struct relocation *run);

#endif
