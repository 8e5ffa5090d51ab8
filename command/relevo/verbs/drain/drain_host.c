// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drain_host: drains a host or a site for maintenance, and fails its services back afterwards. The
 * constraints that keep the services away also record where they were. They are only preferences:
 * if the other nodes are lost, the drained node runs services again. But a VM without failover is
 * banned, so that it shuts down before the maintenance and starts only after it.
 */
#include "verbs/drain/drain_host.h"

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cli/prompt.h"
#include "cli/xml_edit.h"
#include "cluster/activities/activity.h"
#include "cluster/activities/drain_state.h"
#include "cluster/activities/relocation_marker.h"
#include "cluster/allow_list.h"
#include "cluster/capacity.h"
#include "cluster/cib_draft.h"
#include "cluster/cluster_query.h"
#include "cluster/cluster_tools.h"
#include "cluster/constraints.h"
#include "cluster/history.h"
#include "cluster/host_health/host_fitness.h"
#include "cluster/memory_use.h"
#include "cluster/resource_status.h"
#include "health/preflight.h"
#include "health/preflight_live.h"
#include "relocate/migration_estimate.h"
#include "relocate/migration_targets.h"
#include "relocate/relocate.h"
#include "relocate/relocate_resume.h"
#include "relocate/relocation.h"
#include "relocate/relocation_migrations.h"
#include "relocate/relocation_record.h"
#include "relocate/service_moves.h"
#include "relocate/timed_constraints.h"
#include "remote/cleanup_steps.h"
#include "verbs/drain/drain_scores.h"

#define AVOIDER_PENALTY 1000 /* as much as relevo add gives to VMs that are kept apart */
#define STANDBY_S       3600 /* longer than any simulation */

struct drain_options drain_options;

static bool is_drained_node(const struct relocation *relocation, const char *node)
{
	for (int i = 0; relocation->constraints.nodes[i]; i++)
		if (host_name_equal(relocation->constraints.nodes[i], node))
			return true;
	return false;
}

static void add_constraint(xmlNode *constraints, const struct service_move *service,
	const char *prefix, const char *node, long score)
{
	bool promoted = service->kind == MOVE_PROMOTED;
	xmlNode *location = xml_add(constraints, "rsc_location", "id",
		arena_printf("%s%s%s", prefix, service->top, promoted ? "-promoted" : ""), "rsc",
		service->top, "node", node, "score", arena_printf("%ld", score), NULL);

	xml_set(location, "role", promoted ? "Promoted" : NULL);
}

/* The first member of a group represents the group. */
static bool is_first_of_group(const struct service_moves *services, int number)
{
	const struct service_move *service = &services->each[number];

	return number == 0 || service->kind != MOVE_PRIMITIVE ||
	       strcmp(services->each[number - 1].top, service->top) != 0 ||
	       !*services->each[number - 1].home;
}

/* True for a service that runs on the drained nodes and is no clone. */
static bool must_leave(const struct relocation *relocation, int number)
{
	const struct service_moves *services = &relocation->record->services;

	return services->each[number].kind != MOVE_CLONE &&
	       is_drained_node(relocation, services->each[number].home) &&
	       is_first_of_group(services, number);
}

/*
 * Makes a service prefer its target, if it has one, and then the other remaining nodes, so that
 * these rank above the drained node if the target fails. With symmetric-cluster=false only the
 * target gets a score, because a score would allow the service on a node.
 */
static void add_preferences(const struct relocation *relocation, xmlNode *constraints,
	const struct service_move *service, const char *to, long base)
{
	const struct service_moves *services = &relocation->record->services;
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib);
	const xmlNode *resource = cib_find_primitive(cib, service->id);
	int count = 0;

	if (*to)
		add_constraint(constraints, service, DRAIN_AWAY_PREFIX, to, base + 1);
	if (!resource || cib_is_opt_in(cib))
		return;
	cib_each_node (node, cib) {
		const char *name = xml_get(node, "uname");
		const char *prefix = arena_printf(DRAIN_AWAY_PREFIX "%d-", ++count);

		if (host_name_equal(name, to) || is_drained_node(relocation, name) ||
			!constraints_allow(resource, name))
			continue;
		add_constraint(constraints, service, prefix, name,
			drain_count_avoiders(cib, services, service->top, name)
				? base - AVOIDER_PENALTY
				: base);
	}
}

