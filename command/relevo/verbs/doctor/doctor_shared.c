// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_shared: a missing mount or bridge concerns many VMs, and is one finding for all. */
#include "verbs/doctor/doctor_shared.h"

#include "cli/common.h"

const struct storage_access *doctor_gather_shared(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	facts->access = arena_alloc((size_t)(facts->guests + 1) * sizeof(*facts->access));
	for (int i = 0; i < facts->guests; i++) {
		const xmlNode *vm = cib_find_primitive(cib, facts->guest[i].resource);

		if (vm)
			facts->access[facts->accesses++] = (struct storage_access){ .vm = vm,
				.host = facts->node,
				.state = facts->guest[i].definition ? DEFINITION_PRESENT
								    : DEFINITION_MISSING,
				.definition = facts->guest[i].definition,
				.is_live = cib_is_true(cib_meta(vm, "allow-migrate")),
				.wants_drawbacks = true };
	}
	storage_access_ask(facts->node, facts->access, facts->accesses, deadline);
	for (int i = 0; i < facts->accesses; i++)
		if (facts->access[i].unchecked)
			return &facts->access[i];
	return NULL;
}

static const char *find_reason(const struct storage_access *access, bool is_storage)
{
	return is_storage ? access->problem : access->lack;
}

static void report_unmet_needs(struct doctor *doctor, bool is_storage)
{
	const struct doctor_facts *facts = doctor->facts;
	struct words reported = { 0 };

	for (int i = 0; facts && i < facts->accesses; i++) {
		const char *reason = find_reason(&facts->access[i], is_storage);
		char names[NAME_LIST_MAX] = "";

		if (!reason || words_contain(&reported, reason))
			continue;
		words_add(&reported, reason);
		for (int j = i; j < facts->accesses; j++) {
			const char *other = find_reason(&facts->access[j], is_storage);

			if (other && strcmp(other, reason) == 0)
				name_list_add(names, "", xml_get(facts->access[j].vm, "id"));
		}
		doctor_find_reason(doctor,
			arena_printf("'%s' is not ready for %s", facts->node, names), reason);
	}
}

void check_shared_storage(struct doctor *doctor)
{
	report_unmet_needs(doctor, true);
}

void check_guest_needs(struct doctor *doctor)
{
	report_unmet_needs(doctor, false);
}

void check_shared_mounts(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;
	struct words reported = { 0 };

	for (int i = 0; facts && i < facts->accesses; i++)
		for (int j = 0; j < facts->access[i].drawbacks.count; j++) {
			const char *drawback = facts->access[i].drawbacks.word[j];

			if (words_contain(&reported, drawback))
				continue;
			words_add(&reported, drawback);
			doctor_find_reason(doctor, arena_printf("on '%s'", facts->node), drawback);
		}
}
