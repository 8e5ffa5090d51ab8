// SPDX-License-Identifier: GPL-2.0-or-later
/* relocate: the phases in which services move away, by timed constraints or by fencing, and back.
 */
#include "relocate/relocate.h"

#include <poll.h>

#include "cli/common.h"
#include "cluster/activities/conflicts.h"
#include "cluster/activities/drain_state.h"
#include "cluster/cluster_query.h"
#include "cluster/history.h"
#include "cluster/node_status.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "health/preflight.h"
#include "relocate/failback_check.h"
#include "relocate/migrations.h"
#include "relocate/relocation.h"
#include "relocate/relocation_clients.h"
#include "relocate/relocation_fencing.h"
#include "relocate/relocation_migrations.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"

#define RETRY_MS       1000
#define WRITE_ATTEMPTS 30

/* How long a failback waits for DRBD to resynchronize, unless it is interrupted. */
#define HEALTH_WAIT_MS 604800000L

/* How long a DRBD resource stays degraded after its node has returned, until the next monitor. */
#define DEGRADED_MS 30000

/* The minimum interval between two reports that the wait is overdue. */
#define LATE_REPORT_MS 60000

/* The clocks of the nodes may differ by this much, so a rule that starts now is backdated by it. */
#define CLOCK_SKEW_S 60

static bool goes_elsewhere(const struct service_move *service)
{
	return move_leaves(service) && *service->to && strcmp(service->to, service->home) != 0;
}

/*
 * True if services were to move, and all of them run elsewhere. A fenced node may return earlier.
 */
static bool has_moved(const struct service_moves *services)
{
	bool any = false;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (!goes_elsewhere(service))
			continue;
		if (!move_first_destination(service))
			return false;
		any = true;
	}
	return any;
}

/* While the fenced node rejoins, Pacemaker starts nothing, and looks idle. */
static bool blocks_starts(const struct relocation *relocation, const xmlDoc *reply)
{
	return relocation->fence_target &&
	       status_find_node(scheduler_status(reply), relocation->fence_target).pending;
}

/* Holds once all services that had to leave have left, and their clients are served. */
static int is_away(struct relocation *relocation, const xmlDoc *reply)
{
	const struct service_moves *services = &relocation->record->services;

	if (!relocation->record->started && has_moved(services))
		relocation->record->started = deadline_now();
	if (!scheduler_is_idle(reply) || blocks_starts(relocation, reply))
		return 0;
	for (int i = 0; i < services->count; i++)
		if (move_is_pending(&services->each[i]))
			return 0;
	return relocate_awaits_old_connections(relocation) ? 0 : relocate_check_clients(relocation);
}

/*
 * Reports each reason for waiting once. A degraded DRBD resource is reported only if it stays so.
 */
static void report_wait(struct relocation *relocation, const struct preflight *preflight)
{
	const char *problem = preflight->reason;
	bool awaits_node =
		preflight->code == PROBLEM_NODE_LOST || preflight->code == PROBLEM_NODE_OFF ||
		preflight->code == PROBLEM_NODE_JOINING || preflight->code == PROBLEM_NODE_IDLE;

	if (!relocation->resync_since && !awaits_node) {
		cli_print_line(
			relocation->output, "Services move back when their replicas are in sync.");
		relocation->resync_since = deadline_now();
	}
	if (strncmp(relocation->waiting_for, problem, sizeof(relocation->waiting_for) - 1) != 0) {
		snprintf(relocation->waiting_for, sizeof(relocation->waiting_for), "%s", problem);
		relocation->wait_reported = false;
	}
	if (relocation->wait_reported ||
		(preflight->code == PROBLEM_DEGRADED &&
			deadline_now() - relocation->resync_since < DEGRADED_MS))
		return;
	cli_print_line(relocation->output, "Waiting: %s", problem);
	relocation->wait_reported = true;
}

/* Holds once nodes and DRBD resources are healthy enough for the failback. */
static int is_ready_for_failback(struct relocation *relocation, const xmlDoc *reply)
{
	session_round();
	struct preflight preflight = { 0 };
	struct cluster_query query;
	bool is_known = cluster_query_with_status(&query, scheduler_status(reply)) == 0;

	if (is_known) {
		struct preflight_problems problems = preflight_find_problems(&query);

		preflight_check(
			&problems, ACTION_FAILBACK, relocation->constraints.nodes, &preflight);
	}
	if (preflight_blocks(&preflight))
		report_wait(relocation, &preflight);
	cluster_query_free(&query);
	return is_known && !preflight_blocks(&preflight) && scheduler_is_idle(reply);
}