/* Bans all services from the drained nodes, to let the scheduler show where they would go. */
static void add_bans(const struct relocation *relocation, xmlNode *constraints)
{
	const struct service_moves *services = &relocation->record->services;
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib);
	long base = drain_base_score(cib);

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (!must_leave(relocation, i))
			continue;
		for (const char *const *node = relocation->constraints.nodes; *node; node++)
			add_constraint(constraints, service, *node, *node, -CIB_INFINITY);
		if (drain_count_avoiders(cib, services, service->top, NULL))
			add_preferences(relocation, constraints, service, "", base);
	}
}

static bool is_local_vm(const struct relocation *relocation, const struct service_move *service)
{
	return allow_list_local_host(
		cib_find_primitive(xmlDocGetRootElement(relocation->cib), service->id));
}

/* Records where each leaving service was. Pins the others, which the empty node would attract. */
static void add_constraints(const struct relocation *relocation, xmlNode *constraints)
{
	const struct service_moves *services = &relocation->record->services;
	long base = drain_base_score(xmlDocGetRootElement(relocation->cib));

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];
		bool leaves = must_leave(relocation, i);
		const char *to = leaves ? service->to : service->home;

		if (is_local_vm(relocation, service)) {
			if (leaves)
				add_constraint(constraints, service, DRAIN_HOME_PREFIX,
					service->home, -CIB_INFINITY);
			continue;
		}
		if (service->kind == MOVE_CLONE || !is_first_of_group(services, i) || !*to ||
			strchr(to, ' ') || is_drained_node(relocation, to))
			continue;
		if (leaves)
			add_constraint(constraints, service, DRAIN_HOME_PREFIX, service->home, 0);
		add_preferences(relocation, constraints, service, to, base);
	}
}

static void add_drain(const struct relocation *relocation, xmlNode *constraints)
{
	add_constraints(relocation, constraints);
	relocation_marker_add(&relocation->marker, DRAIN_PREFIX, constraints);
}

/* From `one` on, the first VM without failover that is banned from a drained node; or NULL. */
static const struct drained_resource *find_banned(
	const struct relocation *relocation, const struct drained_resource *one)
{
	while (one && !(one->is_banned && is_drained_node(relocation, one->node)))
		one = one->next;
	return one;
}

/* Lifts the bans of the VMs without failover. The constraints remain as records of the drain. */
static void add_releases(const struct relocation *relocation, xmlNode *constraints)
{
	for (const struct drained_resource *vm = activities_drained(relocation->cib);
		(vm = find_banned(relocation, vm)); vm = vm->next)
		add_constraint(constraints,
			&(struct service_move){ .top = vm->id, .kind = MOVE_PRIMITIVE },
			DRAIN_HOME_PREFIX, vm->node, 0);
}

/* Writes the constraints that `add` adds, if there are any. */
static int write_constraints(const struct relocation *relocation,
	void (*add)(const struct relocation *relocation, xmlNode *constraints),
	char why[REASON_MAX])
{
	struct cib_draft draft = draft_begin(NULL);

	add(relocation, draft_section(draft.cib, "constraints"));
	return draft_commit(&draft, why);
}

