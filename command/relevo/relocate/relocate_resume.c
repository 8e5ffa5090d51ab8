// SPDX-License-Identifier: GPL-2.0-or-later
/* relocate_resume: takes over a relocation whose process has ended. */
#include "relocate/relocate_resume.h"

#include "cib/fence_levels.h"
#include "cli/common.h"
#include "cli/prompt.h"
#include "cluster/activities/activity.h"
#include "cluster/activities/drain_state.h"
#include "cluster/activities/relocation_state.h"
#include "cluster/history.h"
#include "cluster/host_lookup.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "cluster/vm_lookup.h"
#include "fencing/sbd_config.h"
#include "relocate/failback_check.h"
#include "relocate/migrations.h"
#include "relocate/relocate.h"
#include "relocate/relocation.h"
#include "relocate/relocation_migrations.h"
#include "relocate/timed_constraints.h"
#include "remote/shell.h"
#include "remote/ssh.h"

/*
 * A command that still runs removes its constraints within this time once the cluster is idle. So
 * one on another host, whose process cannot be seen, has ended if they stay for longer.
 */
#define GRACE_MS 10000

#define QUERY_MS 5000

struct takeover {
	struct resumption *resumption;
	struct activity earlier;
	struct relocation relocation;
	struct relocation_record record;
};

/* True if the present command is the one that completes the earlier one. */
static bool finishes_earlier(const struct takeover *takeover)
{
	const struct relocation_marker *earlier = &takeover->earlier.marker;
	const struct relocation_marker *present = takeover->resumption->command;

	if (earlier->kind == RELOCATION_DRILL && takeover->resumption->ends_drill)
		return true;
	return earlier->kind == present->kind && host_name_equal(earlier->name, present->name) &&
	       host_name_equal(earlier->detail, present->detail);
}

/* True if the present command drains the drained node or site again, or ends its drain. */
static bool concerns_drain(
	const struct relocation_marker *command, const xmlNode *cib, const char *drained)
{
	const xmlNode *node = cib_node_by_name(cib, drained);

	return (command->kind == RELOCATION_DRAIN || command->kind == RELOCATION_FAILBACK) &&
	       node &&
	       (host_name_equal(drained, command->name) ||
		       strcmp(cib_site(node), command->name) == 0);
}

/* The relocation that the present command has to wait for or to complete, or NULL. */
static const struct activity *find_earlier(
	const struct relocation_marker *command, const xmlNode *cib)
{
	struct activity *all = activities_list(cib, NULL, time(NULL));
	const struct activity *relocation = activities_find(all, ACTIVITY_RELOCATION, NULL);
	const struct activity *drain = activities_find(all, ACTIVITY_DRAIN, NULL);

	if (relocation || !drain || !concerns_drain(command, cib, drain->node))
		return relocation;
	/* The failback of a complete drain does its own waiting. */
	return drain->has_marker || command->kind == RELOCATION_DRAIN ? drain : NULL;
}

static enum exit_code refuse_busy(const struct takeover *takeover)
{
	const struct activity *earlier = &takeover->earlier;

	if (earlier->state == OPERATION_RUNNING)
		return cli_error(0, "wait for it", "not now: %s is under way on %s",
			takeover->earlier.description, earlier->marker.node);
	if (earlier->state == OPERATION_INTERRUPTED)
		return cli_error(0, arena_printf("%s moves its services back", earlier->finish),
			"not now: %s was interrupted", takeover->earlier.description);
	return cli_error(0, arena_printf("if it was interrupted, run %s", earlier->finish),
		"not now: %s has not finished", takeover->earlier.description);
}

static enum exit_code report_unfinished(const struct takeover *takeover, const char *why)
{
	cli_error(0, "run the same command again to resume", "%s is still unfinished: %s",
		takeover->earlier.description, why);
	return EXIT_PROBLEM;
}

static bool is_home_of(const struct timed_home *home, const struct service_move *service)
{
	return strcmp(service->top, home->resource) == 0 &&
	       service->kind == (home->promoted ? MOVE_PROMOTED : MOVE_PRIMITIVE);
}

/* Sets the `home` of each running service that the timed constraints lead somewhere. */
static void read_homes(const xmlDoc *cib, struct service_moves *services)
{
	for (struct timed_home home = { 0 }; timed_constraints_next_home(cib, &home);)
		for (int i = 0; i < services->count; i++) {
			struct service_move *service = &services->each[i];

			if (!is_home_of(&home, service) || !*service->home)
				continue;
			service->home = arena_printf("%s", home.node);
			service->change = MOVE_RESTART;
		}
}

