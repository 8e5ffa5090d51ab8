// SPDX-License-Identifier: GPL-2.0-or-later
/* recover_split_brain: decides which host's data is kept, and tells the user what that costs. */
#include "verbs/recover/recover_split_brain.h"

#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/data_records.h"
#include "cluster/fitness.h"
#include "cluster/host_lookup.h"
#include "cluster/replica_state.h"
#include "remote/operation.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "verbs/recover/recover_plan.h"
#include "verbs/recover/recover_repair.h"
#include "verbs/recover/recover_scope.h"
#include "verbs/recover/recover_sides.h"

/* With --print, standard output has only the plan. */
static FILE *summary_stream(void)
{
	return plan_options.print ? stderr : stdout;
}

/* True if the replicas of the resources from number `first` on are connected. */
static bool are_connected(const struct recovery *recovery, int first)
{
	for (int i = first; i < recovery->scope.mirrors; i++)
		if (!recovery->sides[0].replica[i].is_connected)
			return false;
	return true;
}

/* `earlier` is the choice of an interrupted run, and `keep` the user's. Both may be NULL. */
static enum exit_code choose_side(struct recovery *recovery, const char *earlier, const char *keep)
{
	const char *name = recovery->scope.user[0]->name;
	const struct side *sides = recovery->sides;
	int index = sides_find_used(sides, &recovery->scope);

	if (earlier && keep && !host_name_equal(earlier, keep))
		return cli_error(0,
			arena_printf("relevo recover %s --keep=%s finishes it", name, earlier),
			"an interrupted recovery has already begun to discard the changes on '%s'",
			keep);
	keep = earlier ? earlier : keep;
	if (!keep && recovery->plan.operation->is_resumed)
		return cli_error(0, "choose again with --keep=HOST",
			"an interrupted recovery of '%s' has not stored which host to keep", name);
	if (keep && !host_name_equal(keep, sides[0].host) && !host_name_equal(keep, sides[1].host))
		return cli_error(0,
			arena_printf("its replicas are on %s and %s", sides[0].host, sides[1].host),
			"'%s' has no replica of '%s'", keep, name);
	if (keep)
		index = host_name_equal(keep, sides[1].host);
	if (index < 0)
		return cli_error(0, "choose with --keep=HOST",
			"it is not known which host has the current data of '%s'", name);
	recovery->kept = &sides[index];
	recovery->discarded = &sides[1 - index];
	recovery->plan.hosts = arena_printf("%s %s", sides[index].host, sides[1 - index].host);
	recovery->plan.confirm = sides[index].host;
	return EXIT_OK;
}

static enum exit_code check_other_users(const struct recovery *recovery, bool is_resumed)
{
	const struct scope *scope = &recovery->scope;

	for (int i = 1; i < scope->users; i++) {
		const struct cluster_service *user = scope->user[i];
		const char *choice = recovery_read_record(scope, i, RECOVERY_DISCARDING);

		if (!user->managed && side_is_active(recovery->discarded, user))
			return cli_error(0, "relevo status shows why",
				"'%s' is unmanaged, so the cluster would not stop it on '%s'",
				user->name, recovery->discarded->host);
		if (choice && !host_name_equal(choice, recovery->kept->host))
			return cli_error(0, "see docs/split-brain.md for a manual recovery",
				"an interrupted recovery of '%s' keeps '%s', and another keeps '%s'",
				user->name, choice, recovery->kept->host);
	}
	if (plan_options.yes && !plan_options.print && !is_resumed &&
		!are_connected(recovery, scope->user[0]->mirrors))
		return cli_error(0, "run it without --yes",
			"nothing was done: this would also discard changes on disks that '%s' does not use",
			scope->user[0]->name);
	return EXIT_OK;
}

/* After an interruption, a person may have changed what the earlier choice rested on. */
static enum exit_code check_earlier_choice(const struct recovery *recovery, const char *earlier)
{
	const struct scope *scope = &recovery->scope;
	const char *abandoned = recovery_find_abandoned(scope);
	bool is_doubtful = false;

