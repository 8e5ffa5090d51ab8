// SPDX-License-Identifier: GPL-2.0-or-later
/* plan_effects: the edits belong to the steps, because a plan may take over the steps of another.
 */
#include "remote/plan_effects.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/cib_effects.h"
#include "cluster/replica_state.h"
#include "cluster/session.h"
#include "remote/cib_edits.h"

/* The <cib> for which the plan was made. NULL if the plan has no edits, or no cluster answers. */
static const xmlNode *find_base(const struct plan *plan)
{
	bool has_edits = false;
	const xmlDoc *present;

	for (const struct plan_step *step = plan->steps; step; step = step->next) {
		if (xml_child(step->cib_before, "status"))
			return step->cib_before;
		has_edits |= step->cib_after || step->run.edits;
	}
	present = has_edits ? session_cib() : NULL;
	return present ? xmlDocGetRootElement(present) : NULL;
}

xmlNode *plan_apply_edits(const struct plan *plan, const xmlNode *cib)
{
	xmlNode *copy = draft_begin(cib).cib;

	for (const struct plan_step *step = plan->steps; step; step = step->next) {
		if (step->cib_after)
			draft_replay(copy, step->cib_before, step->cib_after);
		edit_apply(copy, step->run);
	}
	return copy;
}

/*
 * A plan stops its subject before it deletes the subject with its constraints. So the dependent
 * resources are interrupted, which the final CIB does not show. Returns the CIB of that moment.
 */
static const xmlNode *stop_deleted(const xmlNode *before, const xmlNode *after)
{
	xmlNode *copy = draft_begin(before).cib;

	cib_each_primitive (primitive, copy) {
		const char *id = xml_get(primitive, "id");

		if (!cib_find_primitive(after, id))
			xml_add(xml_add((xmlNode *)primitive, "meta_attributes", "id",
					arena_printf("%s.deleted", id), "score", "INFINITY", NULL),
				"nvpair", "id", arena_printf("%s.deleted.role", id), "name",
				"target-role", "value", "Stopped", NULL);
	}
	return copy;
}

/* The parts of a VM are its DRBD resources, and those of a service are the members of its tag. */
static bool is_part(const xmlNode *cib, const char *subject, const xmlNode *primitive)
{
	const struct words mirrors = replica_list_mirrors(cib_find_primitive(cib, subject));
	const xmlNode *tag = draft_child(xml_child(cib_configuration(cib), "tags"), subject);

	for (const xmlNode *each = primitive; each != cib_top(primitive)->parent;
		each = each->parent)
		if (xml_is(each, "id", subject) || draft_child(tag, xml_get(each, "id")))
			return true;
	return words_contain(&mirrors, cib_parameter(primitive, "drbd_resource"));
}

static bool is_other(
	const char *subject, const xmlNode *before, const xmlNode *after, const char *id)
{
	const xmlNode *old = cib_find_primitive(before, id), *new = cib_find_primitive(after, id);

	return old && new && !is_part(before, subject, old) && !is_part(after, subject, new);
}

/* The id of a clone's instance ends with a colon and a number. */
static const char *primitive_id(const char *instance)
{
	return arena_printf("%.*s", (int)strcspn(instance, ":"), instance);
}

/* A resource without a history on any node does not run. */
static bool may_others_run(const char *subject, const xmlNode *before, const xmlNode *after)
{
	xml_each (node, xml_child(before, "status"), "node_state")
		xml_each (history, xml_child(xml_child(node, "lrm"), "lrm_resources"), NULL)
			if (is_other(subject, before, after, primitive_id(xml_get(history, "id"))))
				return true;
	return false;
}

static void report_effects(const char *subject, const xmlNode *before, const xmlNode *after)
{
	bool deletes_subject =
		cib_find_primitive(before, subject) && !cib_find_primitive(after, subject);
	struct words reported = { 0 };
	struct cib_effect *effect;
	const char *failure = cib_effects_list(
		before, deletes_subject ? stop_deleted(before, after) : after, &effect);

	if (failure)
		cli_report(subject, "the effect on other resources is not checked: %s", failure);
	for (; effect; effect = effect->next) {
		const char *id = primitive_id(effect->resource);

		if (strcmp(effect->action, "reload") == 0 || words_contain(&reported, id) ||
			!is_other(subject, before, after, id))
			continue;
		words_add(&reported, id);
		cli_report(subject, "warning: the cluster will also %s '%s'%s", effect->action, id,
			*effect->dest ? arena_printf(" to '%s'", effect->dest) : "");
	}
}

/* True if the subcommand's last simulation had all edits of the plan. */
static bool is_simulated(const struct plan *plan)
{
	const xmlNode *simulated = cib_effects_last_simulated();

	return simulated && !cib_effects_possible(simulated, plan_apply_edits(plan, simulated));
}

void plan_warn_of_effects(struct plan *plan)
{
	const xmlNode *before, *after;

	if (plan->has_warned)
		return;
	plan->has_warned = true;
	before = is_simulated(plan) ? NULL : find_base(plan);
	if (!before)
		return;
	after = plan_apply_edits(plan, before);
	if (cib_effects_possible(before, after) && may_others_run(plan->subject, before, after))
		report_effects(plan->subject, before, after);
}
