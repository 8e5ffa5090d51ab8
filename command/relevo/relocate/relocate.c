// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relocate: moves services away, by timed constraints or by fencing, and moves them back. It polls
 * the cluster up to five times a second, until a phase is complete or times out.
 */
#include "relocate/relocate.h"

#include <errno.h>
#include <libxml/tree.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/child.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/fence_devices.h"
#include "cib/fence_forecast.h"
#include "cib/fence_levels.h"
#include "cib/pacemaker.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_tools.h"
#include "cluster/drain_state.h"
#include "cluster/node_status.h"
#include "cluster/old_connections.h"
#include "cluster/scheduler.h"
#include "health/preflight.h"
#include "relocate/migration_estimate.h"
#include "relocate/migration_limit.h"
#include "relocate/migration_order.h"
#include "relocate/migration_targets.h"
#include "relocate/migrations.h"
#include "relocate/probe.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"
#include "remote/operation.h"

#define PAUSE_MS       200
#define CLIENT_WAIT_MS 30000
#define WRITE_ATTEMPTS 30

/* Polling takes about a tenth of a CPU, because booting and migrating VMs need the rest. */
#define PAUSE_PER_CPU 9
#define PAUSE_MAX_MS  3000

/* How long a failback waits for DRBD to resynchronize, unless it is interrupted. */
#define HEALTH_WAIT_MS 604800000L

/* How long a DRBD resource stays degraded after its node has returned, until the next monitor. */
#define DEGRADED_MS 30000

/* The minimum interval between two reports that the wait is overdue. */
#define LATE_REPORT_MS 60000

/* The clocks of the nodes may differ by this much, so a rule that starts now is backdated by it. */
#define CLOCK_SKEW_S 60

/*
 * Starts a process that has the fencer reboot the node within the deadline. Returns its pid or
 * -errno.
 */
static pid_t start_fencing(const char *node, const struct deadline *deadline)
{
	char path[PATH_MAX], seconds[16];
	const char *argv[] = { "stonith_admin", "--reboot", node, "--timeout", seconds, NULL };
	struct pacemaker_call call = { .argv = argv };
	int r = program_find(argv[0], path);
	pid_t pid;

	if (r < 0)
		return r;
	snprintf(seconds, sizeof(seconds), "%d", deadline_left(deadline) / 1000 + 1);
	pid = fork();
	if (pid != 0)
		return pid < 0 ? -errno : pid;
	setpgid(0, 0); /* Ctrl-C must not abort a fencing in progress */
	_exit(pacemaker_run(&call, deadline, NULL) != PACEMAKER_DONE);
}

/*
 * Returns 1 if the fencing has succeeded, 0 while it runs, and -EIO if it has failed. Only the
 * first call after its end returns the result.
 */
static int poll_fencing(pid_t pid)
{
	int status;
	pid_t ended = waitpid(pid, &status, WNOHANG);

	if (ended == 0)
		return 0;
	return ended == pid && WIFEXITED(status) && WEXITSTATUS(status) == 0 ? 1 : -EIO;
}

static volatile sig_atomic_t signal_count;

static void count_signal(int number)
{
	(void)number;
	signal_count++;
}

bool relocate_release_signals(void)
{
	signal(SIGINT, SIG_DFL);
	signal(SIGTERM, SIG_DFL);
	signal(SIGHUP, SIG_DFL);
	return signal_count == 0;
}

static void catch_signals(void)
{
	struct sigaction action = { .sa_handler = count_signal };

	sigaction(SIGINT, &action, NULL);
	sigaction(SIGTERM, &action, NULL);
	sigaction(SIGHUP, &action, NULL);
	/* The reader of the output may exit, but the services must still fail back. */
	signal(SIGPIPE, SIG_IGN);
}

void relocate_record_problem(struct relocation *relocation, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	reason_format(line, sizeof(line), 0, NULL, format, args);
	va_end(args);
	if (!*relocation->record->problem)
		memcpy(relocation->record->problem, line, sizeof(line));
	cli_error(0, NULL, "%s", line);
}

