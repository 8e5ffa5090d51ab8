// SPDX-License-Identifier: GPL-2.0-or-later
/* join_future: new nodes count as off, because no VM is sure to be admitted there. */
#include "verbs/join/join_future.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/activities/drain_state.h"
#include "cluster/cib_draft.h"
#include "cluster/cib_effects.h"
#include "cluster/constraints.h"
#include "relocate/timed_constraints.h"

void join_begin_future(struct join *join)
{
	xmlNode *cib;

	join->future = draft_begin(join->cib);
	cib = join->future.cib;
	for (int i = 0; i < join->count; i++) {
		const struct join_host *host = &join->host[i];
		const char *id = arena_printf("%d", host->corosync.number);
		xmlNode *node = (xmlNode *)cib_node_by_name(cib, host->name);

		if (!host->is_node || (node && (host->was_member || xml_is(node, "id", id))))
			continue;
		xml_remove(node); /* what an earlier host of this name has left */
		xml_add(draft_section(cib, "nodes"), "node", "id", id, "uname", host->name, NULL);
		if (!xml_child(cib, "status"))
			xml_add(cib, "status", NULL);
		xml_add(xml_child(cib, "status"), "node_state", "id", id, "uname", host->name,
			"in_ccm", "false", "crmd", "offline", "join", "down", "expected", "down",
			NULL);
	}
	draft_advance(&join->future); /* Pacemaker adds the nodes by itself */
}

xmlNode *join_lasting_cib(const xmlNode *cib)
{
	xmlNode *copy = draft_begin(cib).cib, *next;

	for (xmlNode *one = xml_child(draft_section(copy, "constraints"), NULL); one; one = next) {
		next = xml_next(one, NULL);
		if (constraints_is_temporary(one) ||
			strstr(xml_get(one, "id"), CONSTRAINT_UNPREPARED))
			xml_remove(one);
	}
	return copy;
}

const char *join_find_disruption(const xmlNode *before, const xmlNode *after, bool only_stops)
{
	struct cib_effect *effect;
	const char *failure = cib_effects_list(before, after, &effect);

	while (effect && only_stops && strcmp(effect->action, "stop") != 0)
		effect = effect->next;
	return effect ? arena_printf("'%s' would %s", effect->resource, effect->action) : failure;
}
