/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Runs a plan, and rolls it back if it fails. */
#ifndef RELEVO_PLAN_RUN_H
#define RELEVO_PLAN_RUN_H

#include "base/state.h"
#include "cli/common.h"
#include "cli/prompt.h"
#include "remote/plan.h"

/* The options of each subcommand that has a plan. */
struct plan_options {
	bool yes, print;
};
extern struct plan_options plan_options;
#define PLAN_OPTIONS                                                                               \
	YES_OPTION(plan_options.yes),                                                              \
	{                                                                                          \
		.name = "print", .flag = &plan_options.print, .fallback = "false",                 \
		.summary = "Dry run: print the commands for each host, and change nothing.",       \
	}

/* Only root can write there. In /run/lock any user could plant a link, or name a process to end. */
#define PLAN_LOCKS STATE_DIR "/plan-"

/* Handles SIGINT, SIGTERM and SIGHUP. It ignores SIGPIPE, because the work must outlast a reader.
 */
void plan_set_signal_handler(void (*handler)(int), int flags);

/* Opens or creates a file with that prefix. Returns its descriptor, or -1 and errno. */
int plan_open_lock(const char *path);

/*
 * Only one command may change a subject at a time. It holds the lock on its own host, and checks
 * that the lock is free on the others, and that no activity is in conflict
 * (cluster/activities/conflicts.h). Returns a descriptor, or reports why not and returns -1.
 */
int plan_lock(const struct plan *plan);

/* Takes a lock that belongs to no resource, and waits while another command has it. */
int plan_await_lock(const struct plan *plan, const struct plan_lock *lock, long wait_ms);

/* Runs the plan's checks, and reports the first that fails. */
enum exit_code plan_verify(const struct plan *plan);

/*
 * Runs all steps, or prints them with --print. After a failure or a signal it rolls back, and
 * returns EXIT_PROBLEM. The operation stays recorded unless it has finished, or nothing of any
 * attempt is left.
 */
enum exit_code plan_run(struct plan *plan);

/*
 * For a command that finds a record of its operation, but none of its work left. Runs the plan's
 * cleanup steps, if any, without a prompt, and so deletes the record.
 */
enum exit_code plan_conclude(struct plan *plan);

/* Prints the plan (--print), or asks for confirmation (unless --yes) and runs it. */
enum exit_code plan_execute(struct plan *plan);

#endif
