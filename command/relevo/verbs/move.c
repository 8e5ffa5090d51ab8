// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * relevo move: moves a service to another node, or all services to their preferred nodes. It uses
 * timed constraints, so no constraint stays behind that would move the service again after a
 * failure.
 */
#include <poll.h>

#include "balancing/served.h"
#include "cli/common.h"
#include "cli/prompt.h"
#include "cli/subcommand.h"
#include "cluster/activities/relocation_marker.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"
#include "cluster/host_lookup.h"
#include "cluster/resource_status.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "health/preflight.h"
#include "ocf/param.h"
#include "relocate/migration_targets.h"
#include "relocate/relocate.h"
#include "relocate/relocate_resume.h"
#include "relocate/relocation.h"
#include "relocate/relocation_migrations.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"
#include "remote/cleanup_steps.h"
#include "verbs/subcommands.h"

#define POLL_MS 2000

/* The suggested resource-stickiness exceeds the preferred node's score by this much. */
#define STICKINESS_MARGIN 100

static struct {
	bool home, yes;
	long limit;
} options;

static const struct param rows[] = {
	{
		.name = "home",
		.flag = &options.home,
		.fallback = "false",
		.summary =
			"Fail back: move the service, or all services, to the node that their location constraints prefer, and clear their failures.",
	},
	YES_OPTION(options.yes),
	LIMIT_OPTION(options.limit, "10m",
		"Time limit for the move, and for the cluster to settle before it. Waiting for a DRBD resync does not count."),
	{ .more = common_options },
};

struct move {
	const char *name, *node; /* as the user gave them, or NULL */
	struct cluster_query query;
	struct preflight_problems problems; /* of `query` */
	int *target; /* the target node of each service in `query`; -1: it stays */
	int count;   /* of the services that move */

	struct relocation_record record; /* `home` of its services is their target */
	struct relocation run;
	const char *description; /* what the cluster will do to each service */
};

static bool is_movable(const struct cluster_service *service)
{
	return service->promotable || (!service->clone && !xml_named(service->resource, "bundle"));
}

/* A node that is joining is worth waiting for. */
static bool is_available_node(const struct cluster_state *state, int node)
{
	return state->node[node].state == NODE_ONLINE || state->node[node].state == NODE_JOINING;
}

/* Names the service or its DRBD resource if that is banned from the node; otherwise NULL. */
static const char *find_banned(
	const struct cluster_state *state, const struct cluster_service *service, int node)
{
	const char *name = state->node[node].name;

	for (int i = 0; i < service->mirrors; i++) {
		const struct cluster_service *clone =
			&state->service[state->mirror[service->mirror[i]].service];

		if (constraints_forbid(clone->resource, name))
			return clone->name;
	}
	return constraints_forbid(service->resource, name) ? service->name : NULL;
}

static enum exit_code choose_named(struct move *move, int number)
{
	const struct cluster_state *state = &move->query.cluster;
	const struct cluster_service *service = &state->service[number];
	int target = service->home ? cluster_node_number(state, service->home) : -1;

	if (!is_movable(service))
		return cli_error(0, "relevo drain NODE drains a node",
			"'%s' runs on several nodes at once", service->name);
	if (move->node && (target = host_require_node(state, move->node)) < 0)
		return EXIT_REFUSED;
	if (target < 0)
		return cli_error(0, "name a node in place of --home",
			"'%s' has no preferred node: no location constraint prefers one node",
			service->name);
	if (!node_set_any(service->on) || service->lost)
		return cli_error(0, "relevo status shows why", "'%s' does not run", service->name);
	if (node_set_has(service->on, target))
		return EXIT_OK;
	if (!service->managed)
		return cli_error(0, "end the maintenance first",
			"'%s' is not managed by the cluster", service->name);
	if (service->local_host)
		return cli_error(0, NULL,
			"'%s' cannot move: it has no failover, and its disks are on '%s' alone",
			service->name, service->local_host);
	if (find_banned(state, service, target))
		return cli_error(0, "crm_resource --constraints --resource NAME lists why",
			"'%s' may not run on '%s'", find_banned(state, service, target),
			state->node[target].name);
	if (!is_available_node(state, target))
		return cli_error(0, NULL, "not now: '%s' is not online (%s)",
			state->node[target].name, node_state_name(state->node[target].state));
	move->target[number] = target;
	move->count++;
	return EXIT_OK;
}

