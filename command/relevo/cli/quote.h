/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Quoting for a POSIX shell. */
#ifndef RELEVO_QUOTE_H
#define RELEVO_QUOTE_H

/* Writes a word as a shell reads it back; for free(). */
char *shell_quote(const char *word);

#endif
