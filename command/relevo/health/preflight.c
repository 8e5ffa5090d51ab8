// SPDX-License-Identifier: GPL-2.0-or-later
/* preflight: filters the problems of the cluster by the table of what each means for an action. */
#include "health/preflight.h"

#include "cib/fence_devices.h"
#include "cli/common.h"
#include "cluster/constraints.h"
#include "cluster/host_health/host_fitness.h"
#include "cluster/node_status.h"
#include "health/cluster_problems.h"
#include "health/conditions.h"
#include "health/failed_migrations.h"
#include "health/host_problems.h"
#include "health/node_fencing.h"
#include "health/resource_problems.h"

#define OBSTACLES_SHOWN 12

/* The verdicts for a problem on the action's own nodes, and on others. One without nodes gets both.
 */
struct rule {
	enum preflight_verdict own, others;
};

// clang-format off
#define SPLIT(own, others) { VERDICT_##own, VERDICT_##others }
#define ANY(verdict)       SPLIT(verdict, verdict)
#define OWN(verdict)       SPLIT(verdict, PASS)
#define OTHERS(verdict)    SPLIT(PASS, verdict)
#define NONE               ANY(PASS)

/*
 * A drill needs a cluster that could tolerate a failure. A faulty host may be drained, unless it
 * has the only good data. A failback and a move wait for what passes by itself. A shutdown is never
 * refused, because a UPS cannot wait.
 */
static const struct rule rules[PREFLIGHT_PROBLEMS][PREFLIGHT_ACTIONS] = {
	/*                               drill              drain         failback   move          shutdown */
	[PROBLEM_NO_QUORUM]          = { ANY(STOP),         ANY(STOP),    NONE,      ANY(STOP),    NONE },
	[PROBLEM_NO_DC]              = { ANY(STOP),         ANY(STOP),    NONE,      NONE,         NONE },
	[PROBLEM_FENCING_OFF]        = { ANY(STOP),         ANY(STOP),    NONE,      NONE,         NONE },
	[PROBLEM_WATCHDOG_CHANGE]    = { ANY(STOP),         ANY(WARN),    NONE,      NONE,         NONE },
	[PROBLEM_FENCER_HANGS]       = { ANY(STOP),         ANY(WARN),    NONE,      NONE,         NONE },
	[PROBLEM_COROSYNC_HANGS]     = { ANY(WARN),         ANY(WARN),    NONE,      NONE,         NONE },
	[PROBLEM_MAINTENANCE_MODE]   = { ANY(STOP),         ANY(STOP),    NONE,      NONE,         NONE },
	[PROBLEM_ALL_STOPPED]        = { ANY(STOP),         ANY(STOP),    NONE,      NONE,         NONE },

	[PROBLEM_NODE_LOST]          = { ANY(STOP),         OTHERS(STOP), ANY(WAIT), NONE,         NONE },
	[PROBLEM_NODE_OFF]           = { ANY(STOP),         OTHERS(STOP), ANY(WAIT), NONE,         NONE },
	[PROBLEM_NODE_JOINING]       = { ANY(STOP),         OTHERS(STOP), ANY(WAIT), OWN(WAIT),    NONE },
	[PROBLEM_NODE_IDLE]          = { ANY(STOP),         OTHERS(STOP), ANY(WAIT), NONE,         NONE },
	[PROBLEM_NO_DEVICE_VOTE]     = { ANY(WARN),         NONE,         NONE,      NONE,         NONE },
	[PROBLEM_UNFENCEABLE]        = { SPLIT(STOP, WARN), OTHERS(WARN), NONE,      NONE,         NONE },
	[PROBLEM_LATE_RESET]         = { ANY(WARN),         NONE,         NONE,      NONE,         NONE },
	[PROBLEM_FENCING_FAILED]     = { ANY(STOP),         OTHERS(STOP), NONE,      NONE,         NONE },

	[PROBLEM_UNMANAGED]          = { ANY(STOP),         OTHERS(STOP), NONE,      NONE,         NONE },
	[PROBLEM_INSTANCE_STUCK]     = { ANY(STOP),         OTHERS(STOP), NONE,      NONE,         NONE },
	[PROBLEM_ACTION_FAILED]      = { ANY(STOP),         OTHERS(STOP), NONE,      NONE,         NONE },
	[PROBLEM_MIGRATION_FAILED]   = { ANY(STOP),         OTHERS(STOP), NONE,      NONE,         NONE },
	[PROBLEM_DEGRADED]           = { ANY(STOP),         OTHERS(STOP), ANY(WAIT), NONE,         NONE },
	[PROBLEM_DIVERTED]           = { ANY(STOP),         OWN(STOP),    OTHERS(STOP), ANY(STOP), ANY(WARN) },

	[PROBLEM_HOST_UNFIT]         = { ANY(STOP),         OTHERS(STOP), OWN(WAIT), OWN(STOP),    NONE },
	[PROBLEM_HOST_RECOVERING]    = { ANY(STOP),         OTHERS(WARN), OWN(WAIT), OWN(WAIT),    NONE },

	[PROBLEM_RESYNC]             = { ANY(STOP),         OTHERS(STOP), ANY(WAIT), ANY(SYNC),    NONE },
	[PROBLEM_LOW_SCORE]          = { ANY(STOP),         OTHERS(STOP), ANY(WAIT), NONE,         NONE },
	[PROBLEM_LAST_REPLICA]       = { ANY(STOP),         ANY(STOP),    ANY(WAIT), OTHERS(WAIT), ANY(WARN) },
	[PROBLEM_LAST_REPLICA_CLAIM] = { ANY(STOP),         ANY(STOP),    ANY(WAIT), OTHERS(WAIT), NONE },
	[PROBLEM_SPLIT_BRAIN]        = { ANY(STOP),         OTHERS(STOP), NONE,      OWN(STOP),    ANY(WARN) },
	[PROBLEM_REPLICA_UNUSABLE]   = { ANY(STOP),         OTHERS(WARN), NONE,      OWN(WAIT),    ANY(WARN) },
	[PROBLEM_REPLICA_DOWN]       = { NONE,              NONE,         NONE,      OWN(WAIT),    NONE },
	[PROBLEM_REPLICA_ALONE]      = { OWN(WARN),         OWN(WARN),    NONE,      NONE,         ANY(WARN) },
	[PROBLEM_REPLICA_UNREADABLE] = { ANY(STOP),         OTHERS(WARN), NONE,      OWN(WARN),    NONE },
	[PROBLEM_REPLICAS_DIFFER]    = { ANY(STOP),         ANY(WARN),    NONE,      ANY(WARN),    NONE },
};
// clang-format on