/* A service that a drain has displaced may return to its preferred node, or stay. */
static bool may_run_anywhere(
	const struct relocation *relocation, const struct service_move *service)
{
	return relocation->marker.kind == RELOCATION_FAILBACK && service->change == MOVE_NONE &&
	       *move_current_place(service);
}

/* Holds once all services are on their original nodes, and the cluster is idle. */
static int is_placed(struct relocation *relocation, const xmlDoc *reply)
{
	const struct service_moves *services = &relocation->record->services;

	if (!scheduler_is_idle(reply))
		return 0;
	for (int i = 0; i < services->count; i++)
		if (!move_is_home(&services->each[i]) && !services->each[i].is_kept_stopped &&
			!services->each[i].may_stay &&
			!may_run_anywhere(relocation, &services->each[i]))
			return 0;
	return 1;
}

static int is_failback_complete(struct relocation *relocation, const xmlDoc *reply)
{
	return is_placed(relocation, reply) ? relocate_check_clients(relocation) : 0;
}

enum exit_code relocate_choose_site(struct relocation *relocation)
{
	const char *name = relocation->record->name;
	const xmlNode *configuration =
		xml_child(xmlDocGetRootElement(relocation->cib), "configuration");
	char hint[NAME_LIST_MAX] = "";
	int count = 0, all = 0;

	for (int by_name = 0; by_name < 2 && !count; by_name++)
		xml_each (node, xml_child(configuration, "nodes"), "node") {
			all += !by_name;
			if (by_name)
				name_list_add(hint, "there are ", xml_get(node, "uname"));
			if (by_name ? !xml_is(node, "uname", name)
				    : strcmp(cib_site(node), name) != 0)
				continue;
			if (count == CLUSTER_NODES_MAX)
				return cli_error(0, NULL, "site '%s' has more than %d nodes", name,
					CLUSTER_NODES_MAX);
			relocation->constraints.nodes[count++] = xml_get(node, "uname");
		}
	if (!count)
		return cli_error(0, hint,
			"'%s' is not a node, and no node has the attribute site=%s", name, name);
	if (count == all)
		return cli_error(0, NULL, "site '%s' is the whole cluster", name);
	return EXIT_OK;
}

enum exit_code relocate_check_conflicts(
	const struct relocation *relocation, const xmlDoc *cib, FILE *output)
{
	const struct timed_constraints *constraints = &relocation->constraints;
	struct intent intent = { .kind = INTENT_MOVE };

	if (relocation->marker.kind != RELOCATION_MOVE)
		intent.kind =
			relocation->marker.kind == RELOCATION_DRILL ? INTENT_DRILL : INTENT_DRAIN;
	for (int i = 0; constraints->nodes[i] && !constraints->banned; i++)
		words_add(&intent.nodes, constraints->nodes[i]);
	if (relocation->fence_target)
		words_add(&intent.nodes, relocation->fence_target);
	return conflicts_check(xmlDocGetRootElement(cib), &intent, output);
}

enum exit_code relocate_predict(const struct relocation *relocation, xmlDoc *cib)
{
	struct service_moves *services = &relocation->record->services;
	char why[REASON_MAX];
	xmlDoc *reply = NULL;

	if (scheduler_ask(cib, relocation->fence_target, &reply, why) < 0)
		return cli_error(0, NULL, "cannot predict what would happen: %s", why);
	for (int i = 0; i < services->count; i++)
		services->each[i].change = MOVE_NONE;
	service_moves_predict(services, reply);
	xmlFreeDoc(reply);
	return EXIT_OK;
}

enum exit_code relocate_start(struct relocation *relocation)
{
	xmlDoc *cib = session_cib();

	if (!cib)
		return cli_error(
			0, cluster_hint(session_error()), "nothing was done: %s", session_why());
	if (relocate_check_conflicts(relocation, cib, NULL) != EXIT_OK)
		return EXIT_REFUSED;
	relocate_prepare_migrations(relocation);
	return EXIT_OK;
}

void relocate_set_times(struct relocation *relocation)
{
	long seconds = relocation->limit_ms / 1000 + 1;

	relocation->constraints.away_until = time(NULL) + seconds;
	/* If this process dies, DRBD gets some time to resynchronize before the VMs fail back. */
	relocation->constraints.failback_from = relocation->constraints.away_until +
						(relocation->constraints.banned ? 0 : seconds / 4);
	relocation->constraints.failback_until = relocation->constraints.failback_from + seconds;
}

