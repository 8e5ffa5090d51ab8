// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_mirrors: checks that each VM is ordered after and colocated with its DRBD resources, and
 * that it can be live-migrated.
 */
#include "verbs/doctor/doctor_mirrors.h"

#include "cli/common.h"
#include "cluster/constraints.h"
#include "cluster/node_status.h"
#include "cluster/replica_state.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest_parts.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_files.h"
#include "verbs/doctor/doctor_findings.h"

const char *mirror_of_disk(const struct doctor *doctor, const struct vm_reference *disk)
{
	const xmlNode *volume = doctor_find_volume(doctor->facts, disk->path);
	const struct drbd_device_name name = drbd_parse_device(disk->path);

	if (volume)
		return drbd_volume_resource(volume);
	return *name.resource ? arena_printf("%s", name.resource) : NULL;
}

void add_mirrors_of_disks(
	struct words *names, const struct doctor *doctor, const struct doctor_guest *guest)
{
	for (doctor_each_disk(disk, guest)) {
		const char *name = mirror_of_disk(doctor, disk);

		if (name)
			words_add_once(names, name);
	}
}

/* The mirrors that a guest's parameter `mirrors` names, or that are below its disks on this node.
 */
static struct words list_mirrors(const struct doctor *doctor, const xmlNode *primitive)
{
	struct words names = replica_list_mirrors(primitive);

	for (doctor_each(guest, doctor->facts, guest, guests))
		if (guest->primitive == primitive)
			add_mirrors_of_disks(&names, doctor, guest);
	return names;
}

/* Calls `each` for those mirrors of every guest that have a primitive. */
static void mirror_each_guest(struct doctor *doctor,
	void (*each)(struct doctor *doctor, const xmlNode *guest, const xmlNode *mirror))
{
	cib_each_of_agent (guest, doctor->cib, guest_agents) {
		const struct words names = list_mirrors(doctor, guest);

		for (int i = 0; i < names.count; i++)
			if (cib_find_mirror(doctor->cib, names.word[i]))
				each(doctor, guest, cib_find_mirror(doctor->cib, names.word[i]));
	}
}

void check_mirror_resource(struct doctor *doctor)
{
	cib_each_of_agent (guest, doctor->cib, guest_agents) {
		const struct words names = list_mirrors(doctor, guest);

		for (int i = 0; i < names.count; i++) {
			if (cib_find_mirror(doctor->cib, names.word[i]))
				continue;
			doctor_find(doctor,
				"guest '%s' needs the DRBD resource '%s', which no resource of the cluster starts",
				xml_get(guest, "id"), names.word[i]);
			doctor_advise(doctor,
				"add a resource ocf:relevo:mirror with drbd_resource=%s and role_by=consumer in a clone",
				names.word[i]);
		}
	}
}

/* "Promoted", or the word for it that an older schema of the CIB has. */
static const char *promoted_role_name(const struct doctor *doctor)
{
	return cib_schema_is_2_1(doctor->cib, true) ? "Promoted" : "Master";
}

static const char *top_id(const xmlNode *resource)
{
	return xml_get(cib_top(resource), "id");
}

static void find_unordered(struct doctor *doctor, const xmlNode *guest, const xmlNode *mirror)
{
	const char *xml;

	if (constraints_order(mirror, guest))
		return;
	doctor_find(doctor, "guest '%s' does not wait for its DRBD resource '%s'",
		xml_get(guest, "id"), top_id(mirror));
	xml = arena_printf(
		"<rsc_order id=\"%s-waits-for-%s\" first=\"%s\" then=\"%s\" kind=\"Mandatory\"%s/>",
		top_id(guest), top_id(mirror), top_id(mirror), top_id(guest),
		cib_is_promotable(cib_clone(mirror))
			? " first-action=\"promote\" then-action=\"start\""
			: "");
	doctor_command(
		doctor, "cibadmin", "--create", "--scope", "constraints", "--xml-text", xml, NULL);
}

void check_mirror_order(struct doctor *doctor)
{
	mirror_each_guest(doctor, find_unordered);
}

static void find_uncolocated(struct doctor *doctor, const xmlNode *guest, const xmlNode *mirror)
{
	const char *xml, *role = "";

	if (constraints_join(guest, mirror))
		return;
	doctor_find(doctor, "guest '%s' may run where its DRBD resource '%s' does not",
		xml_get(guest, "id"), top_id(mirror));
	if (cib_is_promotable(cib_clone(mirror)))
		role = arena_printf(" with-rsc-role=\"%s\"", promoted_role_name(doctor));
	xml = arena_printf(
		"<rsc_colocation id=\"%s-is-with-%s\" rsc=\"%s\" with-rsc=\"%s\"%s score=\"INFINITY\"/>",
		top_id(guest), top_id(mirror), top_id(guest), top_id(mirror), role);
	doctor_command(
		doctor, "cibadmin", "--create", "--scope", "constraints", "--xml-text", xml, NULL);
}

void check_mirror_colocation(struct doctor *doctor)
{
	mirror_each_guest(doctor, find_uncolocated);
}

