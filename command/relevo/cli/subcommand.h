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
	int least, most;      /* how many there are */
	const char *summary;  /* a line, without a full stop */
	const char *text;     /* more of it, for the manual page */
	/* Its own options; the empty row at the end leads to common_options. */
	const struct param *options;
	/* Returns the exit code. `operands` ends with NULL; `deadline` is that of --timeout. */
	enum exit_code (*run)(char *const operands[], const struct deadline *deadline);
};

/* The options that all verbs have, and what they are set to. */
struct cli_options {
	long timeout; /* ms */
	bool help;
};
extern struct cli_options cli_options;
extern const struct param common_options[];

#endif