void relocate_set_failback_times(struct relocation *relocation)
{
	relocate_set_times(relocation);
	relocation->constraints.failback_from = relocation->constraints.away_until =
		time(NULL) - CLOCK_SKEW_S;
}

/*
 * Retries, because the CIB accepts no changes during a DC election, as after a power failure. Gives
 * up after more than `allowed_signals`.
 */
static int write_constraints(struct relocation *relocation, int attempts, int allowed_signals)
{
	const struct service_moves *services = &relocation->record->services;
	char why[REASON_MAX];
	int r;

	relocation->constraints.marker = &relocation->marker;
	while (true) {

		r = timed_constraints_write(
			&relocation->constraints, services, relocation->cib, why);
		if (r == 0 || --attempts <= 0 || relocate_count_signals() > allowed_signals)
			break;
		poll(NULL, 0, RETRY_MS);
	}
	if (r < 0)
		relocate_record_problem(
			relocation, "cannot change the cluster's configuration: %s", why);
	else
		relocation->failback_time = relocation->constraints.failback_from;
	return r;
}

/* Returns 0, -EINTR after more than `allowed_signals`, or -ECOMM if the CIB refused the change. */
static int renew_constraints(struct relocation *relocation, int allowed_signals)
{
	/* With no-quorum-policy=ignore, quorum returns only with the fenced node. */
	int attempts = WRITE_ATTEMPTS +
		       (relocation->fence_target ? (int)(relocation->limit_ms / 1000) : 0);

	if (write_constraints(relocation, attempts, allowed_signals) == 0)
		return 0;
	return relocate_count_signals() > allowed_signals ? -EINTR : -ECOMM;
}

static void report_failed_start(struct relocation *relocation, const struct service_move *service)
{
	if (*service->to && service->change != MOVE_PARTLY && !*move_current_place(service))
		relocate_record_problem(relocation, "'%s' runs nowhere: it did not start on '%s'",
			service->id, service->to);
}

/* Other failures there do not count: a blackout makes the fence devices fail on purpose. */
static bool has_failed_on_target(const struct service_move *service, const xmlDoc *cib)
{
	const xmlNode *node = history_node(xmlDocGetRootElement(cib), service->to);

	for (const xmlNode *failure = NULL; (failure = history_next_failure(node, failure));)
		if (move_is_named_by(service, xml_get(failure->parent, "id")))
			return true;
	return false;
}

/*
 * Reports the services that are back before the failback. That shows a failed start, except that a
 * fenced node which returns at once also gets the services that do not run elsewhere yet.
 */
static void report_early_returns(struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;
	struct words untested = { 0 };
	xmlDoc *cib = NULL;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (!goes_elsewhere(service) || !move_is_home(service))
			continue;
		if (!relocation->fence_target) {
			if (service->kind == MOVE_PRIMITIVE && service->change != MOVE_PARTLY)
				relocate_record_problem(relocation,
					"'%s' is back on '%s': it did not start on '%s'",
					service->id, service->home, service->to);
			continue;
		}
		if (!cib)
			cib = session_cib();
		if (!cib) {
			relocate_record_problem(relocation,
				"cannot check the failover: %s (relevo status shows failed starts; then repeat the drill)",
				session_why());
			return;
		}
		if (has_failed_on_target(service, cib))
			relocate_record_problem(relocation,
				"'%s' is back on '%s': it has failed on '%s' (relevo status shows why)",
				service->id, service->home, service->to);
		else if (!move_first_destination(service))
			words_add(&untested, service->id);
	}
	if (untested.count)
		relocate_record_problem(relocation,
			"the failover of %s was not tested, because '%s' was back too soon (repeat the drill, and delay its boot)",
			words_join(&untested, ", "), relocation->fence_target);
}

static void await_failover(struct relocation *relocation)
{
	struct relocation_record *record = relocation->record;
	int r = relocation->fence_target ? relocate_fail_node(relocation) : 0;

	if (r == 0)
		r = relocate_poll_until(relocation, is_away, 0);
	for (int i = 0; i < record->services.count && r == 0; i++)
		report_failed_start(relocation, &record->services.each[i]);
	if (r == 0)
		report_early_returns(relocation);
	if (r == 0)
		record->away = deadline_now();
	else if (relocation->marker.kind == RELOCATION_DRAIN)
		relocate_record_problem(relocation,
			"the drain is incomplete: %s (the cluster continues it)",
			relocate_explain(r));
	else if (!*record->problem)
		relocate_record_problem(
			relocation, "the failover was aborted: %s", relocate_explain(r));
}