/* Pacemaker weighs the VM's scores only if the clone has fewer instances than there are nodes. */
static void find_influence(struct doctor *doctor, const xmlNode *guest, const xmlNode *mirror)
{
	const xmlNode *clone = cib_clone(mirror);
	const char *most = cib_option(clone, "meta_attributes", "clone-max");
	const xmlNode *constraints = xml_child(cib_configuration(doctor->cib), "constraints");
	const char *critical = cib_meta(guest, "critical");

	if (!most || cib_score(most) >= cib_count_nodes(doctor->cib) || cib_is_promotable(clone))
		return;
	xml_each (node, constraints, "rsc_colocation") {
		const char *influence =
			*xml_get(node, "influence") ? xml_get(node, "influence") : critical;

		if (!xml_is(node, "rsc", top_id(guest)) ||
			!xml_is(node, "with-rsc", top_id(mirror)) ||
			(influence && !cib_is_true(influence)))
			continue;
		doctor_find(doctor, "the failures of guest '%s' can restart its DRBD resource '%s'",
			top_id(guest), cib_parameter(mirror, "drbd_resource"));
		if (cib_schema_is_2_1(doctor->cib, true))
			doctor_modify(doctor,
				arena_printf("<rsc_colocation id=\"%s\" influence=\"false\"/>",
					xml_get(node, "id")));
		else
			doctor_set_meta(doctor, top_id(guest), "critical", "false");
	}
}

/* Pacemaker 2.1 has the setting, even if the CIB's schema is too old for `influence`. */
void check_mirror_influence(struct doctor *doctor)
{
	if (cib_has_feature_set(doctor->cib, 3, 7, 0))
		mirror_each_guest(doctor, find_influence);
}

/* True if this is the id of the promotable clone of a mirror. */
static bool is_promotable_mirror(const struct doctor *doctor, const char *id)
{
	const xmlNode *top = cib_find_top(doctor->cib, id);

	cib_each_part (node, top)
		if (xml_is(cib_clone(node), "id", id) && cib_is_agent(node, mirror_agents) &&
			cib_is_promotable(cib_clone(node)))
			return true;
	return false;
}

/* Reports a constraint without the attribute `name`, and suggests setting it to `value`. */
static void report_missing_role(
	struct doctor *doctor, const xmlNode *constraint, const char *name, const char *value)
{
	doctor_find(doctor, "constraint '%s' also applies to a DRBD resource that is not promoted",
		xml_get(constraint, "id"));
	doctor_modify(
		doctor, arena_printf("<%s id=\"%s\" %s=\"%s\"/>", (const char *)constraint->name,
				xml_get(constraint, "id"), name, value));
}

void check_promoted_role(struct doctor *doctor)
{
	const xmlNode *constraints = xml_child(cib_configuration(doctor->cib), "constraints");

	xml_each (node, constraints, "rsc_order")
		if (is_promotable_mirror(doctor, xml_get(node, "first")) &&
			!*xml_get(node, "first-action"))
			report_missing_role(doctor, node, "first-action", "promote");
	xml_each (node, constraints, "rsc_colocation")
		if (is_promotable_mirror(doctor, xml_get(node, "with-rsc")) &&
			!*xml_get(node, "with-rsc-role") && *xml_get(node, "score") != '-')
			report_missing_role(
				doctor, node, "with-rsc-role", promoted_role_name(doctor));
}

static void find_wrong_clone(struct doctor *doctor, const xmlNode *guest, const xmlNode *mirror)
{
	const xmlNode *clone = cib_clone(mirror);
	const char *id = xml_get(guest, "id");

	if (!replica_list_mirrors(guest).count)
		return;
	if (cib_is_promotable(clone)) {
		doctor_find(doctor,
			"guest '%s' promotes its DRBD resource, and so does the clone '%s'", id,
			xml_get(clone, "id"));
		doctor_set_meta(doctor, xml_get(clone, "id"), "promotable", "false");
	}
	if (strcmp(cib_parameter(mirror, "role_by"), "consumer") != 0) {
		doctor_find(doctor,
			"guest '%s' promotes its DRBD resource '%s', which has no role_by=consumer",
			id, xml_get(mirror, "id"));
		doctor_set_parameter(doctor, xml_get(mirror, "id"), "role_by", "consumer");
	}
}

void check_mirror_clone(struct doctor *doctor)
{
	mirror_each_guest(doctor, find_wrong_clone);
	cib_each_of_agent (node, doctor->cib, mirror_agents) {
		const char *id = xml_get(node, "id");

		if (cib_clone(node))
			continue;
		doctor_find(
			doctor, "DRBD resource '%s' is in no clone, and so on one node alone", id);
		doctor_advise(doctor,
			"pcs resource promotable %s notify=true clone-max=2; or: crm configure clone %s-clone %s meta "
			"promotable=true notify=true clone-max=2",
			id, id, id);
	}
}

