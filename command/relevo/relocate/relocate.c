// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relocate_round_trip: moves the services away, by a lease or by fencing, and moves them back. It
 * looks at the cluster up to five times a second, until a step is done or takes too long.
 */
#include "relocate/relocate.h"

#include <errno.h>
#include <libxml/tree.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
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
#include "cib/fence_levels.h"
#include "cib/pacemaker.h"
#include "cli/message.h"
#include "cluster/cluster_tools.h"
#include "cluster/history.h"
#include "cluster/scheduler.h"
#include "net/connection.h"
#include "relocate/health_checks.h"
#include "relocate/probe.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"

#define PAUSE_MS  200
#define SERVED_MS 30000
#define ATTEMPTS  30

/* Looks take about a tenth of a CPU: guests that boot or move need the rest. */
#define PAUSE_PER_CPU 9
#define PAUSE_MOST_MS 3000

/* How long mirrors may have to catch up, if nobody hurries. */
#define FIT_MS 604800000L

/* So long a mirror is degraded after its node is back, until a monitor has looked again. */
#define DEGRADED_MS 30000

/* That they are late is said no more often. */
#define LATE_MS 60000

/* The clocks of nodes may differ by so much: what begins now began then. */
#define CLOCKS_S 60

/* Has pacemaker's fencer power-cycle the node, within the deadline. A process, or -errno. */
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
	setpgid(0, 0); /* Ctrl-C does not end a fencing that has begun */
	_exit(pacemaker_run(&call, deadline, NULL) != PACEMAKER_DONE);
}

/*
 * 1 once that has succeeded, 0 while it goes on, -EIO when it has failed. Once it has ended only
 * the first call tells.
 */
static int look_at_fencing(pid_t pid)
{
	int status;
	pid_t ended = waitpid(pid, &status, WNOHANG);

	if (ended == 0)
		return 0;
	return ended == pid && WIFEXITED(status) && WEXITSTATUS(status) == 0 ? 1 : -EIO;
}

static volatile sig_atomic_t stops;

static void count_stop(int number)
{
	(void)number;
	stops++;
}

bool relocate_release_signals(void)
{
	signal(SIGINT, SIG_DFL);
	signal(SIGTERM, SIG_DFL);
	signal(SIGHUP, SIG_DFL);
	return stops == 0;
}

static void catch_signals(void)
{
	struct sigaction action = { .sa_handler = count_stop };

	sigaction(SIGINT, &action, NULL);
	sigaction(SIGTERM, &action, NULL);
	sigaction(SIGHUP, &action, NULL);
	/* Who reads what it says may be gone; the cluster still has to be led back. */
	signal(SIGPIPE, SIG_IGN);
}

void relocate_record_problem(struct relocation *run, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	reason_format(line, sizeof(line), 0, NULL, format, args);
	va_end(args);
	if (!*run->record->problem)
		memcpy(run->record->problem, line, sizeof(line));
	cli_error(0, NULL, "%s", line);
}