void relocate_record_down(struct relocation *relocation, const struct service_move *service)
{
	relocate_record_problem(
		relocation, "'%s' runs nowhere (relevo status shows why)", service->id);
}

void relocate_plan_migrations(struct relocation *relocation, const struct service_moves *predicted,
	const xmlDoc *cib, FILE *output)
{
	relocation->migrations = migrations_predicted(predicted, cib);
	relocation->marker.migrations = migrations_format(&relocation->migrations);
	migrations_estimate(&relocation->migrations, cib);
	if (output)
		migrations_describe(&relocation->migrations, cib, relocation->limit_ms, output);
}

/* An ACL may allow a user to move services, but not to change the cluster's properties. */
void relocate_prepare_migrations(struct relocation *relocation)
{
	struct deadline deadline = deadline_in(relocation->timeout_ms);
	char why[REASON_MAX];
	int r = migration_order_set(&relocation->migrations, relocation->cib, &deadline, why);

	operation_hold_lease(RELOCATION_LEASE);
	relocation->has_set_order |= r != 0;
	if (r < 0)
		cli_error(0, NULL, "restarting services may wait for all migrations: %s", why);
	migrations_clear_history(&relocation->migrations, relocation->timeout_ms);
	deadline = deadline_in(relocation->timeout_ms);
	if (!migration_limit_is_needed(
		    relocation->cib, migrations_count_vms(&relocation->migrations)))
		return;
	if (migration_limit_set(&deadline, why) == 0)
		relocation->has_set_limit = true;
	else
		cli_error(0, "relevo doctor shows how to set migration-limit",
			"the VMs migrate all at once, because no limit can be set: %s", why);
}

void relocate_remove_limit(struct relocation *relocation)
{
	struct deadline deadline = deadline_in(relocation->timeout_ms);
	char why[REASON_MAX];

	if ((relocation->has_set_limit || migration_limit_is_temporary(relocation->cib)) &&
		migration_limit_remove(&deadline, why) < 0)
		cli_error(0, NULL, "the temporary migration-limit stays: %s", why);
	if ((relocation->has_set_order || migration_order_exists(relocation->cib)) &&
		migration_order_remove(&deadline, why) < 0)
		cli_error(0, NULL, "the temporary order of the migrations stays: %s", why);
}

/* The report of a drill must not call the move live. */
static void record_restart(struct relocation *relocation, const struct migration *restart)
{
	const struct service_moves *services = &relocation->record->services;
	const char *id = restart->id;

	for (int i = 0; i < services->count; i++)
		if (services->each[i].change == MOVE_LIVE && strcmp(services->each[i].id, id) == 0)
			services->each[i].change = MOVE_RESTART;
	relocate_record_problem(relocation,
		"'%s' could not be live-migrated: it was restarted (the system log of '%s' shows why)",
		id, restart->from);
}

bool relocate_report_restarts(struct relocation *relocation)
{
	struct deadline deadline = deadline_in(relocation->timeout_ms);
	const struct migration *restart;
	char why[REASON_MAX];
	xmlDoc *cib = NULL;
	bool all_live = true;

	if (!relocation->migrations.count)
		return true;
	if (cluster_read(CLUSTER_CIB, &deadline, &cib, why) < 0) {
		relocate_record_problem(
			relocation, "cannot check whether the migrations were live: %s", why);
		return false;
	}
	while ((restart = migrations_next_restart(&relocation->migrations, cib))) {
		record_restart(relocation, restart);
		all_live = false;
	}
	xmlFreeDoc(cib);
	return all_live;
}

