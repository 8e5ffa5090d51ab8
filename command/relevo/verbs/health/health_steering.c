// SPDX-License-Identifier: GPL-2.0-or-later
/* health_steering: no constraint is added without a simulation of its effects. */
#include "verbs/health/health_steering.h"

#include <syslog.h>

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/cib_effects.h"
#include "cluster/data_records.h"
#include "cluster/host_health/health_constraints.h"
#include "cluster/host_health/host_fitness.h"
#include "cluster/scheduler.h"
#include "guest/health_marks.h"
#include "relocate/fencing_risk.h"
#include "remote/plan_cluster.h"

#define SIMULATIONS_MAX 6

struct steering {
	const struct cluster_state *cluster;
	const char *self;
	struct decision *decision;
};

static const struct words *list_targets(const struct steering *steering, const struct wish *wish)
{
	return words_split(plan_host_list(steering->cluster, wish->targets));
}

static bool is_placed(const struct steering *steering, const struct wish *wish)
{

	return health_constraint_prefers(
		health_constraint_find(steering->cluster->cib, steering->self, wish->service->name),
		list_targets(steering, wish));
}

static bool is_wished(const struct steering *steering, const xmlNode *constraint)
{
	for (int i = 0; i < steering->decision->count; i++) {
		const struct wish *wish = &steering->decision->wishes[i];

		if (xml_is(constraint, "rsc", wish->service->name))
			return is_placed(steering, wish) &&
			       constraint ==
				       health_constraint_find(xmlDocGetRootElement(constraint->doc),
					       steering->self, wish->service->name);
	}
	return false;
}

/* The draft lacks the constraints of all wishes that are to be simulated, unless `is_complete`. */
static struct cib_draft draft_wishes(const struct steering *steering, bool is_complete)
{
	struct cib_draft draft = draft_begin(steering->cluster->cib);
	const xmlNode *next = health_constraint_next(draft.cib, steering->self, NULL);

	while (next) {
		const xmlNode *constraint = next;

		next = health_constraint_next(draft.cib, steering->self, constraint);
		if (!is_complete || !is_wished(steering, constraint))
			xml_remove((xmlNode *)constraint);
	}
	for (int i = 0; is_complete && i < steering->decision->count; i++) {
		const struct wish *wish = &steering->decision->wishes[i];

		if (!is_placed(steering, wish))
			health_constraint_add(draft.cib, steering->self, wish->service->name,
				list_targets(steering, wish));
	}
	return draft;
}

static bool is_effect_on(const struct cib_effect *effect, const struct cluster_service *service)
{
	return cib_has(service->resource, effect->resource);
}

static bool is_move(const struct cib_effect *effect)
{
	return strcmp(effect->action, "migrate") == 0 || strcmp(effect->action, "move") == 0;
}

/* A restart for errors has none of the precautions against a fencing, so its stop must succeed. */
static const char *check_stop(const struct steering *steering, const struct wish *wish)
{
	const char *risk = NULL;

	cib_each_part (part, wish->service->resource)
		if (!risk && wish->kind == WISH_RESTART)
			risk = fencing_risk_ask(part, steering->self);
	return risk;
}

/* NULL, or why the effects do not fulfil a wish. */
static const char *check_wish(
	const struct steering *steering, const struct wish *wish, const struct cib_effect *effects)
{
	bool does_move = false;

	for (const struct cib_effect *effect = effects; effect; effect = effect->next) {
		const xmlNode *primitive =
			cib_find_primitive(steering->cluster->cib, effect->resource);

		if (!is_effect_on(effect, wish->service))
			continue;
		if (!is_move(effect) ||
			!node_set_has(wish->targets,
				cluster_node_number(steering->cluster, effect->dest)))
			return "Pacemaker would not place it on a better host";
		if (wish->kind == WISH_MIGRATE && primitive && cib_kind(primitive) == KIND_GUEST &&
			strcmp(effect->action, "migrate") != 0)
			return "it cannot migrate live";
		if ((wish->kind == WISH_MOVE || wish->kind == WISH_MIGRATE) &&
			overlay_record_read(primitive, false))
			return "it could not start again until its disks match its definition";
		does_move = true;
	}
	if (wish->kind == WISH_AVOID || does_move)
		return check_stop(steering, wish);
	return "a drain, its constraints, its stickiness or a lack of memory keep it there";
}

static const struct wish *find_wish(const struct steering *steering, const char *resource)
{
	for (int i = 0; i < steering->decision->count; i++)
		if (cib_has(steering->decision->wishes[i].service->resource, resource))
			return &steering->decision->wishes[i];
	return NULL;
}

