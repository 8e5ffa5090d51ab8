// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo drain: moves all services off a node or site for maintenance, and back afterwards. */
#include <stddef.h>

#include "base/deadline.h"
#include "cli/message.h"
#include "cli/subcommand.h"
#include "cluster/cluster_tools.h"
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
			"The work is done: wait until the mirrors are good, and bring back what was there.",
	},
	{
		.name = "upgrade",
		.flag = &drain_options.upgrade,
		.fallback = "false",
		.summary =
			"One host after the other: empty it, upgrade its packages, restart it if they need that, wait for its mirrors, and bring back what was there.",
	},
	{
		.name = "command",
		.str = &drain_options.command,
		.fallback = "",
		.summary =
			"What upgrades a host, in words of its shell; without it apt-get, dnf or zypper does, and changed configuration files stay.",
	},
	{
		.name = "yes",
		.letter = 'y',
		.flag = &drain_options.yes,
		.fallback = "false",
		.summary = "Begin without a question.",
	},
	{
		.name = "print",
		.flag = &drain_options.print,
		.fallback = "false",
		.summary =
			"With --upgrade: print what would be typed on each host, and change nothing.",
	},
	{
		.name = "limit",
		.ms = &drain_options.limit,
		.max = 86400000,
		.fallback = "30m",
		.summary =
			"How long the services may take to leave or to come home, and a host to restart.",
	},
	{ .more = common_options },
};

static enum exit_code run_drain(char *const operands[], const struct deadline *deadline)
{
	if (cluster_from_file())
		return cli_error(0, "unset CIB_file CIB_shadow",
			"a drain needs the running cluster, and pacemaker's tools are set to a file");
	if (drain_options.upgrade)
		return drain_upgrade(operands[0], deadline);
	if (drain_options.print || *drain_options.command)
		return cli_error(0, NULL, "--print and --command are for --upgrade");
	if (!operands[0])
		return cli_error(0, "relevo status lists them",
			"which host or site? Or --upgrade, for one after the other");
	return drain_host(operands[0], drain_options.end ? DRAIN_END : DRAIN_CONFIRM);
}

const struct subcommand drain_subcommand = {
	.name = "drain",
	.operands = "[NODE|SITE]",
	.least = 0,
	.most = 1,
	.summary = "Empty a host or a site for work on it, and bring all back after that",
	.text = "Guests move live, the rest stops there and starts elsewhere. It says who will notice, and asks. "
		"It refuses while the others could not bear it, and while another host is drained. "
		"The host may be restarted meanwhile; if the others are lost, it serves again. "
		"drain NODE --end waits until the mirrors are good, and brings back what was there. "
		"drain --upgrade does all that for one host after the other, with its packages and a restart between. "
		"It types by ssh, from any host, which is the last one itself; after an interruption the same command goes on.",
	.options = rows,
	.run = run_drain,
};