/* The CPU time of all programs that this one has run, in ms. */
static long long cpu_of_children(void)
{
	struct rusage usage = { 0 };

	getrusage(RUSAGE_CHILDREN, &usage);
	return (usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000LL +
	       (usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1000;
}

/* Pure: the pause after a look that has taken so much CPU time, both in ms. */
static int pause_after(long long cpu)
{
	long long pause = cpu * PAUSE_PER_CPU;

	return pause < PAUSE_MS ? PAUSE_MS : pause > PAUSE_MOST_MS ? PAUSE_MOST_MS : (int)pause;
}

/* A step looks at the cluster and returns 1 when it is done, 0 when not, -errno when it never is.
 */
typedef int step(struct relocation *run, const xmlDoc *view);

/*
 * Looks until a step is done. 0; -EINTR after more than `allowed` signals; -ETIMEDOUT; or what the
 * step returned. A cluster that does not answer may elect a new controller: it is asked again.
 */
static int look_until(struct relocation *run, step *is_done, int allowed)
{
	long long end = deadline_now() + run->limit;

	while (true) {
		struct deadline deadline = deadline_in(run->patience);
		long long now = deadline_now(), cpu = cpu_of_children();
		char why[REASON_MAX];
		xmlDoc *view = NULL;
		int r = 0;

		if (scheduler_ask(NULL, NULL, &deadline, &view, why) == 0) {
			/* What is new has happened since the last look. */
			service_moves_update(&run->record->services, view, (run->looked + now) / 2);
			run->looked = now;
			r = is_done(run, view);
			xmlFreeDoc(view);
		}
		if (r != 0)
			return r < 0 ? r : 0;
		if (stops > allowed)
			return -EINTR;
		if (deadline_now() > end)
			return -ETIMEDOUT;
		poll(NULL, 0, pause_after(cpu_of_children() - cpu));
	}
}

/* True if a guest was started anew: its start has ended long before it has booted. */
static bool has_booting_guest(const struct relocation *run)
{
	const struct service_moves *services = &run->record->services;

	for (int i = 0; i < services->count; i++) {
		const xmlNode *one =
			cib_find_primitive(xmlDocGetRootElement(run->cib), services->each[i].id);

		if (one && cib_kind(one) == KIND_GUEST && services->each[i].change == MOVE_RESTART)
			return true;
	}
	return false;
}

/*
 * Whether the clients are served, now that the cluster has nothing more to do: 1, 0 not yet, or
 * -ENOTCONN: one has waited for too long.
 */
static int are_served(struct relocation *run)
{
	const struct probe *client = &run->record->client;

	if (probe_is_steady(client))
		return 1;
	if (!run->rest)
		run->rest = deadline_now();
	if (deadline_now() - run->rest < SERVED_MS)
		return 0;
	if (has_booting_guest(run) && deadline_now() - run->rest < run->limit / 2) {
		if (!run->boots)
			cli_print_line(run->says,
				"Waiting: guests boot, for %ld s at most (half of --limit)",
				run->limit / 2000);
		run->boots = true;
		return 0;
	}
	for (int i = 0; i < client->count; i++) {
		const struct probe_target *target = &client->targets[i];

		if (probe_is_down(target) && target->error)
			relocate_record_problem(run,
				"%s answers with the error %d, though the cluster has nothing more to do",
				target->name, target->error);
		else if (probe_is_down(target))
			relocate_record_problem(run,
				"%s does not answer, though the cluster has nothing more to do",
				target->name);
	}
	return -ENOTCONN;
}

/* How many connections are open on nodes that their address has left. */
static long count_left(const struct relocation *run)
{
	const struct service_moves *services = &run->record->services;
	struct deadline deadline = deadline_in(run->patience);
	char why[REASON_MAX], name[256];
	xmlDoc *cib = NULL;
	long count = 0;

	if (cluster_read(CLUSTER_CIB, &deadline, &cib, why) < 0)
		return 0;
	for (int i = 0; i < services->count; i++) {
		const xmlNode *root = xmlDocGetRootElement(cib), *node = NULL;

		snprintf(name, sizeof(name), CONNECTION_LEFT "%s", services->each[i].id);
		while (services->each[i].change == MOVE_LIVE &&
			(node = cib_next_node(root, node))) {
			const char *left = history_attribute(root, xml_get(node, "uname"), name);

			long open = connection_left(left, time(NULL));

			count += open > 0 ? open : 0;
		}
	}
	xmlFreeDoc(cib);
	return count;
}

/*
 * True while connections have time to end that were open before an address moved. The way back may
 * keep what is left then, but not if the service there has ended.
 */
static bool has_left(struct relocation *run)
{
	long left = count_left(run);

	if (left > 0 && !run->since) {
		run->since = deadline_now();
		cli_print_line(run->says,
			"Waiting: %ld %s open before an address moved may still end", left,
			left == 1 ? "connection that was" : "connections that were");
	}
	return left > 0 && deadline_now() - run->since < run->limit / 2;
}

/* True if services were to run elsewhere, and all do. A fenced node may be back before that. */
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
static bool blocks_starts(const struct relocation *run, const xmlDoc *view)
{
	return run->cut && xml_is(scheduler_find_node(view, run->cut), "pending", "true");
}

/* All that had to go has left. */
static int is_away(struct relocation *run, const xmlDoc *view)
{
	const struct service_moves *services = &run->record->services;

	if (!run->record->started && has_moved(services))
		run->record->started = deadline_now();
	if (!scheduler_is_idle(view) || blocks_starts(run, view))
		return 0;
	for (int i = 0; i < services->count; i++)
		if (move_is_pending(&services->each[i]))
			return 0;
	return has_left(run) ? 0 : are_served(run);
}

/* Says once what is waited for; that a mirror is degraded only if that lasts. */
static void wait_for(struct relocation *run, enum health_obstacle obstacle, const char *problem)
{
	if (!run->mirrors_since && obstacle != OBSTACLE_NODE) {
		cli_print_line(run->says, "Services move back when their mirrors have caught up.");
		run->mirrors_since = deadline_now();
	}
	if (strcmp(run->waits, problem) != 0) {
		snprintf(run->waits, sizeof(run->waits), "%s", problem);
		run->has_said = false;
	}
	if (run->has_said || (obstacle == OBSTACLE_DEGRADED &&
				     deadline_now() - run->mirrors_since < DEGRADED_MS))
		return;
	cli_print_line(run->says, "Waiting: %s", problem);
	run->has_said = true;
}

/* Nodes and mirrors are such that services may come back. */
static int is_fit(struct relocation *run, const xmlDoc *view)
{
	struct deadline deadline = deadline_in(run->patience);
	struct health_problems problems = { .count = 0 };
	xmlDoc *monitor = NULL, *cib = NULL;
	char why[REASON_MAX];
	bool known = cluster_read(CLUSTER_MONITOR, &deadline, &monitor, why) == 0 &&
		     cluster_read(CLUSTER_CIB, &deadline, &cib, why) == 0;

	if (known) {
		enum health_obstacle obstacle = health_check_failback(monitor, cib, &problems);

		if (obstacle != OBSTACLE_NONE)
			wait_for(run, obstacle, problems.lines[0]);
	}
	xmlFreeDoc(monitor);
	xmlFreeDoc(cib);
	return known && !problems.count && scheduler_is_idle(view);
}

/* All is where it was, and the cluster leaves it there. */
static int is_placed(struct relocation *run, const xmlDoc *view)
{
	const struct service_moves *services = &run->record->services;

	if (!scheduler_is_idle(view))
		return 0;
	for (int i = 0; i < services->count; i++)
		if (!move_is_home(&services->each[i]))
			return 0;
	return 1;
}

static int is_home(struct relocation *run, const xmlDoc *view)
{
	return is_placed(run, view) ? are_served(run) : 0;
}

void relocate_set_times(struct relocation *run)
{
	long seconds = run->limit / 1000 + 1;

	run->lease.away = time(NULL) + seconds;
	/* Without this process, mirrors have a while to catch up before the guests come back. */
	run->lease.home = run->lease.away + (run->lease.banned ? 0 : seconds / 4);
	run->lease.end = run->lease.home + seconds;
}

void relocate_set_failback_times(struct relocation *run)
{
	relocate_set_times(run);
	run->lease.home = run->lease.away = time(NULL) - CLOCKS_S;
}

/*
 * The cluster takes no changes while it elects a controller, as after a power cut. No more attempts
 * are made after more than `allowed` signals.
 */
static int write_lease(struct relocation *run, int attempts, int allowed)
{
	const struct service_moves *services = &run->record->services;
	char why[REASON_MAX];
	int r;

	while (true) {
		struct deadline deadline = deadline_in(run->patience);

		r = timed_constraints_write(&run->lease, services, run->cib, &deadline, why);
		if (r == 0 || --attempts <= 0 || stops > allowed)
			break;
		poll(NULL, 0, 5 * PAUSE_MS);
	}
	if (r < 0)
		relocate_record_problem(run, "cannot change the cluster's configuration: %s", why);
	else
		run->home = run->lease.home;
	return r;
}

/* 0; -EINTR after more than `allowed` signals; -ECOMM: pacemaker has not taken it. */
static int renew_lease(struct relocation *run, int allowed)
{
	if (write_lease(run, ATTEMPTS, allowed) == 0)
		return 0;
	return stops > allowed ? -EINTR : -ECOMM;
}

static int is_cut(struct relocation *run, const xmlDoc *view)
{
	(void)view;
	return look_at_fencing(run->fencing);
}

static int is_fenced(struct relocation *run, const xmlDoc *view)
{
	const xmlNode *node = scheduler_find_node(view, run->record->name);
	bool is_unclean = xml_is(node, "unclean", "true");

	run->was_missed |= is_unclean || xml_is(node, "online", "false");
	return run->was_missed && !is_unclean;
}

int relocate_await_fencing(struct relocation *run)
{
	int r = look_until(run, is_fenced, INT_MAX);

	if (r < 0)
		relocate_record_problem(run,
			"the cluster has not fenced '%s' (relevo status may say why)",
			run->record->name);
	return r;
}

/* The fencer reports a watchdog's wait as a success, too. Only the time tells them apart. */
static void judge_device(struct relocation *run, long took_ms)
{
	const xmlNode *cib = xmlDocGetRootElement(run->cib), *idle;
	struct deadline deadline = deadline_in(run->patience);
	char when[24];
	const char *const argv[] = { "crm_attribute", "--node", run->cut, "--name",
		FENCE_DEVICE_TESTED, "--update", when, NULL };
	struct pacemaker_call call = { .argv = argv };
	bool has_watchdog = fence_has_watchdog(cib, run->cut);
	long wait_s = fence_watchdog_wait(cib);

	if (has_watchdog && !fence_device_find(cib, run->cut, FENCE_FOR_GUESTS, &idle)) {
		cli_print_line(run->says, "The cluster has fenced %s by its watchdog.", run->cut);
	} else if (has_watchdog && wait_s > 0 && took_ms >= 1000 * wait_s) {
		relocate_record_problem(run,
			"the fencing of '%s' took %ld s, so its watchdog may have done it and not its fence device",
			run->cut, took_ms / 1000);
	} else {
		cli_print_line(run->says,
			"The fence device of %s works: the cluster has fenced it.", run->cut);
		snprintf(when, sizeof(when), "%lld", (long long)time(NULL));
		if (has_watchdog)
			pacemaker_run(&call, &deadline, NULL);
	}
}

/* Fences the node, and waits for that: it cannot be called back. 0 or -errno. */
static int fence_node(struct relocation *run)
{
	struct deadline deadline = deadline_in(run->limit);
	long long began = deadline_now();
	int r;

	run->fencing = start_fencing(run->cut, &deadline);
	r = run->fencing < 0 ? (int)run->fencing : look_until(run, is_cut, INT_MAX);
	if (r < 0) {
		relocate_record_problem(run,
			"cannot fence '%s' (stonith_admin --history '%s' may say why)", run->cut,
			run->cut);
		return r;
	}
	run->record->fenced = deadline_now();
	judge_device(run, (long)(run->record->fenced - began));
	return 0;
}

static int cut(struct relocation *run)
{
	struct service_moves *services = &run->record->services;
	int r = run->fault ? run->fault->inject(run) : fence_node(run);

	/* It may be back so soon that nobody saw it empty. */
	for (int i = 0; i < services->count && r == 0; i++)
		services->each[i].left |= strcmp(services->each[i].home, run->cut) == 0;
	return r;
}

static const char *explain(int r)
{
	return r == -EINTR       ? "interrupted"
	       : r == -ETIMEDOUT ? "it took longer than --limit"
	       : r == -ENOTCONN  ? "clients are not served"
	       : r == -ECOMM     ? "pacemaker took no change"
				 : strerror(-r);
}

static void go_there(struct relocation *run)
{
	struct relocation_record *record = run->record;
	int r = run->cut ? cut(run) : 0;

	if (r == 0)
		r = look_until(run, is_away, 0);
	for (int i = 0; i < record->services.count && r == 0; i++) {
		const struct service_move *service = &record->services.each[i];

		if (*service->to && service->change != MOVE_PARTLY && !*move_current_place(service))
			relocate_record_problem(run, "'%s' runs nowhere: it did not start on '%s'",
				service->id, service->to);
	}
	if (r == 0)
		record->away = deadline_now();
	else if (!*record->problem)
		relocate_record_problem(run, "the way there ends early: %s", explain(r));
}

/* Services that nobody had foreseen may have moved, too: they move back with the others. */
static void add_displaced(struct service_moves *services)
{
	for (int i = 0; i < services->count; i++)
		if (services->each[i].change == MOVE_NONE && !move_is_home(&services->each[i]))
			services->each[i].change = MOVE_RESTART;
}

/* Nodes may serve again; then, when nodes and mirrors are fit, services move back. */
static int go_back(struct relocation *run)
{
	int before = stops, r;

	run->rest = 0;
	relocate_set_times(run);
	run->lease.away = time(NULL) - CLOCKS_S;
	r = renew_lease(run, before);
	if (r == 0)
		r = look_until(run, is_fit, before);
	if (r < 0)
		return r;
	add_displaced(&run->record->services);
	run->lease.home = run->lease.away;
	r = renew_lease(run, before);
	return r < 0 ? r : look_until(run, is_home, before);
}

/* Removes what the drill has written, and sees that all stays where it is then. */
static void end(struct relocation *run)
{
	struct deadline deadline = deadline_in(run->patience);
	char why[REASON_MAX];

	if (timed_constraints_remove(&run->lease, run->cib, &deadline, why) < 0) {
		run->lease.end = run->lease.away + 1;
		write_lease(run, 1, stops);
		relocate_record_problem(
			run, "cannot remove the drill's constraints, which have ended: %s", why);
	}
	if (look_until(run, is_placed, stops) < 0)
		relocate_record_problem(
			run, "services have left again, now that nothing holds them");
}

/* When it leaves the rest to the cluster. */
static void leave(struct relocation *run, int r)
{
	char from[32] = "now";

	if (run->home > time(NULL))
		strftime(from, sizeof(from), "%H:%M:%S", localtime(&run->home));
	relocate_record_problem(run,
		"not all is back yet: %s (the cluster moves it back by itself, from %s on)",
		explain(r), from);
}

/* Where all is before the cluster is told anything. */
static void begin(struct relocation *run)
{
	struct relocation_record *record = run->record;

	catch_signals();
	record->begun = time(NULL);
	record->asked = run->looked = deadline_now();
	service_moves_update(&record->services, record->services.document, record->asked);
}

bool relocate_away(struct relocation *run)
{
	begin(run);
	go_there(run);
	return run->record->away && !*run->record->problem;
}

/* What nobody moves back is where it belongs: on a node that has come back, too, as a clone is. */
static void note_places(struct service_moves *services)
{
	for (int i = 0; i < services->count; i++) {
		struct service_move *service = &services->each[i];

		if (service->change == MOVE_NONE)
			memmove(service->home, move_current_place(service), sizeof(service->home));
	}
}

/* A large mirror may take longer than any limit: it waits on, and says so each time that is over.
 */
int relocate_await_health(struct relocation *run)
{
	long long since = deadline_now(), next = since;
	int r;

	begin(run);
	while ((r = look_until(run, is_fit, 0)) == -ETIMEDOUT && deadline_now() - since < FIT_MS) {
		if (deadline_now() < next)
			continue;
		next = deadline_now() + LATE_MS;
		cli_print_line(run->says,
			"Late after %lld s: %s. Nothing comes back to %s, and no other host is emptied, "
			"before that is over. It waits on; after Ctrl-C the same command goes on.",
			(deadline_now() - since) / 1000,
			*run->waits ? run->waits : "the cluster is not at rest", run->record->name);
	}
	return r;
}

int relocate_fail_back(struct relocation *run, int (*release)(struct relocation *run))
{
	int r = relocate_await_health(run);

	if (r < 0)
		return r;
	note_places(&run->record->services);
	relocate_set_failback_times(run);
	r = renew_lease(run, 0);
	if (r == 0)
		r = release(run);
	if (r < 0)
		return r;
	r = look_until(run, is_home, 0);
	if (r == 0 || r == -ENOTCONN) {
		end(run);
		return 0;
	}
	leave(run, r);
	return -EINPROGRESS;
}

/* The scheduler knows of the lease at once: when it has nothing left to do, that is all. */
static int is_at_rest(struct relocation *run, const xmlDoc *view)
{
	(void)run;
	return scheduler_is_idle(view);
}

/* Pacemaker restarts a guest that loses its reason to move while it moves live. */
static int see_move_through(struct relocation *run)
{
	int r = look_until(run, is_at_rest, 0);

	if (r != -EINTR)
		return r;
	cli_print_line(run->says, "A move that has begun is not called back. "
				  "Press Ctrl-C again to leave the rest to the cluster.");
	return look_until(run, is_at_rest, 1);
}

/* The lease must outlast each live migration, however short the limit is. */
static void extend_lease(struct relocation *run)
{
	const struct service_moves *services = &run->record->services;

	for (int i = 0; i < services->count; i++) {
		const xmlNode *one =
			cib_find_primitive(xmlDocGetRootElement(run->cib), services->each[i].id);

		if (one && services->each[i].change != MOVE_NONE)
			run->lease.end += (cib_timeout(one, "migrate_to") +
						  cib_timeout(one, "migrate_from")) /
					  1000;
	}
}

bool relocate_move(struct relocation *run)
{
	const struct service_moves *services = &run->record->services;
	struct deadline deadline;
	char why[REASON_MAX];
	int r;

	begin(run);
	relocate_set_failback_times(run);
	extend_lease(run);
	r = write_lease(run, 1, 0);
	if (r < 0 && r != -ETIMEDOUT) /* then it may have been written */
		return false;
	r = see_move_through(run);
	if (r < 0) {
		relocate_record_problem(run,
			"not all has arrived yet: %s (the cluster goes on by itself)", explain(r));
		return false;
	}
	deadline = deadline_in(run->patience);
	if (timed_constraints_remove(&run->lease, run->cib, &deadline, why) < 0)
		relocate_record_problem(run,
			"cannot remove the move's constraints, which end by themselves: %s", why);
	look_until(run, is_at_rest, stops); /* what had made room may go back */
	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change != MOVE_NONE && !move_is_home(service))
			relocate_record_problem(run,
				"'%s' did not start on '%s' (relevo status says why)", service->id,
				service->home);
	}
	return !*run->record->problem;
}