/* A wait reports the first problem, so a missing node precedes the replicas that it explains. */
struct preflight_problems preflight_find_problems(const struct cluster_query *query)
{
	const struct cluster_state *cluster = &query->cluster;
	struct preflight_problems all = { .cluster = cluster };
	struct finder finder = { .query = query, .take = problems_keep, .data = &all.found };

	find_cluster_problems(&finder);
	for (int i = 0; i < cluster->nodes; i++)
		find_node_problems(&finder, i);
	find_cluster_conditions(&finder);
	fencing_find_problems(&finder);
	find_failed_actions(&finder);
	find_failed_migrations(&finder, time(NULL));
	for (int i = 0; i < cluster->services; i++)
		find_service_problems(&finder, &cluster->service[i]);
	find_unfit_hosts(&finder);
	find_replica_conditions(&finder);
	find_failed_verifications(&finder);
	return all;
}

/* What an action works on. */
struct scope {
	const struct cluster_state *cluster;
	enum preflight_action action;
	node_set nodes;
	const struct cluster_service *service; /* of a move; otherwise NULL */
};

static node_set find_nodes(const struct cluster_state *cluster, const char *const names[])
{
	node_set nodes = { 0 };

	for (int i = 0; i < cluster->nodes; i++)
		for (const char *const *name = names; *name; name++)
			if (host_name_equal(cluster->node[i].name, *name))
				node_set_add(&nodes, i);
	return nodes;
}

