// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * capacity: lets the scheduler settle a copy of the CIB, and then fails each host. In the copy,
 * memory is enforced, and neither fencing nor quorum can keep a VM from starting. Free memory on
 * each host proves nothing: the scheduler places all VMs anew, and those that run may come last.
 */
#include "cluster/capacity.h"

#include "base/xml_index.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/allow_list.h"
#include "cluster/cib_draft.h"
#include "cluster/cib_effects.h"
#include "cluster/cluster_state.h"
#include "cluster/constraints.h"
#include "cluster/forecast.h"
#include "cluster/memory_use.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"
#include "cluster/votes.h"

#define SCHEDULER_MS 60000
#define VOTES_MS     5000
#define NAMES_MAX    8 /* in one sentence */

/* A VM that would run nowhere. All strings are in the arena. */
struct shortfall {
	struct shortfall *next;
	const char *failed; /* the host; "": even without a failure */
	const char *vm;
	long long memory, missing; /* both are 0 if memory is not the reason */
	bool is_displaced;         /* it runs on a host that survives */
};

struct assessment {
	bool is_known;
	bool moves_vm;     /* even without a failure */
	bool has_failover; /* a VM that should fail over runs on one of the hosts that are tried */
	struct shortfall *shortfalls;
	struct words failures; /* the values of `failed` */
	long long left;        /* the least that stays free for the VMs of a failed host */
};

static void clear_other_utilization(const xmlNode *parent)
{
	xml_each (child, parent, NULL)
		if (!xml_named(parent, "utilization"))
			clear_other_utilization(child);
		else if (xml_named(child, "nvpair") && !xml_is(child, "name", "host_memory"))
			xml_set((xmlNode *)child, "value", "0");
}

static xmlDoc *make_model(const xmlNode *original)
{
	xmlDoc *model = xmlCopyDoc(original->doc, 1);
	xmlNode *cib = xmlDocGetRootElement(model);

	cib_effects_unblock(cib);
	if (memory_is_enforced(cib))
		return model;
	draft_set_property(cib, "placement-strategy", "utilization");
	/* This cluster stops no VM to make room. Without fencing, the lost VMs are placed last. */
	draft_set_property(cib, "stonith-enabled", "false");
	if (cib_knows_new_names(cib))
		draft_set_property(cib, "fencing-enabled", "false");
	clear_other_utilization(cib_configuration(cib));
	cib_each_node (node, cib) {
		const char *id = arena_printf("relevo.capacity.%s", xml_get(node, "id"));

		if (cib_memory(node) < 0)
			xml_add(xml_add((xmlNode *)node, "utilization", "id", id, NULL), "nvpair",
				"id", arena_printf("%s.memory", id), "name", "host_memory", "value",
				arena_printf("%lld", MEMORY_UNLIMITED), NULL);
	}
	return model;
}

static void add_shortfall(struct assessment *result, struct shortfall shortfall)
{
	struct shortfall **end = &result->shortfalls;

	while (*end)
		end = &(*end)->next;
	shortfall.failed = arena_printf("%s", shortfall.failed);
	shortfall.vm = arena_printf("%s", shortfall.vm);
	*end = memcpy(arena_alloc(sizeof(shortfall)), &shortfall, sizeof(shortfall));
	words_add_once(&result->failures, shortfall.failed);
}

/* Adds the VMs that find no room although all hosts are up. `now` is the state before settling. */
static void find_unplaced(
	const struct cluster_state *cluster, const xmlNode *now, struct assessment *result)
{
	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *vm = &cluster->service[i];
		const char *first = xml_get(cib_next_part(vm->resource, NULL), "id");
		long long missing;

		if (node_set_any(vm->on) || !vm->wanted || !vm->managed || vm->away)
			continue;
		missing = memory_missing(
			cluster, NULL, vm, memory_candidates(cluster, vm, (node_set){ 0 }));
		if (missing)
			add_shortfall(
				result, (struct shortfall){
						.failed = "",
						.vm = vm->name,
						.memory = vm->memory,
						.missing = missing,
						.is_displaced = *status_active_node(now, first),
					});
	}
}