/* What the drill has said nothing of must have run on. */
static void blame_surprises(struct relocation *run)
{
	const struct service_moves *services = &run->record->services;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change == MOVE_NONE && service->kind != MOVE_CLONE && *service->home &&
			service->left)
			relocate_record_problem(run,
				"'%s' was to stay on '%s', and did not (pacemaker's log says why)",
				service->id, service->home);
	}
}

bool relocate_round_trip(struct relocation *run)
{
	struct relocation_record *record = run->record;
	int r;

	relocate_set_times(run);
	run->home = run->lease.home; /* also if nobody knows whether it was written */
	begin(run);
	r = write_lease(run, 1, 0);
	if (r < 0 && r != -ETIMEDOUT)
		return false;
	if (r == 0)
		go_there(run);
	if (run->fault && run->fault->empties_first && !*record->problem)
		run->fault->inject(run);
	blame_surprises(run);
	if (service_moves_any_leaves(&record->services))
		cli_print_line(run->says, "%sThe way back begins.",
			record->away && has_moved(&record->services) ? "All is elsewhere. " : "");
	record->returned = run->looked = deadline_now();
	r = go_back(run);
	if (r == 0)
		record->home = deadline_now();
	if (r == 0 && run->fault && run->was_missed)
		run->fault->verify(run);
	if (r == 0 || r == -ENOTCONN)
		end(run);
	else
		leave(run, r);
	return true;
}
