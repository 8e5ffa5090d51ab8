/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Writes HTML in which all inserted text is escaped. */
#ifndef RELEVO_HTML_H
#define RELEVO_HTML_H

#include <stdio.h>

/* Prints the format, which knows %s and %d. All texts are escaped. */
void html_printf(FILE *to, const char *format, ...) __attribute__((format(printf, 2, 3)));
void html_put_lines(FILE *to, const char *text);
void html_put_base64(FILE *to, const void *data, size_t size);

#endif