static bool restarts_bystander(const struct steering *steering, const struct cib_effect *effect)
{
	const xmlNode *primitive = cib_find_primitive(steering->cluster->cib, effect->resource);
	const struct wish *wish = find_wish(steering, effect->resource);

	return primitive && cib_kind(primitive) == KIND_GUEST &&
	       (!wish || wish->kind == WISH_AVOID) && strcmp(effect->action, "migrate") != 0 &&
	       strcmp(effect->action, "reload") != 0;
}

/* NULL, or why the wishes would harm a service: it would stop, or go to a host with a fault. */
static const char *check_others(const struct steering *steering, const struct cib_effect *effects)
{
	const struct cluster_state *cluster = steering->cluster;

	for (const struct cib_effect *effect = effects; effect; effect = effect->next) {
		int service = cluster_service_of(cluster, effect->resource);
		int node = cluster_node_number(cluster, effect->dest);

		if (strcmp(effect->action, "stop") == 0 || restarts_bystander(steering, effect))
			return arena_printf("%s would have to stop", effect->resource);
		if (is_move(effect) && service >= 0 && node >= 0 &&
			service_find_fault(&cluster->node[node].health.faults,
				&cluster->service[service], false))
			return arena_printf(
				"%s would have to move to %s", effect->resource, effect->dest);
	}
	return NULL;
}

/*
 * A VM has no stickiness while it migrates, so among equal hosts Pacemaker may choose another one
 * halfway, and would restart the VM there. So a wish to leave gets one target: the host that its
 * constraint has, or else the one that the scheduler has chosen. True if the wish has changed.
 */
static bool choose_target(
	const struct steering *steering, struct wish *wish, const struct cib_effect *effects)
{
	if (wish->kind == WISH_AVOID || node_set_count(wish->targets) == 1)
		return false;
	for (int i = 0; i < steering->cluster->nodes; i++) {
		struct wish single = *wish;
		bool is_chosen = false;

		if (!node_set_has(wish->targets, i))
			continue;
		single.targets = node_set_of(i);
		for (const struct cib_effect *effect = effects; effect; effect = effect->next)
			is_chosen |= is_effect_on(effect, wish->service) &&
				     strcmp(effect->dest, steering->cluster->node[i].name) == 0;
		if (is_chosen || is_placed(steering, &single)) {
			*wish = single;
			return true;
		}
	}
	return false;
}

static bool choose_targets(const struct steering *steering, const struct cib_effect *effects)
{
	bool has_changed = false;

	for (int i = 0; i < steering->decision->count; i++)
		has_changed |= choose_target(steering, &steering->decision->wishes[i], effects);
	return has_changed;
}

/* The last wish that is not in the CIB yet, or -1. */
static int find_new_wish(const struct steering *steering)
{
	int number = steering->decision->count - 1;

	while (number >= 0 && is_placed(steering, &steering->decision->wishes[number]))
		number--;
	return number;
}

/* True if all wishes have passed. Otherwise at least one has been withdrawn or changed. */
static bool simulate_wishes(const struct steering *steering)
{
	struct decision *decision = steering->decision;
	struct cib_effect *effects;
	const char *why = cib_effects_list(
		draft_wishes(steering, false).cib, draft_wishes(steering, true).cib, &effects);
	int count = decision->count;

	for (int i = 0; !why && i < decision->count; i++) {
		const struct wish *wish = &decision->wishes[i];
		const char *obstacle =
			is_placed(steering, wish) ? NULL : check_wish(steering, wish, effects);

		if (obstacle) {
			decision_withdraw(decision, i, obstacle);
			i = -1;
		}
	}
	if (decision->count < count || choose_targets(steering, effects))
		return false;
	why = why ? why : check_others(steering, effects);
	if (why)
		decision_withdraw(decision, find_new_wish(steering), why);
	return !why;
}

static void check_wishes(const struct steering *steering)
{
	for (int round = 0; find_new_wish(steering) >= 0; round++) {
		if (round >= SIMULATIONS_MAX)
			decision_withdraw(steering->decision, find_new_wish(steering),
				"Pacemaker finds no place for it without harm to other services");
		else if (simulate_wishes(steering))
			return;
	}
}

static bool has_migrating_role(const xmlNode *element)
{
	xml_each (child, element, NULL)
		if (xml_is(child, "role", "Migrating") || has_migrating_role(child))
			return true;
	return false;
}

static bool has_action(const xmlDoc *plan, const struct cluster_service *service, const char *name)
{
	const xmlNode *action = NULL;

	while ((action = scheduler_next_action(plan, action)))
		if (service ? cib_has(service->resource, xml_get(action, "resource"))
			    : xml_is(action, "action", name))
			return true;
	return false;
}