/* The CPU time of all finished child processes, in ms. */
static long long children_cpu_ms(void)
{
	struct rusage usage = { 0 };

	getrusage(RUSAGE_CHILDREN, &usage);
	return (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000LL +
	       (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1000;
}

/* The pause after a poll that has used this much CPU time, both in ms. Pure. */
static int pause_after(long long cpu)
{
	long long pause = cpu * PAUSE_PER_CPU;

	if (pause < PAUSE_MS)
		return PAUSE_MS;
	return pause > PAUSE_MAX_MS ? PAUSE_MAX_MS : (int)pause;
}

/*
 * Examines the scheduler's reply. Returns 1 if the condition holds, 0 if not yet, -errno if never.
 */
typedef int poll_condition(struct relocation *relocation, const xmlDoc *reply);

/*
 * Polls until a condition holds. Returns 0, -EINTR after more than `allowed_signals`, -ETIMEDOUT,
 * or the condition's error. A cluster that does not answer is asked again, because it may be
 * electing a DC.
 */
static int poll_until(struct relocation *relocation, poll_condition *is_done, int allowed_signals)
{
	long long end = deadline_now() + relocation->limit_ms;

	while (true) {
		struct deadline deadline = deadline_in(relocation->timeout_ms);
		long long now = deadline_now(), cpu = children_cpu_ms();
		char why[REASON_MAX];
		xmlDoc *reply = NULL;
		int r = 0;

		if (scheduler_ask(NULL, NULL, &deadline, &reply, why) == 0) {
			/* Date each change midway between the last poll and this one. */
			service_moves_update(&relocation->record->services, reply,
				(relocation->last_poll + now) / 2);
			relocation->last_poll = now;
			migrations_update(&relocation->migrations, reply, relocation->timeout_ms,
				relocation->output);
			r = is_done(relocation, reply);
			xmlFreeDoc(reply);
		}
		if (r != 0)
			return r < 0 ? r : 0;
		if (signal_count > allowed_signals)
			return -EINTR;
		if (deadline_now() > end)
			return -ETIMEDOUT;
		poll(NULL, 0, pause_after(children_cpu_ms() - cpu));
	}
}

/* True if a VM was restarted. Its start operation ends long before it has booted. */
static bool has_booting_guest(const struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;

	for (int i = 0; i < services->count; i++) {
		const xmlNode *primitive = cib_find_primitive(
			xmlDocGetRootElement(relocation->cib), services->each[i].id);

		if (primitive && cib_kind(primitive) == KIND_GUEST &&
			services->each[i].change == MOVE_RESTART)
			return true;
	}
	return false;
}

/*
 * Checks the clients once the cluster is idle. Returns 1 if all are served, 0 if not yet, and
 * -ENOTCONN if an address has been down for too long.
 */
static int are_clients_served(struct relocation *relocation)
{
	const struct probe *probe = &relocation->record->client;

	if (probe_is_steady(probe))
		return 1;
	if (!relocation->idle_since)
		relocation->idle_since = deadline_now();
	if (deadline_now() - relocation->idle_since < CLIENT_WAIT_MS)
		return 0;
	if (has_booting_guest(relocation) &&
		deadline_now() - relocation->idle_since < relocation->limit_ms / 2) {
		if (!relocation->boot_reported)
			cli_print_line(relocation->output,
				"Waiting: guests boot, for %ld s at most (half of --limit)",
				relocation->limit_ms / 2000);
		relocation->boot_reported = true;
		return 0;
	}
	for (int i = 0; i < probe->count; i++) {
		const struct probe_target *target = &probe->targets[i];

		if (probe_is_down(target) && target->error)
			relocate_record_problem(relocation,
				"%s answers with the error %d, although the cluster is idle",
				target->name, target->error);
		else if (probe_is_down(target))
			relocate_record_problem(relocation,
				"%s does not answer, although the cluster is idle", target->name);
	}
	return -ENOTCONN;
}

/* Counts the connections that are still open on the nodes that their address has left. */
static long count_old_connections(const struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;
	struct deadline deadline = deadline_in(relocation->timeout_ms);
	char why[REASON_MAX], *reports;
	xmlDoc *cib = NULL;
	long count = 0;

	if (cluster_read(CLUSTER_CIB, &deadline, &cib, why) < 0)
		return 0;
	reports = old_connections_query(xmlDocGetRootElement(cib));
	for (int i = 0; i < services->count; i++) {
		const xmlNode *root = xmlDocGetRootElement(cib), *node = NULL;

		while (services->each[i].change == MOVE_LIVE &&
			(node = cib_next_node(root, node))) {
			long open = old_connections_count(
				reports, root, services->each[i].id, xml_get(node, "uname"));

			count += open > 0 ? open : 0;
		}
	}
	free(reports);
	xmlFreeDoc(cib);
	return count;
}

/*
 * True while connections from before the move of an address still have time to finish. The failback
 * may preserve the remaining connections, but not if the service on that node has stopped.
 */
static bool awaits_old_connections(struct relocation *relocation)
{
	long count = count_old_connections(relocation);

	if (count > 0 && !relocation->connections_since) {
		relocation->connections_since = deadline_now();
		cli_print_line(relocation->output,
			"Waiting: %ld %s open before an address moved may still end", count,
			count == 1 ? "connection that was" : "connections that were");
	}
	return count > 0 &&
	       deadline_now() - relocation->connections_since < relocation->limit_ms / 2;
}

/*
 * True if services were to move, and all of them run elsewhere. A fenced node may return earlier.
 */
static bool has_moved(const struct service_moves *services)
{
	bool any = false;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (!move_leaves(service) || !*service->to ||
			strcmp(service->to, service->home) == 0)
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
	return awaits_old_connections(relocation) ? 0 : are_clients_served(relocation);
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
	struct deadline deadline = deadline_in(relocation->timeout_ms);
	const struct arena_block *mark = arena_mark();
	struct preflight preflight = { 0 };
	struct cluster_query query;
	char why[REASON_MAX];
	bool is_known =
		cluster_query_with_status(&query, scheduler_status(reply), &deadline, why) == 0;

	if (is_known) {
		struct preflight_problems problems = preflight_find_problems(&query);

		preflight_check(
			&problems, ACTION_FAILBACK, relocation->constraints.nodes, &preflight);
	}
	if (preflight_blocks(&preflight))
		report_wait(relocation, &preflight);
	cluster_query_free(&query);
	arena_release(mark);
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
			!may_run_anywhere(relocation, &services->each[i]))
			return 0;
	return 1;
}

static int is_failback_complete(struct relocation *relocation, const xmlDoc *reply)
{
	return is_placed(relocation, reply) ? are_clients_served(relocation) : 0;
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
		struct deadline deadline = deadline_in(relocation->timeout_ms);

		r = timed_constraints_write(
			&relocation->constraints, services, relocation->cib, &deadline, why);
		if (r == 0 || --attempts <= 0 || signal_count > allowed_signals)
			break;
		poll(NULL, 0, 5 * PAUSE_MS);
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
	if (write_constraints(relocation, WRITE_ATTEMPTS, allowed_signals) == 0)
		return 0;
	return signal_count > allowed_signals ? -EINTR : -ECOMM;
}

static int is_fencing_done(struct relocation *relocation, const xmlDoc *reply)
{
	(void)reply;
	return poll_fencing(relocation->fencing_pid);
}

static int is_fenced(struct relocation *relocation, const xmlDoc *reply)
{
	struct node_status node =
		status_find_node(scheduler_status(reply), relocation->record->name);

	relocation->failure_seen |= node.unclean || (node.element && !node.online);
	return relocation->failure_seen && !node.unclean;
}

int relocate_await_fencing(struct relocation *relocation)
{
	int r = poll_until(relocation, is_fenced, INT_MAX);

	if (r < 0)
		relocate_record_problem(relocation,
			"the cluster has not fenced '%s' (relevo status may show why)",
			relocation->record->name);
	return r;
}

/*
 * The fencer also reports the watchdog's timeout as a success. Only the duration tells them apart.
 */
static void report_fence_device(struct relocation *relocation, long took_ms)
{
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib), *idle;
	struct deadline deadline = deadline_in(relocation->timeout_ms);
	char when[24];
	const char *const argv[] = { "crm_attribute", "--node", relocation->fence_target, "--name",
		FENCE_DEVICE_TESTED, "--update", when, NULL };
	struct pacemaker_call call = { .argv = argv };
	bool has_watchdog = fence_has_watchdog(cib, relocation->fence_target);
	long wait_s = fence_watchdog_wait(cib);

	if (has_watchdog && !fence_forecast_find_device(cib, relocation->fence_target, &idle)) {
		cli_print_line(relocation->output, "The cluster has fenced %s by its watchdog.",
			relocation->fence_target);
	} else if (has_watchdog && wait_s > 0 && took_ms >= 1000 * wait_s) {
		relocate_record_problem(relocation,
			"the fencing of '%s' took %ld s, so its watchdog may have done it and not its fence device",
			relocation->fence_target, took_ms / 1000);
	} else {
		cli_print_line(relocation->output,
			"The fence device of %s works: the cluster has fenced it.",
			relocation->fence_target);
		snprintf(when, sizeof(when), "%lld", (long long)time(NULL));
		if (has_watchdog)
			pacemaker_run(&call, &deadline, NULL);
	}
}