/* Refuses if the other nodes are unhealthy, or a drained node has the last UpToDate replica. */
static enum exit_code check_health(
	const struct relocation *relocation, const struct cluster_query *query)
{
	struct preflight_problems problems = preflight_find_problems(query);
	struct preflight preflight = { 0 };

	if (relocate_check_conflicts(relocation, relocation->cib, stdout) != EXIT_OK)
		return EXIT_REFUSED;
	preflight_check(&problems, ACTION_DRAIN, relocation->constraints.nodes, &preflight);
	/* An offline node is an obstacle unless it is ignored; a quorum device is no node. */
	if (preflight.has_ignored_node ||
		(query->corosync_conf && corosync_conf_has_qdevice(query->corosync_conf)))
		preflight_query_quorum(relocation->cib, relocation->constraints.nodes, &preflight);
	return preflight_conclude(&preflight, stdout);
}

/* Asks the scheduler what would happen with the constraints that `add` adds. */
static enum exit_code simulate_drain(const struct relocation *relocation,
	void (*add)(const struct relocation *relocation, xmlNode *constraints))
{
	xmlNode *cib = draft_begin(xmlDocGetRootElement(relocation->cib)).cib;
	xmlNode *constraints = draft_section(cib, "constraints");

	remove_by_id_prefix(constraints, DRAIN_PREFIX); /* replace those of an earlier run */
	add(relocation, constraints);
	return relocate_predict(relocation, cib->doc);
}

/*
 * The first simulation finds the targets. The second shows what will happen, because a service
 * without a target stays and does not stop.
 */
static enum exit_code predict_moves(struct relocation *relocation)
{
	enum exit_code code = simulate_drain(relocation, add_bans);

	return code == EXIT_OK ? simulate_drain(relocation, add_constraints) : code;
}

/* Estimates the time to stop and start a service, in ms, from the operation history. */
static long estimate_downtime(
	const struct relocation *relocation, const struct service_move *service)
{
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib);
	long stop = history_duration(cib, service->home, service->id, "stop");
	long start = history_duration(cib, service->to, service->id, "start");

	return (stop > 0 ? stop : 0) + (start > 0 ? start : 0);
}

/* The same prediction for a cluster whose hosts have room for everything. */
static enum exit_code predict_moves_with_room(
	const struct relocation *relocation, const struct service_move **ret)
{
	struct relocation_record *record = arena_alloc(sizeof(*record));
	struct service_moves *services = &record->services;
	size_t size = (size_t)relocation->record->services.count * sizeof(*services->each);
	xmlDoc *cib = arena_own_xml(xmlCopyDoc((xmlDoc *)relocation->cib, 1));
	struct relocation trial = *relocation;

	draft_set_property(xmlDocGetRootElement(cib), "placement-strategy", "default");
	*record = *relocation->record;
	services->each = memcpy(arena_alloc(size), services->each, size);
	trial.record = record;
	trial.cib = cib;
	*ret = services->each;
	return predict_moves(&trial);
}

static bool stays(const struct relocation *relocation, const struct service_move *service)
{
	return service->change == MOVE_NONE && service->kind == MOVE_PRIMITIVE &&
	       is_drained_node(relocation, service->home);
}

/* Lists the VMs that stay, and would leave if the other nodes had room. */
static enum exit_code find_unfit(const struct relocation *relocation, struct words *ret)
{
	const struct service_moves *services = &relocation->record->services;
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib);
	const struct service_move *trial = NULL;
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < services->count && code == EXIT_OK && memory_is_enforced(cib); i++) {
		const xmlNode *vm = cib_find_primitive(cib, services->each[i].id);

		if (!stays(relocation, &services->each[i]) || !vm || cib_kind(vm) != KIND_GUEST)
			continue;
		if (!trial)
			code = predict_moves_with_room(relocation, &trial);
		if (trial[i].change == MOVE_LIVE || trial[i].change == MOVE_RESTART)
			words_add(ret, services->each[i].id);
	}
	return code;
}