/* True if the nodes are in different zones, and no service can move between them. */
static bool is_unrelated(const xmlNode *cib, const char *one, const char *other)
{
	const xmlNode *first = cib_node_by_name(cib, one), *second = cib_node_by_name(cib, other);

	if (!first || !second || cib_is_in_zone(first, cib_zone(second)))
		return false;
	cib_each_primitive (resource, cib) {
		bool moves = !cib_clone(resource) || cib_kind(resource) == KIND_MIRROR ||
			     cib_is_promotable(cib_clone(resource));

		if (moves && !cib_is_agent(resource, fence_agents) &&
			!constraints_forbid(resource, one) && !constraints_forbid(resource, other))
			return false;
	}
	return true;
}

/* True for an offline node that a drain or failback does not need, because it is unrelated. */
static bool is_needless_node(const struct scope *scope, const struct problem *problem)
{
	const struct cluster_state *cluster = scope->cluster;

	if ((problem->code != PROBLEM_NODE_OFF && problem->code != PROBLEM_NODE_JOINING) ||
		(scope->action != ACTION_DRAIN && scope->action != ACTION_FAILBACK) ||
		status_find_node(cluster->status, problem->about).online)
		return false;
	for (int i = 0; i < cluster->nodes; i++)
		if (node_set_has(scope->nodes, i) &&
			!is_unrelated(cluster->cib, problem->about, cluster->node[i].name))
			return false;
	return node_set_any(scope->nodes);
}

/* True for a problem of the moving service, or of one of its DRBD resources. */
static bool concerns_service(const struct scope *scope, const struct problem *problem)
{
	const char *resource = problem->resource;

	if (problem->code == PROBLEM_HOST_UNFIT || problem->code == PROBLEM_HOST_RECOVERING ||
		problem->code == PROBLEM_DIVERTED)
		return strcmp(scope->service->name, resource) == 0;
	for (int i = 0; i < scope->service->mirrors; i++)
		if (strcmp(scope->cluster->mirror[scope->service->mirror[i]].resource, resource) ==
			0)
			return true;
	return false;
}

/* True for a DRBD resource without a replica on the action's nodes. */
static bool is_foreign_mirror(const struct scope *scope, const char *resource)
{
	int mirror = cluster_mirror_number(scope->cluster, resource);

	return mirror >= 0 &&
	       !node_set_overlaps(cluster_mirror_nodes(scope->cluster, mirror), scope->nodes);
}

/* True for a service that is degraded on a host with a fault for it. Leaving is its cure. */
static bool is_degraded_by_host(const struct scope *scope, const struct problem *problem)
{
	const struct cluster_state *cluster = scope->cluster;
	int node = node_set_first(problem->nodes), service;

	if (problem->code != PROBLEM_DEGRADED || !problem->resource || node < 0)
		return false;
	service = cluster_service_of(cluster, problem->resource);
	return service >= 0 && service_find_fault(&cluster->node[node].health.faults,
				       &cluster->service[service], false);
}

/* True for the failure of a service that runs again, on that node or on one that is not drained. */
static bool has_recovered(const struct scope *scope, const struct problem *problem)
{
	int number = problem->code == PROBLEM_ACTION_FAILED
			     ? cluster_service_of(scope->cluster, problem->resource)
			     : -1;
	const struct cluster_service *service;

	if (number < 0)
		return false;
	service = &scope->cluster->service[number];
	if (node_set_overlaps(service->on, problem->nodes))
		return true;
	return !service->clone && (node_set_any(service->on) || !service->wanted) &&
	       !node_set_overlaps(service->on, scope->nodes);
}