static const struct service_move *find_service_away(const struct service_moves *services)
{
	for (int i = 0; i < services->count; i++)
		if (services->each[i].change == MOVE_RESTART && !move_is_home(&services->each[i]))
			return &services->each[i];
	return NULL;
}

/* True if the service was to fail back, and is down although nobody has stopped it. */
static bool has_failed_to_return(const xmlDoc *cib, const struct service_move *service)
{
	struct timed_home home = { .with_expired = true };

	while (move_is_down(service) && timed_constraints_next_home(cib, &home))
		if (is_home_of(&home, service))
			return true;
	return false;
}

static void report_services_down(struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;

	for (int i = 0; i < services->count; i++)
		if (has_failed_to_return(relocation->cib, &services->each[i]))
			relocate_record_down(relocation, &services->each[i]);
}

static enum exit_code fail_back_drill(struct takeover *takeover)
{
	struct relocation *relocation = &takeover->relocation;
	char why[REASON_MAX];
	int r;

	relocation->marker = *takeover->resumption->command;
	relocation->marker.name = takeover->earlier.marker.name;
	relocation->marker.detail = takeover->earlier.marker.detail;
	if (!failback_check_homes(relocation)) {
		relocate_cancel_failback(relocation);
		return EXIT_PROBLEM;
	}
	if (timed_constraints_lift(why) < 0)
		return report_unfinished(takeover, why);
	r = relocate_fail_back(relocation);
	if (r == -ENXIO)
		relocate_cancel_failback(relocation);
	if (r == -ENXIO || r == -EINPROGRESS)
		return EXIT_PROBLEM;
	if (r < 0)
		return report_unfinished(takeover, relocate_explain(r));
	report_services_down(relocation);
	return EXIT_OK;
}

static enum exit_code remove_leftovers(struct takeover *takeover)
{
	struct relocation *relocation = &takeover->relocation;
	char why[REASON_MAX];
	int r;

	relocate_remove_limit(relocation);
	if (takeover->earlier.marker.kind == RELOCATION_DRAIN)
		r = relocation_marker_remove(DRAIN_PREFIX, why);
	else
		r = timed_constraints_remove(&relocation->constraints, relocation->cib, why);
	return r < 0 ? report_unfinished(takeover, why) : EXIT_OK;
}

/* Returns 1, 0 if the earlier command has finished by itself meanwhile, or -errno and `why`. */
static int is_still_there(const struct takeover *takeover, char why[REASON_MAX])
{
	const struct activity *now;
	xmlDoc *cib = session_cib();

	if (!cib)
		return session_explain(why);
	now = find_earlier(takeover->resumption->command, xmlDocGetRootElement(cib));
	return now && now->marker.kind == takeover->earlier.marker.kind &&
	       strcmp(now->marker.process, takeover->earlier.marker.process) == 0;
}

/* The cluster is idle. With `fails_back`, a drill's services return; otherwise nothing moves. */
static enum exit_code complete_earlier(struct takeover *takeover, bool fails_back)
{
	struct relocation *relocation = &takeover->relocation;
	enum relocation_kind kind = takeover->earlier.marker.kind;
	const struct service_move *away;

	if (kind != RELOCATION_DRAIN)
		read_homes(relocation->cib, &takeover->record.services);
	away = find_service_away(&takeover->record.services);
	if (kind == RELOCATION_DRILL && !fails_back && away)
		return refuse_busy(takeover);
	relocate_report_restarts(relocation);
	if (kind == RELOCATION_FAILBACK && away)
		relocate_record_problem(relocation,
			"'%s' did not start on '%s' (relevo status shows why)", away->id,
			away->home);
	else if (kind == RELOCATION_FAILBACK)
		report_services_down(relocation);
	return fails_back ? fail_back_drill(takeover) : remove_leftovers(takeover);
}