/* To make room for a more important VM, the scheduler may move another to a drained node. */
static enum exit_code check_arrivals(const struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib);

	for (int i = 0; i < services->count && memory_is_enforced(cib); i++) {
		const struct service_move *service = &services->each[i];
		const xmlNode *vm = cib_find_primitive(cib, service->id);

		if (vm && cib_kind(vm) == KIND_GUEST &&
			(service->change == MOVE_LIVE || service->change == MOVE_RESTART) &&
			!is_drained_node(relocation, service->home) &&
			is_drained_node(relocation, service->to))
			return cli_error(0, "stop or shrink a VM, or add a host",
				"%s cannot be drained: %s would be moved there to make room",
				relocation->record->name, service->id);
	}
	return EXIT_OK;
}

/* Reports the VMs that keep the nodes from being drained. A preview refuses. */
static enum exit_code report_unfit(
	const struct relocation *relocation, const struct words *unfit, enum drain_action action)
{
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib);
	const char *remedy = "stop or shrink a VM, or add a host";

	cib_each_node (node, cib)
		for (int i = 0; i < unfit->count; i++)
			if (!is_drained_node(relocation, xml_get(node, "uname")) &&
				allow_list_lacks(cib_find_primitive(cib, unfit->word[i]), node))
				remedy = arena_printf(
					"let %s use another host with relevo join %s, or stop or shrink a VM",
					unfit->word[i], xml_get(node, "uname"));
	fflush(stdout);
	cli_error(0, arena_printf("%s; then run the same command again", remedy),
		"%s %s drained: no other node has room for %s", relocation->record->name,
		action == DRAIN_PREVIEW ? "cannot be" : "is not", words_join(unfit, ", "));
	return action == DRAIN_PREVIEW ? EXIT_REFUSED : EXIT_PROBLEM;
}

/* The remaining hosts of the zones that the drain affects, as "a b". */
static const char *list_neighbours(const struct relocation *relocation)
{
	const xmlNode *cib = xmlDocGetRootElement(relocation->cib);
	struct words hosts = { 0 };

	cib_each_node (node, cib) {
		bool is_affected = false;

		cib_each_node (other, cib)
			is_affected |= is_drained_node(relocation, xml_get(other, "uname")) &&
				       cib_is_in_zone(node, cib_zone(other));
		if (is_affected && !is_drained_node(relocation, xml_get(node, "uname")))
			words_add(&hosts, xml_get(node, "uname"));
	}
	return words_join(&hosts, " ");
}

/* Silent if there are no figures, or only one host remains and has room. */
static void describe_capacity(const struct relocation *relocation)
{
	static struct timed_constraints standby;
	xmlDoc *after = xmlCopyDoc((xmlDoc *)relocation->cib, 1);
	struct capacity_change change;

	memcpy(standby.nodes, relocation->constraints.nodes, sizeof(standby.nodes));
	standby.away_until = time(NULL) + STANDBY_S;
	timed_constraints_add(&standby, &(struct service_moves){ 0 }, after);
	change = capacity_compare(xmlDocGetRootElement(relocation->cib),
		xmlDocGetRootElement(after), list_neighbours(relocation));
	xmlFreeDoc(after);
	if (!change.is_worse && !change.holds)
		return;
	cli_print_line(stdout, "Without %s:", relocation->record->name);
	for (int i = 0; i < change.lines.count; i++)
		cli_print_line(stdout, "  %s", change.lines.word[i]);
	if (change.holds && capacity_risks_quorum(xmlDocGetRootElement(relocation->cib),
				    relocation->constraints.nodes))
		cli_print_line(stdout, "  While %s is off, one more failure can cost quorum.",
			relocation->record->name);
}

