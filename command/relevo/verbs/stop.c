// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo stop: has the cluster stop a service, and keep it stopped. */
#include "cli/subcommand.h"
#include "relocate/target_role.h"
#include "verbs/subcommands.h"

static const struct param rows[] = {
	ROLE_FORCE_OPTION,
	ROLE_OPTIONS,
	{ .more = common_options },
};

static enum exit_code run_stop(char *const operands[])
{
	return role_change_run(operands[0], false);
}

static const struct argument_help argument_help[] = { ROLE_SERVICE_HELP, { 0 } };

const struct subcommand stop_subcommand = {
	.name = "stop",
	.operands = "SERVICE",
	.least = 1,
	.most = 1,
	.summary = "Stop a VM or another service",
	.text = "Has the cluster shut the service down, and waits until it is stopped. It stays "
		"stopped until relevo start. If other services depend on it, the command lists "
		"them and asks for confirmation. --force also ends a shutdown that has begun.",
	.arguments = argument_help,
	.examples = "relevo stop web\n"
		    "relevo stop web --force\n",
	.exit_status[EXIT_OK] = "The service is stopped.",
	.exit_status[EXIT_PROBLEM] = "The stop has failed, or has not ended in time.",
	.options = rows,
	.run = run_stop,
};