/* True if a promotable clone may have two promoted instances at any time. */
static bool has_two_primaries(const xmlNode *clone)
{
	const char *most = cib_meta(clone, "promoted-max");

	if (!most)
		most = cib_meta(clone, "master-max");
	return most && strcmp(most, "2") == 0;
}

/* The first promotable mirror that the guest must be with, or NULL. */
static const xmlNode *find_single_primary(const struct doctor *doctor, const xmlNode *guest)
{
	cib_each_of_agent (node, doctor->cib, mirror_agents)
		if (cib_is_promotable(cib_clone(node)) && !has_two_primaries(cib_clone(node)) &&
			constraints_join(guest, node))
			return node;
	return NULL;
}

void check_live_move(struct doctor *doctor)
{
	cib_each_of_agent (guest, doctor->cib, guest_agents) {
		const char *id = xml_get(guest, "id");
		const xmlNode *mirror;

		if (replica_list_mirrors(guest).count ||
			!cib_is_true(cib_meta(guest, "allow-migrate")))
			continue;
		mirror = find_single_primary(doctor, guest);
		if (!mirror)
			continue;
		doctor_find(doctor,
			"guest '%s' has allow-migrate, but its DRBD resource '%s' cannot be dual-primary",
			id, top_id(mirror));
		doctor_advise(doctor,
			"give '%s' the parameter mirrors=%s, and the DRBD resource role_by=consumer in a plain "
			"clone; the command only disables live migration",
			id, cib_parameter(mirror, "drbd_resource"));
		doctor_set_meta(doctor, id, "allow-migrate", "false");
	}
}

void check_left_fence(struct doctor *doctor)
{
	if (!status_all_online(doctor->monitor))
		return;
	cib_each_of_agent (node, doctor->cib, mirror_agents) {
		const char *name = cib_parameter(node, "drbd_resource");
		const xmlNode *location = fence_constraint_find(node);

		if (!location)
			continue;
		doctor_find(doctor, "DRBD resource '%s' may not be promoted everywhere (%s)",
			xml_get(node, "id"), xml_get(location, "id"));
		doctor_advise(doctor, "the command shows which node has old data, and why");
		doctor_shell(doctor, "/usr/lib/drbd/mirror-fence-peer --explain %s", name);
	}
}

/* The mirror agent publishes this in a node attribute. */
void check_only_copy(struct doctor *doctor)
{
	if (!status_all_online(doctor->monitor))
		return;
	cib_each_of_agent (mirror, doctor->cib, mirror_agents) {
		const char *resource = cib_parameter(mirror, "drbd_resource");

		cib_each_node (node, doctor->cib) {
			if (!replica_attribute(
				    doctor->cib, xml_get(node, "uname"), resource, "only-copy"))
				continue;
			if (split_brain_is_published(doctor->cib, resource)) {
				doctor_find(doctor,
					"the replicas of %s have diverged in a split brain",
					resource);
				doctor_advise(doctor,
					"choose the data to keep with `relevo recover %s`",
					resource);
				break;
			}
			doctor_find(doctor, LAST_REPLICA_FORMAT, resource, xml_get(node, "uname"));
			doctor_advise(doctor,
				"leave '%s' on until another replica is in sync: relevo status shows the progress",
				xml_get(node, "uname"));
		}
	}
}

const xmlNode *find_mirror_owner(
	const struct doctor *doctor, const char *const agents[], const char *name)
{
	cib_each_of_agent (guest, doctor->cib, agents)
		if (guest_resource_has_mirror(guest, name))
			return guest;
	return NULL;
}

static void find_foreign(
	struct doctor *doctor, const xmlNode *constraint, const char *dependent, const char *target)
{
	const xmlNode *guest = cib_find_primitive(doctor->cib, xml_get(constraint, dependent));
	const xmlNode *top = guest ? cib_find_top(doctor->cib, xml_get(constraint, target)) : NULL;
	const xmlNode *mirror = top ? cib_next_part(top, NULL) : NULL, *owner;
	const char *name = mirror ? cib_parameter(mirror, "drbd_resource") : "";

	if (!*name || !replica_list_mirrors(guest).count || guest_resource_has_mirror(guest, name))
		return;
	owner = find_mirror_owner(doctor, guest_agents, name);
	if (!owner)
		return;
	doctor_find(doctor, "constraint '%s' ties guest '%s' to '%s', a DRBD resource of '%s'",
		xml_get(constraint, "id"), xml_get(guest, "id"), xml_get(top, "id"),
		xml_get(owner, "id"));
	doctor_command(doctor, "cibadmin", "--delete", "--xpath",
		arena_printf("//constraints/*[@id='%s']", xml_get(constraint, "id")), NULL);
}

void check_foreign_mirror(struct doctor *doctor)
{
	xml_each (constraint, xml_child(cib_configuration(doctor->cib), "constraints"), NULL)
		if (xml_named(constraint, "rsc_order"))
			find_foreign(doctor, constraint, "then", "first");
		else if (xml_named(constraint, "rsc_colocation"))
			find_foreign(doctor, constraint, "rsc", "with-rsc");
}