/* The balancer of such a service runs on all its hosts, so only the addresses move. */
static enum exit_code choose_addresses(struct move *move, const struct served *served)
{
	enum exit_code code = EXIT_OK;

	if (!served->addresses)
		return cli_error(0, "relevo status shows why", "'%s' has no address", served->name);
	for (int i = 0; i < served->addresses && code == EXIT_OK; i++) {
		int number =
			cluster_service_of(&move->query.cluster, xml_get(served->address[i], "id"));

		if (number >= 0 && move->target[number] < 0)
			code = choose_named(move, number);
	}
	return code;
}

static enum exit_code choose_one(struct move *move)
{
	const struct cluster_state *state = &move->query.cluster;
	char hint[NAME_LIST_MAX] = "";
	struct served served;

	if (served_find(state->cib, move->name, &served))
		return choose_addresses(move, &served);
	for (int i = 0; i < state->services; i++) {
		if (cib_has(state->service[i].resource, move->name))
			return choose_named(move, i);
		if (is_movable(&state->service[i]))
			name_list_add(hint, "there are ", state->service[i].name);
	}
	return cli_error(0, *hint ? hint : NULL, "'%s' is not a service", move->name);
}

static void choose_all(struct move *move)
{
	const struct cluster_state *state = &move->query.cluster;

	for (int i = 0; i < state->services; i++) {
		int target = service_failback_node(state, &state->service[i]);

		if (target >= 0 && is_available_node(state, target)) {
			move->target[i] = target;
			move->count++;
		}
	}
}

/* Reports the services that cannot fail back, and returns their number. */
static int report_skipped(const struct move *move)
{
	const struct cluster_state *state = &move->query.cluster;
	int count = 0;

	for (int i = 0; i < state->services && !move->name; i++) {
		const struct cluster_service *service = &state->service[i];
		int home = service_failback_node(state, service);

		if (service->home && service->wanted && !service->away &&
			!service_waits_for_host(state, service) &&
			(!node_set_any(service->on) || service->lost))
			cli_error(0, "relevo status shows why", "'%s' does not run", service->name);
		else if (home >= 0 && move->target[i] < 0)
			cli_error(0, "run this again when it is online",
				"'%s' stays: its preferred node '%s' is not online, but %s",
				service->name, service->home,
				node_state_name(state->node[home].state));
		else
			continue;
		count++;
	}
	return count;
}

/* Reads the cluster's state again, and chooses the target of each service. */
static enum exit_code choose_targets(struct move *move)
{
	const struct cluster_state *state = &move->query.cluster;
	enum exit_code code = EXIT_OK;
	char why[REASON_MAX];
	int r;

	cluster_query_free(&move->query);
	r = cluster_query_run(&move->query, why);
	if (r < 0)
		return cli_error(0, cluster_hint(r), "%s", why);
	move->problems = preflight_find_problems(&move->query);
	move->target = arena_alloc(((size_t)state->services + 1) * sizeof(*move->target));
	for (int i = 0; i < state->services; i++)
		move->target[i] = -1;
	move->count = 0;
	if (move->name)
		code = choose_one(move);
	else
		choose_all(move);
	return code == EXIT_OK && move->count
		       ? relocate_check_conflicts(&move->run, state->cib->doc, NULL)
		       : code;
}

/* Judges the moves of all services to their targets. */
static struct preflight check_targets(const struct move *move)
{
	const struct cluster_state *state = &move->query.cluster;
	struct preflight preflight = { 0 };

	for (int i = 0; i < state->services; i++)
		if (move->target[i] >= 0)
			preflight_check_move(&move->problems, &state->service[i],
				state->node[move->target[i]].name, &preflight);
	return preflight;
}

static bool is_named(const struct move *move, const struct service_move *service)
{
	const xmlNode *cib = move->query.cluster.cib;
	struct served served;

	if (service->kind == MOVE_PRIMITIVE && served_find_by_member(cib, service->id, &served) &&
		strcmp(served.name, move->name) == 0)
		return true;
	return xml_is(cib_find_top(cib, move->name), "id", service->top);
}

/* True if the cluster is moving or restarting the service that the user has named. */
static bool is_named_service_moving(const struct move *move)
{
	const struct service_moves *services = &move->record.services;

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (is_named(move, service) &&
			(move_leaves(service) || status_is_changing(service->element)))
			return true;
	}
	return false;
}