/* Services that have moved unexpectedly fail back with the others. */
static void add_displaced(struct service_moves *services)
{
	for (int i = 0; i < services->count; i++)
		if (services->each[i].change == MOVE_NONE && !move_is_home(&services->each[i]))
			services->each[i].change = MOVE_RESTART;
}

/* A drill's constraints outlast its migrations both ways, as the cluster may fail back alone. */
static void extend_round_trip(struct relocation *relocation)
{
	long seconds = relocate_sum_migration_timeouts(relocation, true);

	relocation->constraints.away_until += seconds;
	relocation->constraints.failback_from += seconds;
	relocation->constraints.failback_until += 2 * seconds;
}

/* Replaces the constraints that keep the services away by those of the failback. */
static void edit_for_failback(const struct relocation *relocation, xmlDoc *cib)
{
	const struct timed_constraints homes = {
		.failback_from = relocation->constraints.failback_from,
		.failback_until = relocation->constraints.failback_until,
	};

	timed_constraints_strip(cib);
	remove_by_id_prefix(xml_child(cib_configuration(xmlDocGetRootElement(cib)), "constraints"),
		DRAIN_PREFIX);
	timed_constraints_add(&homes, &relocation->record->services, cib);
}

/*
 * Finds out which services will return live. The failback begins even without an answer.
 * Reports it, and returns false if a VM would return to a host that cannot run it.
 */
static bool prepare_failback(struct relocation *relocation)
{
	struct service_moves predicted = { 0 };
	char why[REASON_MAX];
	xmlDoc *cib;

	relocate_set_failback_times(relocation);
	relocation->migrations = (struct migrations){ 0 };
	relocation->marker.migrations = "";
	cib = session_cib();
	if (cib)
		edit_for_failback(relocation, cib);
	if ((cib ? service_moves_forecast(cib, &predicted, why) : session_explain(why)) < 0)
		relocate_record_problem(relocation,
			"the migrations of the failback are neither limited nor checked: %s", why);
	else if (failback_check_moves(relocation, &predicted, cib))
		relocate_plan_migrations(relocation, &predicted, cib, relocation->output);
	else
		return false;
	/* The constraints must outlast each live migration, however short the limit is. */
	relocation->constraints.failback_until +=
		relocate_sum_migration_timeouts(relocation, false);
	relocate_prepare_migrations(relocation);
	return true;
}

static int are_migrations_over(struct relocation *relocation, const xmlDoc *reply)
{
	return migrations_have_arrived(&relocation->migrations) || scheduler_is_idle(reply);
}

/* After an aborted failover. Pacemaker restarts a VM whose target changes during its migration. */
static int await_migrations(struct relocation *relocation, int allowed_signals)
{
	int r;

	if (relocation->record->away || migrations_have_arrived(&relocation->migrations))
		return 0;
	cli_print_line(relocation->output, "Waiting: live migrations cannot be cancelled");
	do
		r = relocate_poll_until(relocation, are_migrations_over, allowed_signals);
	while (r == -ETIMEDOUT && time(NULL) < relocation->constraints.away_until);
	if (r != -EINTR)
		relocate_report_restarts(relocation);
	return r == -EINTR ? r : 0;
}

/* Allows the nodes to run services again, waits until they are healthy, and fails back. */
static int run_failback(struct relocation *relocation)
{
	int earlier_signals = relocate_count_signals(),
	    r = await_migrations(relocation, earlier_signals);

	if (r < 0)
		return r;
	relocation->idle_since = 0;
	relocation->boot_reported = false;
	if (!failback_check_homes(relocation))
		return -ENXIO;
	relocate_set_times(relocation);
	relocation->constraints.away_until = time(NULL) - CLOCK_SKEW_S;
	r = renew_constraints(relocation, earlier_signals);
	if (r == 0)
		r = relocate_poll_until(relocation, is_ready_for_failback, earlier_signals);
	if (r < 0)
		return r;
	add_displaced(&relocation->record->services);
	if (!prepare_failback(relocation))
		return -ENXIO;
	r = renew_constraints(relocation, earlier_signals);
	return r < 0 ? r : relocate_poll_until(relocation, is_failback_complete, earlier_signals);
}

