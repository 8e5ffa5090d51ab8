// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drbd_disks: adds or removes a disk on its own DRBD resource while the VM runs. The agent
 * manages the resource before the definition names the disk, and until the definition no longer
 * does. So the VM can start on either host at any moment. Meanwhile an LVM tag on the volumes names
 * the disk.
 */
#include "storage/drbd/drbd_disks.h"

#include "base/value.h"
#include "cli/common.h"
#include "cli/format.h"
#include "cluster/constraints.h"
#include "cluster/replica_state.h"
#include "guest/cib_entries.h"
#include "guest/drbd/drbd_create.h"
#include "guest/drbd/drbd_edit.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "guest/guest_firmware.h"
#include "guest/guest_groups.h"
#include "guest/guest_parts.h"
#include "guest/guest_steps.h"
#include "remote/cib_edits.h"
#include "remote/cib_remove.h"
#include "remote/cib_steps.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/volume.h"
#include "storage/drbd/drbd_new.h"
#include "storage/guest_reload.h"
#include "storage/storage_kind.h"
#include "storage/storage_lvm.h"
#include "storage/storage_proof.h"

/* Removes a name from the parameter `mirrors`, and appends it again if `include` is set. */
static const char *edit_list(const struct guest *guest, const char *name, bool include)
{
	struct words present = replica_list_mirrors(guest->primitive), list = { 0 };

	for (int i = 0; i < present.count; i++)
		if (strcmp(present.word[i], name) != 0)
			words_add(&list, present.word[i]);
	if (include)
		words_add(&list, name);
	return words_join(&list, " ");
}

/*
 * Allows one such change per command, because a second would be planned from the same minors, ports
 * and lists as the first.
 */
static enum exit_code check_single_change(struct disk_change *change, const struct guest_disk *disk)
{
	const struct guest *guest = change->guest;
	const char *list = cib_parameter(guest->primitive, "mirrors");

	if (change->is_taken)
		return cli_error(0, "run one command for each",
			"only one disk on DRBD can be added or removed at a time");
	if (disk && !value_has_word(list, disk->mirror, strlen(disk->mirror)))
		return cli_error(0, "its mirrors= must name them",
			"the agent of '%s' does not know the DRBD resource '%s' below '%s'",
			guest->name, disk->mirror, disk->name);
	change->is_taken = true;
	return guest_check_reload(guest, "mirrors");
}

/* Sets the parameter `mirrors`, which the agent of a running VM reloads. */
static void plan_mirrors_parameter(
	struct plan *plan, const struct guest *guest, const char *name, bool include)
{
	const char *current = cib_parameter(guest->primitive, "mirrors");
	const char *list = edit_list(guest, name, include);
	struct plan_step *step = plan_add_commands(plan, guest->self,
		edit_parameter(EDIT_QUIET, guest->id, "mirrors", *list ? list : NULL));

	shell_add(&step->run, WAIT_FOR_CLUSTER);
	step->undo =
		edit_parameter(EDIT_QUIET, guest->id, "mirrors", edit_list(guest, name, !include));
	shell_add(&step->undo, WAIT_FOR_CLUSTER);
	step->undo_required = true;
	/* If an interrupted run has got this far, the VM may already use the disk. */
	step->no_rollback = include && value_has_word(current, name, strlen(name));
}

/* Adds the clone to the CIB. Pacemaker starts it on the hosts, where DRBD is already up. */
static enum exit_code plan_clone(struct disk_change *change, const struct new_drbd *mirror,
	const xmlNode *model, const char **ret_clone)
{
	const struct guest *guest = change->guest;
	struct cib_entries entries = entries_begin(xmlDocGetRootElement(guest->cib));
	struct plan_step *step;
	enum exit_code code;

	*ret_clone = entries_add_mirror(&entries, guest, mirror, model);
	code = entries_plan_check(&entries, change->plan);
	step = plan_commit_update(
		change->early, entries_end(&entries), "adding its DRBD resource to the cluster");
	step->undo = shell_command("relevo_remove_new_clone %s %s", *ret_clone, mirror->name);
	step->undo_required = true;
	return code;
}

/* Adds the order and colocation constraints, and has the VM's agent promote the resource. */
static void plan_cluster(
	struct disk_change *change, const struct new_drbd *mirror, const char *clone)
{
	const struct guest *guest = change->guest;
	const xmlNode *existing = guest_mirror_primitive(guest, mirror->name);
	struct plan *plan = change->early;
	struct plan_step *step = plan_add_step(plan, guest->self, WAIT_FOR_CLUSTER);