/*
 * False if nothing may be written now, because Pacemaker restarts a VM if its plan changes during a
 * migration. Otherwise withdraws each wish whose constraint has ceased to move its service.
 */
static bool check_present_plan(const struct steering *steering)
{
	const struct cluster_state *cluster = steering->cluster;
	struct decision *decision = steering->decision;
	char why[REASON_MAX];
	xmlDoc *plan;

	if (!cluster->quorate || has_migrating_role(cluster->status) ||
		scheduler_ask(draft_begin(cluster->cib).cib->doc, NULL, &plan, why) < 0)
		return false;
	if (has_action(arena_own_xml(plan), NULL, "migrate"))
		return false;
	for (int i = 0; i < decision->count; i++) {
		const struct wish *wish = &decision->wishes[i];

		if (wish->kind != WISH_AVOID && is_placed(steering, wish) &&
			!has_action(plan, wish->service, NULL)) {
			decision_withdraw(decision, i, "Pacemaker does not move it");
			i = -1;
		}
	}
	return true;
}

/*
 * Gives a VM the mark of its wish, and removes any other. With `only_placed`, a wish that is not in
 * the CIB has none. False if the mark cannot be written.
 */
static bool update_mark(const struct steering *steering, const char *id, bool only_placed)
{
	const struct wish *wish = find_wish(steering, id);
	bool is_due = wish && wish->kind >= WISH_RESTART &&
		      words_contain(&wish->fault->resources, id) &&
		      (!only_placed || is_placed(steering, wish));
	bool is_abandoned = is_due && wish->kind == WISH_ABANDON;

	/* After its failed migration a VM counts as gone, and its stop still needs the mark. */
	if (wish && wish->kind == WISH_AVOID && wish->fault && !wish->fault->is_over) {
		for (enum health_mark mark = HEALTH_MARK_ABANDONED; mark <= HEALTH_MARK_STRANDED;
			mark++)
			if (health_mark_is_set(mark, id))
				health_mark_set(mark, id);
		return true;
	}
	if (!is_abandoned)
		health_mark_clear(HEALTH_MARK_ABANDONED, id);
	if (!is_due || is_abandoned)
		health_mark_clear(HEALTH_MARK_STRANDED, id);
	return !is_due ||
	       health_mark_set(is_abandoned ? HEALTH_MARK_ABANDONED : HEALTH_MARK_STRANDED, id) ==
		       0;
}

/* Without its mark, the VM's migration would hang. */
static void update_marks(const struct steering *steering, bool only_placed)
{
	cib_each_of_agent (vm, steering->cluster->cib, guest_agents)
		if (!update_mark(steering, xml_get(vm, "id"), only_placed)) {
			decision_withdraw(steering->decision,
				(int)(find_wish(steering, xml_get(vm, "id")) -
					steering->decision->wishes),
				"/run is not writable");
			update_marks(steering, only_placed);
			return;
		}
}

static void log_wishes(const struct steering *steering)
{
	for (int i = 0; i < steering->decision->count; i++) {
		const struct wish *wish = &steering->decision->wishes[i];

		if (wish->kind != WISH_AVOID && !is_placed(steering, wish))
			log_line(LOG_WARNING, HEALTH_LOG_LEAVES "%s %s", wish->service->name,
				wish->fault ? wish->fault->text : "its host may be fenced");
	}
}

static bool has_work(const struct steering *steering)
{
	struct cib_draft draft = draft_wishes(steering, true);

	for (int i = 0; i < steering->decision->count; i++)
		if (steering->decision->wishes[i].kind != WISH_AVOID)
			return true;
	return draft_patch(draft.base, draft.cib) != NULL;
}

bool health_steer(const struct cluster_state *cluster, int self, struct decision *decision)
{
	const struct steering steering = { cluster, cluster->node[self].name, decision };
	struct cib_draft draft;
	bool is_needed;
	char why[REASON_MAX];

	choose_targets(&steering, NULL);
	is_needed = has_work(&steering);
	if (!is_needed || !check_present_plan(&steering)) {
		update_marks(&steering, true);
		return !is_needed;
	}
	check_wishes(&steering);
	update_marks(&steering, false); /* the agent may be called at once */
	draft = draft_wishes(&steering, true);
	if (draft_commit(&draft, why) < 0) {
		update_marks(&steering, true);
		log_line(LOG_WARNING, "cannot write the constraints of the health check: %s", why);
		return false;
	}
	log_wishes(&steering);
	return true;
}