static void describe_moves(const struct relocation *relocation, const struct words *unfit)
{
	const struct service_moves *services = &relocation->record->services;
	long downtime = 0; /* the sum for the current group */

	for (int i = 0; i < services->count; i++) {
		const struct service_move *service = &services->each[i];

		if (service->change == MOVE_STOP && is_local_vm(relocation, service))
			cli_print_line(stdout,
				"  %s has no failover: it stops, and starts again when the drain ends",
				service->id);
		else
			move_describe(service, stdout);
		if (stays(relocation, service))
			cli_print_line(stdout, "  %s stays: no other node %s", service->id,
				words_contain(unfit, service->id) ? "has room for it"
								  : "may run it");
		downtime += service->change == MOVE_RESTART ? estimate_downtime(relocation, service)
							    : 0;
		if (i + 1 < services->count && !is_first_of_group(services, i + 1))
			continue;
		if (downtime)
			cli_print_line(stdout, "    clients of %s wait for about %.1f s",
				service->top, (double)downtime / 1000);
		downtime = 0;
	}
}

static bool moves_nothing(const struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;

	for (int i = 0; i < services->count; i++)
		if (services->each[i].change != MOVE_NONE)
			return false;
	return true;
}

/* Describes the moves, and prompts for confirmation. */
static enum exit_code confirm_drain(
	const struct relocation *relocation, const struct words *unfit, enum drain_action action)
{
	const char *name = relocation->record->name;

	if (action == DRAIN_CONFIRM)
		cli_print_line(stdout, "drain %s:", name);
	describe_moves(relocation, unfit);
	migrations_describe(&relocation->migrations, relocation->cib, relocation->limit_ms, stdout);
	describe_capacity(relocation);
	if (moves_nothing(relocation) && !unfit->count)
		cli_print_line(stdout, "%s has no services to move", name);
	if (moves_nothing(relocation) || action != DRAIN_CONFIRM)
		return EXIT_OK;
	cli_print_line(stdout, "Until %s is back, all services depend on the other nodes.", name);
	return cli_confirm(drain_options.yes, NULL, stdout);
}

/* `duration` is a phrase such as " after 5 s", or "". */
static void report_drained(const char *name, const char *duration, enum drain_action action)
{
	if (action == DRAIN_CONFIRM)
		cli_print_line(stdout,
			"%s is drained%s. After the maintenance, run: relevo drain %s --end", name,
			duration, name);
	else
		cli_print_line(stdout, "%s is drained%s.", name, duration);
}

/* Without its marker, the drain counts as complete. */
static bool finish_drain(struct relocation *relocation)
{
	char why[REASON_MAX];

	relocate_remove_limit(relocation);
	if (relocation_marker_remove(DRAIN_PREFIX, why) == 0)
		return true;
	cli_error(0, "run the same command again", "cannot change the cluster's configuration: %s",
		why);
	return false;
}

/* A target may have got a fault after the drain has begun, and the drain keeps services there. */
static bool report_faulty_target(const struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;
	const char *name = relocation->record->name, *problem = NULL;
	struct cluster_query query;
	char why[REASON_MAX];
	bool is_known = cluster_query_state(&query, why) == 0;

	for (int i = 0; is_known && i < services->count && !problem; i++) {
		const struct service_move *move = &services->each[i];
		int service = cluster_service_of(&query.cluster, move->id);
		int node = cluster_node_number(&query.cluster, move->to);

		if (move->change == MOVE_NONE || service < 0 || node < 0)
			continue;
		host_faults_each (fault, &query.cluster.node[node].health.faults)
			if (!fault->is_over && fault_ends_service(fault->code) &&
				fault_hits_service(fault, &query.cluster.service[service]))
				problem = arena_printf("%s cannot work on %s: %s", move->id,
					move->to, fault->text);
	}
	cluster_query_free(&query);
	if (problem)
		cli_error(0, arena_printf("repair that, or run relevo drain %s --end", name),
			"%s is drained, but %s", name, problem);
	return problem;
}

static enum exit_code execute_drain(
	struct relocation *relocation, const struct words *unfit, enum drain_action action)
{
	const struct relocation_record *record = relocation->record;
	bool has_left, succeeded;
	char why[REASON_MAX];
	int r;