/* True if the move must wait for the cluster's present transition. */
static bool is_cluster_busy(const struct move *move)
{
	if (scheduler_is_idle(move->record.services.document))
		return false;
	return !move->name || move->count || is_named_service_moving(move);
}

/* Why the services cannot move now, or NULL. `preflight` is the result for their targets. */
static const char *find_delay(struct move *move, const struct preflight *preflight)
{
	char why[REASON_MAX];
	int r = service_moves_forecast(NULL, &move->record.services, why);

	if (preflight_blocks(preflight))
		return preflight->reason;
	if (r < 0)
		return arena_printf("%s", why);
	return is_cluster_busy(move) ? "the cluster is busy" : NULL;
}

/*
 * Waits until the services can move, or none has to. A resync may take hours; every other wait is
 * limited by --limit. Nothing has been changed yet, so a signal may end the process.
 */
static enum exit_code await_readiness(struct move *move)
{
	const struct arena_block *mark = arena_mark();
	char reported[REASON_MAX] = "";
	long long end = deadline_now() + options.limit;
	enum exit_code code;

	/* A service that is on its target now may be about to leave it. */
	while ((code = choose_targets(move)) == EXIT_OK) {
		struct preflight preflight = check_targets(move);
		const char *reason = find_delay(move, &preflight);

		if (!reason)
			break;
		if (preflight.verdict == VERDICT_STOP)
			return preflight_conclude(&preflight, stdout);
		if (preflight.verdict == VERDICT_SYNC)
			end = deadline_now() + options.limit;
		if (deadline_now() > end)
			return cli_error(
				0, "relevo status has details", "nothing was moved: %s", reason);
		if (!*reported)
			cli_print_line(stdout,
				"Services move once the cluster has settled and their replicas are in sync. Until then Ctrl-C changes nothing.");
		if (strncmp(reason, reported, sizeof(reported) - 1) != 0)
			cli_print_line(stdout, "Waiting: %s", reason);
		snprintf(reported, sizeof(reported), "%s", reason);
		arena_release(mark);
		poll(NULL, 0, POLL_MS);
	}
	return code;
}

/* The target node of a service in the scheduler's reply, or NULL. */
static const char *find_target_name(const struct move *move, const struct service_move *service)
{
	const struct cluster_state *state = &move->query.cluster;

	for (int i = 0; i < state->services && service->kind != MOVE_CLONE; i++)
		if (move->target[i] >= 0 && strcmp(state->service[i].name, service->top) == 0)
			return state->node[move->target[i]].name;
	return NULL;
}

/*
 * The timed constraints move each service that has a change to its `home`, so set that to the
 * target.
 */
static void set_targets(const struct move *move, struct service_moves *services)
{
	for (int i = 0; i < services->count; i++) {
		struct service_move *service = &services->each[i];
		const char *target = *service->home ? find_target_name(move, service) : NULL;

		service->change = target ? MOVE_RESTART : MOVE_NONE;
		if (target)
			service->home = arena_printf("%s", target);
	}
}

static bool misses_target(const struct service_move *service, const char *target)
{
	return *service->home && strcmp(service->home, target) != 0;
}

/*
 * Explains why a service would not reach its target or stay there. It is drawn away by its
 * preferred node, or by Pacemaker's balancing of resources across the nodes.
 */
static enum exit_code refuse_target(
	const struct move *move, const struct service_move *service, const char *target)
{
	const xmlNode *primitive = cib_find_primitive(move->query.cluster.cib, service->id);
	long score = primitive ? constraints_home_score(primitive) : 0;

	if (score + STICKINESS_MARGIN >= CIB_INFINITY &&
		strcmp(constraints_home(primitive), target) != 0)
		return cli_error(0, "give its location constraint a lower score",
			"'%s' cannot stay on '%s': nothing outweighs its preference for '%s'",
			service->top, target, constraints_home(primitive));
	if (misses_target(service, target))
		return cli_error(0,
			"crm_resource --clear --resource NAME ends an earlier move; "
			"crm_simulate --live-check --show-scores has other reasons",
			"the cluster would not move '%s' to '%s'", service->top, target);
	return cli_error(0,
		arena_printf(
			"to keep it there: crm_resource --resource %s --meta --set-parameter resource-stickiness --parameter-value %ld",
			service->top, score + STICKINESS_MARGIN),
		"'%s' would leave '%s' again at once: its resource-stickiness is too low",
		service->top, target);
}