/* Asks the earlier command's host whether that process runs. These commands do not require ssh. */
static void ask_for_owner(struct takeover *takeover)
{
	struct activity *earlier = &takeover->earlier;
	const struct words *process = words_split(earlier->marker.process);
	auto_free char *reply = NULL;

	if (earlier->state != OPERATION_UNKNOWN || process->count != 2 ||
		!history_node(xmlDocGetRootElement(takeover->relocation.cib), earlier->marker.node))
		return;
	reply = host_run(takeover->resumption->command->node, earlier->marker.node,
		shell_command("relevo_process_state %p", process), QUERY_MS, NULL);
	if (reply && strcmp(reply, "runs\n") == 0)
		earlier->state = OPERATION_RUNNING;
	else if (reply && strcmp(reply, "gone\n") == 0)
		earlier->state = OPERATION_INTERRUPTED;
}

/* A drill also waits while the cluster is idle, so no grace period shows that it has ended. */
static enum exit_code check_drill(const struct takeover *takeover, bool fails_back)
{
	const struct resumption *resumption = takeover->resumption;

	if (takeover->earlier.state == OPERATION_INTERRUPTED)
		return !fails_back && timed_constraints_keep_away(
					      takeover->relocation.cib, time(NULL))
			       ? refuse_busy(takeover)
			       : EXIT_OK;
	if (takeover->earlier.state == OPERATION_RUNNING || !resumption->ends_drill)
		return refuse_busy(takeover);
	cli_print_line(resumption->output,
		"This node cannot tell whether %s is still running. If it is, the services may return to a node that is about to be reset.",
		takeover->earlier.description);
	return cli_confirm(resumption->yes, NULL, resumption->output);
}

/* How long the cluster must stay idle before the earlier command's constraints are changed. */
static long find_grace_ms(const struct takeover *takeover)
{
	const struct activity *earlier = &takeover->earlier;
	long wait_s = fence_watchdog_wait(xmlDocGetRootElement(takeover->relocation.cib));

	if (earlier->marker.kind == RELOCATION_DRAIN && !earlier->has_marker)
		return 0;
	if (earlier->marker.kind != RELOCATION_DRILL)
		return earlier->state == OPERATION_INTERRUPTED ? 0 : GRACE_MS;
	/* The node looks healthy until its watchdog resets it. */
	if (strcmp(earlier->marker.detail, "watchdog") == 0)
		return 1000 * (wait_s < 0 ? 2 * sbd_config_watchdog() : wait_s);
	return 0;
}

/* With their stickiness, services stay away until the drain's constraints are removed. */
static enum exit_code release_drain(const struct takeover *takeover)
{
	char why[REASON_MAX];

	if (activities_drained(takeover->relocation.cib) && drain_remove_constraints(why) < 0)
		return report_unfinished(takeover, why);
	return EXIT_OK;
}

static enum exit_code take_over(struct takeover *takeover)
{
	const struct activity *earlier = &takeover->earlier;
	struct resumption *resumption = takeover->resumption;
	struct relocation *relocation = &takeover->relocation;
	bool is_drill = earlier->marker.kind == RELOCATION_DRILL;
	bool is_drain = earlier->marker.kind == RELOCATION_DRAIN;
	bool is_complete_drain = is_drain && !earlier->has_marker;
	bool fails_back = is_drill && finishes_earlier(takeover);
	enum exit_code code = EXIT_OK;
	char why[REASON_MAX];
	int r;

	ask_for_owner(takeover);
	if (is_drill)
		code = check_drill(takeover, fails_back);
	else if (earlier->state == OPERATION_RUNNING && !is_drain)
		code = refuse_busy(takeover);
	else if (earlier->marker.kind == RELOCATION_FAILBACK)
		code = release_drain(takeover);
	if (code != EXIT_OK)
		return code;
	if (!is_complete_drain)
		cli_print_line(resumption->output, "Waiting: %s is unfinished",
			takeover->earlier.description);
	else if (!scheduler_is_idle(takeover->record.services.document))
		cli_print_line(resumption->output, "Waiting: the cluster is busy");
	r = relocate_await_idle(relocation, find_grace_ms(takeover));
	if (r < 0) {
		relocate_report_restarts(relocation);
		return report_unfinished(takeover, relocate_explain(r));
	}
	r = is_complete_drain ? 0 : is_still_there(takeover, why);
	if (r == 0 && finishes_earlier(takeover))
		report_services_down(relocation);
	if (r <= 0)
		return r < 0 ? report_unfinished(takeover, why) : EXIT_OK;
	resumption->repeated = finishes_earlier(takeover);
	return complete_earlier(takeover, fails_back);
}

