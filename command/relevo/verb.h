/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What all verbs share: how a verb is described, and how it speaks to a person.
 */
#ifndef RELEVO_VERB_H
#define RELEVO_VERB_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "base/deadline.h"
#include "ocf/param.h"

/*
 * A verb is what a person asks `relevo` for: one file, whose table says it to the parser, the help,
 * the manual page and the shell's completion.
 */

/* Exit codes. What a verb finds or could not finish is VERB_FOUND. */
enum verb_code {
	VERB_DONE,
	VERB_FOUND,   /* it did its work, and something is not as it should be */
	VERB_REFUSED, /* nothing was done: a wrong call, or no cluster here */
};

struct verb {
	const char *name;
	const char *operands; /* as in the synopsis, "GUEST FOLDER"; "" for none */
	int least, most;      /* how many there are */
	const char *summary;  /* a line, without a full stop */
	const char *text;     /* more of it, for the manual page */
	/* Its own options; the empty row at the end leads to verb_common. */
	const struct param *options;
	/* Returns the exit code. `operands` ends with NULL; `deadline` is that of --timeout. */
	enum verb_code (*run)(char *const operands[], const struct deadline *deadline);
};

/* The options that all verbs have, and what they are set to. */
struct verb_wanted {
	long timeout; /* ms */
	bool help;
};
extern struct verb_wanted verb_wanted;
extern const struct param verb_common[];

extern const struct verb verb_status, verb_doctor, verb_drill, verb_drain, verb_join, verb_leave,
	verb_metrics, verb_backup, verb_restore, verb_remove, verb_change, verb_add, verb_move;

/*
 * Prints "relevo: WHAT: WHY (HINT)" on standard error, with what others have named made harmless;
 * returns VERB_REFUSED.
 */
enum verb_code verb_refuse(int errnum, const char *hint, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Adds a name to a list for a hint, "there are a, b"; `begin` stands before the first. */
#define VERB_LIST_MAX 200
void verb_add_name(char list[VERB_LIST_MAX], const char *begin, const char *name);

/* Prints "GUEST: TEXT" on standard error while a verb works; what others have named is harmless. */
void verb_say(const char *guest, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Asks "Begin?", or for a word (NULL: y), unless `yes`. VERB_DONE: go on. */
enum verb_code verb_ask(bool yes, const char *word, FILE *says);

/* How far a long work is; `data` of verb_take_progress(). */
struct verb_progress {
	const char *what;
	long long since; /* deadline_now() when it began */
	int next;        /* per cent that are told next */
};

/* Takes what qemu-img prints, "    (12.50/100%)" again and again, and tells it on standard error.
 */
void verb_take_progress(void *data, const char *bytes, size_t size);

/*
 * Plain text: what others have named, made harmless for a terminal. Control characters (C0, DEL and
 * C1), marks that turn the direction of a line, and bytes that are not UTF-8 show as \xNN. Pure.
 */

/* Writes `text` into `line`, cut to fit at a whole character, and returns `line`. */
char *plain_format(char *line, size_t size, const char *text);

/* Prints `text`. */
void plain_print(FILE *to, const char *text);

/* The columns that the plain text takes, if each of its characters is one wide. */
int plain_width(const char *text);

/* Prints `text` and blanks up to `width` columns. */
void plain_pad(FILE *to, const char *text, int width);

#endif
