// SPDX-License-Identifier: GPL-2.0-or-later
/* relevo verify: compares the replicas of DRBD resources, records the result, and repairs on
 * request. */

#include "cli/common.h"
#include "cli/format.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/data_records.h"
#include "cluster/fitness.h"
#include "cluster/resource_status.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "ocf/param.h"
#include "remote/plan.h"
#include "remote/plan_cluster.h"
#include "remote/plan_run.h"
#include "verbs/subcommands.h"
#include "verbs/verify/verify_overwrite.h"
#include "verbs/verify/verify_replicas.h"
#include "verbs/verify/verify_resource.h"

#define DUE_SECONDS (30 * 86400LL)
#define RATE_MIN    (1 << 20)

static struct {
	long long rate;
	long settle;
	const char *overwrite;
	bool due;
} options;

static const struct param rows[] = {
	{
		.name = "rate",
		.value_name = "SIZE",
		.bytes = &options.rate,
		.fallback = "50M",
		.summary = "Maximum amount that each host reads per second.",
	},
	{
		.name = "settle",
		.value_name = "TIME",
		.ms = &options.settle,
		.max = 3600000,
		.fallback = "60s",
		.summary =
			"How long a block must differ, unchanged, to count as a lasting difference.",
	},
	{
		.name = "due",
		.flag = &options.due,
		.fallback = "false",
		.summary =
			"Verify only this host's resources that were not verified in the last 30 days, as relevo-verify.timer does.",
	},
	{
		.name = "overwrite",
		.value_name = "HOST",
		.str = &options.overwrite,
		.summary =
			"Repair the resources that failed their last verification: overwrite this host's replica with its peer's, if they still differ and the peer's can be read.",
	},
	PLAN_OPTIONS,
	{ .more = common_options },
};

static enum exit_code choose_named(struct verify *verify, const char *name)
{
	const struct cluster_state *cluster = &verify->query.cluster;
	int service = cluster_service_of(cluster, name),
	    mirror = cluster_mirror_number(cluster, name);

	if (service < 0 && mirror < 0)
		return cli_error(0, "relevo status lists them",
			"the cluster has no service or DRBD resource '%s'", name);
	if (service < 0) {
		verify->is_chosen[mirror] = true;
		return EXIT_OK;
	}
	if (!cluster->service[service].mirrors)
		return cli_error(0, NULL, "'%s' is not on DRBD, so it has no replicas", name);
	for (int i = 0; i < cluster->service[service].mirrors; i++)
		verify->is_chosen[cluster->service[service].mirror[i]] = true;
	return EXIT_OK;
}

/* A record from the future is due too, because the clock was wrong. */
static bool passes_filter(const struct verify *verify, int mirror)
{
	const struct cluster_state *cluster = &verify->query.cluster;
	struct verify_record record = verify_record_read(cluster->mirror[mirror].primitive);
	int self = cluster_node_number(cluster, verify->self);

	if (options.overwrite)
		return record.result == VERIFY_DIFFERENT || record.result == VERIFY_UNREADABLE;
	return !options.due ||
	       (self >= 0 && node_set_has(cluster_mirror_nodes(cluster, mirror), self) &&
		       llabs(time(NULL) - record.time) >= DUE_SECONDS);
}

/* Returns the number of resources, or -1 after an error message. */
static int choose_resources(struct verify *verify, char *const names[])
{
	const struct cluster_state *cluster = &verify->query.cluster;
	int count = 0;

	verify->is_chosen = arena_alloc((size_t)cluster->mirrors + 1);
	for (int i = 0; names[i]; i++)
		if (choose_named(verify, vm_spell(cluster->cib, names[i])) != EXIT_OK)
			return -1;
	for (int i = 0; i < cluster->mirrors; i++) {
		verify->is_chosen[i] =
			(verify->is_chosen[i] || !names[0]) && passes_filter(verify, i);
		if (verify->is_chosen[i])
			verify->nodes =
				node_set_or(verify->nodes, cluster_mirror_nodes(cluster, i));
		count += verify->is_chosen[i];
	}
	return count;
}

static enum exit_code verify_resources(const struct verify *verify)
{
	auto_close int lock = verify_lock(verify);
	enum exit_code code = EXIT_OK;

