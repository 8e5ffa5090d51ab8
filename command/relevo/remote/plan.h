/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A plan is the list of steps by which a subcommand changes the hosts. It can be printed or run. A
 * step may know whether it is already done and how to undo it, so an interrupted command can be
 * repeated, and a failed command is rolled back.
 */
#ifndef RELEVO_PLAN_H
#define RELEVO_PLAN_H

#include <stdbool.h>
#include <stdio.h>

#include "cli/message.h"

struct plan_step {
	const char *hosts; /* "a b": typed on all at once */
	const char *title; /* for people, "the image is copied"; or NULL: it takes no time */
	const char *line;
	const char *input; /* a text that ends with the end of a line, or NULL */
	const char *done;  /* a line that succeeds where it need not be typed any more, or NULL */
	const char *undo;  /* takes back all or half of it, also if there is nothing; or NULL */
	const char *old;   /* what `undo` reads, or NULL */
	bool percent;      /* it says how far it is as qemu-img does, "(12.50/100%)" */
	bool waits;        /* it prints lines for people: what it waits for */
	bool final;        /* from it on nothing is taken back: the same command goes on */
	bool whole;        /* if it fails by itself it has changed nothing */
	bool holds;        /* unless it is taken back, what was made before it may be in use */
	bool follows; /* it is for the host that has the guest by then, if that is another one */

	unsigned typed, found; /* on which hosts, by bits: it was typed, or was done already */
	struct plan_step *next;
};

struct plan {
	const char *verb, *guest; /* "add", "g5" */
	const char *self;         /* this node's name */
	const char *hosts;        /* all that it is about, "a b" */

	const char *locate;  /* a line that prints where the guest runs, for steps that follow it */
	const char *confirm; /* the word by which a person agrees; NULL: y */

	/* What is found done is of an earlier call that was cut off, and is taken back with the
	 * rest. */
	bool resumes;
	const char
		*again; /* what takes away the rest if this cannot, "relevo remove g5"; or NULL */

	struct plan_step *steps, **end;
	struct plan_text *texts;
};

/* Texts that live as long as the plan. */
const char *plan_text(struct plan *plan, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* The same as one word of shell, quoted if it must be. */
const char *plan_word(struct plan *plan, const char *text);

/* Adds a line; what else is known of it is set in what this returns. */
struct plan_step *plan_type(struct plan *plan, const char *hosts, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* The lines for who wants to type them: each host's below "# on a and b". */
void plan_print(const struct plan *plan, FILE *to);

/* Types all. What fails, or a signal, takes back what was typed; EXIT_PROBLEM then. */
enum exit_code plan_run(struct plan *plan);

void plan_free(struct plan *plan);

/* The options of each verb that has a plan, for its table. */
struct plan_options {
	bool yes, print;
};
extern struct plan_options plan_options;
#define PLAN_OPTIONS                                                                               \
	{                                                                                          \
		.name = "yes",                                                                     \
		.letter = 'y',                                                                     \
		.flag = &plan_options.yes,                                                         \
		.fallback = "false",                                                               \
		.summary = "Begin without a question.",                                            \
	},                                                                                         \
	{                                                                                          \
		.name = "print", .flag = &plan_options.print, .fallback = "false",                 \
		.summary = "Print what would be typed on each host, and change nothing.",          \
	}

/*
 * Prints the lines (--print), or asks "Begin?", which --yes answers, and runs the plan. The verb
 * has told before what will be.
 */
enum exit_code plan_execute(struct plan *plan);

#endif
