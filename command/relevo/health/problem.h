/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A problem of the cluster: its code, the nodes and the resource that it concerns, and its remedy.
 * `relevo status` lists the problems, and preflight.h decides by their codes.
 */
#ifndef RELEVO_PROBLEM_H
#define RELEVO_PROBLEM_H

#include "cluster/cluster_query.h"
#include "cluster/node_set.h"

#define PROBLEM_MAX 1024

enum problem_code {
	/* Listed by status, and known to a preflight. */
	PROBLEM_NO_QUORUM,
	PROBLEM_NO_DC,
	PROBLEM_FENCING_OFF,
	PROBLEM_WATCHDOG_CHANGE,
	PROBLEM_FENCER_HANGS,
	PROBLEM_COROSYNC_HANGS,
	PROBLEM_NODE_LOST,
	PROBLEM_NODE_OFF,
	PROBLEM_GUEST_NODE_OFF,
	PROBLEM_NODE_UNMONITORED,
	PROBLEM_NO_DEVICE_VOTE,
	PROBLEM_UNFENCEABLE,
	PROBLEM_LATE_RESET,
	PROBLEM_UNMANAGED,
	PROBLEM_DEGRADED,
	PROBLEM_DIVERTED, /* a VM writes to an overlay that its next start would not use */
	PROBLEM_ACTION_FAILED,
	PROBLEM_NOT_INSTALLED, /* a probe has found that the node cannot run the resource */
	PROBLEM_MIGRATION_FAILED,
	PROBLEM_REPLICAS_DIFFER,
	PROBLEM_REPLICA_UNREADABLE,
	PROBLEM_LAST_REPLICA,

	/* Known to a preflight. Status does not list these, and does not exit with 1 for them. */
	PROBLEM_MAINTENANCE_MODE,
	PROBLEM_ALL_STOPPED,
	PROBLEM_NODE_JOINING,
	PROBLEM_NODE_IDLE, /* in standby or maintenance */
	PROBLEM_FENCING_FAILED,
	PROBLEM_INSTANCE_STUCK, /* failed, blocked or unmanaged */
	PROBLEM_RESYNC,
	PROBLEM_LOW_SCORE,
	PROBLEM_LAST_REPLICA_CLAIM, /* disputed, or not verified */
	PROBLEM_SPLIT_BRAIN,
	PROBLEM_REPLICA_UNUSABLE,
	PROBLEM_REPLICA_DOWN,
	PROBLEM_REPLICA_ALONE,
	PROBLEM_HOST_UNFIT,      /* for one service, whose present host is better */
	PROBLEM_HOST_RECOVERING, /* the same, until a moment ago */

	PREFLIGHT_PROBLEMS, /* the number of the codes above */

	/* Only listed by status: report/problems.c adds these. */
	PROBLEM_UNFINISHED = PREFLIGHT_PROBLEMS, /* a command of relevo was interrupted */
	PROBLEM_UNPREPARED_HOST,
	PROBLEM_INCOMPLETE_DISK,
	PROBLEM_NOTIFIER,
	PROBLEM_RINGD,
	PROBLEM_NOT_RUNNING,
	PROBLEM_MEMORY,
	PROBLEM_BALANCER,
	PROBLEM_FORECAST,
	PROBLEM_FORECAST_PENDING,
	PROBLEM_BACKUP,
	PROBLEM_HOST_FAULT,
	PROBLEM_BMC_KEY,
};

struct problem_subject {
	const char *about;    /* for people: a service, node or site, or "" for the cluster */
	node_set nodes;       /* empty if the problem is not bound to nodes */
	const char *resource; /* its id, or DRBD's name for a problem of replicas; or NULL */
};

/* The strings are not escaped. */
struct problem {
	enum problem_code code;
	const char *about; /* this and the next two are as in problem_subject */
	node_set nodes;
	const char *resource;
	const char *text;    /* follows `about` */
	const char *advice;  /* what helps, a sentence or two */
	const char *command; /* a shell command that fixes or explains it, or "" */
	const char *kind;    /* the format of `text`; notify stores a hash of it */
};
struct problems {
	struct problem *each;
	int count;
};

typedef void problem_taker(void *data, const struct problem *problem);

/* A taker that appends a copy to the struct problems in `data`, in the arena. */
void problems_keep(void *data, const struct problem *problem);

struct finder {
	const struct cluster_query *query;
	problem_taker *take;
	void *data;
	int count;

	/* For the next problem that is reported. */
	const char *advice;
	const char *command;
};

struct problem_subject about_cluster(void);
struct problem_subject about_node(const struct finder *finder, const char *name);
struct problem_subject about_resource(const char *name);
struct problem_subject about_resource_on(const char *name, node_set nodes);

/* The site or the host whose failure is forecast. */
struct problem_subject about_failure(const struct finder *finder, const struct forecast_site *site);

/* Sets the remedy for the next problem: advice, and a command's arguments up to NULL. */
void set_advice(struct finder *finder, const char *advice, ...);

__attribute__((format(printf, 4, 5))) void report_problem(struct finder *finder,
	enum problem_code code, struct problem_subject subject, const char *format, ...);

#endif