/* Adds the VMs of a host that have no other host, and lowers `left`. */
static void sum_up_host(const struct cluster_state *cluster, int host, struct assessment *result)
{
	node_set all_targets = { 0 };
	long long left = 0;

	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *vm = &cluster->service[i];
		node_set targets;

		if (!vm->memory || vm->clone || vm->local_host || !node_set_has(vm->on, host))
			continue;
		result->has_failover = true;
		targets = memory_candidates(cluster, vm, node_set_of(host));
		if (!node_set_any(targets)) {
			add_shortfall(
				result, (struct shortfall){ .failed = cluster->node[host].name,
						.vm = vm->name });
			continue;
		}
		left -= vm->memory;
		all_targets = node_set_or(all_targets, targets);
	}
	for (int node = 0; node < cluster->nodes; node++)
		left += node_set_has(all_targets, node) ? memory_free(cluster, NULL, node) : 0;
	if (node_set_any(all_targets) && left < result->left)
		result->left = left > 0 ? left : 0;
}

/* Adds the VMs that run now, and nowhere after the simulated failure. */
static bool read_failure(const struct cluster_state *cluster,
	const struct forecast_site *simulation, struct assessment *result)
{
	node_set lost = node_set_of(cluster_node_number(cluster, simulation->host));
	const char *text = simulation->graph_text;
	xmlDoc *graph = text ? xml_read_bare(text, strlen(text)) : NULL;
	const node_set *places;

	if (!graph)
		return false;
	xml_freeze(graph);
	places = forecast_places(cluster, xmlDocGetRootElement(graph), lost);
	xml_free_frozen(graph);
	for (int i = 0; i < cluster->services; i++) {
		const struct cluster_service *vm = &cluster->service[i];
		node_set targets;
		long long missing;

		if (!vm->memory || !node_set_any(vm->on) || node_set_any(places[i]))
			continue;
		targets = memory_candidates(cluster, vm, lost);
		missing = memory_missing(cluster, places, vm, targets);
		if (missing || (node_set_any(targets) && !vm->clone))
			add_shortfall(
				result, (struct shortfall){
						.failed = simulation->host,
						.vm = vm->name,
						.memory = missing ? vm->memory : 0,
						.missing = missing,
						.is_displaced = !node_set_overlaps(vm->on, lost),
					});
	}
	return true;
}

static bool try_failures(const struct cluster_state *cluster, const char *hosts,
	const struct deadline *deadline, struct assessment *result)
{
	struct forecast_site *simulations =
		arena_alloc(((size_t)cluster->nodes + 1) * sizeof(*simulations));
	const struct words *chosen = hosts ? words_split(hosts) : NULL;
	bool is_answered = true;
	int count = 0;

	for (int i = 0; i < cluster->nodes; i++) {
		const struct cluster_node *node = &cluster->node[i];

		if (!node->is_host || !node->runs || (chosen && !words_contain(chosen, node->name)))
			continue;
		sum_up_host(cluster, i, result);
		simulations[count++] = (struct forecast_site){
			.site = node->site, .host = node->name, .quorate = true, .is_pending = true
		};
	}
	scheduler_simulate_draft(simulations, count, cluster->cib, deadline);
	for (int i = 0; i < count; i++)
		is_answered = read_failure(cluster, &simulations[i], result) && is_answered;
	return is_answered;
}

/* The next action in a reply of the scheduler that moves, restarts or stops a VM of the CIB. */
static const xmlNode *next_move(const xmlNode *cib, const xmlDoc *reply, const xmlNode *action)
{
	while ((action = scheduler_next_action(reply, action))) {
		const xmlNode *vm = cib_find_primitive(cib, xml_get(action, "resource"));

		if (vm && cib_kind(vm) == KIND_GUEST && !xml_is(action, "action", "start") &&
			!xml_is(action, "action", "reload"))
			break;
	}
	return action;
}

static struct assessment assess(const xmlNode *cib, const char *hosts)
{
	struct assessment result = { .left = MEMORY_UNLIMITED };
	session_within(SCHEDULER_MS);
	xmlDoc *model = make_model(cib), *reply = NULL, *settled = NULL;
	struct cluster_state cluster;