	for (int i = 0; i < scope->users && earlier; i++) {
		if (!side_is_active(recovery->discarded, scope->user[i]) &&
			recovery_has_ban(scope, i, earlier))
			continue;
		cli_report(scope->user[i]->name,
			"warning: it may have written on %s since the interruption",
			recovery->discarded->host);
		is_doubtful = true;
	}
	if (abandoned) {
		cli_report(scope->user[0]->name,
			"warning: an interrupted recovery may have given some disks the data of %s, and either host may have written since",
			abandoned);
		is_doubtful = true;
	}
	if (is_doubtful && plan_options.yes && !plan_options.print)
		return cli_error(0, "run it without --yes", "nothing was done: see the warning");
	return EXIT_OK;
}

/* An overlay on the kept host keeps its base. */
static enum exit_code check_overlays_of(
	const struct recovery *recovery, const struct cluster_service *service)
{
	if (side_runs(recovery->kept, service) && !side_is_active(recovery->discarded, service))
		return EXIT_OK;
	cib_each_part (part, service->resource)
		if (overlay_record_allow_rewrite(part) != EXIT_OK)
			return EXIT_REFUSED;
	return EXIT_OK;
}

static enum exit_code check_bases(const struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < scope->users && code == EXIT_OK; i++)
		code = check_overlays_of(recovery, scope->user[i]);
	for (int i = 0; i < scope->dependents && code == EXIT_OK; i++)
		code = check_overlays_of(recovery, scope->dependent[i]);
	return code;
}

static void print_consequences(const struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;
	FILE *to = summary_stream();

	cli_print_line(to,
		"The data on %s will be kept. The changes on %s will be discarded permanently, for:",
		recovery->kept->host, recovery->discarded->host);
	for (int i = 0; i < scope->users; i++)
		cli_print_line(to, "  %s%s", scope->user[i]->name,
			side_is_active(recovery->discarded, scope->user[i]) ? ", which will restart"
									    : "");
	for (int i = 0; i < scope->dependents; i++)
		cli_print_line(to,
			"  %s, if it stores data there: it depends on these, and may restart",
			scope->dependent[i]->name);
}

static enum exit_code plan_discard(struct recovery *recovery, const char *keep)
{
	const char *earlier = recovery_find_record(&recovery->scope, RECOVERY_DISCARDING);

	if (!earlier && are_connected(recovery, 0))
		return cli_error(0, "relevo status shows that after the next monitor",
			"nothing was done: the replicas of '%s' are connected again",
			recovery->scope.user[0]->name);
	for (int i = 0; i < 2; i++)
		side_print(&recovery->sides[i], &recovery->scope, summary_stream());
	if (choose_side(recovery, earlier, keep) != EXIT_OK ||
		recovery_prove_kept(recovery) != EXIT_OK ||
		check_earlier_choice(recovery, earlier) != EXIT_OK ||
		check_other_users(recovery, earlier) != EXIT_OK || check_bases(recovery) != EXIT_OK)
		return EXIT_REFUSED;
	print_consequences(recovery);
	recovery_plan_discard(recovery);
	return EXIT_OK;
}

/* The record of a resync does not count in a new split brain. */
static bool is_resyncing(const struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;

	for (int i = 0; i < scope->mirrors; i++)
		if (mirror_has_split_brain(scope->cluster, scope->mirror[i]) &&
			!recovery->sides[0].replica[i].is_connected)
			return false;
	return recovery_find_record(scope, RECOVERY_RESYNCING) &&
	       !recovery_find_record(scope, RECOVERY_DISCARDING);
}

static enum exit_code resume_resync(struct recovery *recovery, const char *keep)
{
	const char *earlier = recovery_find_record(&recovery->scope, RECOVERY_RESYNCING);

	if (choose_side(recovery, earlier, keep) != EXIT_OK)
		return EXIT_REFUSED;
	cli_print_line(summary_stream(),
		"An interrupted recovery has kept the data on %s. This waits for its resync, and discards nothing.",
		earlier);
	return EXIT_OK;
}

/*
 * The recovery is the same operation whichever of the users was named. Its record has no --keep,
 * because that would advise a side in a later split brain.
 */
static struct operation *describe_operation(const struct scope *scope)
{
	const struct cluster_service *first = scope->user[0];
	struct operation *operation;

