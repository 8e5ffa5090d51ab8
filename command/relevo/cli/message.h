/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Exit codes, and the messages that the command prints while it works. */
#ifndef RELEVO_MESSAGE_H
#define RELEVO_MESSAGE_H

#include <stdio.h>

enum exit_code {
	EXIT_OK,
	EXIT_PROBLEM, /* the subcommand found a problem, or could not finish */
	EXIT_REFUSED, /* nothing was done: wrong usage, or no cluster runs here */
};

/*
 * Prints "relevo: WHAT: WHY (HINT)" on standard error, with control characters escaped. Returns
 * EXIT_REFUSED.
 */
enum exit_code cli_error(int errnum, const char *hint, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/*
 * Appends a name to a list for a hint, such as "there are a, b". `prefix` precedes the first name.
 */
#define NAME_LIST_MAX 200
void name_list_add(char list[NAME_LIST_MAX], const char *prefix, const char *name);

/*
 * Prints the progress message "SUBJECT: TEXT" on standard error, with control characters escaped.
 */
void cli_report(const char *subject, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Prints and flushes one line. Control characters in its arguments are replaced by spaces. */
void cli_print_line(FILE *to, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