static enum preflight_verdict judge_problem(
	const struct scope *scope, const struct problem *problem)
{
	struct rule rule = rules[problem->code][scope->action];
	bool is_everywhere = !node_set_any(problem->nodes);
	enum preflight_verdict verdict = VERDICT_PASS;

	if (scope->action == ACTION_FAILBACK && is_degraded_by_host(scope, problem))
		rule.others = VERDICT_PASS;
	if (scope->action == ACTION_DRAIN && has_recovered(scope, problem))
		rule.others = VERDICT_PASS;
	if (problem->code == PROBLEM_DIVERTED && is_everywhere) /* the VM is down already */
		return VERDICT_PASS;
	if (is_everywhere || node_set_overlaps(problem->nodes, scope->nodes))
		verdict = rule.own;
	if (rule.others > verdict &&
		(is_everywhere || node_set_any(node_set_minus(problem->nodes, scope->nodes))))
		verdict = rule.others;
	if (verdict == VERDICT_PASS || !problem->resource)
		return verdict;
	if (scope->service && !concerns_service(scope, problem))
		return VERDICT_PASS;
	if (scope->action == ACTION_DRAIN && verdict == VERDICT_WARN &&
		is_foreign_mirror(scope, problem->resource))
		return VERDICT_PASS;
	return verdict;
}

static const char *describe_problem(const struct problem *problem)
{
	if (!*problem->about)
		return problem->text;
	if (!problem->resource)
		return arena_printf("node '%s' %s", problem->about, problem->text);
	return arena_printf("%s: %s", problem->about, problem->text);
}

static void add_finding(
	struct preflight *preflight, enum preflight_verdict verdict, const char *description)
{
	struct words *list = verdict == VERDICT_WARN ? &preflight->warnings : &preflight->obstacles;

	words_add_once(list, description);
	if (verdict > preflight->verdict) {
		preflight->verdict = verdict;
		preflight->reason = description;
	}
}

static void check_scope(
	const struct preflight_problems *problems, const struct scope *scope, struct preflight *ret)
{
	for (int i = 0; i < problems->found.count; i++) {
		const struct problem *problem = &problems->found.each[i];
		enum preflight_verdict verdict = judge_problem(scope, problem);

		if (verdict == VERDICT_PASS)
			continue;
		if (is_needless_node(scope, problem)) {
			ret->has_ignored_node = true;
			continue;
		}
		if (verdict > ret->verdict)
			ret->code = problem->code;
		ret->has_remedy |= verdict > VERDICT_WARN && *problem->advice;
		add_finding(ret, verdict, describe_problem(problem));
	}
}

void preflight_check(const struct preflight_problems *problems, enum preflight_action action,
	const char *const nodes[], struct preflight *ret)
{
	const struct cluster_state *cluster = problems->cluster;
	const struct scope scope = { cluster, action, find_nodes(cluster, nodes), NULL };

	check_scope(problems, &scope, ret);
}

void preflight_check_move(const struct preflight_problems *problems,
	const struct cluster_service *service, const char *target, struct preflight *ret)
{
	const struct cluster_state *cluster = problems->cluster;
	node_set nodes = find_nodes(cluster, (const char *[]){ target, NULL });
	const struct scope scope = { cluster, ACTION_MOVE, nodes, service };

	check_scope(problems, &scope, ret);
}

void preflight_stop(struct preflight *preflight, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	add_finding(preflight, VERDICT_STOP, arena_vprintf(format, args));
	va_end(args);
}

bool preflight_blocks(const struct preflight *preflight)
{
	return preflight->verdict > VERDICT_WARN;
}

void preflight_print_warnings(const struct preflight *preflight, FILE *to)
{
	for (int i = 0; i < preflight->warnings.count; i++)
		cli_print_line(to, "Warning: %s.", preflight->warnings.word[i]);
}

enum exit_code preflight_conclude(const struct preflight *preflight, FILE *output)
{
	const struct words *obstacles = &preflight->obstacles;
	const char *hint = preflight->has_remedy ? "relevo status has details" : NULL;

	if (!preflight_blocks(preflight)) {
		preflight_print_warnings(preflight, output);
		return EXIT_OK;
	}
	for (int i = 0; i < obstacles->count && i < OBSTACLES_SHOWN; i++)
		cli_error(0, i == obstacles->count - 1 ? hint : NULL, "not now: %s",
			obstacles->word[i]);
	if (obstacles->count > OBSTACLES_SHOWN)
		cli_error(0, hint, "and %d more", obstacles->count - OBSTACLES_SHOWN);
	return EXIT_REFUSED;
}