	if (scheduler_settle(model, &reply, &settled)) {
		xml_freeze(reply);
		xml_freeze(settled);
		result.moves_vm = next_move(cib, reply, NULL);
		if (cluster_state_read(&cluster, xmlDocGetRootElement(settled),
			    scheduler_final_status(reply), "") == 0) {
			find_unplaced(&cluster, scheduler_status(reply), &result);
			result.is_known =
				try_failures(&cluster, hosts, session_deadline(), &result);
		}
		cluster_state_free(&cluster);
	}
	xml_free_frozen(settled);
	xml_free_frozen(reply);
	xmlFreeDoc(model);
	return result;
}

static void describe_failure(
	const struct assessment *result, const char *failed, bool is_enforced, struct words *lines)
{
	const char *when = *failed ? arena_printf("N+1 does not hold: if %s fails", failed)
				   : "Even without a failure";
	struct words unfit = { 0 }, stopped = { 0 }, stranded = { 0 };
	long long needed = 0, room = 0;
	const char *what = "";

	for (const struct shortfall *one = result->shortfalls; one; one = one->next) {
		if (strcmp(one->failed, failed) != 0)
			continue;
		if (!one->missing)
			words_add(&stranded, one->vm);
		else
			words_add(one->is_displaced && is_enforced ? &stopped : &unfit, one->vm);
		needed += one->memory;
		if (one->memory - one->missing > room)
			room = one->memory - one->missing;
	}
	if (stranded.count)
		words_add(lines, arena_printf("%s, no other host can run %s.", when,
					 words_summarize(&stranded, NAMES_MAX)));
	if (unfit.count)
		what = arena_printf("%s would not fit%s", words_summarize(&unfit, NAMES_MAX),
			stopped.count ? ", and " : "");
	if (stopped.count)
		what = arena_printf("%s%s would be stopped%s", what,
			words_summarize(&stopped, NAMES_MAX),
			*failed ? " to make room for another VM" : "");
	if (*what)
		words_add(
			lines, arena_printf("%s, %s: %s of memory is missing.%s", when, what,
				       memory_format(needed - room),
				       is_enforced ? "" : " The cluster would overcommit a host."));
}

/* True if a VM lacks more memory after the change. With `at_once`, failures do not count. */
static bool has_new_shortfall(
	const struct assessment *before, const struct assessment *after, bool at_once)
{
	for (const struct shortfall *one = after->shortfalls; one; one = one->next) {
		bool is_new = one->missing && !(at_once && *one->failed);

		for (const struct shortfall *old = before->shortfalls; old; old = old->next)
			if (strcmp(old->vm, one->vm) == 0 && old->missing >= one->missing &&
				(*one->failed || !*old->failed))
				is_new = false;
		if (is_new)
			return true;
	}
	return false;
}

/* False if no VM lacks memory, or only those that the change adds. */
static bool needs_comparison(const xmlNode *before, const struct assessment *after)
{
	for (const struct shortfall *one = after->shortfalls; one; one = one->next)
		if (one->missing && cib_find_top(before, one->vm))
			return true;
	return false;
}

/* Lists the VMs and their hosts that lack a figure. False if no VM or no host has one. */
static bool has_figures(const xmlNode *cib, struct words *lacking)
{
	bool has_host = false, has_vm = false;

	cib_each_primitive (vm, cib) {
		has_vm = has_vm || cib_memory(vm) > 0;
		if (cib_kind(vm) == KIND_GUEST && cib_memory(vm) < 0)
			words_add(lacking, xml_get(vm, "id"));
	}
	cib_each_node (node, cib) {
		const char *name = xml_get(node, "uname");

		has_host = has_host || cib_memory(node) >= 0;
		for (const xmlNode *vm = cib_next_primitive(cib, NULL); vm && cib_memory(node) < 0;
			vm = cib_next_primitive(cib, vm))
			if (cib_kind(vm) == KIND_GUEST && !constraints_forbid(vm, name)) {
				words_add(lacking, name);
				break;
			}
	}
	return has_host && has_vm;
}

bool capacity_risks_quorum(const xmlNode *cib, const char *const absent[])
{
	struct deadline deadline = deadline_in(VOTES_MS);
	long lost[VOTES_NODES + 1];
	struct votes votes;
	int count = 0;

	if (!votes_ask(&votes, &deadline))
		return false;
	for (; *absent && count < VOTES_NODES; absent++)
		lost[count++] = atol(xml_get(cib_node_by_name(cib, *absent), "id"));
	for (int i = 0; i < votes.count; i++) {
		lost[count] = votes.node[i].id;
		if (!votes_suffice(&votes, lost, count + 1))
			return true;
	}
	return false;
}

