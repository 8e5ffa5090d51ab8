// SPDX-License-Identifier: GPL-2.0-or-later
/* start_guard: deals with what an interrupted restore, rollback or backup has left of a VM. */
#include "relocate/start_guard.h"

#include "cli/common.h"
#include "cluster/activities/activity.h"
#include "cluster/activities/conflicts.h"
#include "guest/host_list.h"
#include "remote/hold_ban.h"

void start_guard_cancel_rewrites(
	const xmlNode *cib, const struct words *primitives, struct operation *start)
{
	for (const struct activity *one = activities_read(cib); one; one = one->next)
		if (one->has_intact_disks && words_contain(primitives, one->resource)) {
			operation_supersede_key(start, one->record.key);
			start->is_resumed = true;
		}
}

enum exit_code start_guard_delete_stale_bans(const xmlNode *cib, const struct words *primitives)
{
	const struct intent intent = { .kind = INTENT_UNBAN, .resources = *primitives };

	for (const struct activity *one = activities_list(cib, NULL, time(NULL)); one;
		one = one->next) {
		const xmlNode *primitive = cib_find_primitive(cib, one->resource);
		struct hold_replicas replicas;
		struct words hosts;

		if (one->kind != ACTIVITY_HOLD || !words_contain(primitives, one->resource))
			continue;
		replicas = hold_replicas_of(primitive);
		hosts = host_list_holders(primitive);
		if (conflicts_check(cib, &intent, NULL) != EXIT_OK ||
			hold_ban_delete_stale(one->resource, &replicas, &hosts) != EXIT_OK)
			return EXIT_REFUSED;
	}
	return EXIT_OK;
}

enum exit_code start_guard_check(const xmlNode *cib, const struct words *primitives)
{
	return conflicts_check(
		cib, &(struct intent){ .kind = INTENT_START, .resources = *primitives }, NULL);
}