/* Removes the constraints, and checks that the services stay where they are. */
static void finish_relocation(struct relocation *relocation)
{
	char why[REASON_MAX];

	relocate_report_restarts(relocation);
	relocate_remove_limit(relocation);
	if (timed_constraints_remove(&relocation->constraints, relocation->cib, why) < 0) {
		relocation->constraints.failback_until = relocation->constraints.away_until + 1;
		write_constraints(relocation, 1, relocate_count_signals());
		relocate_record_problem(relocation,
			"cannot remove the drill's constraints, which have expired: %s", why);
	}
	if (relocate_poll_until(relocation, is_placed, relocate_count_signals()) < 0)
		relocate_record_problem(
			relocation, "services moved away again after the constraints were removed");
}

void relocate_cancel_failback(struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;

	relocate_record_problem(relocation,
		"the failback is cancelled (after the repair, relevo move moves the services back)");
	for (int i = 0; i < services->count; i++)
		services->each[i].may_stay = true;
	finish_relocation(relocation);
}

/* Reports that the cluster will finish the failback by itself. */
static void leave_to_cluster(struct relocation *relocation, int r)
{
	const struct service_moves *services = &relocation->record->services;
	char from[32] = "now";

	for (int i = 0; i < services->count && r == -ETIMEDOUT; i++)
		if (move_leaves(&services->each[i]) && move_is_down(&services->each[i]))
			relocate_record_down(relocation, &services->each[i]);
	if (relocation->failback_time > time(NULL))
		strftime(from, sizeof(from), "%H:%M:%S", localtime(&relocation->failback_time));
	relocate_record_problem(relocation,
		"the failback is incomplete: %s (the cluster fails back automatically, from %s on)",
		relocate_explain(r), from);
}

bool relocate_away(struct relocation *relocation)
{
	relocate_begin(relocation);
	await_failover(relocation);
	return relocation->record->away && !*relocation->record->problem;
}

/*
 * A service that is not moved back is accepted where it is now, such as a clone on a returned node.
 */
static void accept_current_places(struct service_moves *services)
{
	for (int i = 0; i < services->count; i++) {
		struct service_move *service = &services->each[i];

		if (service->change == MOVE_NONE)
			service->home = move_current_place(service);
	}
}

/*
 * A large resync may outlast any limit. So this keeps waiting, and reports each time the limit
 * passes.
 */
int relocate_await_health(struct relocation *relocation)
{
	long long since = deadline_now(), next = since;
	int r;

	relocate_begin(relocation);
	while ((r = relocate_poll_until(relocation, is_ready_for_failback, 0)) == -ETIMEDOUT &&
		deadline_now() - since < HEALTH_WAIT_MS) {
		if (deadline_now() < next)
			continue;
		next = deadline_now() + LATE_REPORT_MS;
		cli_print_line(relocation->output,
			"Delayed after %lld s: %s. Until that is resolved, no service returns to "
			"%s and no other host is drained. Still waiting; after Ctrl-C, run the "
			"same command again to resume.",
			(deadline_now() - since) / 1000,
			*relocation->waiting_for ? relocation->waiting_for
						 : "the cluster has not settled",
			relocation->record->name);
	}
	return r;
}

int relocate_release_drain(void)
{
	char why[REASON_MAX];
	int r = drain_remove_constraints(why);

	if (r < 0)
		cli_error(0, NULL, "cannot change the cluster's configuration: %s", why);
	return r;
}

int relocate_fail_back(struct relocation *relocation)
{
	int r = relocate_await_health(relocation);

	if (r < 0)
		return r;
	accept_current_places(&relocation->record->services);
	if (!prepare_failback(relocation))
		return -ENXIO;
	r = renew_constraints(relocation, 0);
	if (r == 0 && relocation->marker.kind == RELOCATION_FAILBACK)
		r = relocate_release_drain();
	if (r < 0)
		return r;
	r = relocate_poll_until(relocation, is_failback_complete, 0);
	if (r == 0 || r == -ENOTCONN) {
		finish_relocation(relocation);
		return 0;
	}
	leave_to_cluster(relocation, r);
	return -EINPROGRESS;
}

/* The scheduler sees new constraints immediately, so an idle cluster has finished the move. */
static int is_cluster_idle(struct relocation *relocation, const xmlDoc *reply)
{
	(void)relocation;
	return scheduler_is_idle(reply);
}

