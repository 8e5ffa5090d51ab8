// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_shared: a missing mount or bridge concerns many VMs, and is one finding for all. */
#include "verbs/doctor/doctor_shared.h"

#include "cli/common.h"

void doctor_gather_shared(struct doctor_facts *facts, const struct deadline *deadline)
{
	for (doctor_each(guest, facts, guest, guests))
		arena_append(facts->access, facts->accesses,
			(struct storage_access){ .vm = guest->primitive,
				.host = facts->node,
				.state =
					guest->definition ? DEFINITION_PRESENT : DEFINITION_MISSING,
				.definition = guest->definition,
				.is_live = cib_is_true(cib_meta(guest->primitive, "allow-migrate")),
				.wants_drawbacks = true });
	storage_access_ask(facts->node, facts->access, facts->accesses, deadline);
	for (doctor_each(access, facts, access, accesses)) {
		if (!access->unchecked)
			continue;
		words_add(&facts->gaps,
			arena_printf("the shared storage, networks and files of VMs: %s",
				access->unchecked));
		facts->failed_checks += access->is_late;
		return;
	}
}

static const char *find_reason(const struct storage_access *access, bool is_storage)
{
	return is_storage ? access->problem : access->lack;
}

static void report_unmet_needs(struct doctor *doctor, bool is_storage)
{
	const struct doctor_facts *facts = doctor->facts;
	struct words reported = { 0 };

	for (int i = 0; i < facts->accesses; i++) {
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
	struct words drawbacks = { 0 };

	for (doctor_each(access, doctor->facts, access, accesses))
		for (int i = 0; i < access->drawbacks.count; i++)
			words_add_once(&drawbacks, access->drawbacks.word[i]);
	for (int i = 0; i < drawbacks.count; i++)
		doctor_find_reason(
			doctor, arena_printf("on '%s'", doctor->facts->node), drawbacks.word[i]);
}