/* Removing a node changes the quorum. A cluster that has all its nodes then survives a failure. */
static bool risks_quorum_after(const xmlNode *before, const xmlNode *after)
{
	struct deadline deadline = deadline_in(VOTES_MS);
	int nodes = cib_count_nodes(after), members = 0;
	struct votes votes;

	if (nodes == cib_count_nodes(before))
		return capacity_risks_quorum(before, (const char *const[]){ NULL });
	if (!votes_ask(&votes, &deadline))
		return false;
	cib_each_node (node, after)
		members += votes_has_member(&votes, atol(xml_get(node, "id")));
	return members < nodes && 2 * (members - 1 + votes.device) <= nodes + votes.device;
}

static bool has_local_vm(const xmlNode *cib)
{
	cib_each_of_agent (vm, cib, guest_agents)
		if (allow_list_local_host(vm))
			return true;
	return false;
}

struct capacity_change capacity_compare(
	const xmlNode *before, const xmlNode *after, const char *hosts)
{
	struct capacity_change change = { 0 };
	struct assessment present = { 0 }, planned;
	bool is_enforced = memory_is_enforced(after);
	struct words lacking = { 0 };

	if (!has_figures(after, &lacking)) {
		words_add(&change.lines,
			"N+1 is not checked: the hosts or the VMs have no utilization host_memory.");
		return change;
	}
	planned = assess(after, hosts);
	if (!planned.is_known) {
		words_add(
			&change.lines, "N+1 is not checked: Pacemaker's scheduler did not answer.");
		return change;
	}
	if (needs_comparison(before, &planned) && has_figures(before, &(struct words){ 0 }))
		present = assess(before, hosts);
	change.is_known = true;
	change.may_move_vm = planned.moves_vm;
	change.holds = !planned.shortfalls && planned.left < MEMORY_UNLIMITED / 2;
	change.is_worse = has_new_shortfall(&present, &planned, false);
	change.stops_vm = is_enforced && has_new_shortfall(&present, &planned, true);
	for (int i = 0; i < planned.failures.count; i++)
		describe_failure(&planned, planned.failures.word[i], is_enforced, &change.lines);
	if (!planned.shortfalls && !planned.has_failover && has_local_vm(after))
		return change;
	if (!planned.shortfalls && risks_quorum_after(before, after))
		words_add(&change.lines,
			"The memory suffices for N+1, but the next failure of a host can cost quorum.");
	else if (change.holds)
		words_add(&change.lines,
			arena_printf("N+1 holds: if one host fails, %s of memory is left.",
				memory_format(planned.left)));
	else if (!planned.shortfalls)
		words_add(&change.lines, "N+1 holds, as far as the memory is known.");
	if (lacking.count)
		words_add(&change.lines,
			arena_printf("The memory of %s is not known (utilization host_memory).",
				words_summarize(&lacking, NAMES_MAX)));
	return change;
}

enum exit_code capacity_check_moves(
	const xmlNode *before, const xmlNode *after, const char *name, struct words *lines)
{
	struct cib_effect *effect;

	if (cib_effects_list(before, after, &effect))
		words_add(lines, "Other VMs may move: Pacemaker's scheduler did not answer.");
	for (; effect; effect = effect->next) {
		const xmlNode *vm = cib_find_primitive(before, effect->resource);

		if (!vm || cib_kind(vm) != KIND_GUEST || strcmp(effect->action, "reload") == 0)
			continue;
		if (strcmp(effect->action, "migrate") != 0)
			return cli_error(0, "move or stop that VM first, or choose less memory",
				"to place '%s', the cluster would %s '%s'%s", name,
				strcmp(effect->action, "stop") == 0 ? "stop" : "restart",
				effect->resource,
				*effect->dest ? arena_printf(" on '%s'", effect->dest) : "");
		words_add(lines, arena_printf("%s will migrate live from %s to %s.",
					 effect->resource, effect->source, effect->dest));
	}
	return EXIT_OK;
}
