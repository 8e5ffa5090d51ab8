// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_speed: finds slow defaults. A value that an administrator has chosen is left alone. */
#include "verbs/doctor/doctor_speed.h"

#include "cli/common.h"
#include "cluster/constraints.h"
#include "cluster/tuned_properties.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_template.h"
#include "guest/vm_definition.h"
#include "relocate/migration_limit.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_files.h"
#include "verbs/doctor/doctor_findings.h"

/* What join and the examples of release 0.19.0 have set. */
#define OLD_TRANSITION_DELAY "50ms"

void check_load_threshold(struct doctor *doctor)
{
	if (!cib_next_of_agent(doctor->cib, guest_agents, NULL) ||
		*cib_property(doctor->cib, "load-threshold"))
		return;
	doctor_find(doctor, "load-threshold is not set");
	doctor_set_property(doctor, "load-threshold", TUNED_LOAD_THRESHOLD);
}

static int count_migrating_guests(const xmlNode *cib)
{
	int guests = 0;

	cib_each_of_agent (guest, cib, guest_agents)
		guests += cib_is_true(cib_meta(guest, "allow-migrate"));
	return guests;
}

void check_migration_limit(struct doctor *doctor)
{
	if (count_migrating_guests(doctor->cib) < 2 ||
		(*cib_property(doctor->cib, "migration-limit") &&
			!migration_limit_is_temporary(doctor->cib->doc)))
		return;
	doctor_find(doctor, "migration-limit is not set");
	doctor_set_property(doctor, "migration-limit", TUNED_MIGRATION_LIMIT);
}

/* A resource that is stopped while `first` migrates, or NULL. */
static const xmlNode *find_dependent(const xmlNode *cib, const xmlNode *first)
{
	if (cib_top(first) == first && !constraints_next(first, "rsc_order", NULL))
		return NULL;
	cib_each_primitive (then, cib)
		if (then != first && !cib_clone(then) &&
			!cib_is_true(cib_meta(then, "allow-migrate")) &&
			constraints_order(first, then))
			return then;
	return NULL;
}

void check_migration_priority(struct doctor *doctor)
{
	if (count_migrating_guests(doctor->cib) < 2)
		return;
	cib_each_primitive (first, doctor->cib) {
		const char *top = xml_get(cib_top(first), "id");
		const xmlNode *then;

		if (!cib_is_true(cib_meta(first, "allow-migrate")) || cib_meta(first, "priority"))
			continue;
		then = find_dependent(doctor->cib, first);
		if (!then)
			continue;
		doctor_find(doctor, "'%s' is down until '%s' has migrated", xml_get(then, "id"),
			xml_get(first, "id"));
		doctor_set_meta(doctor, top, "priority", "1");
	}
}

void check_transition_delay(struct doctor *doctor)
{
	const char *delay = cib_property(doctor->cib, "transition-delay");

	if (*delay && strcmp(delay, OLD_TRANSITION_DELAY) != 0)
		return;
	doctor_find(doctor, "transition-delay is %s", *delay ? delay : "not set");
	doctor_set_property(doctor, "transition-delay", TUNED_TRANSITION_DELAY);
}

/* DRBD 9 takes the resync options in a volume, a host or a connection, too. */
static bool has_option(const xmlNode *element, const char *name)
{
	xml_each (child, element, NULL)
		if (xml_named(child, "option") ? xml_is(child, "name", name)
					       : has_option(child, name))
			return true;
	return false;
}

static bool has_chosen_rate(const xmlNode *resource)
{
	const struct words *names = words_split(DRBD_RESYNC_NAMES);

	for (int i = 0; i < names->count; i++)
		if (has_option(resource, names->word[i]) ||
			*drbd_config_option(resource, "disk", names->word[i]))
			return true;
	return false;
}

/* One finding covers all resources, because one entry in the common section does. */
void check_resync_rate(struct doctor *doctor)
{
	struct words names = { 0 };

	drbd_config_each (resource, doctor->facts->drbd) {
		const char *name = xml_get(resource, "name");

		if (cib_find_mirror(doctor->cib, name) && !has_chosen_rate(resource))
			words_add(&names, name);
	}
	if (!names.count)
		return;
	doctor_find(doctor, "no resync rate is set for DRBD resource '%s'%s", names.word[0],
		names.count > 1 ? arena_printf(" and %d more", names.count - 1) : "");
	doctor_advise(doctor,
		"on each host, add these options to DRBD's common section (/etc/drbd.d/global_common.conf), "
		"and run `drbdadm adjust` for the running resources while no VM migrates: disk { %s } net { %s }",
		DRBD_RESYNC_OPTIONS(" "), DRBD_BUFFER_OPTIONS);
}

void check_native_io(
	struct doctor *doctor, const struct doctor_guest *guest, const struct vm_reference *disk)
{
	if (!xml_is(xml_child(disk->element, "driver"), "io", "native") ||
		!doctor_find_volume(doctor->facts, disk->path))
		return;
	doctor_find(
		doctor, "disk '%s' of guest '%s' has io='native'", disk->target, guest->resource);
	doctor_advise(doctor,
		"write io='io_uring' in %s on each host (or io='threads' if a host lacks io_uring); it takes effect at the next start",
		guest->file);
}

static bool has_default_io(const struct doctor_facts *facts, const struct doctor_guest *guest)
{
	if (!xml_is(guest->domain, "type", "kvm") && !xml_is(guest->domain, "type", "qemu"))
		return false;
	for (doctor_each_disk(disk, guest))
		if (!*xml_get(xml_child(disk->element, "driver"), "io") &&
			doctor_find_volume(facts, disk->path))
			return true;
	return false;
}

void check_default_io(struct doctor *doctor)
{
	const struct doctor_facts *facts = doctor->facts;
	char names[NAME_LIST_MAX] = "";

	if (!facts->drbd || facts->has_io_uring != KNOWN_YES)
		return;
	for (int i = 0; i < facts->guests; i++)
		if (has_default_io(facts, &facts->guest[i]))
			name_list_add(names, "", facts->guest[i].resource);
	if (!*names)
		return;
	doctor_find(doctor, "disks of these VMs have no setting for io: %s", names);
	doctor_advise(doctor,
		"if each host of a VM shows this hint, add io='io_uring' to the <driver> of its DRBD disks in the definition on each, and otherwise io='threads'; it takes effect at the next start");
}