	if (relocate_start(relocation) != EXIT_OK)
		return EXIT_REFUSED;
	r = write_constraints(relocation, add_drain, why);
	if (r < 0 && r != -ETIMEDOUT) /* after a timeout they may have been written */
		relocate_remove_limit(relocation);
	if (r < 0)
		return cli_error(0, NULL, "cannot change the cluster's configuration: %s", why);
	has_left = relocate_away(relocation);
	succeeded = relocate_report_restarts(relocation);
	if (record->away)
		succeeded = finish_drain(relocation) && succeeded;
	if (!has_left) {
		cli_error(0,
			"run the same command again to resume, or add --end to move the services back",
			"%s is not fully drained", record->name);
		return EXIT_PROBLEM;
	}
	if (report_faulty_target(relocation))
		return EXIT_PROBLEM;
	if (unfit->count)
		return report_unfit(relocation, unfit, action);
	report_drained(record->name,
		arena_printf(" after %.0f s%s", (double)(record->away - record->asked) / 1000,
			succeeded ? "" : ", but not as planned"),
		action);
	return succeeded ? EXIT_OK : EXIT_PROBLEM;
}

/* With `is_resumed`, an interrupted drain of these nodes has just been completed. */
static enum exit_code drain_nodes(
	struct relocation *relocation, enum drain_action action, bool is_resumed)
{
	enum exit_code code = predict_moves(relocation);
	struct words unfit = { 0 };

	if (code == EXIT_OK)
		code = check_arrivals(relocation);
	if (code == EXIT_OK)
		code = find_unfit(relocation, &unfit);
	if (code == EXIT_OK && is_resumed && !unfit.count && moves_nothing(relocation)) {
		report_drained(relocation->record->name, "", action);
		return EXIT_OK;
	}
	if (code == EXIT_OK)
		code = migration_targets_check(
			&relocation->record->services, relocation->cib, false);
	if (code == EXIT_OK)
		relocate_plan_migrations(relocation, &relocation->record->services, relocation->cib,
			action == DRAIN_START ? stdout : NULL);
	if (code == EXIT_OK && action != DRAIN_START)
		code = confirm_drain(relocation, &unfit, action);
	if (code != EXIT_OK)
		return code;
	if (action != DRAIN_PREVIEW && !moves_nothing(relocation))
		return execute_drain(relocation, &unfit, action);
	return unfit.count ? report_unfit(relocation, &unfit, action) : EXIT_OK;
}

/* Sets each service's `home` to its node before the drain. Returns false if nothing was drained. */
static bool find_original_nodes(struct relocation *relocation)
{
	struct service_moves *services = &relocation->record->services;
	bool found = false;

	for (const struct drained_resource *one = activities_drained(relocation->cib); one;
		one = one->next) {
		if (!is_drained_node(relocation, one->node))
			continue;
		found = true;
		for (int i = 0; i < services->count; i++) {
			struct service_move *service = &services->each[i];

			if (strcmp(one->id, service->top) != 0 ||
				service->kind !=
					(one->is_promoted ? MOVE_PROMOTED : MOVE_PRIMITIVE))
				continue;
			if (status_stays_stopped(service->element, service->id))
				continue;
			service->home = arena_printf("%s", one->node);
			service->change = MOVE_RESTART;
		}
	}
	return found;
}

/* True if a service that was drained from these nodes is active on any other node. */
static bool has_any_left(const struct relocation *relocation)
{
	const struct service_moves *services = &relocation->record->services;

	for (const struct drained_resource *one = activities_drained(relocation->cib); one;
		one = one->next)
		for (int i = 0; i < services->count; i++)
			if (strcmp(one->id, services->each[i].top) == 0 &&
				services->each[i].kind != MOVE_CLONE &&
				!host_name_equal(services->each[i].home, one->node))
				return true;
	return false;
}

/* A probe after the reboot may have failed, because the VM's definition or disk came only later. */
static void clear_local_failures(const struct relocation *relocation)
{
	struct words ids = { 0 };
	char why[REASON_MAX];

	for (const struct drained_resource *vm = activities_drained(relocation->cib);
		(vm = find_banned(relocation, vm)); vm = vm->next)
		words_add(&ids, vm->id);
	if (cleanup_run(&ids, why) < 0)
		cli_report("warning", "cannot clear the failures of the VMs without failover: %s",
			why);
}