	shell_add(&step->run, "relevo_check_started_twice %s", clone);
	if (!existing || !constraints_order(existing, guest->primitive)) {
		struct cib_entries entries = entries_begin(xmlDocGetRootElement(guest->cib));

		entries_tie_to_mirror(&entries, guest->id, clone);
		step = plan_commit_update(plan, entries_end(&entries), NULL);
		step->undo = edit_delete(entries_xpath(&entries));
		step->undo_required = true;
	}
	plan_mirrors_parameter(plan, guest, mirror->name, true);
	if (*guest->on)
		plan_add_step(plan, guest->on, "relevo_drbd_await_primary %s", mirror->name)
			->follows_guest = true;
}

/* Finds the two hosts that have the VM's first disk. This host comes first if it is one of them. */
static enum exit_code find_hosts(const struct guest *guest, int ret[2])
{
	const struct guest_disk *first = guest->disk;
	int count = 0;

	guest_each_replica (replica, guest) {
		if (strcmp(replica->mirror, first->mirror) != 0 ||
			replica->number != first->number || !*replica->backing)
			continue;
		if (count < 2)
			ret[count] = (int)(replica->host - guest->facts);
		count++;
	}
	if (count == 2 && host_name_equal(guest->hosts[ret[1]], guest->self)) {
		ret[1] = ret[0];
		ret[0] = guest_host_number(guest, guest->self);
	}
	return count == 2
		       ? EXIT_OK
		       : cli_error(0, NULL,
				 "relevo creates DRBD resources with two replicas, and '%s' has %d",
				 first->mirror, count);
}

/*
 * The CIB has the resource of an interrupted run. A request with another size must not resume it.
 */
static enum exit_code check_resumed(const struct guest *guest, const struct new_drbd *mirror)
{
	guest_each_replica (replica, guest) {
		const struct host_volume *volume =
			host_find_volume(replica->host, replica->backing);
		const struct host_group *group =
			volume ? host_find_group(replica->host, volume->group) : NULL;

		if (group && strcmp(replica->mirror, mirror->name) == 0 &&
			(volume->size < mirror->size ||
				volume->size - mirror->size >= group->extent))
			return cli_error(0, NULL,
				"an earlier run that adds a disk of %s was interrupted: relevo change %s disk=+%lldM completes it",
				format_size(volume->size), guest->name, volume->size >> 20);
	}
	return EXIT_OK;
}

/* Creates the DRBD resource, unless an interrupted run has already added it to the CIB. */
static enum exit_code plan_new_mirror(
	struct disk_change *change, struct new_drbd *mirror, const xmlNode *model)
{
	const struct guest *guest = change->guest;
	const xmlNode *existing = guest_mirror_primitive(guest, mirror->name);
	const char *clone = existing ? xml_get(cib_top(existing), "id") : NULL;
	struct plan *plan = change->early;
	enum exit_code code;

	guest_each_replica (replica, guest)
		if (strcmp(replica->mirror, mirror->name) == 0)
			mirror->minor = replica->minor;
	if (!existing) {
		code = drbd_allocate(mirror, guest);
		if (code != EXIT_OK)
			return code;
		if (mirror->has_leftovers)
			plan_add_commands(plan, drbd_all_hosts(guest, mirror),
				drbd_remove_unfinished(guest, mirror))
				->title = "cleaning up after an earlier run";
		drbd_plan_create(plan, guest, mirror);
		code = plan_clone(change, mirror, model, &clone);
	} else if (!mirror->has_leftovers) {
		code = cli_error(0, "rename or remove it", "the cluster has a '%s' already", clone);
	} else {
		code = check_resumed(guest, mirror);
	}
	if (code == EXIT_OK)
		plan_cluster(change, mirror, clone);
	return code;
}

enum exit_code drbd_disks_add(struct disk_change *change, struct added_disk *added)
{
	const struct guest *guest = change->guest;
	const xmlNode *primitive = guest_mirror_primitive(guest, guest->disk->mirror);
	const char *pending = guest_find_pending_disk(guest, GUEST_TAG_ADDING_DISK);
	struct new_drbd mirror = {
		.has_leftovers = pending, .size = added->size, .like = guest->disk->mirror
	};
	enum exit_code code = check_single_change(change, guest->disk);

