// SPDX-License-Identifier: GPL-2.0-or-later
/* subcommand: the options that all subcommands accept. */
#include "cli/subcommand.h"

#include "ocf/param.h"

struct cli_options cli_options;

const struct param common_options[] = {
	{
		.name = "timeout",
		.value_name = "TIME",
		.ms = &cli_options.timeout,
		.max = 86400000,
		.fallback = "10s",
		.summary = "How long to wait for the cluster's answers.",
	},
	{
		.name = "help",
		.letter = 'h',
		.flag = &cli_options.help,
		.fallback = "false",
		.summary = "Print this help and exit.",
	},
	{ 0 },
};
