// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo start: has the cluster run a service that is stopped. */
#include "cli/subcommand.h"
#include "relocate/target_role.h"
#include "verbs/subcommands.h"

static const struct param rows[] = {
	ROLE_OPTIONS,
	{ .more = common_options },
};

static enum exit_code run_start(char *const operands[])
{
	return role_change_run(operands[0], true);
}

static const struct argument_help argument_help[] = { ROLE_SERVICE_HELP, { 0 } };

const struct subcommand start_subcommand = {
	.name = "start",
	.operands = "SERVICE",
	.least = 1,
	.most = 1,
	.summary = "Start a VM or another service, and clear its failures",
	.text = "Has the cluster start the service, waits until it runs, and prints where. It first "
		"clears the failures of the service and of its DRBD resources, without interrupting "
		"what runs. So it also serves for a running VM, or a fence device. The command refuses "
		"a service that no node can run, and a VM whose restore or removal is unfinished.",
	.arguments = argument_help,
	.examples = "relevo start web\n",
	.exit_status[EXIT_OK] = "The service runs.",
	.exit_status[EXIT_PROBLEM] = "The start has failed, or has not ended in time.",
	.options = rows,
	.run = run_start,
};
