/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Exit codes, and the messages that the command prints while it works. */
#ifndef RELEVO_MESSAGE_H
#define RELEVO_MESSAGE_H

#include <stdio.h>

/* Exit codes. What a verb finds or could not finish is EXIT_PROBLEM. */
enum exit_code {
	EXIT_OK,
	EXIT_PROBLEM, /* it did its work, and something is not as it should be */
	EXIT_REFUSED, /* nothing was done: a wrong call, or no cluster here */
};

/*
 * Prints "relevo: WHAT: WHY (HINT)" on standard error, with what others have named made harmless;
 * returns EXIT_REFUSED.
 */
enum exit_code cli_error(int errnum, const char *hint, const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Adds a name to a list for a hint, "there are a, b"; `begin` stands before the first. */
#define NAME_LIST_MAX 200
void name_list_add(char list[NAME_LIST_MAX], const char *begin, const char *name);

/* Prints "GUEST: TEXT" on standard error while a verb works; what others have named is harmless. */
void cli_report(const char *guest, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Prints a line in which control characters of foreign names are blanks. */
void cli_print_line(FILE *to, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
