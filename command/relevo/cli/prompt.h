/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Asks the user for confirmation. */
#ifndef RELEVO_PROMPT_H
#define RELEVO_PROMPT_H

#include <stdbool.h>
#include <stdio.h>

#include "cli/message.h"

/* The row of --yes in a table of options. */
#define YES_OPTION(variable)                                                                       \
	{                                                                                          \
		.name = "yes", .letter = 'y', .flag = &(variable), .fallback = "false",            \
		.summary = "Do not ask for confirmation.",                                         \
	}

/* Prompts for `word` (NULL: y), unless `yes` is set. Returns EXIT_OK if the user agrees. */
enum exit_code cli_confirm(bool yes, const char *word, FILE *output);

#endif
