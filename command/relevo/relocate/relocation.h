/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of a running move, drain or drill: its problems, its signals and its polling. */
#ifndef RELEVO_RELOCATION_H
#define RELEVO_RELOCATION_H

#include <sys/types.h>

#include "cli/common.h"
#include "cluster/activities/relocation_marker.h"
#include "relocate/migrations.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"

struct relocation;

/* A way to make a node fail other than by its fence device. */
struct relocation_fault {
	const char *warning; /* follows "node NAME" */
	bool drains_first;   /* the node is drained before it fails */
	enum exit_code (*check)(struct relocation *relocation); /* may refuse; changes nothing */
	int (*inject)(struct relocation *relocation);  /* waits for the fencing; 0 or -errno */
	void (*verify)(struct relocation *relocation); /* after the node has returned */
};

struct relocation {
	struct relocation_record *record;
	struct timed_constraints constraints; /* the relocation sets their times */
	struct relocation_marker marker;      /* describes the command to other commands */
	const char *fence_target;             /* the node that is fenced, or NULL */
	const struct relocation_fault *fault; /* or NULL */
	bool failure_seen;                    /* the cluster has noticed that the node failed */
	const xmlDoc *cib;                    /* the CIB before the relocation */
	long limit_ms;                        /* for the failover, and again for the failback */
	FILE *output;                         /* for progress messages */

	struct migrations migrations; /* of the present phase */
	bool has_set_order;           /* of relocation_migrations.h */
	bool has_set_limit;           /* of migration_limit.h */
	long grace_ms;                /* see relocate_await_idle() */
	time_t failback_time;         /* when the cluster starts to fail back by itself */
	long long last_poll;          /* when the cluster's state was last read */
	pid_t fencing_pid;            /* the process that fences `fence_target` */
	long long connections_since;  /* when old connections were first seen, or 0 */
	long long idle_since;         /* since when the cluster has been idle, or 0 */
	bool boot_reported;           /* the wait for booting VMs was reported */
	long long resync_since;       /* when the wait for DRBD began, or 0 */
	char waiting_for[REASON_MAX]; /* the problem that delays the failback */
	bool wait_reported;           /* that problem was reported */
};

/* Catches signals, and records where the services are before the first change. */
void relocate_begin(struct relocation *relocation);

/*
 * Examines the scheduler's reply. Returns 1 if the condition holds, 0 if not yet, -errno if never.
 */
typedef int poll_condition(struct relocation *relocation, const xmlDoc *reply);

/*
 * Polls until a condition holds. Returns 0, -EINTR after more than `allowed_signals`, -ETIMEDOUT,
 * or the condition's error. A cluster that does not answer is asked again, because it may be
 * electing a DC.
 */
int relocate_poll_until(
	struct relocation *relocation, poll_condition *is_done, int allowed_signals);

/* How often SIGINT, SIGTERM and SIGHUP have arrived since relocate_begin(). */
int relocate_count_signals(void);

/* Restores the default signal handlers. Returns false if a signal has arrived meanwhile. */
bool relocate_release_signals(void);

/* The reason for people, of an error that a function here has returned. */
const char *relocate_explain(int r);

/* Records a problem for the report, and prints it. */
void relocate_record_problem(struct relocation *relocation, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Records the problem that a service runs nowhere. */
void relocate_record_down(struct relocation *relocation, const struct service_move *service);

#endif