/* `after` is the predicted state once the move is complete and its constraints are removed. */
static enum exit_code check_outcome(const struct move *move, const struct service_moves *after)
{
	for (int i = 0; i < after->count; i++) {
		const struct service_move *service = &after->each[i];
		const char *target = find_target_name(move, service);

		if (target && (misses_target(service, target) || service->change != MOVE_NONE))
			return refuse_target(move, service, target);
	}
	return EXIT_OK;
}

/* A live migration needs both replicas of each DRBD resource, and a VM that is not degraded. */
static void describe_migration_risk(
	const struct move *move, const struct service_move *live, FILE *to)
{
	const struct cluster_state *state = &move->query.cluster;
	int number = cluster_service_number(state, live->top);
	struct preflight source = { 0 };

	if (number < 0 || cluster_node_number(state, live->home) < 0)
		return;
	preflight_check_move(&move->problems, &state->service[number], live->home, &source);
	if (preflight_blocks(&source) || node_set_any(state->service[number].degraded))
		cli_print_line(to, "    or it stops and starts, because %s",
			preflight_blocks(&source) ? source.reason : "it is degraded");
}

static void describe_moves(const struct move *move, const struct service_moves *services, FILE *to)
{
	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change == MOVE_STOP)
			cli_print_line(to, "  %s stops on %s", service->id, service->home);
		else if (service->change != MOVE_PARTLY)
			move_describe(service, to);
		if (service->change == MOVE_LIVE)
			describe_migration_risk(move, service, to);
	}
}

/*
 * The primitives whose failures a failback clears. A service that does not run is left to relevo
 * start, and so is one that was not named.
 */
static const struct words *list_cleaned(const struct move *move)
{
	const struct cluster_state *state = &move->query.cluster;
	struct words *primitives = arena_alloc(sizeof(*primitives));

	for (int i = 0; i < state->services && options.home; i++) {
		const struct cluster_service *service = &state->service[i];

		if (service->managed && node_set_any(service->on) &&
			(!move->name || move->target[i] >= 0 ||
				cib_has(service->resource, move->name)))
			cleanup_add_service(primitives, state, service);
	}
	cib_each_of_agent (device, state->cib, fence_agents)
		if (!move->name)
			words_add_once(primitives, xml_get(device, "id"));
	return primitives;
}

/* Predicts what the cluster will do with the constraints, and after their removal. */
static enum exit_code make_plan(struct move *move)
{
	xmlDoc *cib = arena_own_xml(xmlCopyDoc(move->query.cluster.cib->doc, 1)), *final_cib = NULL;
	struct service_moves predicted = { 0 }, after = { 0 };
	char why[REASON_MAX] = "no memory";
	struct preflight preflight;
	struct arena_text text;
	FILE *to;

	set_targets(move, &move->record.services);
	relocate_set_failback_times(&move->run);
	timed_constraints_strip(cib);
	cleanup_simulate(xmlDocGetRootElement(cib), list_cleaned(move));
	timed_constraints_add(&move->run.constraints, &move->record.services, cib);
	if (scheduler_final_cib(cib, &final_cib, why) == 0)
		timed_constraints_strip(arena_own_xml(final_cib));
	if (!final_cib || service_moves_forecast(cib, &predicted, why) < 0 ||
		service_moves_forecast(final_cib, &after, why) < 0)
		return cli_error(0, NULL, "cannot predict what would happen: %s", why);
	if (check_outcome(move, &after) != EXIT_OK ||
		migration_targets_check(&predicted, cib, false) != EXIT_OK ||
		migration_targets_check(&after, final_cib, false) != EXIT_OK)
		return EXIT_REFUSED;
	preflight = check_targets(move);
	to = arena_text_open(&text);
	describe_moves(move, &predicted, to);
	describe_moves(move, &after, to);
	relocate_plan_migrations(&move->run, &predicted, cib, to);
	preflight_print_warnings(&preflight, to);
	move->description = arena_text_close(&text);
	return EXIT_OK;
}

/*
 * The user may answer hours after the prompt. The answer counts only if the plan is still the same.
 */
static enum exit_code confirm_plan(struct move *move)
{
	enum exit_code code;