/* Constraints that have expired have no effect, so there is nothing to wait for. */
static enum exit_code sweep_expired(struct takeover *takeover)
{
	struct relocation *relocation = &takeover->relocation;
	const struct service_moves *services = &takeover->record.services;

	/* A service that is about to start cannot be told from one that fails to. */
	for (int i = 0; i < services->count && finishes_earlier(takeover); i++)
		if (has_failed_to_return(relocation->cib, &services->each[i]) &&
			!scheduler_is_idle(services->document))
			return report_unfinished(
				takeover, "the cluster is busy, and a service has not started");
	relocation->migrations.until = takeover->earlier.expires;
	migrations_update(&relocation->migrations, takeover->record.services.document, NULL);
	relocate_report_restarts(relocation);
	for (int i = 0; i < relocation->migrations.count; i++) {
		const struct migration *migration = &relocation->migrations.each[i];

		if (takeover->earlier.marker.kind == RELOCATION_FAILBACK && !migration->place)
			relocate_record_problem(relocation,
				"%s has expired, and '%s' has not returned (relevo move moves it)",
				takeover->earlier.description, migration->id);
	}
	if (!*takeover->record.problem && finishes_earlier(takeover))
		report_services_down(relocation);
	return remove_leftovers(takeover);
}

/* An address that has moved live may still have connections on its former node. */
static void inherit_migrations(struct takeover *takeover)
{
	struct migrations *migrations = &takeover->relocation.migrations;
	struct service_moves *services = &takeover->record.services;

	*migrations =
		migrations_parse(takeover->earlier.marker.migrations, takeover->relocation.cib);
	for (int i = 0; i < services->count && takeover->earlier.marker.kind == RELOCATION_DRAIN;
		i++)
		for (int j = 0; j < migrations->count; j++)
			if (strcmp(services->each[i].id, migrations->each[j].id) == 0)
				services->each[i].change = MOVE_LIVE;
}

static enum exit_code resume_earlier(struct resumption *resumption, const struct activity *earlier,
	const xmlDoc *cib, enum exit_code (*resume)(struct takeover *takeover))
{
	struct takeover *takeover = arena_alloc(sizeof(*takeover));
	char why[REASON_MAX];
	enum exit_code code;
	int r = service_moves_ask(NULL, &takeover->record.services, why);

	if (r < 0)
		return cli_error(0, cluster_hint(r), "%s", why);
	takeover->resumption = resumption;
	takeover->earlier = *earlier;
	takeover->record.name = "its node";
	takeover->relocation = (struct relocation){
		.record = &takeover->record,
		.cib = cib,
		.limit_ms = resumption->limit_ms,
		.output = resumption->output,
	};
	inherit_migrations(takeover);
	code = resume(takeover);
	resumption->failed |= *takeover->record.problem != '\0';
	if (!relocate_release_signals() && code == EXIT_OK) {
		cli_error(0, "run the same command again", "interrupted");
		return EXIT_PROBLEM;
	}
	return code;
}

static void spell_names(const xmlNode *cib, struct relocation_marker *command)
{
	if (command->kind == RELOCATION_MOVE) {
		command->name = vm_spell(cib, command->name);
		command->detail = host_spell(cib, command->detail, false);
	} else if (strcmp(command->detail, "move") != 0) {
		command->name = host_spell(cib, command->name,
			command->kind != RELOCATION_DRILL || strcmp(command->detail, "site") == 0);
	}
}

enum exit_code relocate_resume(struct resumption *resumption)
{
	const struct activity *earlier;
	const struct activity *expired;
	enum exit_code code = EXIT_OK;
	xmlDoc *cib = session_cib();

	if (!cib)
		return session_refuse();
	spell_names(xmlDocGetRootElement(cib), resumption->command);
	expired = activities_expired(xmlDocGetRootElement(cib), time(NULL));
	if (expired)
		code = resume_earlier(resumption, expired, cib, sweep_expired);
	earlier = find_earlier(resumption->command, xmlDocGetRootElement(cib));
	if (code == EXIT_OK && earlier &&
		(!resumption->ends_drill || earlier->marker.kind == RELOCATION_DRILL))
		code = resume_earlier(resumption, earlier, cib, take_over);
	return code;
}

enum exit_code resumption_exit_code(const struct resumption *resumption, enum exit_code code)
{
	return resumption->failed ? EXIT_PROBLEM : code;
}
