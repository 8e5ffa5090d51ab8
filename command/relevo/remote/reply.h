/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Splits a host's reply into the parts that relevo_part in scripts/step.sh begins. */
#ifndef RELEVO_REPLY_H
#define RELEVO_REPLY_H

#include "cli/common.h"

/*
 * The first part whose heading is `name`, or begins with that word. The part does not end in a
 * null byte. A missing part is empty.
 */
const char *reply_part(const char *text, const char *name, size_t *ret_size);

/* The same as a string in the arena, and as its lines that are not empty. */
const char *reply_text(const char *text, const char *name);
struct words reply_lines(const char *text, const char *name);

/* Walks through all parts. Begin with `rest` set to the reply. The strings are in the arena. */
struct reply_cursor {
	const char *rest;
	const char *name, *detail; /* the first word of the heading, and the remainder */
	const char *text;
};

bool reply_next(struct reply_cursor *cursor);

#endif