	while ((code = await_readiness(move)) == EXIT_OK && move->count) {
		const char *confirmed = move->description;

		code = make_plan(move);
		if (code != EXIT_OK || (confirmed && strcmp(confirmed, move->description) == 0))
			break;
		printf("%s:\n%s", confirmed ? "The cluster has changed meanwhile. Now" : "move",
			move->description);
		fflush(stdout);
		code = cli_confirm(options.yes, NULL, stdout);
		if (code != EXIT_OK || options.yes)
			break;
	}
	return code;
}

static enum exit_code move_services(struct move *move)
{
	const struct cluster_state *state = &move->query.cluster;
	enum exit_code code = relocate_move(&move->run);

	if (code == EXIT_REFUSED)
		return code;
	for (int i = 0; i < state->services && code == EXIT_OK; i++)
		if (move->target[i] >= 0)
			cli_print_line(stdout, "%s runs on %s.", state->service[i].name,
				state->node[move->target[i]].name);
	return relocate_report_restarts(&move->run) ? code : EXIT_PROBLEM;
}

static enum exit_code execute_move(struct move *move)
{
	enum exit_code code = confirm_plan(move);
	char why[REASON_MAX];
	int skipped, r = code == EXIT_OK && options.home ? cleanup_run(list_cleaned(move), why) : 0;

	if (r < 0) {
		cli_error(0, cluster_hint(r), "cannot clear the failures: %s", why);
		return EXIT_PROBLEM;
	}
	if (r > 0) /* the cluster probes, and may move services by itself */
		code = confirm_plan(move);
	if (code != EXIT_OK)
		return code;
	skipped = report_skipped(move);
	move->run.cib = move->query.cluster.cib->doc;
	if (move->count)
		code = move_services(move);
	else if (move->name)
		cli_print_line(stdout, "%s is there already.", move->name);
	else if (!skipped)
		cli_print_line(stdout, "No service is away from its preferred node.");
	return skipped ? EXIT_PROBLEM : code;
}

static enum exit_code run_move(char *const operands[])
{
	static struct move move;
	struct resumption resumption = {
		.command = &move.run.marker,
		.limit_ms = options.limit,
		.output = stdout,
	};
	enum exit_code code;

	move.name = operands[0];
	move.node = operands[0] ? operands[1] : NULL;
	if (options.home == (move.node != NULL))
		return cli_error(0, "relevo move SERVICE NODE, or relevo move [SERVICE] --home",
			"%s",
			options.home ? "give either a node or --home"
				     : "move needs a service and a node, or --home");
	if (session_require_live() != EXIT_OK)
		return EXIT_REFUSED;
	if (options.limit < RELOCATE_LIMIT_MIN)
		return cli_error(
			0, NULL, "--limit must be at least %d s", RELOCATE_LIMIT_MIN / 1000);
	move.run = (struct relocation){
		.record = &move.record,
		.marker = relocation_marker_make(RELOCATION_MOVE, move.name, move.node),
		.limit_ms = options.limit,
		.output = stdout,
	};
	code = relocate_resume(&resumption);
	if (move.name)
		move.name = move.run.marker.name; /* now as the cluster spells it */
	if (code == EXIT_OK)
		code = execute_move(&move);
	cluster_query_free(&move.query);
	return resumption_exit_code(&resumption, code);
}

static const struct argument_help argument_help[] = {
	{ "SERVICE",
		"A service that relevo status lists. For one of relevo serve, all its addresses move; NAME-ip2 moves only the second. With --home, the default is all services." },
	{ "NODE", "The target node. Omit it with --home." },
	{ 0 },
};

const struct subcommand move_subcommand = {
	.name = "move",
	.operands = "[SERVICE [NODE]]",
	.least = 0,
	.most = 2,
	.summary = "Move a VM or a virtual IP to another node, or fail back",
	.text = "Waits until the DRBD replicas on the target are UpToDate, lists which "
		"services will be live-migrated and which restarted, and asks for "
		"confirmation. It leaves no location constraint behind, and refuses a move "
		"that the cluster would revert.",
	.arguments = argument_help,
	.examples = "relevo move web b\n"
		    "relevo move --home\n",
	.exit_status[EXIT_OK] = "The services run on their target nodes.",
	.exit_status[EXIT_PROBLEM] =
		"A service did not arrive, or was restarted after a failed live migration.",
	.options = rows,
	.run = run_move,
};
