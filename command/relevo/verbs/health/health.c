// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo health: shows the hosts' reports, switches their checks on or off, or runs one round. */
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/session.h"
#include "health/host_problems.h"
#include "remote/plan_run.h"
#include "verbs/health/health_enable.h"
#include "verbs/health/health_round.h"
#include "verbs/subcommands.h"

static struct {
	bool enable, disable, check, clear;
} health_options;

static const struct param options[] = {
	{
		.name = "enable",
		.flag = &health_options.enable,
		.fallback = "false",
		.summary =
			"Start the checks on all hosts, and give the existing VMs and addresses the settings that new ones get. The VMs keep running.",
	},
	{
		.name = "disable",
		.flag = &health_options.disable,
		.fallback = "false",
		.summary = "Stop the checks on all hosts.",
	},
	{
		.name = "check",
		.flag = &health_options.check,
		.fallback = "false",
		.summary = "Check this host once. Used by relevo-health.timer.",
	},
	{
		.name = "clear",
		.flag = &health_options.clear,
		.fallback = "false",
		.summary = "Remove the routes and the state of this host's checks.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

static void print_problem(void *data, const struct problem *problem)
{
	(void)data;
	cli_print_line(stdout, "%s: %s", problem->about, problem->text);
}

static void print_host(struct finder *finder, int number)
{
	const struct cluster_node *node = &finder->query->cluster.node[number];
	int before = finder->count;

	find_host_problems(finder, number);
	if (node->health.is_known && finder->count == before)
		cli_print_line(stdout, "%s: healthy", node->name);
	host_faults_each (fault, &node->health.faults)
		if (fault->is_over)
			cli_print_line(
				stdout, "%s: until a moment ago, %s", node->name, fault->text);
}

static enum exit_code show_reports(void)
{
	struct cluster_query query;
	struct finder finder = { .query = &query, .take = print_problem };
	char why[REASON_MAX];
	int r = cluster_query_run(&query, why);
	enum exit_code code = EXIT_PROBLEM;

	if (r < 0) {
		code = cli_error(0, cluster_hint(r), "%s", why);
	} else if (!cib_is_true(cib_property(query.cluster.cib, HOST_HEALTH_PROPERTY))) {
		cli_print_line(stdout, "The hosts are not checked (relevo health --enable).");
	} else {
		for (int i = 0; i < query.cluster.nodes; i++)
			print_host(&finder, i);
		code = finder.count ? EXIT_PROBLEM : EXIT_OK;
	}
	cluster_query_free(&query);
	return code;
}

static enum exit_code run(char *const operands[])
{
	bool is_plan = health_options.enable || health_options.disable;
	int actions = health_options.enable + health_options.disable + health_options.check +
		      health_options.clear;

	(void)operands;
	if (actions > 1)
		return cli_error(0, "choose one",
			"--enable, --disable, --check and --clear exclude each other");
	if (plan_options.print && !is_plan)
		return cli_error(0, "add one of them", "--print needs --enable or --disable");
	if (is_plan)
		return health_enable(health_options.enable);
	if (!actions)
		return show_reports();
	if (session_require_live() != EXIT_OK)
		return EXIT_REFUSED;
	return health_options.check ? health_round_run() : health_round_clear();
}

const struct subcommand health_subcommand = {
	.name = "health",
	.operands = "",
	.summary = "Show the hosts' own checks of their network and storage, or enable them",
	.text = "Each host checks its uplinks, its gateway, its storage and what else its services "
		"need. relevo status reports what the checks find. A service leaves a host with "
		"a fault only if another host is known to be better, so nothing moves when all "
		"hosts have the same fault. relevo join enables the checks in a new cluster.",
	.examples = "relevo health\n"
		    "relevo health --enable\n",
	.exit_status[EXIT_OK] = "All hosts are healthy, or the change was made.",
	.exit_status[EXIT_PROBLEM] = "A host has a fault or is not checked, or a step has failed.",
	.timer_option = "--check",
	.options = options,
	.run = run,
};
