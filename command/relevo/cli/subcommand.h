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

struct subcommand {
	const char *name;
	const char *operands; /* as in the synopsis, "GUEST FOLDER"; "" for none */
	int least, most;      /* the minimum and maximum number of operands */
	const char *summary;  /* one line, without a full stop */
	const char *text;     /* the description in the manual page */
	/* The subcommand's own options. The last row links to common_options. */
	const struct param *options;
	/* Returns the exit code. `operands` ends with NULL; `deadline` is that of --timeout. */
	enum exit_code (*run)(char *const operands[], const struct deadline *deadline);
};

/* The values of the options that all subcommands accept. */
struct cli_options {
	long timeout; /* ms */
	bool help;
};
extern struct cli_options cli_options;
extern const struct param common_options[];

#endif
