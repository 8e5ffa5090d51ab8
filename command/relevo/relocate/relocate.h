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
#include "relocate/migrations.h"
#include "relocate/relocation_marker.h"
#include "relocate/relocation_record.h"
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
	long timeout_ms;                      /* for each query of the cluster */
	FILE *output;                         /* for progress messages */

	struct migrations migrations; /* of the present phase */
	bool has_set_order;           /* of migration_order.h */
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

/*
 * Notes the live migrations that `predicted` announces, and estimates them. Prints their duration,
 * unless `output` is NULL.
 */
void relocate_plan_migrations(struct relocation *relocation, const struct service_moves *predicted,
	const xmlDoc *cib, FILE *output);

/* Clears the history for the planned migrations, and sets their temporary limit and order. */
void relocate_prepare_migrations(struct relocation *relocation);

/* Removes that limit and order. */
void relocate_remove_limit(struct relocation *relocation);

/* Records a problem for each resource that was restarted instead of migrated. False if any was. */
bool relocate_report_restarts(struct relocation *relocation);

/*
 * Waits until the cluster has been idle for `grace_ms`, and old connections have ended. Returns 0
 * or -errno.
 */
int relocate_await_idle(struct relocation *relocation, long grace_ms);

/* The reason for people, of an error that a function here has returned. */
const char *relocate_explain(int r);

/* Sets the times of constraints that begin now, and keep the services away for `limit_ms`. */
void relocate_set_times(struct relocation *relocation);

/* Sets the times of constraints that fail the services back immediately. */
void relocate_set_failback_times(struct relocation *relocation);

/*
 * Waits until all services have left, after the caller has written the constraints. Reports a
 * failure or a signal, and returns false.
 */
bool relocate_away(struct relocation *relocation);

/* Records a problem for the report, and prints it. */
void relocate_record_problem(struct relocation *relocation, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Records the problem that a service runs nowhere. */
void relocate_record_down(struct relocation *relocation, const struct service_move *service);

/*
 * Waits until the cluster has lost and fenced the record's node. Returns 0, or records the problem
 * and returns -errno.
 */
int relocate_await_fencing(struct relocation *relocation);

/* Waits until nodes and DRBD resources are healthy. Returns 0 or -errno, such as -EINTR. */
int relocate_await_health(struct relocation *relocation);

/* Restores the default signal handlers. Returns false if a signal has arrived meanwhile. */
bool relocate_release_signals(void);

/*
 * Ends this relocation's bans and standbys, and keeps the services where they are, so that none
 * returns before its host has been checked. If this process dies, the cluster fails back after
 * `limit_ms` and `extra_s`. Returns 0 or -errno.
 */
int relocate_hold(struct relocation *relocation, long extra_s);

/* After the failback of a drill was refused: keeps the services where they are for a week. */
void relocate_postpone_failback(struct relocation *relocation);

/*
 * Fails back the services that are not on their `home`. Waits for healthy nodes and DRBD resources,
 * writes the failback constraints, and calls `release` to remove the constraints that keep the
 * services away. Returns 0; -EINPROGRESS if the cluster finishes by itself; or another -errno, such
 * as -EINTR, if nothing was changed. -ENXIO means that a host cannot run its VM.
 */
int relocate_fail_back(
	struct relocation *relocation, int (*release)(struct relocation *relocation));

/*
 * Moves each service that has a change to its `home`, whatever that does to other services, and
 * removes the constraints. A second signal leaves the rest to the cluster. Reports a failure, and
 * returns false, if not all services have arrived.
 */
bool relocate_move(struct relocation *relocation);

/*
 * Fails over and back. SIGINT, SIGTERM and SIGHUP end the failover early. Another signal, during
 * the failback, leaves the rest to the cluster. Problems are stored in the record. Returns false if
 * the CIB refused the constraints, so that nothing was changed.
 */
bool relocate_round_trip(struct relocation *relocation);

#endif
