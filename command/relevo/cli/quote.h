/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Quoting for a POSIX shell. */
#ifndef RELEVO_QUOTE_H
#define RELEVO_QUOTE_H

#include <stdarg.h>

/* Quotes a word if the shell requires it. The caller frees the result. */
char *shell_quote(const char *word);

/* The same in the arena. */
const char *shell_word(const char *word);

/* The quoted arguments up to NULL with spaces between them, in the arena. */
const char *shell_line(va_list args);

#endif
