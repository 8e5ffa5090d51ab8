// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo recover: makes the two decisions about replicas that the cluster must not make by itself.
 */
#include "cli/common.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "ocf/param.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "verbs/recover/recover_alone.h"
#include "verbs/recover/recover_split_brain.h"
#include "verbs/subcommands.h"

static struct {
	const char *keep, *without;
} options;

static const struct param rows[] = {
	{
		.name = "keep",
		.value_name = "HOST",
		.str = &options.keep,
		.summary =
			"The host whose data is kept after a split brain. It is required unless the VM runs on exactly one host.",
	},
	{
		.name = "without",
		.value_name = "HOST",
		.str = &options.without,
		.summary =
			"Start the waiting services here although that host may have newer data. It must be off, or lack its disk or the replication link.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

static enum exit_code run_recover(char *const operands[])
{
	static struct cluster_query query;
	enum exit_code code;

	if (!operands[0] == !options.without || (options.without && options.keep))
		return cli_error(0, "relevo status names the command that is needed",
			"recover takes either the NAME of a VM, or --without=HOST");
	code = plan_query_cluster(&query);
	if (code == EXIT_OK && options.without)
		code = recover_alone(&query, session_self(), options.without);
	else if (code == EXIT_OK)
		code = recover_split_brain(&query.cluster, session_self(),
			vm_spell(query.cluster.cib, operands[0]), options.keep);
	cluster_query_free(&query);
	return code;
}

static const struct argument_help argument_help[] = {
	{ "NAME", "A VM, or one of its DRBD resources. Omit it with --without." },
	{ 0 },
};

const struct subcommand recover_subcommand = {
	.name = "recover",
	.operands = "[NAME]",
	.most = 1,
	.summary = "Repair a VM's replicas, or start without another host's",
	.text = "Attaches the VM's disks that DRBD has detached after an error, and connects its "
		"replicas. That discards nothing. For a new, empty disk, use relevo join.\n"
		"After a split brain, shows what each host would lose and which services that "
		"concerns. After you confirm, it keeps the same host's data for all of their "
		"disks.\n"
		"With --without, it starts the services that wait for another host's "
		"replicas, and resumes those whose I/O is suspended. Whatever that host has "
		"written alone will be missing. Run it on the host whose replicas are to be used.",
	.arguments = argument_help,
	.examples = "relevo recover web\n"
		    "relevo recover web --keep=a --yes\n"
		    "relevo recover --without=b\n",
	.exit_status[EXIT_OK] = "The replicas are repaired, or the services can start.",
	.exit_status[EXIT_PROBLEM] = "A step failed, and the recovery is incomplete.",
	.options = rows,
	.run = run_recover,
};