	if (pending && (strcmp(pending, FIRMWARE_SUFFIX) == 0) !=
			       (strcmp(added->name, FIRMWARE_SUFFIX) == 0))
		return cli_error(0, "run that command again first",
			"a relevo change that adds '%s' to '%s' was interrupted", pending,
			guest->name);
	if (pending)
		snprintf(added->name, sizeof(added->name), "%s", pending);
	mirror.name = arena_printf("%s-%s", guest->id, added->name);
	mirror.tag_suffix = arena_printf(".%s" GUEST_TAG_ADDING_DISK, added->name);
	if (code == EXIT_OK && !(primitive && cib_clone(primitive)))
		code = cli_error(0, "docs/live-migration.md has an example",
			"the cluster has no clone of the DRBD resource '%s'", guest->disk->mirror);
	if (code == EXIT_OK)
		code = find_hosts(guest, mirror.host);
	if (code == EXIT_OK)
		code = plan_new_mirror(change, &mirror, primitive);
	added->summary = "a DRBD resource like that of the first disk, ";
	added->path = arena_printf("/dev/drbd%d", mirror.minor);
	change->new_mirror = mirror;
	return code;
}

void drbd_disks_finish(struct disk_change *change)
{
	if (change->new_mirror.name)
		drbd_plan_finish(change->plan, change->guest, &change->new_mirror);
}

/* True if a volume, which may be NULL, has the tag of this disk's removal. */
static bool is_being_removed(
	const struct guest *guest, const struct host_volume *volume, const char *disk)
{
	const char *tagged = guest_pending_disk(guest, volume, GUEST_TAG_REMOVING_DISK);

	return tagged && strcmp(tagged, disk) == 0;
}

/* The remaining volumes of a disk's DRBD resource on a host. */
static struct words list_volumes(
	const struct guest *guest, int host, const char *mirror, const char *disk)
{
	const struct host_facts *facts = &guest->facts[host];
	struct words list = { 0 };

	guest_each_volume (volume, facts) {
		bool own = is_being_removed(guest, volume, disk);

		guest_each_replica (replica, guest)
			own = own ||
			      (replica->host == facts && strcmp(replica->mirror, mirror) == 0 &&
				      (volume_same(replica->backing, volume->path) ||
					      volume_same(replica->meta, volume->path)));
		if (own && guest_has_volume(guest, host, volume))
			words_add(&list, volume->path);
	}
	return list;
}

/* The resource is removed as a whole, and another volume may be the firmware store, for example. */
static enum exit_code check_single_volume(
	const struct guest *guest, const char *mirror, const char *disk)
{
	const struct drbd_replica *first = NULL;

	guest_each_replica (replica, guest) {
		if (strcmp(replica->mirror, mirror) != 0)
			continue;
		if (!first)
			first = replica;
		if (replica->number != first->number)
			return cli_error(0, "remove the disk and its volume by hand",
				"'%s' stays: its DRBD resource '%s' has both /dev/drbd%d and /dev/drbd%d",
				disk, mirror, first->minor, replica->minor);
	}
	return EXIT_OK;
}

static enum exit_code check_removal(const struct guest *guest, const char *mirror, const char *disk)
{
	for (int i = 0; i < guest->disks; i++)
		if (strcmp(guest->disk[i].mirror, mirror) == 0 &&
			strcmp(guest->disk[i].name, disk) != 0)
			return cli_error(0, NULL, "the DRBD resource '%s' of '%s' has '%s', too",
				mirror, disk, guest->disk[i].name);
	guest_each_replica (replica, guest)
		if (strcmp(replica->mirror, mirror) == 0 &&
			proof_check_no_snapshot(replica->host,
				host_find_volume(replica->host, replica->backing), disk) != EXIT_OK)
			return EXIT_REFUSED;
	for (int i = 0; i < guest->count; i++) {
		struct words volumes = list_volumes(guest, i, mirror, disk);

		for (int j = 0; j < volumes.count; j++)
			if (guest_check_group_local(guest, &guest->facts[i],
				    host_find_volume(&guest->facts[i], volumes.word[j])->group,
				    arena_printf("remove '%s'", volumes.word[j]),
				    "remove the disk by hand, and run lvchange -an on all hosts before lvremove") !=
				EXIT_OK)
				return EXIT_REFUSED;
	}
	return EXIT_OK;
}

