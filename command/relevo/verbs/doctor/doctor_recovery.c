// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_recovery: checks that Pacemaker is allowed and has time to recover from failures. */
#include "verbs/doctor/doctor_recovery.h"

#include "base/value.h"
#include "cib/constraint_lookup.h"
#include "cli/common.h"
#include "cluster/activities/activity.h"
#include "verbs/doctor/doctor_findings.h"

/* The stop timeout in ms that the agents' metadata advises. */
#define GUEST_STOP 90000

void check_maintenance(struct doctor *doctor)
{
	if (!cib_is_true(cib_property(doctor->cib, "maintenance-mode")))
		return;
	doctor_find(doctor, "maintenance-mode is on");
	doctor_set_property(doctor, "maintenance-mode", "false");
}

static bool has_threshold(const xmlNode *resource)
{
	long threshold = cib_score(cib_meta(resource, "migration-threshold"));

	return threshold > 0 && threshold < CIB_INFINITY;
}

/* A finding lists at most this many resources. */
#define NAMES_SHOWN 12

/* The resources without a failure-timeout that have, or lack, a migration-threshold; "" for none.
 */
static const char *list_without_failure_timeout(const struct doctor *doctor, bool threshold)
{
	struct words names = { 0 };

	/* A failure-timeout of 0 is a deliberate choice. */
	cib_each_primitive (node, doctor->cib)
		if (!cib_meta(node, "failure-timeout") && has_threshold(node) == threshold)
			words_add(&names, xml_get(node, "id"));
	return words_summarize(&names, NAMES_SHOWN);
}

/* A failure-timeout in seconds that suits all resources, and those that relevo add will create. */
static long derive_failure_timeout(const xmlNode *cib)
{
	long longest_s = cib_longest_timeout(cib), seconds = FAILURE_TIMEOUT_DEFAULT_S;

	cib_each_primitive (node, cib) {
		long needed_s = cib_least_failure_timeout(node, longest_s);

		if (needed_s > seconds)
			seconds = needed_s;
	}
	return seconds;
}

/*
 * Suggests a default failure-timeout. crm_attribute of Pacemaker 2.1.5 cannot write to
 * rsc_defaults.
 */
static void suggest_failure_timeout(struct doctor *doctor)
{
	const xmlNode *defaults = xml_child(cib_configuration(doctor->cib), "rsc_defaults");
	const char *set = xml_get(xml_child(defaults, "meta_attributes"), "id");
	const char *xml;

	if (!*set)
		set = "rsc-options";
	xml = arena_printf(
		"<rsc_defaults><meta_attributes id=\"%s\"><nvpair id=\"%s-failure-timeout\" "
		"name=\"failure-timeout\" value=\"%lds\"/></meta_attributes></rsc_defaults>",
		set, set, derive_failure_timeout(doctor->cib));
	doctor_command(
		doctor, "cibadmin", "--modify", "--scope", "rsc_defaults", "--xml-text", xml, NULL);
}

void check_migration_threshold(struct doctor *doctor)
{
	const char *names = list_without_failure_timeout(doctor, true);

	if (!*names)
		return;
	doctor_find(doctor, "migration-threshold without failure-timeout: %s", names);
	suggest_failure_timeout(doctor);
}

void check_start_failure(struct doctor *doctor)
{
	const char *fatal = cib_property(doctor->cib, "start-failure-is-fatal");
	const char *names = list_without_failure_timeout(doctor, false);

	if (!*names || (*fatal && !cib_is_true(fatal)))
		return;
	doctor_find(doctor, "nothing clears a failed start: %s", names);
	suggest_failure_timeout(doctor);
}

/* The <nvpair> below `element` that cib_meta() has taken this very string from, or NULL. */
static const xmlNode *find_pair(const xmlNode *element, const char *value)
{
	if (xml_named(element, "nvpair"))
		return xml_get(element, "value") == value ? element : NULL;
	xml_each (child, element, NULL) {
		const xmlNode *pair = find_pair(child, value);

		if (pair)
			return pair;
	}
	return NULL;
}

/* One finding for each setting, however many resources inherit it. */
void check_failure_timeout(struct doctor *doctor)
{
	long longest_s = cib_longest_timeout(doctor->cib);
	long advised_s = derive_failure_timeout(doctor->cib);
	struct words reported = { 0 };
	const char *previous = NULL;

	cib_each_primitive (node, doctor->cib) {
		const char *value = cib_meta(node, "failure-timeout"), *id;
		long given_s = cib_failure_timeout(node);
		long needed_s = cib_least_failure_timeout(node, longest_s);

		if (given_s <= 0 || given_s >= needed_s || value == previous)
			continue;
		previous = value;
		id = xml_get(find_pair(cib_configuration(doctor->cib), value), "id");
		if (words_contain(&reported, id))
			continue;
		words_add(&reported, id);
		doctor_find(doctor, "failures of '%s' expire after %ld s, and it needs %ld s",
			xml_get(node, "id"), given_s, needed_s);
		doctor_modify(
			doctor, arena_printf("<nvpair id=\"%s\" value=\"%lds\"/>", id, advised_s));
	}
}