static int has_stayed_idle(struct relocation *relocation, const xmlDoc *reply)
{
	if (!scheduler_is_idle(reply)) {
		relocation->idle_since = 0;
		return 0;
	}
	if (!relocation->idle_since)
		relocation->idle_since = deadline_now();
	return deadline_now() - relocation->idle_since >= relocation->grace_ms &&
	       !relocate_awaits_old_connections(relocation);
}

int relocate_await_idle(struct relocation *relocation, long grace_ms)
{
	int r;

	relocate_begin(relocation);
	relocation->grace_ms = grace_ms;
	relocation->limit_ms += grace_ms;
	r = relocate_poll_until(relocation, has_stayed_idle, 0);
	relocation->limit_ms -= grace_ms;
	relocation->idle_since = 0;
	return r;
}

/*
 * Keeps waiting after a signal, because Pacemaker restarts a VM whose constraint disappears during
 * its live migration.
 */
static int await_move(struct relocation *relocation)
{
	int r = relocate_poll_until(relocation, is_cluster_idle, 0);

	if (r != -EINTR)
		return r;
	cli_print_line(relocation->output, "A move in progress cannot be cancelled. "
					   "Press Ctrl-C again to leave the rest to the cluster.");
	return relocate_poll_until(relocation, is_cluster_idle, 1);
}

enum exit_code relocate_move(struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;
	char why[REASON_MAX];
	int r;

	relocate_begin(relocation);
	relocate_set_failback_times(relocation);
	relocation->constraints.failback_until +=
		relocate_sum_migration_timeouts(relocation, false);
	if (relocate_start(relocation) != EXIT_OK)
		return EXIT_REFUSED;
	r = write_constraints(relocation, 1, 0);
	if (r < 0 && r != -ETIMEDOUT) { /* after a timeout they may have been written */
		relocate_remove_limit(relocation);
		return EXIT_PROBLEM;
	}
	r = await_move(relocation);
	if (r < 0) {
		relocate_record_problem(relocation,
			"the move is incomplete: %s (the cluster continues it; run the same command again to resume)",
			relocate_explain(r));
		return EXIT_PROBLEM;
	}
	relocate_remove_limit(relocation);
	if (timed_constraints_remove(&relocation->constraints, relocation->cib, why) < 0)
		relocate_record_problem(relocation,
			"cannot remove the move's constraints, which expire automatically: %s",
			why);
	relocate_poll_until(relocation, is_cluster_idle,
		relocate_count_signals()); /* displaced services may move back */
	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change != MOVE_NONE && !move_is_home(service))
			relocate_record_problem(relocation,
				"'%s' does not run on '%s' (relevo status and relevo log show why)",
				service->id, service->home);
	}
	return *relocation->record->problem ? EXIT_PROBLEM : EXIT_OK;
}

/* Services that were not predicted to move must have kept running. */
static void report_unexpected_moves(struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change == MOVE_NONE && service->kind != MOVE_CLONE && *service->home &&
			service->left)
			relocate_record_problem(relocation,
				"'%s' was to stay on '%s', and did not (pacemaker's log shows why)",
				service->id, service->home);
	}
}

bool relocate_round_trip(struct relocation *relocation)
{
	struct relocation_record *record = relocation->record;
	int r;

	relocate_set_times(relocation);
	extend_round_trip(relocation);
	relocation->failback_time =
		relocation->constraints.failback_from; /* even if the write times out */
	relocate_begin(relocation);
	if (relocate_start(relocation) != EXIT_OK)
		return false;
	r = write_constraints(relocation, 1, 0);
	if (r < 0 && r != -ETIMEDOUT) {
		relocate_remove_limit(relocation);
		return false;
	}
	if (r == 0)
		await_failover(relocation);
	if (record->away || migrations_have_arrived(&relocation->migrations))
		relocate_report_restarts(relocation);
	if (relocation->fault && relocation->fault->drains_first && !*record->problem)
		relocation->fault->inject(relocation);
	report_unexpected_moves(relocation);
	if (service_moves_any_leaves(&record->services))
		cli_print_line(relocation->output, "%sThe failback begins.",
			record->away && has_moved(&record->services) ? "All services have moved. "
								     : "");
	record->returned = relocation->last_poll = deadline_now();
	r = run_failback(relocation);
	if (r == 0)
		record->home = deadline_now();
	if (r == 0 && relocation->fault && relocation->failure_seen)
		relocation->fault->verify(relocation);
	if (r == 0 || r == -ENOTCONN)
		finish_relocation(relocation);
	else if (r == -ENXIO)
		relocate_cancel_failback(relocation);
	else
		leave_to_cluster(relocation, r);
	return true;
}