static enum exit_code end_drain(struct relocation *relocation, enum drain_action action)
{
	const char *name = relocation->record->name;
	bool waits = action != DRAIN_END || has_any_left(relocation);
	bool drained = find_original_nodes(relocation);
	char why[REASON_MAX];
	int r;

	if (!drained && action == DRAIN_END) {
		cli_print_line(stdout, "%s is not drained", name);
		return EXIT_OK;
	}
	clear_local_failures(relocation);
	/* These VMs are down, and must not wait for a resync or for another host to return. */
	if (waits && write_constraints(relocation, add_releases, why) < 0)
		cli_error(0, NULL, "the VMs without failover wait for the failback: %s", why);
	if (!waits) /* the host that they were to go to may be down */
		relocate_remove_limit(relocation);
	r = !waits    ? relocate_release_drain()
	    : drained ? relocate_fail_back(relocation)
		      : relocate_await_health(relocation);
	if (r == -ENXIO)
		return action == DRAIN_END &&
				       !find_banned(relocation, activities_drained(relocation->cib))
			       ? EXIT_REFUSED
			       : EXIT_PROBLEM;
	if (r == -EINPROGRESS)
		return EXIT_PROBLEM;
	if (r < 0) {
		cli_error(0, "run the same command again to resume", "%s is still drained: %s",
			name, r == -EINTR ? "interrupted" : strerror(-r));
		return EXIT_PROBLEM;
	}
	cli_print_line(
		stdout, drained ? "All services are back on %s." : "%s is in service again.", name);
	return *relocation->record->problem ? EXIT_PROBLEM : EXIT_OK;
}

static enum exit_code run_action(struct relocation *relocation, const struct cluster_query *query,
	enum drain_action action, bool is_resumed)
{
	enum exit_code code = relocate_choose_site(relocation);

	if (code == EXIT_OK && action >= DRAIN_END)
		return end_drain(relocation, action);
	if (code == EXIT_OK)
		code = check_health(relocation, query);
	return code == EXIT_OK ? drain_nodes(relocation, action, is_resumed) : code;
}

static enum exit_code query_and_run(
	const struct relocation_marker *marker, enum drain_action action, bool is_resumed)
{
	static struct relocation_record record;
	struct relocation relocation = {
		.record = &record,
		.marker = *marker,
		.limit_ms = drain_options.limit,
		.output = stdout,
	};
	struct cluster_query query;
	char why[REASON_MAX];
	enum exit_code code;
	int r;

	record = (struct relocation_record){ .what = "drain", .name = marker->name };
	if ((r = cluster_query_state(&query, why)) < 0 ||
		(r = service_moves_ask(NULL, &record.services, why)) < 0) {
		code = cli_error(0, cluster_hint(r), "%s", why);
	} else {
		relocation.cib = query.cluster.cib->doc;
		code = run_action(&relocation, &query, action, is_resumed);
	}
	cluster_query_free(&query);
	return code;
}

enum exit_code drain_host(const char *name, enum drain_action action)
{
	struct relocation_marker marker = relocation_marker_make(
		action >= DRAIN_END ? RELOCATION_FAILBACK : RELOCATION_DRAIN, name, NULL);
	struct resumption resumption = {
		.command = &marker,
		.limit_ms = drain_options.limit,
		.output = stdout,
	};
	enum exit_code code = relocate_resume(&resumption);

	if (code == EXIT_OK && action == DRAIN_END && resumption.repeated)
		cli_print_line(stdout, "The failback to %s has ended%s.", marker.name,
			resumption.failed ? " with a problem" : "");
	else if (code == EXIT_OK)
		code = query_and_run(&marker, action, resumption.repeated);
	return resumption_exit_code(&resumption, code);
}