void check_left_move(struct doctor *doctor)
{
	const xmlNode *constraints = xml_child(cib_configuration(doctor->cib), "constraints");
	const struct activity *drain = activities_find(
		activities_list(doctor->cib, NULL, time(NULL)), ACTIVITY_DRAIN, NULL);

	if (drain) {
		doctor_find(doctor, "'%s' is drained, and its services run elsewhere", drain->node);
		doctor_command(doctor, "relevo", "drain", drain->node, "--end", NULL);
	}
	xml_each (location, constraints, "rsc_location") {
		const char *id = xml_get(location, "id"), *name = xml_get(location, "rsc");
		const xmlNode *resource = cib_find_primitive(doctor->cib, name);

		if ((strncmp(id, "cli-prefer-", 11) != 0 && strncmp(id, "cli-ban-", 8) != 0) ||
			!*name || (resource && cib_is_agent(resource, fence_agents)))
			continue;
		doctor_find(doctor, "a manual move of '%s' is still in force (%s)", name, id);
		doctor_command(doctor, "crm_resource", "--resource", name, "--clear", NULL);
	}
}

void check_left_restore(struct doctor *doctor)
{
	for (struct activity *hold = activities_list(doctor->cib, NULL, time(NULL));
		(hold = activities_find(hold, ACTIVITY_HOLD, NULL)); hold = hold->next) {
		doctor_find(
			doctor, "a backup or a restore bans '%s' from all nodes", hold->resource);
		if (*hold->owner) {
			doctor_advise(doctor,
				"relevo start deletes the ban if that command has ended, the disks are complete and no replica is primary");
			doctor_command(doctor, "relevo", "start", hold->resource, NULL);
			continue;
		}
		/* The ban of an earlier release does not tell whether its command still runs. */
		doctor_advise(doctor,
			"if neither runs on any host, delete the ban; repeat an interrupted restore before you start the VM");
		doctor_command(doctor, "cibadmin", "--delete", "--xml-text",
			arena_printf(
				"<rsc_location id=\"" CONSTRAINT_RESTORE "%s\"/>", hold->resource),
			NULL);
	}
}

/*
 * Prints the command that gives an action this timeout. An action without an <op> gets one; it has
 * the id that crmsh and pcs would give it.
 */
static void suggest_timeout(
	struct doctor *doctor, const xmlNode *primitive, const char *action, long seconds)
{
	const xmlNode *operation = cib_operation(primitive, action);
	const char *id = xml_get(primitive, "id");

	if (operation)
		doctor_modify(doctor, arena_printf("<op id=\"%s\" timeout=\"%lds\"/>",
					      xml_get(operation, "id"), seconds));
	else
		doctor_modify(doctor,
			arena_printf(
				"<primitive id=\"%s\"><operations><op id=\"%s-%s-0s\" name=\"%s\" "
				"interval=\"0s\" timeout=\"%lds\"/></operations></primitive>",
				id, id, action, action, seconds));
}

/* True if the VM is configured to be destroyed without a shutdown. */
static bool is_force_stopped(const xmlNode *guest)
{
	return cib_is_true(cib_parameter(guest, "force_stop")) ||
	       strcmp(cib_parameter(guest, "shutdown_timeout"), "0") == 0;
}

void check_guest_stop(struct doctor *doctor)
{
	cib_each_of_agent (guest, doctor->cib, guest_agents) {
		long stop = cib_timeout(guest, "stop");
		long shutdown =
			0; /* after this many ms, stop ends the guest by force; 0: not given */
		/* The agent reserves a fifth of the timeout, at most 15 s, for a forced stop. */
		long usable = stop - (stop / 5 < 15000 ? stop / 5 : 15000);
		const char *id = xml_get(guest, "id");

		value_duration(cib_parameter(guest, "shutdown_timeout"), 1000, &shutdown);
		if (is_force_stopped(guest) || (shutdown ? usable >= shutdown : stop >= GUEST_STOP))
			continue;
		if (shutdown)
			doctor_find(doctor,
				"guest '%s' may take %ld s to shut down, and stop has %ld s", id,
				shutdown / 1000, stop / 1000);
		else
			doctor_find(doctor, "guest '%s' has %ld s for stop", id, stop / 1000);
		suggest_timeout(
			doctor, guest, "stop", shutdown ? shutdown / 1000 * 5 / 4 + 15 : 120);
	}
}

/* Actions that take long, and the least that their agents advise, in seconds. */
static const struct advice {
	const char *const *agents;
	const char *action;
	long seconds;
	bool moves; /* only for a VM with allow-migrate */
} advised[] = {
	{ guest_agents, "start", 90, false },
	{ guest_agents, "migrate_to", 120, true },
	{ guest_agents, "migrate_from", 60, true },
	{ mirror_agents, "start", 240, false },
	{ mirror_agents, "stop", 100, false },
	{ 0 },
};

void check_timeouts(struct doctor *doctor)
{
	cib_each_primitive (node, doctor->cib)
		for (const struct advice *advice = advised; advice->agents; advice++) {
			long ms = cib_timeout(node, advice->action);

			if (!cib_is_agent(node, advice->agents) || ms >= advice->seconds * 1000 ||
				(advice->moves && !cib_is_true(cib_meta(node, "allow-migrate"))))
				continue;
			doctor_find(doctor, "%s of '%s' has %ld s, and its agent advises %ld s",
				advice->action, xml_get(node, "id"), ms / 1000, advice->seconds);
			suggest_timeout(doctor, node, advice->action, advice->seconds);
		}
}