	if (lock < 0)
		return EXIT_REFUSED;
	for (int i = 0; i < verify->query.cluster.mirrors; i++) {
		struct verdict verdict;

		if (!verify->is_chosen[i] || verify_resource(verify, i, &verdict) == EXIT_OK)
			continue;
		verdict_print_advice(&verdict);
		code = EXIT_PROBLEM;
	}
	return code;
}

/* Prints what will be read, or with --print the commands, each with its first region. */
static void describe_resource(const struct verify *verify, int mirror)
{
	const struct cluster_state *cluster = &verify->query.cluster;
	const char *hosts = plan_host_list(cluster, cluster_mirror_nodes(cluster, mirror));
	struct plan plan = { 0 };
	struct replicas replicas;

	if (verify_find_replicas(verify, mirror, &replicas) < 0) {
		cli_report(replicas.resource, "cannot be verified now: %s", replicas.why);
	} else if (plan_options.print) {
		for (int i = 0; i < replicas.volumes; i++)
			plan_add_commands(&plan, hosts,
				replicas_checksum_command(replicas.resource, i, replicas.rate))
				->input = "0 1048576\n";
		plan_print(&plan, stdout);
	} else {
		cli_print_line(stdout, "  %s: %s on %s, about %s", replicas.resource,
			format_size(replicas.total_size), hosts,
			format_age(replicas.total_size / options.rate + 1));
	}
}

static enum exit_code confirm_and_verify(const struct verify *verify)
{
	if (!plan_options.print)
		printf("The replicas are compared at up to %s/s. No data is changed.\n",
			format_size(options.rate));
	for (int i = 0;
		i < verify->query.cluster.mirrors && (plan_options.print || !plan_options.yes); i++)
		if (verify->is_chosen[i])
			describe_resource(verify, i);
	if (plan_options.print)
		return EXIT_OK;
	return cli_confirm(plan_options.yes, NULL, stdout) == EXIT_OK ? verify_resources(verify)
								      : EXIT_REFUSED;
}

static enum exit_code verify_chosen(struct verify *verify, char *const names[])
{
	int count = choose_resources(verify, names);

	if (count < 0 || plan_check_host_count(verify->nodes) != EXIT_OK)
		return EXIT_REFUSED;
	if (fitness_require_quorum(verify->query.cluster.cib) != EXIT_OK)
		return EXIT_REFUSED;
	if (count == 0 && options.overwrite)
		return cli_error(0, "run relevo verify without --overwrite first",
			"nothing was done: the last verification found nothing to repair");
	if (count == 0 && !options.due)
		return cli_error(0, NULL, "the cluster has no DRBD resources");
	if (count == 0)
		return EXIT_OK;
	return options.overwrite ? verify_overwrite(verify, options.overwrite)
				 : confirm_and_verify(verify);
}

static enum exit_code run_verify(char *const operands[])
{
	static struct verify verify;
	enum exit_code code;

	if (options.rate < RATE_MIN)
		return cli_error(0, "--rate=50M is the default", "--rate must be at least 1M");
	if (options.overwrite && (!operands[0] || options.due))
		return cli_error(0, "relevo verify NAME --overwrite=HOST",
			"--overwrite needs the name of a VM or DRBD resource, and excludes --due");
	verify.rate = options.rate;
	verify.settle_ms = options.settle;
	code = plan_query_cluster(&verify.query);
	verify.self = session_self();
	if (code == EXIT_OK)
		code = verify_chosen(&verify, operands);
	cluster_query_free(&verify.query);
	return code;
}

static const struct argument_help argument_help[] = {
	{ "NAME", "A VM, another service or a DRBD resource. The default is all DRBD resources." },
	{ 0 },
};

const struct subcommand verify_subcommand = {
	.name = "verify",
	.operands = "[NAME ...]",
	.most = 1000,
	.summary = "Compare the DRBD replicas while the VMs run",
	.text = "Compares the replicas block by block, ignoring blocks that were only being "
		"rewritten. A lasting difference is reported by relevo status, and is "
		"repaired only with --overwrite. relevo-verify.timer verifies each resource "
		"once a month.",
	.arguments = argument_help,
	.examples = "relevo verify web --rate=200M\n"
		    "relevo verify web --overwrite=b\n",
	.exit_status[EXIT_OK] = "The replicas are equal, or no verification was due.",
	.exit_status[EXIT_PROBLEM] = "Replicas differ, or could not be compared or repaired.",
	.timer_option = "--due",
	.options = rows,
	.run = run_verify,
};
