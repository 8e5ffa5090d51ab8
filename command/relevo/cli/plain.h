/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Makes untrusted text safe for a terminal. Control characters (C0, DEL and C1), bidirectional
 * marks and invalid UTF-8 appear as \xNN. Pure.
 */
#ifndef RELEVO_PLAIN_H
#define RELEVO_PLAIN_H

#include <stdio.h>

/* Writes `text` into `line`, cut to fit at a whole character, and returns `line`. */
char *plain_format(char *line, size_t size, const char *text);

/* Prints `text`. */
void plain_print(FILE *to, const char *text);

/* The columns that the plain text takes, if each of its characters is one wide. */
int plain_width(const char *text);

/* Prints `text` and blanks up to `width` columns. */
void plain_pad(FILE *to, const char *text, int width);

#endif
