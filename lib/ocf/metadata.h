/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The one printer of what tables say to others: OCF 1.1 metadata, help for people, manual pages in
 * man(7) macros, and what bash offers at the Tab key.
 */
#ifndef RELEVO_METADATA_H
#define RELEVO_METADATA_H

#include <stdio.h>

#include "resource_agent.h"

typedef void markup_escape(FILE *to, const char *text);

/* Text between tags or in an attribute's double quotes. */
markup_escape markup_xml;

/* Text for troff: no line of it begins with a control character. */
markup_escape markup_troff;

/* Writes texts up to NULL: the first, third, ... as they are, those between them by `escape`. */
void markup(FILE *to, markup_escape *escape, ...) __attribute__((sentinel));

/* An option as it is typed, "-n, --plug-name"; `letter` may be 0, `name` has '_' for '-'. */
void markup_option(FILE *to, char letter, const char *name);

/* OCF 1.1 metadata (ra/1.1/ra-api.rng of the OCF specification). */
void metadata_print(const struct ra_agent *agent, FILE *to);

/* What --help prints. */
void metadata_help(const struct ra_agent *agent, FILE *to);

/* A manual page for section 7. */
void metadata_man(const struct ra_agent *agent, FILE *to);

/* How each manual page begins. */
struct manual_head {
	const char *page, *section;
	const char *book; /* or NULL */
	const char *summary;
	const char *program, *arguments; /* of the synopsis; the latter is troff */
	const char *description;
};

/* Prints it, up to the end of the description's line. */
void metadata_head(const struct manual_head *head, FILE *to);

/* A manual page's lines to type. */
void metadata_examples(const char *lines, FILE *to);

/* The manual pages of relevo but that of `self`, and where the manual is. */
void metadata_see_also(const char *self, FILE *to);

/* " One of a, b.", if there is a list. */
void metadata_choices(FILE *to, const struct param *row);

/* Prints indented text for a terminal of 80 columns. A newline separates paragraphs. */
void help_paragraphs(FILE *to, int indent, const char *text);

/* The options of a command for its help, also those of a table that this one leads to. */
void option_list_help(const struct param *rows, FILE *to);

/* The same for its manual page; those of this table alone. */
void option_list_man(const struct param *rows, FILE *to);

/*
 * Prints a file for bash-completion: the options, the words that an option takes if there is a list
 * of them, and files for any other value that begins with '/'. `actions` are the words for the
 * option of that name, with blanks between them, or NULL.
 */
void completion_print(const char *program, const struct param *rows, const char *actions, FILE *to);

#endif