/* Fences the node and waits for the result, because fencing cannot be cancelled. 0 or -errno. */
static int fence_node(struct relocation *relocation)
{
	struct deadline deadline = deadline_in(relocation->limit_ms);
	long long began = deadline_now();
	int r;

	relocation->fencing_pid = start_fencing(relocation->fence_target, &deadline);
	r = relocation->fencing_pid < 0 ? (int)relocation->fencing_pid
					: poll_until(relocation, is_fencing_done, INT_MAX);
	if (r < 0) {
		relocate_record_problem(relocation,
			"cannot fence '%s' (stonith_admin --history '%s' may show why)",
			relocation->fence_target, relocation->fence_target);
		return r;
	}
	relocation->record->fenced = deadline_now();
	report_fence_device(relocation, (long)(relocation->record->fenced - began));
	return 0;
}

static int fail_node(struct relocation *relocation)
{
	struct service_moves *services = &relocation->record->services;
	int r = relocation->fault ? relocation->fault->inject(relocation) : fence_node(relocation);

	/* The node may return so quickly that no poll sees it empty. */
	for (int i = 0; i < services->count && r == 0; i++)
		services->each[i].left |=
			strcmp(services->each[i].home, relocation->fence_target) == 0;
	return r;
}

const char *relocate_explain(int r)
{
	switch (r) {
	case -EINTR:
		return "interrupted";
	case -ETIMEDOUT:
		return "it took longer than --limit";
	case -ENOTCONN:
		return "clients are not served";
	case -ECOMM:
		return "pacemaker did not accept the change";
	default:
		return strerror(-r);
	}
}