/* Removes the resource from the CIB, which takes it down. This is the point of no return. */
static enum exit_code plan_cib_removal(struct disk_change *change, const char *mirror)
{
	const struct guest *guest = change->guest;
	struct plan *plan = change->plan;
	const xmlNode *primitive = guest_mirror_primitive(guest, mirror);
	struct cib_draft draft = draft_begin(xmlDocGetRootElement(guest->cib));
	struct plan_step *step;

	if (!primitive)
		return EXIT_OK;
	if (cib_remove_resources(&draft, words_split(xml_get(primitive, "id")),
		    arena_printf("'%s' stays", mirror)) != EXIT_OK)
		return EXIT_REFUSED;
	step = plan_commit_draft(plan, &draft, NULL);
	step->title = "removing its DRBD resource";
	step->no_rollback = true;
	plan_add_step(plan, guest->self, WAIT_FOR_CLUSTER);
	return EXIT_OK;
}

/* Removes the DRBD resource and its volumes from each host. */
static void plan_storage_removal(struct disk_change *change, const char *mirror, const char *disk)
{
	const struct guest *guest = change->guest;
	struct guest_steps steps = { 0 };

	drbd_plan_tiebreaker_removal(change->plan, guest, mirror);
	for (int i = 0; i < guest->count; i++) {
		struct words volumes = list_volumes(guest, i, mirror, disk);

		steps.run[i] = drbd_remove_resource(guest, i, mirror);
		if (*mirror)
			shell_append(&steps.run[i], drbd_remove_state(guest, mirror));
		if (volumes.count) {
			shell_append(
				&steps.run[i], proof_remove_volumes(&guest->facts[i], &volumes));
			shell_add(&steps.run[i], "relevo_flush_lvm");
		}
	}
	guest_plan_steps(change->plan, guest, &steps, NULL, true);
}

/* Tags the volumes, so that a repeated command finds them. */
static void plan_tags(struct disk_change *change, const char *mirror, const char *disk)
{
	const struct guest *guest = change->guest;
	const char *tag = guest_tag(guest, arena_printf(".%s" GUEST_TAG_REMOVING_DISK, disk));
	struct guest_steps steps = { 0 };

	for (int i = 0; i < guest->count; i++)
		storage_lvm_add_tag(&steps, i, tag, list_volumes(guest, i, mirror, disk));
	/* Once an interrupted run has taken the disk out of the definition, only its tags lead to
	 * it. */
	guest_plan_steps(change->early, guest, &steps, NULL, !guest_find_disk(guest, disk));
}

const char *drbd_disks_find_pending_removal(const struct guest *guest, const char *disk)
{
	guest_each_replica (replica, guest)
		if (is_being_removed(
			    guest, host_find_volume(replica->host, replica->backing), disk))
			return replica->mirror;
	for (int i = 0; i < guest->count; i++)
		guest_each_volume (volume, &guest->facts[i])
			if (is_being_removed(guest, volume, disk))
				return ""; /* the DRBD resource is already removed */
	return NULL;
}

enum exit_code drbd_disks_remove(struct disk_change *change, const char *disk, bool *ret_is_deleted)
{
	const struct guest *guest = change->guest;
	struct plan *plan = change->plan;
	const char *list = cib_parameter(guest->primitive, "mirrors");
	const struct guest_disk *existing = guest_find_disk(guest, disk);
	const char *mirror =
		existing ? existing->mirror : drbd_disks_find_pending_removal(guest, disk);
	enum exit_code code = check_single_change(change, existing);

	*ret_is_deleted = true;
	if (code == EXIT_OK)
		code = check_removal(guest, mirror, disk);
	if (code == EXIT_OK)
		code = check_single_volume(guest, mirror, disk);
	if (code == EXIT_OK)
		code = drbd_check_removable(guest, mirror);
	if (code != EXIT_OK)
		return code;
	plan_tags(change, mirror, disk);
	if (*mirror && value_has_word(list, mirror, strlen(mirror)))
		plan_mirrors_parameter(plan, guest, mirror, false);
	if (*mirror)
		plan_add_step(plan, guest->all, "relevo_drbd_check_secondary %s", mirror);
	code = plan_cib_removal(change, mirror);
	if (code == EXIT_OK)
		plan_storage_removal(change, mirror, disk);
	return code;
}
