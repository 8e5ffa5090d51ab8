// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo drain: moves all services off a node or site for maintenance, and back afterwards. */

#include "cli/common.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/session.h"
#include "ocf/param.h"
#include "verbs/drain/drain_host.h"
#include "verbs/drain/drain_upgrade.h"
#include "verbs/subcommands.h"

static const struct param rows[] = {
	{
		.name = "end",
		.flag = &drain_options.end,
		.fallback = "false",
		.summary =
			"End the maintenance: wait until the DRBD replicas are UpToDate, and move the services back.",
	},
	{
		.name = "upgrade",
		.flag = &drain_options.upgrade,
		.fallback = "false",
		.summary =
			"Rolling upgrade. Each host in turn is drained, upgraded and rebooted if necessary, and gets its services back after the DRBD resync.",
	},
	{
		.name = "command",
		.value_name = "COMMAND",
		.str = &drain_options.command,
		.fallback = "",
		.summary =
			"Shell command that upgrades a host. The default is apt-get, dnf or zypper, keeping modified configuration files.",
	},
	YES_OPTION(drain_options.yes),
	{
		.name = "print",
		.flag = &drain_options.print,
		.fallback = "false",
		.summary =
			"Dry run of --upgrade: print the commands for each host, and change nothing.",
	},
	LIMIT_OPTION(drain_options.limit, "30m",
		"Time limit for the services to move away or back, and for a host to reboot."),
	{ .more = common_options },
};

static enum exit_code run_drain(char *const operands[])
{
	if (session_require_live() != EXIT_OK)
		return EXIT_REFUSED;
	if (!drain_options.upgrade && (drain_options.print || *drain_options.command))
		return cli_error(0, NULL, "--print and --command are for --upgrade");
	if (!drain_options.upgrade && !operands[0])
		return cli_error(0, "relevo status lists them",
			"drain needs a host or site, or --upgrade for a rolling upgrade");
	if (drain_options.end && drain_check_no_upgrade() != EXIT_OK)
		return EXIT_REFUSED;
	if (drain_options.upgrade)
		return drain_upgrade(operands[0]);
	return drain_host(operands[0], drain_options.end ? DRAIN_END : DRAIN_CONFIRM);
}

static const struct argument_help argument_help[] = {
	{ "NODE", "The node to drain. With --upgrade, the default is all nodes." },
	{ "SITE", "All nodes whose attribute \"site\" has this value." },
	{ 0 },
};

const struct subcommand drain_subcommand = {
	.name = "drain",
	.operands = "[NODE|SITE]",
	.least = 0,
	.most = 1,
	.summary = "Drain a host or a site for maintenance, or run a rolling upgrade",
	.text = "Lists the affected services and asks for confirmation. VMs are then "
		"live-migrated, one at a time unless migration-limit is set, and other services restart elsewhere. "
		"A VM without failover stops until --end. A drain is refused "
		"while the other nodes could not take over, or while another host is drained. "
		"A drained host may be rebooted, and runs services again if the others fail."
		"\n"
		"A rolling upgrade can be started on any host. It reaches the others by ssh, "
		"and upgrades the local host last. After an interruption, run the same "
		"command again to resume.",
	.arguments = argument_help,
	.examples = "relevo drain a\n"
		    "relevo drain a --end\n"
		    "relevo drain --upgrade\n",
	.exit_status[EXIT_OK] = "The drain, its end or the upgrade is complete.",
	.exit_status[EXIT_PROBLEM] =
		"A VM was restarted, or the work is incomplete: repeat the command.",
	.options = rows,
	.run = run_drain,
};
