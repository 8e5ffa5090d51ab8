/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Quoting for a POSIX shell. */
#ifndef RELEVO_QUOTE_H
#define RELEVO_QUOTE_H

/* Quotes a word if the shell requires it. The caller frees the result. */
char *shell_quote(const char *word);

#endif
