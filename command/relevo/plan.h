/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A plan is what a verb would change on the hosts of the cluster: lines of shell for each host, in
 * their order. It is shown in a person's words, asked for, and typed: here by sh, elsewhere by ssh.
 * Each line knows whether it is done already and how it is taken back, so a call that was cut off
 * can be made again, and one that fails leaves nothing.
 */
#ifndef RELEVO_PLAN_H
#define RELEVO_PLAN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "base/deadline.h"
#include "base/log.h"
#include "verb.h"

#define PLAN_HOSTS 8

/* A line of shell on one host. */
struct host_call {
	const char *host;  /* its name in the cluster, by which ssh finds it */
	const char *line;  /* may be several, of which the first that fails ends it */
	const char *input; /* what it reads, or NULL */
	int stop;          /* as that of struct child */

	/* Gets its standard output piece by piece; NULL: it comes to `text`. */
	void (*take)(void *data, const char *bytes, size_t size);
	void *data;

	int status; /* its exit code; -1: it did not run, or not to its end */
	char why[REASON_MAX];
	char *text; /* what it said, for free(); never NULL after the call */
	size_t size;
};

/*
 * Runs all at once and waits for them: on the host called `self` by sh, on others by ssh as the
 * user has set that up, which asks nothing.
 */
void host_call_all(
	const char *self, struct host_call calls[], int count, const struct deadline *deadline);

/* Ends the connections that ssh keeps open between two calls. */
void host_leave(const char *self, const char *hosts);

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

/* Types all. What fails, or a signal, takes back what was typed; VERB_FOUND then. */
enum verb_code plan_run(struct plan *plan);

void plan_free(struct plan *plan);

/* The options of each verb that has a plan, for its table. */
struct plan_wanted {
	bool yes, print;
};
extern struct plan_wanted plan_wanted;
#define PLAN_OPTIONS                                                                               \
	{                                                                                          \
		.name = "yes",                                                                     \
		.letter = 'y',                                                                     \
		.flag = &plan_wanted.yes,                                                          \
		.fallback = "false",                                                               \
		.summary = "Begin without a question.",                                            \
	},                                                                                         \
	{                                                                                          \
		.name = "print", .flag = &plan_wanted.print, .fallback = "false",                  \
		.summary = "Print what would be typed on each host, and change nothing.",          \
	}

/*
 * Prints the lines (--print), or asks "Begin?", which --yes answers, and runs the plan. The verb
 * has told before what will be.
 */
enum verb_code plan_begin(struct plan *plan);

#endif