/* A fenced node may be back by now, and have its services again. */
static void report_failed_start(struct relocation *relocation, const struct service_move *service)
{
	if (!*service->to || service->change == MOVE_PARTLY)
		return;
	if (!*move_current_place(service))
		relocate_record_problem(relocation, "'%s' runs nowhere: it did not start on '%s'",
			service->id, service->to);
	else if (service->kind == MOVE_PRIMITIVE && move_leaves(service) && move_is_home(service) &&
		 strcmp(service->to, service->home) != 0 && !relocation->fence_target)
		relocate_record_problem(relocation,
			"'%s' is back on '%s': it did not start on '%s'", service->id,
			service->home, service->to);
}

static void await_failover(struct relocation *relocation)
{
	struct relocation_record *record = relocation->record;
	int r = relocation->fence_target ? fail_node(relocation) : 0;

	if (r == 0)
		r = poll_until(relocation, is_away, 0);
	for (int i = 0; i < record->services.count && r == 0; i++)
		report_failed_start(relocation, &record->services.each[i]);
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

/* The seconds that the planned migrations may take, one after another. */
static long sum_migration_timeouts(const struct relocation *relocation, bool only_vms)
{
	long ms = 0;

	for (int i = 0; i < relocation->migrations.count; i++) {
		const struct migration *migration = &relocation->migrations.each[i];
		const xmlNode *primitive =
			cib_find_primitive(xmlDocGetRootElement(relocation->cib), migration->id);

		if (primitive && (migration->is_vm || !only_vms))
			ms += cib_timeout(primitive, "migrate_to") +
			      cib_timeout(primitive, "migrate_from");
	}
	return ms / 1000;
}

/* The constraints must outlast each live migration, however short the limit is. */
static void extend_for_migrations(struct relocation *relocation)
{
	relocation->constraints.failback_until += sum_migration_timeouts(relocation, false);
}

/* The same for the VMs of a drill, both ways, because the cluster may have to fail back alone. */
static void extend_round_trip(struct relocation *relocation)
{
	long seconds = sum_migration_timeouts(relocation, true);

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
 * Sets the times of a failback that begins now, and asks the scheduler what it would do. Returns
 * the CIB that the scheduler was asked about, or NULL.
 */
static xmlDoc *predict_failback(
	struct relocation *relocation, struct service_moves *ret, char why[REASON_MAX])
{
	struct deadline deadline = deadline_in(relocation->timeout_ms);
	xmlDoc *cib = NULL, *reply = NULL;

	relocate_set_failback_times(relocation);
	if (cluster_read(CLUSTER_CIB, &deadline, &cib, why) < 0)
		return NULL;
	edit_for_failback(relocation, cib);
	if (scheduler_ask(cib, NULL, &deadline, &reply, why) < 0) {
		xmlFreeDoc(cib);
		return NULL;
	}
	service_moves_begin(reply, ret);
	service_moves_predict(ret, reply);
	return cib;
}

/*
 * Finds out which services will return live. The failback begins even without an answer.
 * Reports it, changes nothing and returns false if a VM would return to a host that cannot run it.
 */
static bool prepare_failback(struct relocation *relocation)
{
	struct service_moves predicted = { 0 };
	char why[REASON_MAX];
	xmlDoc *cib = predict_failback(relocation, &predicted, why);
	bool may = !cib || migration_targets_check(&predicted, cib, false) == EXIT_OK;

	relocation->migrations = (struct migrations){ 0 };
	relocation->marker.migrations = "";
	if (!cib)
		relocate_record_problem(relocation,
			"the migrations of the failback are neither limited nor checked: %s", why);
	else if (may)
		relocate_plan_migrations(relocation, &predicted, cib, relocation->output);
	service_moves_free(&predicted);
	xmlFreeDoc(cib);
	if (!may)
		return false;
	extend_for_migrations(relocation);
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
		r = poll_until(relocation, are_migrations_over, allowed_signals);
	while (r == -ETIMEDOUT && time(NULL) < relocation->constraints.away_until);
	if (r != -EINTR)
		relocate_report_restarts(relocation);
	return r == -EINTR ? r : 0;
}

int relocate_hold(struct relocation *relocation, long extra_s)
{
	relocate_set_times(relocation);
	relocation->constraints.away_until = time(NULL) - CLOCK_SKEW_S;
	relocation->constraints.failback_from += extra_s;
	relocation->constraints.failback_until += extra_s;
	relocation->constraints.holds = true;
	return renew_constraints(relocation, signal_count);
}

void relocate_postpone_failback(struct relocation *relocation)
{
	if (relocate_hold(relocation, HEALTH_WAIT_MS / 1000) == 0)
		relocate_record_problem(relocation,
			"the failback is postponed for a week (repair the host, and run relevo drill --end)");
}

/* Allows the nodes to run services again, waits until they are healthy, and fails back. */
static int run_failback(struct relocation *relocation)
{
	int earlier_signals = signal_count, r = await_migrations(relocation, earlier_signals);

	if (r < 0)
		return r;
	relocation->idle_since = 0;
	relocation->boot_reported = false;
	r = relocate_hold(relocation, 0);
	if (r == 0)
		r = poll_until(relocation, is_ready_for_failback, earlier_signals);
	if (r < 0)
		return r;
	add_displaced(&relocation->record->services);
	if (!prepare_failback(relocation))
		return -ENXIO;
	r = renew_constraints(relocation, earlier_signals);
	return r < 0 ? r : poll_until(relocation, is_failback_complete, earlier_signals);
}

/* Removes the constraints, and checks that the services stay where they are. */
static void finish_relocation(struct relocation *relocation)
{
	struct deadline deadline;
	char why[REASON_MAX];

	relocate_report_restarts(relocation);
	relocate_remove_limit(relocation);
	deadline = deadline_in(relocation->timeout_ms);
	if (timed_constraints_remove(&relocation->constraints, relocation->cib, &deadline, why) <
		0) {
		relocation->constraints.failback_until = relocation->constraints.away_until + 1;
		write_constraints(relocation, 1, signal_count);
		relocate_record_problem(relocation,
			"cannot remove the drill's constraints, which have expired: %s", why);
	}
	if (poll_until(relocation, is_placed, signal_count) < 0)
		relocate_record_problem(
			relocation, "services moved away again after the constraints were removed");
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

/* Records where the services are before the first change. */
static void begin_relocation(struct relocation *relocation)
{
	struct relocation_record *record = relocation->record;

	catch_signals();
	record->begun = time(NULL);
	record->asked = relocation->last_poll = deadline_now();
	service_moves_update(&record->services, record->services.document, record->asked);
}

bool relocate_away(struct relocation *relocation)
{
	begin_relocation(relocation);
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

	begin_relocation(relocation);
	while ((r = poll_until(relocation, is_ready_for_failback, 0)) == -ETIMEDOUT &&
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

int relocate_fail_back(struct relocation *relocation, int (*release)(struct relocation *relocation))
{
	int r = relocate_await_health(relocation);

	if (r < 0)
		return r;
	accept_current_places(&relocation->record->services);
	if (!prepare_failback(relocation))
		return -ENXIO;
	r = renew_constraints(relocation, 0);
	if (r == 0)
		r = release(relocation);
	if (r < 0)
		return r;
	r = poll_until(relocation, is_failback_complete, 0);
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
	       !awaits_old_connections(relocation);
}

int relocate_await_idle(struct relocation *relocation, long grace_ms)
{
	int r;

	begin_relocation(relocation);
	relocation->grace_ms = grace_ms;
	relocation->limit_ms += grace_ms;
	r = poll_until(relocation, has_stayed_idle, 0);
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
	int r = poll_until(relocation, is_cluster_idle, 0);

	if (r != -EINTR)
		return r;
	cli_print_line(relocation->output, "A move in progress cannot be cancelled. "
					   "Press Ctrl-C again to leave the rest to the cluster.");
	return poll_until(relocation, is_cluster_idle, 1);
}

bool relocate_move(struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;
	struct deadline deadline;
	char why[REASON_MAX];
	int r;

	begin_relocation(relocation);
	relocate_set_failback_times(relocation);
	extend_for_migrations(relocation);
	relocate_prepare_migrations(relocation);
	r = write_constraints(relocation, 1, 0);
	if (r < 0 && r != -ETIMEDOUT) { /* after a timeout they may have been written */
		relocate_remove_limit(relocation);
		return false;
	}
	r = await_move(relocation);
	if (r < 0) {
		relocate_record_problem(relocation,
			"the move is incomplete: %s (the cluster continues it; run the same command again to resume)",
			relocate_explain(r));
		return false;
	}
	relocate_remove_limit(relocation);
	deadline = deadline_in(relocation->timeout_ms);
	if (timed_constraints_remove(&relocation->constraints, relocation->cib, &deadline, why) < 0)
		relocate_record_problem(relocation,
			"cannot remove the move's constraints, which expire automatically: %s",
			why);
	poll_until(
		relocation, is_cluster_idle, signal_count); /* displaced services may move back */
	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change != MOVE_NONE && !move_is_home(service))
			relocate_record_problem(relocation,
				"'%s' does not run on '%s' (relevo status and relevo log show why)",
				service->id, service->home);
	}
	return !*relocation->record->problem;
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
	begin_relocation(relocation);
	relocate_prepare_migrations(relocation);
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
		relocate_postpone_failback(relocation);
	else
		leave_to_cluster(relocation, r);
	return true;
}
