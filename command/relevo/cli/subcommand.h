/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The description of a subcommand. One table serves the parser, the help, the manual page and the
 * shell completion.
 */
#ifndef RELEVO_SUBCOMMAND_H
#define RELEVO_SUBCOMMAND_H

#include <stdbool.h>

#include "base/deadline.h"
#include "cli/message.h"
#include "ocf/param.h"

/* The row of --limit in a table of options. */
#define LIMIT_OPTION(variable, usual, text)                                                        \
	{                                                                                          \
		.name = "limit", .value_name = "TIME", .ms = &(variable), .max = 86400000,         \
		.fallback = (usual), .summary = (text),                                            \
	}

/* An operand of the synopsis, or one of its forms. */
struct argument_help {
	const char *name, *text;
};

struct subcommand {
	const char *name;
	const char *operands; /* as in the synopsis, "GUEST DIRECTORY"; "" for none */
	int least, most;      /* the minimum and maximum number of operands */
	const char *summary;  /* one line, without a full stop */
	const char *text;     /* the description; a newline separates paragraphs */
	/* Ends with an empty row; NULL if there are no operands. */
	const struct argument_help *arguments;
	const char *examples;                      /* commands, each followed by a newline */
	const char *exit_status[EXIT_REFUSED + 1]; /* their meanings; the last has a default */
	bool read_only; /* it changes nothing, and fails if its output cannot be written */
	const char *timer_option; /* with which a timer calls it; such a call is not logged */
	/* The subcommand's own options. The last row links to common_options. */
	const struct param *options;
	/* Returns the exit code. `operands` ends with NULL. */
	enum exit_code (*run)(char *const operands[]);
};

/* The values of the options that all subcommands accept. */
struct cli_options {
	long timeout; /* ms */
	bool help;
};
extern struct cli_options cli_options;
extern const struct param common_options[];

#endif
