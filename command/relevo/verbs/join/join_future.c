// SPDX-License-Identifier: GPL-2.0-or-later
/* join_future: new nodes count as off, because no VM is sure to be admitted there. */
#include "verbs/join/join_future.h"

#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/xml_edit.h"
#include "cluster/cib_draft.h"
#include "cluster/constraints.h"
#include "cluster/drain_state.h"
#include "cluster/scheduler.h"
#include "relocate/timed_constraints.h"

#define SCHEDULER_MS 120000

xmlNode *join_section(xmlDoc *cib, const char *name)
{
	return draft_section(xmlDocGetRootElement(cib), name);
}

xmlDoc *join_new_update(void)
{
	return xml_read("<cib/>", strlen("<cib/>"));
}

void join_begin_future(struct join *join)
{
	xmlNode *cib;

	join->future = join->cib ? xmlCopyDoc(join->cib, 1) : join_new_update();
	cib = xmlDocGetRootElement(join->future);
	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];
		const char *id = arena_printf("%d", host->corosync.number);
		xmlNode *node = (xmlNode *)cib_node_by_name(cib, host->name);

		if (!host->is_node || (node && (host->was_member || xml_is(node, "id", id))))
			continue;
		xml_remove(node); /* what an earlier host of this name has left */
		xml_add(join_section(join->future, "nodes"), "node", "id", id, "uname", host->name,
			NULL);
		if (!xml_child(cib, "status"))
			xml_add(cib, "status", NULL);
		xml_add(xml_child(cib, "status"), "node_state", "id", id, "uname", host->name,
			"in_ccm", "false", "crmd", "offline", "join", "down", "expected", "down",
			NULL);
	}
}

const char *join_apply_update(struct join *join, xmlDoc *update)
{
	const xmlNode *root = xmlDocGetRootElement(update);
	const char *text = NULL;

	xml_each (section, xml_child(root, "configuration"), NULL)
		if (xml_child(section, NULL) && !text)
			text = arena_printf("%s\n", xml_dump(root, true));
	draft_merge(xmlDocGetRootElement(join->future), root);
	xmlFreeDoc(update);
	return text;
}

void join_plan_update(struct join *join, const char *update, const char *title)
{
	struct plan_step *step;

	if (!update)
		return;
	step = plan_add_step(
		&join->plan, join->self, "cibadmin --modify --allow-create --xml-pipe");
	step->input = update;
	step->title = title;
}

xmlDoc *join_lasting_cib(xmlDoc *cib)
{
	xmlDoc *copy = xmlCopyDoc(cib, 1);
	xmlNode *next;

	for (xmlNode *one = xml_child(join_section(copy, "constraints"), NULL); one; one = next) {
		next = xml_next(one, NULL);
		if (constraints_is_temporary(one) ||
			strstr(xml_get(one, "id"), CONSTRAINT_UNPREPARED))
			xml_remove(one);
	}
	return copy;
}

/* In maintenance mode the scheduler would plan nothing now, and everything when that ends. */
static xmlDoc *ask_scheduler(xmlDoc *cib, char why[REASON_MAX])
{
	struct deadline deadline = deadline_in(SCHEDULER_MS);
	xmlDoc *copy = xmlCopyDoc(cib, 1), *reply = NULL;

	xml_each (set, join_section(copy, "crm_config"), "cluster_property_set")
		xml_each (pair, set, "nvpair")
			if (xml_is(pair, "name", "maintenance-mode"))
				xml_set((xmlNode *)pair, "value", "false");
	if (scheduler_ask(copy, NULL, &deadline, &reply, why) < 0)
		reply = NULL;
	xmlFreeDoc(copy);
	return reply;
}

static bool has_action(const xmlDoc *reply, const xmlNode *wanted)
{
	const xmlNode *action = NULL;

	while ((action = scheduler_next_action(reply, action)))
		if (xml_is(action, "resource", xml_get(wanted, "resource")) &&
			xml_is(action, "action", xml_get(wanted, "action")))
			return true;
	return false;
}

/* Pacemaker spreads fence devices over the nodes, and moving one interrupts nothing. */
static bool disrupts(xmlDoc *cib, const xmlNode *action, bool only_stops)
{
	const xmlNode *primitive =
		cib_find_primitive(xmlDocGetRootElement(cib), xml_get(action, "resource"));

	if (primitive && cib_is_agent(primitive, fence_agents))
		return false;
	return xml_is(action, "action", "stop") ||
	       !(only_stops || xml_is(action, "action", "start") ||
		       xml_is(action, "action", "promote"));
}

const char *join_find_disruption(xmlDoc *before, xmlDoc *after, bool only_stops)
{
	char why[REASON_MAX];
	xmlDoc *reply = ask_scheduler(after, why), *baseline = NULL;
	const xmlNode *action = NULL;
	const char *found = NULL;
	bool answers = reply;

	while (answers && !found && (action = scheduler_next_action(reply, action))) {
		if (!disrupts(after, action, only_stops))
			continue;
		baseline = baseline ? baseline : ask_scheduler(before, why);
		answers = baseline;
		if (answers && !has_action(baseline, action))
			found = arena_printf("'%s' would %s", xml_get(action, "resource"),
				xml_get(action, "action"));
	}
	xmlFreeDoc(reply);
	xmlFreeDoc(baseline);
	return answers ? found : arena_printf("Pacemaker's scheduler does not answer: %s", why);
}
