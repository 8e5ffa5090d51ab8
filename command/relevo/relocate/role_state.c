// SPDX-License-Identifier: GPL-2.0-or-later
/* role_state: reads the CIB, and the scheduler's reply to it. */
#include "relocate/role_state.h"

#include "cli/common.h"
#include "cluster/history.h"
#include "cluster/resource_status.h"
#include "cluster/scheduler.h"
#include "cluster/session.h"

struct role_options role_options;

int role_read_cluster(struct role_change *change, char why[REASON_MAX])
{
	xmlDoc *cib = session_cib(), *reply = NULL;
	int r = cib ? scheduler_ask(cib, NULL, &reply, why) : session_explain(why);

	change->cib = xmlDocGetRootElement(cib);
	change->reply = arena_own_xml(reply);
	return r;
}

const char *role_find_straggler(const struct role_change *change, const xmlNode *status, bool runs)
{
	for (int i = 0; i < change->primitives.count; i++) {
		const char *id = change->primitives.word[i];
		const xmlNode *top = cib_find_top(change->cib, id);
		const xmlNode *element = status_find_resource(status, xml_get(top, "id"));
		struct resource_places places = status_part_places(status, element, id);

		if (runs ? !node_set_any(places.all)
			 : node_set_any(node_set_or(places.some, places.started)))
			return id;
	}
	return NULL;
}

const char *role_action_primitive(const xmlNode *action)
{
	const char *id = xml_get(action, "resource");

	return arena_printf("%.*s", (int)strcspn(id, ":"), id);
}

bool role_has_action(const xmlDoc *reply, const char *primitive)
{
	const xmlNode *action = NULL;

	while ((action = scheduler_next_action(reply, action)))
		if (!xml_is(action, "blocked", "true") &&
			strcmp(role_action_primitive(action), primitive) == 0)
			return true;
	return false;
}

const char *role_describe_failures(const struct role_change *change)
{
	struct words failures = { 0 };

	xml_each (state, xml_child(change->cib, "status"), "node_state")
		for (const xmlNode *failure = NULL;
			(failure = history_next_failure(state, failure));)
			if (words_contain(&change->primitives, xml_get(failure->parent, "id")))
				words_add(&failures,
					arena_printf("%s on %s has failed%s%s",
						xml_get(failure, "operation"),
						xml_get(state, "uname"),
						*xml_get(failure, "exit-reason") ? ": " : "",
						xml_get(failure, "exit-reason")));
	return words_join(&failures, "; ");
}