	for (int i = 1; i < scope->users; i++)
		if (strcmp(scope->user[i]->name, first->name) < 0)
			first = scope->user[i];
	operation = operation_new(scope->cluster->cib->doc, "vm", first->name, "recover");
	operation->omitted = "--keep=";
	return operation;
}

/* True if an interrupted run has nothing left to discard or to wait for. */
static bool is_resolved(const struct recovery *recovery)
{
	return recovery->plan.operation->is_resumed && are_connected(recovery, 0) &&
	       !recovery_find_record(&recovery->scope, RECOVERY_DISCARDING) &&
	       !recovery_find_record(&recovery->scope, RECOVERY_RESYNCING);
}

static bool has_split_brain(const struct scope *scope)
{
	return service_has_split_brain(scope->cluster, scope->user[0]) ||
	       recovery_find_record(scope, RECOVERY_DISCARDING) ||
	       recovery_find_record(scope, RECOVERY_RESYNCING);
}

static enum exit_code check_split_brain(const struct scope *scope)
{
	const struct cluster_service *service = scope->user[0];

	if (service->mirrors && has_split_brain(scope))
		return EXIT_OK;
	return cli_error(0, "DRBD detects one only when both hosts are up and connected",
		"nothing was done: '%s' has no split brain", service->name);
}

static enum exit_code check_cluster(const struct recovery *recovery)
{
	const struct scope *scope = &recovery->scope;
	const struct cluster_service *service = scope->user[0];

	if (fitness_require_quorum(scope->cluster->cib) != EXIT_OK)
		return EXIT_REFUSED;
	/* An interrupted run may only have to clean up, which depends on the replicas. */
	if ((!service->mirrors || !recovery->plan.operation->is_resumed) &&
		check_split_brain(scope) != EXIT_OK)
		return EXIT_REFUSED;
	if (!service->managed)
		return cli_error(0, "relevo status shows why",
			"'%s' is unmanaged, so the cluster would not stop or start it",
			service->name);
	return EXIT_OK;
}

enum exit_code recover_split_brain(
	const struct cluster_state *cluster, const char *self, const char *name, const char *keep)
{
	struct recovery recovery = { .plan.self = self, .plan.hosts = self };
	int node = keep ? host_lookup_node(cluster, keep) : -1;
	enum exit_code code;

	if (node >=
		0) /* choose_side() refuses any other name, and lists the hosts of the replicas */
		keep = cluster->node[node].name;
	if (!scope_find(&recovery.scope, cluster, name))
		return cli_error(0, "relevo status lists them",
			"the cluster has no service or DRBD resource '%s'", name);
	recovery.plan.subject = recovery.scope.user[0]->name;
	recovery.plan.operation = describe_operation(&recovery.scope);
	if (!keep && recovery.scope.mirrors && !has_split_brain(&recovery.scope) &&
		!recovery.plan.operation->is_resumed)
		return fitness_require_quorum(cluster->cib) == EXIT_OK
			       ? recover_repair(&recovery.scope, self)
			       : EXIT_REFUSED;
	if (plan_options.yes && !keep && recovery.scope.mirrors)
		return cli_error(0, "without --yes it shows what each host would lose",
			"--yes needs --keep=HOST, because the other host's changes are discarded");
	if (check_cluster(&recovery) != EXIT_OK ||
		sides_read(recovery.sides, &recovery.scope, self) != EXIT_OK)
		return EXIT_REFUSED;
	if (is_resolved(&recovery)) {
		recovery_plan_cleanup(&recovery);
		return plan_conclude(&recovery.plan);
	}
	if (check_split_brain(&recovery.scope) != EXIT_OK)
		return EXIT_REFUSED;
	code = is_resyncing(&recovery) ? resume_resync(&recovery, keep)
				       : plan_discard(&recovery, keep);
	if (code != EXIT_OK)
		return code;
	recovery_plan_resync(&recovery);
	code = plan_execute(&recovery.plan);
	if (code == EXIT_OK && !plan_options.print)
		cli_report(recovery.plan.subject, "recovered: both replicas have the data of %s",
			recovery.kept->host);
	return code;
}
