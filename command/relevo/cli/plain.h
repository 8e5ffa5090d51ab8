/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Makes untrusted text safe for a terminal. Control characters (C0, DEL and C1), bidirectional
 * marks and invalid UTF-8 appear as \xNN. Pure.
 */
#ifndef RELEVO_PLAIN_H
#define RELEVO_PLAIN_H

#include <stdio.h>

/* Escapes `text` into `line`, truncated at a character boundary. Returns `line`. */
char *plain_format(char *line, size_t size, const char *text);

/* The whole escaped text, in the arena. */
const char *plain_text(const char *text);

/* Prints the escaped text. */
void plain_print(FILE *to, const char *text);

/* The width of the escaped text, assuming that each character takes one column. */
int plain_width(const char *text);

/* Prints the escaped text, padded with spaces to `width` columns. */
void plain_pad(FILE *to, const char *text, int width);

#endif
