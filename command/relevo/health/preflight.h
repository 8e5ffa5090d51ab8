/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Is the cluster fit for an action? One table in preflight.c says what each problem means for each
 * action. All results are in the arena.
 */
#ifndef RELEVO_PREFLIGHT_H
#define RELEVO_PREFLIGHT_H

#include "cli/common.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "health/problem.h"

/* The comments name the action's own nodes. */
enum preflight_action {
	ACTION_DRILL,    /* the nodes that fail, or that a service leaves */
	ACTION_DRAIN,    /* the drained nodes */
	ACTION_FAILBACK, /* the nodes that get their services back */
	ACTION_MOVE,     /* the target of the service */
	ACTION_SHUTDOWN, /* none, because all nodes are alike */
	PREFLIGHT_ACTIONS,
};

/* In ascending order of precedence. */
enum preflight_verdict {
	VERDICT_PASS,
	VERDICT_WARN,
	VERDICT_WAIT,
	VERDICT_SYNC, /* wait for a resync, which may take hours */
	VERDICT_STOP, /* refuse */
};

/* The problems that the table knows. */
struct preflight_problems {
	const struct cluster_state *cluster;
	struct problems found;
};

/* Zeroed before the first check; further checks add to it. */
struct preflight {
	enum preflight_verdict verdict; /* the highest */
	enum problem_code code;         /* of the first problem with that verdict */
	const char *reason;             /* the description of that problem */
	struct words obstacles;         /* the descriptions of all that are more than a warning */
	struct words warnings;
	bool has_remedy;       /* relevo status shows one for an obstacle */
	bool has_ignored_node; /* a node of an unrelated zone is off, which may still cost quorum */
};

/* The query must outlive the result. Pure. */
struct preflight_problems preflight_find_problems(const struct cluster_query *query);

/* Judges the problems for an action on `nodes`, which end with NULL. Pure. */
void preflight_check(const struct preflight_problems *problems, enum preflight_action action,
	const char *const nodes[], struct preflight *ret);

/* The same for the move of one service, which only its own DRBD resources and its target can hold
 * up. Pure. */
void preflight_check_move(const struct preflight_problems *problems,
	const struct cluster_service *service, const char *target, struct preflight *ret);

/* Adds a reason to refuse, for the checks that query a program. */
__attribute__((format(printf, 2, 3))) void preflight_stop(
	struct preflight *preflight, const char *format, ...);

/* True if the action must not begin now. */
bool preflight_blocks(const struct preflight *preflight);

void preflight_print_warnings(const struct preflight *preflight, FILE *to);

/* Reports the obstacles and returns EXIT_REFUSED, or else prints the warnings to `output`. */
enum exit_code preflight_conclude(const struct preflight *preflight, FILE *output);

#endif
