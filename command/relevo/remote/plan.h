/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A plan is the list of steps by which a subcommand changes the hosts. It can be printed, or run
 * (plan_run.h). A step may know whether it is already done and how to undo it. So an interrupted
 * command can be repeated, and a failed command is rolled back. A step that succeeds also flushes
 * the file systems of /etc and /var/lib on its hosts, unless it is urgent or the plan is
 * best-effort.
 */
#ifndef RELEVO_PLAN_H
#define RELEVO_PLAN_H

#include "cli/common.h"
#include "remote/shell.h"

enum step_outcome { STEP_NOT_RUN, STEP_RAN, STEP_SKIPPED };

struct plan_step {
	const char *hosts; /* "a b": it runs on all of them in parallel */
	const char *title; /* reported when it starts; NULL for a quick step */
	struct commands run;
	const char *input; /* for the last command of `run`, or NULL; printed with a last newline */
	struct commands done; /* one command that succeeds if the step is not needed */
	struct commands undo; /* must also work after part of the step, or none of it */
	const char *undo_input;
	long end_ms; /* it is ended this long after the plan has begun; 0: never */

	/* It edits the CIB as from one <cib> to the other. An update has only `cib_after`. */
	const xmlNode *cib_before, *cib_after;

	bool shows_progress; /* it prints progress as qemu-img does */
	bool shows_output;   /* its output is shown to the user */
	bool no_rollback;    /* point of no return: resume, do not roll back */
	bool atomic;         /* it needs no undo after a non-zero exit */
	bool undo_required;  /* if its undo fails, the rollback stops */
	bool is_required;    /* its failure also ends a best-effort plan */
	bool follows_guest;  /* it runs on the host that has the VM by then */
	bool forms_cluster;  /* the CIB may be a new one afterwards */
	bool waives_quorum;  /* it may write to the CIB without quorum */
	bool is_urgent;      /* the next step must follow at once, without a flush */

	enum step_outcome *outcomes; /* one for each of `hosts`, once the step has begun */
	bool took_effect;            /* it ran, or was already done, on at least one host */
	struct plan_step *next;
};

/* A query that has to succeed before the plan may begin. It changes nothing. */
struct plan_check {
	const char *hosts;
	const char *refusal; /* what a failure means, such as "libvirt refuses the definition" */
	struct commands run; /* exits with PLAN_UNCHECKED if the program to ask is unavailable */
	const char *input;
	bool needs_locks; /* it runs after the confirmation, once the plan has its locks */
	struct plan_check *next;
};

/* Something besides its subject that only one plan at a time may change. */
struct plan_lock {
	const char *name;  /* another plan's subject, or it begins with a dot, unlike a VM's */
	const char *what;  /* for messages */
	const char *hosts; /* on which another command might hold it */
	bool is_shared;    /* it keeps out only a plan that does not share it */
	struct plan_lock *next;
};

#define PLAN_UNCHECKED 77

struct plan {
	const char
		*subject;  /* a resource's id, or "cluster": names the lock, and begins messages */
	const char *self;  /* this node */
	const char *hosts; /* all that it concerns, "a b" */
	struct operation *operation; /* recorded while the plan is unfinished, or NULL */
	struct commands locate;      /* prints the VM's host, for `follows_guest` */
	const char *confirm;         /* what the user types to agree; NULL: y */
	bool resumes; /* skipped steps were done by an interrupted run, and are rolled back too */
	const char *cleanup_hint; /* what to do if the rollback fails, or NULL */
	bool best_effort; /* no lock and no rollback: the plan continues after a failed step */
	bool is_locked;   /* the caller has the subject's lock already */
	bool has_warned;  /* plan_warn_of_effects() has run */
	bool interrupted; /* set by plan_run() after a signal */
	struct plan_step *steps, **end;
	struct plan_check *checks;
	struct plan_lock *locks;
};

/* Appends a step with these commands. The caller sets its other fields. */
struct plan_step *plan_add_commands(struct plan *plan, const char *hosts, struct commands commands);

/* The same with one command, as shell_command() builds it. */
struct plan_step *plan_add_step(struct plan *plan, const char *hosts, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Lets the steps so far write to the CIB without quorum, because the plan has yet to establish it.
 */
void plan_waive_quorum(struct plan *plan);

/* Appends a check. The caller sets its input. */
struct plan_check *plan_add_check(
	struct plan *plan, const char *hosts, const char *refusal, struct commands run);

/* Makes the plan hold a lock while it runs. */
struct plan_lock *plan_add_lock(
	struct plan *plan, const char *name, const char *what, const char *hosts);

/* Prints the steps in sections such as "# on a and b". A section can be pasted into a shell. */
void plan_print(const struct plan *plan, FILE *to);

#endif
