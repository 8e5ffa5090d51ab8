// SPDX-License-Identifier: GPL-2.0-or-later
/* join_hold: the locks are taken on this host, and one call to each other node tests them all. */
#include "verbs/join/join_hold.h"

#include "cli/common.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "verbs/join/join_survey.h"

static struct words held;

void join_hold_vm(const xmlNode *vm)
{
	words_add_once(&held, arena_printf("%s", xml_get(vm, "id")));
}

static void check_node(struct join *join, const struct survey_node *node)
{
	struct words locks = { 0 }, checksums = { 0 };
	struct plan_check *check;

	for (int i = 0; i < held.count; i++) {
		const char *checksum =
			survey_checksum(node, cib_find_primitive(join->future.cib, held.word[i]));

		if (checksum)
			words_add(&checksums, checksum);
		if (!host_name_equal(node->name, join->self))
			words_add(
				&locks, arena_printf(PLAN_LOCKS "%s@%s", held.word[i], node->name));
	}
	check = plan_add_check(&join->plan, node->name, "a VM is changing",
		shell_command("relevo_check_held_vms %p", &locks));
	check->input = checksums.count ? words_join(&checksums, "") : "\n";
	check->needs_locks = true;
}

void join_plan_holds(struct join *join)
{
	for (int i = 0; i < held.count; i++)
		if (strcmp(held.word[i], join->plan.subject) != 0)
			plan_add_lock(&join->plan, held.word[i], arena_printf("'%s'", held.word[i]),
				join->self);
	for (int i = 0; i < join->survey->count && held.count; i++)
		if (join->survey->node[i].answers)
			check_node(join, &join->survey->node[i]);
}

void join_plan_await_migrations(struct join *join)
{
	if (!join->is_new_cluster)
		plan_add_step(&join->plan, join->self, "relevo_await_migrations")->shows_output =
			true;
}
