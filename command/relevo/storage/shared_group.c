// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * shared_group: each host has its own mapping of an active volume, which is wrong after another
 * host has resized or removed the volume. So volumes are never activated automatically, and
 * inactive wherever they are not used.
 */
#include "storage/shared_group.h"

#include "cli/common.h"
#include "guest/guest_groups.h"
#include "guest/guest_read.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/plan_run.h"
#include "remote/shell.h"
#include "storage/storage_access.h"
#include "storage/storage_proof.h"

struct shared_group shared_group_find(const struct guest *guest, const char *name)
{
	struct shared_group found = { .guest = guest, .hosts = "" };
	struct words hosts = { 0 };

	for (int i = 0; i < guest->count; i++) {
		const struct host_group *group = host_find_group(&guest->facts[i], name);

		if (group && (!found.group || host_name_equal(guest->hosts[i], guest->on))) {
			found.group = group;
			found.facts = &guest->facts[i];
		}
	}
	if (found.group)
		hosts = guest_group_hosts(guest, found.facts, name);
	found.hosts = words_join(&hosts, " ");
	found.is_shared = found.group && guest_find_group_sharer(guest, found.facts, name);
	found.is_local = !found.is_shared && guest_is_local(guest);
	return found;
}

const char *shared_group_of_resource(const xmlNode *primitive)
{
	const xmlNode *agent = cib_agent(primitive);

	if (xml_is(agent, "type", "LVM-activate"))
		return cib_parameter(primitive, "vgname");
	return xml_is(agent, "type", "LVM") ? cib_parameter(primitive, "volgrpname") : "";
}

enum exit_code shared_group_check_unmanaged(const struct shared_group *group)
{
	const char *name = group->group->name;

	if (group->group->uses_lvmlockd)
		return cli_error(0, "choose a group that was created without --shared",
			"the volume group '%s' uses lvmlockd, whose locks would prevent a live migration",
			name);
	cib_each_primitive (primitive, xmlDocGetRootElement(group->guest->cib))
		if (strcmp(shared_group_of_resource(primitive), name) == 0)
			return cli_error(0, "choose a group that no resource manages",
				"the resource '%s' manages the volume group '%s', but a VM must activate its own volumes",
				xml_get(primitive, "id"), name);
	return EXIT_OK;
}

static const char *lock_name(const struct shared_group *group)
{
	return arena_printf(".lvm-%s", group->group->uuid);
}

/* A step can outlive its command. It then still holds this file, which other commands test. */
struct commands shared_group_locked(const struct shared_group *group, struct commands commands)
{
	return shell_command("relevo_change_group " PLAN_LOCKS "%s@%s.step %s %s", lock_name(group),
		group->facts->host, group->is_local ? "" : group->group->name, commands.text);
}

struct plan_step *shared_group_change(
	struct plan *plan, const struct shared_group *group, struct commands run)
{
	struct words hosts =
		group->is_local ? *words_split(group->hosts) : guest_answering_hosts(group->guest);

	/* The step repeats this check, but by then earlier steps may have stopped the VM. */
	if (!group->is_local)
		storage_access_require_group(plan, group->facts->host, group->group->name, true);
	plan_add_lock(plan, lock_name(group),
		arena_printf("the volume group '%s'", group->group->name), words_join(&hosts, " "));
	return plan_add_commands(plan, group->facts->host, shared_group_locked(group, run));
}

void shared_group_create(struct plan *plan, const struct shared_group *group, const char *name,
	long long size, const char *tag, const char *owner)
{
	const struct guest *guest = group->guest;
	const char *path = arena_printf("/dev/%s/%s", group->group->name, name);
	struct plan_step *step;

	storage_access_require_group(plan, group->hosts, group->group->name, false);
	step = shared_group_change(plan, group,
		shell_command(
			"lvcreate --quiet --yes --activate n --zero n --setautoactivation n --addtag %s --size %lldM --name %s %s",
			tag, (size + (1 << 20) - 1) >> 20, name, group->group->name));
	step->undo =
		shared_group_locked(group, shell_command("relevo_remove_volume %s %s", path, tag));
	if (!group->is_local) {
		step = plan_add_step(
			plan, guest->all, "relevo_check_volume_shared %s %s", path, tag);
		shell_add(&step->run, "relevo_enable_shared_volumes");
		step->shows_output = true;
	}
	step = plan_add_step(plan, group->hosts, "relevo_deactivate_volumes %s", path);
	step->undo = step->run;
	step->undo_required = true;
	step = plan_add_step(plan, group->facts->host, "relevo_with_volume %s %s", path,
		proof_zero_new_volume(tag, path).text);
	step->title = arena_printf("zeroing the new volume %s", name);
	shared_group_change(plan, group,
		shell_command("lvchange --quiet --addtag " SHARED_OWNER_TAG "%s %s", owner, path));
}

struct plan_step *shared_group_remove(
	struct plan *plan, const struct shared_group *group, const struct words *paths)
{
	struct words automatic = { 0 };
	struct plan_step *step;

	if (!paths->count)
		return NULL;
	for (int i = 0; i < paths->count; i++)
		if (!*shared_group_owner(host_find_volume(group->facts, paths->word[i])))
			words_add(&automatic, paths->word[i]);
	step = plan_add_step(plan, group->hosts, "relevo_deactivate_volumes %p", paths);
	if (automatic.count && group->guest->primitive) /* the agent does not activate these */
		step->undo = shell_command("lvchange --quiet --activate ay %p", &automatic);
	step = shared_group_change(plan, group, proof_remove_volumes(group->facts, paths));
	step->title = "removing its volumes";
	step->no_rollback = true;
	return step;
}

const char *shared_group_owner(const struct host_volume *volume)
{
	const char *at = volume ? strstr(volume->tags, SHARED_OWNER_TAG) : NULL;

	if (!at)
		return "";
	at += strlen(SHARED_OWNER_TAG);
	return arena_printf("%.*s", (int)strcspn(at, ","), at);
}
