/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The command line of a subcommand. */
#ifndef RELEVO_OPTIONS_H
#define RELEVO_OPTIONS_H

#include <stdbool.h>

#include "cli/message.h"
#include "cli/subcommand.h"

struct command_line {
	char **operands;  /* points into argv */
	bool only_prints; /* the call changes nothing, so its output is its result */
};

/*
 * Parses the options into the variables that the subcommand's table names, or reports why not.
 *
 * An option that is repeated follows its row: a list is extended, an option marked `once` is
 * refused, and any other takes the last value. A word that looks like an option is never taken as
 * the value of the option before it.
 */
enum exit_code options_read(
	const struct subcommand *subcommand, int argc, char **argv, struct command_line *ret);

#endif
