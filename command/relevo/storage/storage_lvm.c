// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * storage_lvm: the agent activates the volumes that have the owner tag of its VM. So a disk for a
 * running VM gets that tag only after it is zeroed. A hand-made volume without the tag can grow and
 * be removed too.
 */
#include "storage/storage_lvm.h"

#include "base/value.h"
#include "cli/common.h"
#include "cli/format.h"
#include "guest/cib_entries.h"
#include "guest/guest.h"
#include "guest/guest_firmware.h"
#include "guest/guest_groups.h"
#include "guest/guest_kept.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/guest_steps.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/volume.h"
#include "storage/lvm_grow.h"
#include "storage/shared_group.h"
#include "storage/storage_access.h"
#include "storage/storage_proof.h"

static struct shared_group find_group_of(const struct guest *guest, const char *path)
{
	struct volume_id volume = { .group = "" };

	volume_parse(path, &volume);
	return shared_group_find(guest, volume.group);
}

static enum exit_code check_space(const struct shared_group *group, long long needed)
{
	return guest_check_space(
		group->facts, group->group->name, needed, "a smaller size, or vgextend");
}

static enum exit_code check_all_see(const struct shared_group *group, const char *name)
{
	const struct guest *guest = group->guest;

	for (int i = 0; i < guest->count; i++)
		if (!value_has_word(group->hosts, guest->hosts[i], strlen(guest->hosts[i])))
			return cli_error(0, "connect it to that storage, or choose other hosts",
				"'%s' does not share the volume group '%s'", guest->hosts[i], name);
	return EXIT_OK;
}

/* The volumes in the group that have this suffix of the VM's tag, and their size. */
static struct words list_tagged(
	const struct shared_group *group, const char *suffix, long long *ret_size)
{
	struct words paths = { 0 };

	*ret_size = 0;
	guest_each_volume (volume, group->facts) {
		if (group->group && strcmp(volume->group, group->group->name) == 0 &&
			guest_has_tag(group->guest, volume, suffix)) {
			words_add(&paths, volume->path);
			*ret_size += volume->size;
		}
	}
	return paths;
}

/* The name must be free, except for a leftover with this suffix of the VM's tag. */
static enum exit_code check_new_volume(
	const struct shared_group *group, const char *path, const char *suffix, long long needed)
{
	long long left_over;
	struct words leftovers = list_tagged(group, suffix, &left_over);

	if (shared_group_check_unmanaged(group) != EXIT_OK)
		return EXIT_REFUSED;
	if (host_find_volume(group->facts, path) && !words_contain(&leftovers, path))
		return cli_error(0, "choose another name, or rename it with lvrename",
			"there is a volume '%s' on '%s'", path, group->facts->host);
	return check_space(group, needed - left_over);
}

/* A raw volume in the VM's local group stays its disk. Any other is copied. */
static enum exit_code adopt_volume(struct new_disk *disk, const struct shared_group *group)
{
	const struct host_volume *volume = disk->old_volume;

	if (strcmp(volume->group, disk->place) != 0) {
		if (disk->is_old_raw)
			words_add(disk->notes,
				arena_printf(
					"'%s' is copied, because it is not in '%s' (see --volume-group)",
					volume->path, disk->place));
		return EXIT_OK;
	}
	if (!disk->is_old_raw) {
		if (strcmp(strrchr(volume->path, '/') + 1, disk->name) == 0)
			disk->name = arena_printf("%s.raw", disk->name);
		return EXIT_OK;
	}
	if (*shared_group_owner(volume) && !guest_has_tag(group->guest, volume, GUEST_TAG_ADOPTED))
		return cli_error(0, "if that VM is gone, remove the tag with lvchange --deltag",
			"cannot adopt '%s': its tag says that it belongs to the VM %s",
			volume->path, shared_group_owner(volume));
	if (disk->size > volume->size)
		words_add(disk->notes,
			"--size has no effect on a volume that is adopted: relevo change makes it larger afterwards");
	disk->path = volume->path;
	disk->size = volume->size;
	disk->is_adopted = true;
	return shared_group_check_unmanaged(group);
}

static enum exit_code allocate(struct new_disk *disk, const struct guest *guest)
{
	struct shared_group group = shared_group_find(guest, disk->place);
	long long needed = 0;

	if (check_all_see(&group, disk->place) != EXIT_OK)
		return EXIT_REFUSED;
	if (!value_has_word(group.hosts, guest->self, strlen(guest->self)))
		return cli_error(0, arena_printf("run it on %s", guest->hosts[0]),
			"'%s' does not share the volume group '%s', to which it would copy the disk",
			guest->self, disk->place);
	if (group.is_local && disk->old_volume && adopt_volume(disk, &group) != EXIT_OK)
		return EXIT_REFUSED;
	if (disk->is_adopted)
		return EXIT_OK;
	for (const struct new_disk *other = disk; other; other = other->previous)
		needed += other->is_adopted ? 0 : guest_round_to_extents(group.group, other->size);
	disk->path = arena_printf("/dev/%s/%s", disk->place, disk->name);
	return check_new_volume(&group, disk->path, "", needed);
}

static void describe(const struct new_disk *disk, const struct guest *guest, int width)
{
	struct shared_group group = shared_group_find(guest, disk->place);
	const char *where = group.is_local ? guest->all : "shared";
	const char *size = format_size(disk->size);

	if (disk->is_adopted)
		printf("  %-*s  %s, %s, as it is\n", width, where, disk->path, size);
	else
		printf("  %-*s  volume %s/%s, %s (free: %s)\n", width, where, disk->place,
			disk->name, size, format_size(group.group->free_bytes));
}

static void plan_cleanup(struct plan *plan, const struct guest *guest, const struct new_disk *last)
{
	struct shared_group group = shared_group_find(guest, last->place);
	long long size;
	struct words paths = list_tagged(&group, "", &size);
	struct plan_step *step = shared_group_remove(plan, &group, &paths);

	/* What follows can still be rolled back. */
	if (step)
		step->no_rollback = false;
}

/* The agent deactivates the volume when it stops the VM, and the original VM needs it again. */
static void plan_adoption(
	struct plan *plan, const struct shared_group *group, const struct new_disk *disk)
{
	const char *tag = guest_tag(group->guest, GUEST_TAG_ADOPTED);
	struct commands run = proof_check_volume(disk->old_volume);
	struct commands undo = shell_command("relevo_activate_volume %s", disk->path);
	const char *earlier = shared_group_owner(disk->old_volume);

	/* An interrupted run may have given the VM another UUID. */
	if (*earlier && strcmp(earlier, disk->owner) != 0)
		shell_add(&run, "lvchange --quiet --deltag " SHARED_OWNER_TAG "%s %s", earlier,
			disk->path);
	shell_add(&run, "lvchange --quiet --addtag %s --addtag " SHARED_OWNER_TAG "%s %s", tag,
		disk->owner, disk->path);
	shell_add(&undo, "lvchange --quiet --deltag %s --deltag " SHARED_OWNER_TAG "%s %s", tag,
		disk->owner, disk->path);
	shared_group_change(plan, group, run)->undo = shared_group_locked(group, undo);
}

static void plan_create(struct plan *plan, const struct guest *guest, const struct new_disk *disk)
{
	struct shared_group group = shared_group_find(guest, disk->place);

	if (disk->is_adopted)
		plan_adoption(plan, &group, disk);
	else
		shared_group_create(
			plan, &group, disk->name, disk->size, guest_tag(guest, ""), disk->owner);
}

static struct plan_step *plan_write(struct plan *plan, const struct guest *guest,
	const struct new_disk *disk, struct commands write)
{
	return plan_add_step(plan, guest->self, "relevo_with_volume %s %s", disk->path, write.text);
}

struct commands storage_lvm_fill(const struct new_disk *disk, const struct words *source)
{
	return source ? shell_command("qemu-img convert -p -n --target-is-zero -O raw %p %s",
				source, disk->path)
		      : (struct commands){ 0 };
}

static void add_entries(const struct cib_entries *entries, const struct guest *guest,
	const struct new_disk *disk, xmlNode *primitive, const xmlNode *model)
{
	(void)guest;
	(void)model;
	entries_set(entries, primitive, "instance_attributes", "volume_group", disk->place);
}

static void plan_finish(struct plan *plan, const struct guest *guest, const struct new_disk *last)
{
	struct shared_group group = find_group_of(guest, last->path);
	struct words tags = { 0 };

	words_add(&tags, guest_tag(guest, ""));
	if (group.is_local)
		words_add(&tags, guest_tag(guest, GUEST_TAG_ADOPTED));
	if (group.group)
		shared_group_change(plan, &group, shell_command("relevo_remove_tags %p", &tags));
}

/* Refuses a volume whose data LVM keeps in more than its own metadata, which only one host may have
 * active. */
static enum exit_code check_plain(
	const struct shared_group *group, const struct host_volume *volume)
{
	if (!group->is_shared || (!volume->is_thin && !host_find_snapshot(group->facts, volume)))
		return EXIT_OK;
	return cli_error(0, "change it by hand",
		"'%s' is thin or has a snapshot, which is unsafe in a shared volume group",
		volume->path);
}

static enum exit_code grow_disk(struct disk_change *change, const struct grown_disk *grown)
{
	const struct guest *guest = change->guest;
	const struct host_volume *volume = host_find_volume(
		&guest->facts[guest_host_number(guest, guest->on)], grown->disk->path);
	struct shared_group group = shared_group_find(guest, volume ? volume->group : "");
	long long size;

	if (!volume || !group.group)
		return cli_error(
			0, NULL, "'%s' on '%s' is not an LVM volume", grown->disk->path, guest->on);
	if (guest->missing && !*guest_resource_group(guest->primitive))
		return cli_error(0, "try again when it is back",
			"'%s' is missing, and may have '%s' active with its old size",
			guest->missing, volume->path);
	if (group.is_shared)
		storage_access_require_group(change->plan, group.hosts, volume->group, false);
	size = guest_round_to_extents(group.group, grown->target);
	if (check_plain(&group, volume) != EXIT_OK ||
		check_space(&group, size - volume->size) != EXIT_OK)
		return EXIT_REFUSED;
	if (host_find_snapshot(group.facts, volume))
		return cli_error(0, host_snapshot_hint(host_find_snapshot(group.facts, volume)),
			"'%s' cannot grow while it has the snapshot '%s'", volume->path,
			host_find_snapshot(group.facts, volume)->path);
	change->new_size = lvm_grow_plan(change->plan, &group, volume, grown, size);
	return EXIT_OK;
}

static enum exit_code check_addition(struct disk_change *change, const struct shared_group *group,
	const struct added_disk *added, const char *pending)
{
	const struct guest *guest = change->guest;

	if (!group->group || !*guest->uuid ||
		strcmp(guest_resource_group(guest->primitive), group->group->name) != 0)
		return cli_error(0, "add the disk by hand",
			"the agent of '%s' does not activate the volume '%s', so it would not activate a new one",
			guest->name, guest->disk->path);
	if (change->is_taken)
		return cli_error(0, "run one command for each",
			"only one volume can be added or removed at a time");
	if (pending && (strcmp(pending, FIRMWARE_SUFFIX) == 0) != !added->definition)
		return cli_error(0, "run that command again first",
			"a relevo change that adds '%s' to '%s' was interrupted", pending,
			guest->name);
	change->is_taken = true;
	return check_all_see(group, group->group->name);
}

/* Once it has the owner tag, the VM may have used the volume of an interrupted run. */
static enum exit_code add_disk(struct disk_change *change, struct added_disk *added)
{
	const struct guest *guest = change->guest;
	struct shared_group group = find_group_of(guest, guest->disk->path);
	const char *pending = guest_find_pending_disk(guest, GUEST_TAG_ADDING_DISK);
	const char *name, *suffix, *tag;
	long long size;
	struct words leftovers;

	if (check_addition(change, &group, added, pending) != EXIT_OK)
		return EXIT_REFUSED;
	if (pending)
		snprintf(added->name, sizeof(added->name), "%s", pending);
	name = arena_printf("%s-%s", guest->id, added->name);
	suffix = arena_printf(".%s" GUEST_TAG_ADDING_DISK, added->name);
	tag = guest_tag(guest, suffix);
	added->path = arena_printf("/dev/%s/%s", group.group->name, name);
	added->summary = group.is_local ? "a local volume, " : "a shared volume, ";
	if (check_new_volume(&group, added->path, suffix,
		    guest_round_to_extents(group.group, added->size)) != EXIT_OK)
		return EXIT_REFUSED;
	leftovers = list_tagged(&group, suffix, &size);
	if (*shared_group_owner(host_find_volume(group.facts, added->path))) {
		if (size != guest_round_to_extents(group.group, added->size))
			return cli_error(0, NULL,
				"an earlier run that adds a disk was interrupted: relevo change %s disk=+%lldM completes it",
				guest->name, size >> 20);
	} else {
		shared_group_remove(change->early, &group, &leftovers);
		shared_group_create(change->early, &group, name, added->size, tag, guest->uuid);
	}
	if (*guest->on)
		plan_add_step(change->plan, guest->on, "relevo_activate_volume %s", added->path)
			->follows_guest = true;
	change->finish = shell_command("relevo_remove_tags %s", tag);
	return EXIT_OK;
}

static void finish_disk(struct disk_change *change)
{
	struct shared_group group = find_group_of(change->guest, change->guest->disk->path);

	shared_group_change(change->plan, &group, change->finish);
}

static enum exit_code check_deletion(
	const struct shared_group *group, const struct host_volume *volume)
{
	const struct guest *guest = group->guest;
	const char *owner = shared_group_owner(volume);

	if (*owner && *guest->uuid && strcasecmp(owner, guest->uuid) != 0 &&
		!guest_has_tag(guest, volume, ""))
		return cli_error(0, "take it out of the definition",
			"'%s' stays: its tag says that it belongs to the VM %s", volume->path,
			owner);
	if (proof_check_no_snapshot(group->facts, volume, volume->path) != EXIT_OK)
		return EXIT_REFUSED;
	if (guest->unreachable && !*owner)
		return cli_error(0, "make sure that root can log in there",
			"'%s' stays: '%s' does not answer, and may have it active", volume->path,
			guest->unreachable);
	return check_plain(group, volume);
}

const struct host_volume *storage_lvm_find_leftover(const struct guest *guest, const char *name)
{
	for (int i = 0; i < guest->count; i++)
		guest_each_volume (volume, &guest->facts[i]) {
			const char *disk =
				guest_pending_disk(guest, volume, GUEST_TAG_REMOVING_DISK);

			if (disk && strcmp(disk, name) == 0 &&
				(guest_is_local(guest) || guest_find_group_sharer(guest,
								  &guest->facts[i], volume->group)))
				return volume;
		}
	return NULL;
}

/* The tag lets a repeated command find the volume after the definition has lost it. */
static enum exit_code remove_disk(
	struct disk_change *change, const char *name, bool *ret_is_deleted)
{
	const struct guest *guest = change->guest;
	const struct guest_disk *disk = guest_find_disk(guest, name);
	const struct host_volume *leftover = storage_lvm_find_leftover(guest, name), *volume;
	const char *path = disk ? disk->path : leftover ? leftover->path : "";
	const char *tag = guest_tag(guest, arena_printf(".%s" GUEST_TAG_REMOVING_DISK, name));
	struct shared_group group = find_group_of(guest, path);
	struct words paths = { 0 };

	volume = group.is_shared || group.is_local ? host_find_volume(group.facts, path) : NULL;
	if (!volume || (disk && disk->read_only))
		return cli_error(0, "detach it by hand",
			"'%s' is not a writable volume of a shared volume group", path);
	if (check_deletion(&group, volume) != EXIT_OK)
		return EXIT_REFUSED;
	shared_group_change(change->early, &group,
		shell_command("lvchange --quiet --addtag %s %s", tag, volume->path))
		->undo = shared_group_locked(
		&group, shell_command("lvchange --quiet --deltag %s %s", tag, volume->path));
	words_add(&paths, volume->path);
	shared_group_remove(change->plan, &group, &paths);
	*ret_is_deleted = true;
	return EXIT_OK;
}

/* The names of the shared groups in which the VM has volumes. */
static struct words list_groups(const struct guest *guest)
{
	struct words names = { 0 };

	for (int i = 0; i < guest->count; i++)
		guest_each_volume (volume, &guest->facts[i])
			if (!words_contain(&names, volume->group) &&
				guest_has_volume(guest, i, volume) &&
				guest_find_group_sharer(guest, &guest->facts[i], volume->group))
				words_add(&names, volume->group);
	return names;
}

static struct words list_volumes(const struct shared_group *group)
{
	int host = (int)(group->facts - group->guest->facts);
	struct words paths = { 0 };

	guest_each_volume (volume, group->facts)
		if (strcmp(volume->group, group->group->name) == 0 &&
			guest_has_volume(group->guest, host, volume) &&
			!guest_keeps_volume(group->guest, false, host, volume))
			words_add(&paths, volume->path);
	return paths;
}

/* With two groups of one name, the same path leads to different data. */
static enum exit_code check_one_group(const struct shared_group *group)
{
	const struct guest *guest = group->guest;

	for (int i = 0; i < guest->count; i++)
		if (host_find_group(&guest->facts[i], group->group->name) &&
			!value_has_word(group->hosts, guest->hosts[i], strlen(guest->hosts[i])))
			return cli_error(0, "use --keep-disk, and remove the volumes by hand",
				"'%s' stays: '%s' and '%s' have different volume groups '%s'",
				guest->name, group->facts->host, guest->hosts[i],
				group->group->name);
	return EXIT_OK;
}

/* True for a volume of a VM without failover. */
static bool is_local_volume(const struct guest *guest, const struct host_volume *volume)
{
	return guest_is_local(guest) && guest_has_volume(guest, 0, volume) &&
	       shared_group_find(guest, volume->group).is_local;
}

/* The VM's local volumes on a host, also those below DRBD, that are kept, or those that are
 * removed. */
static struct words list_local(const struct guest *guest, bool keep, int host, bool kept)
{
	const struct host_facts *facts = &guest->facts[host];
	struct words list = { 0 };

	guest_each_volume (volume, facts)
		if (guest_has_volume(guest, host, volume) &&
			guest_keeps_volume(guest, keep, host, volume) == kept &&
			!guest_find_group_sharer(guest, facts, volume->group))
			words_add(&list, volume->path);
	return list;
}

void storage_lvm_add_tag(struct guest_steps *steps, int host, const char *tag, struct words volumes)
{
	if (!volumes.count)
		return;
	shell_add(&steps->run[host], "lvchange --quiet --addtag %s %p", tag, &volumes);
	shell_add(&steps->undo[host], "lvchange --quiet --deltag %s %p", tag, &volumes);
}

/* Tags the volumes, so that they are found after the files that name them are gone. */
void storage_lvm_mark_removal(struct plan *plan, const struct guest *guest, bool keep)
{
	struct guest_steps steps = { 0 };

	for (int i = 0; i < guest->count; i++) {
		storage_lvm_add_tag(&steps, i, guest_tag(guest, GUEST_TAG_REMOVING),
			list_local(guest, keep, i, false));
		storage_lvm_add_tag(&steps, i, guest_tag(guest, GUEST_TAG_KEPT),
			list_local(guest, keep, i, true));
	}
	guest_plan_steps(plan, guest, &steps, NULL, false);
}

/* The kept volumes lose their tags last, because those show a repeated command what to remove. */
static void plan_local_removal(struct plan *plan, const struct guest *guest, bool keep)
{
	struct guest_steps remove = { 0 }, untag = { 0 };
	const char *tag = guest_tag(guest, "");

	for (int i = 0; i < guest->count; i++) {
		struct words removed = list_local(guest, keep, i, false),
			     kept = list_local(guest, keep, i, true);

		if (removed.count) {
			remove.run[i] = proof_remove_volumes(&guest->facts[i], &removed);
			shell_add(&remove.run[i], "relevo_flush_lvm");
		}
		if (kept.count) {
			shell_add(&untag.run[i],
				"lvchange --quiet --deltag %s --deltag %s" GUEST_TAG_KEPT
				" --deltag %s" GUEST_TAG_ADOPTED " --deltag %s" GUEST_TAG_REMOVING
				" %p",
				tag, tag, tag, tag, &kept);
			shell_add(&untag.run[i], "relevo_flush_lvm");
		}
	}
	guest_plan_steps(plan, guest, &remove, NULL, true);
	guest_plan_steps(plan, guest, &untag, NULL, true);
}

/* A local volume that is kept becomes an ordinary one, which LVM activates at each boot. */
static void plan_local_release(struct plan *plan, const struct guest *guest, bool keep)
{
	guest_each_volume (volume, guest->facts) {
		struct plan_step *step;

		if (!is_local_volume(guest, volume) ||
			!guest_keeps_volume(guest, keep, 0, volume) ||
			strcasecmp(shared_group_owner(volume), guest->uuid) != 0 || !*guest->uuid)
			continue;
		step = plan_add_step(plan, guest->all, "relevo_activate_volume %s", volume->path);
		shell_add(&step->run,
			"lvchange --quiet --setautoactivation y --deltag " SHARED_OWNER_TAG "%s %s",
			shared_group_owner(volume), volume->path);
		step->no_rollback = true;
	}
}

enum exit_code storage_lvm_check_removal(const struct guest *guest, bool keep)
{
	struct words names = list_groups(guest);
	enum exit_code code = EXIT_OK;

	guest_each_volume (volume, guest->facts)
		if (is_local_volume(guest, volume) && !guest_keeps_volume(guest, keep, 0, volume)) {
			struct shared_group group = shared_group_find(guest, volume->group);

			if (check_deletion(&group, volume) != EXIT_OK)
				return EXIT_REFUSED;
		}
	for (int i = 0; i < names.count && !keep && code == EXIT_OK; i++) {
		struct shared_group group = shared_group_find(guest, names.word[i]);
		struct words paths = list_volumes(&group);

		code = check_one_group(&group);
		for (int j = 0; j < paths.count && code == EXIT_OK; j++)
			code = check_deletion(&group, host_find_volume(group.facts, paths.word[j]));
	}
	return code;
}

/* A volume that is kept must not count as the leftover of a later VM of this name. */
void storage_lvm_plan_removal(struct plan *plan, const struct guest *guest, bool keep)
{
	struct words names = list_groups(guest);

	plan_local_removal(plan, guest, keep);
	plan_local_release(plan, guest, keep);
	for (int i = 0; i < names.count; i++) {
		struct shared_group group = shared_group_find(guest, names.word[i]);
		struct words paths = list_volumes(&group), tags = { 0 };

		if (!keep)
			shared_group_remove(plan, &group, &paths);
		for (int j = 0; j < paths.count && keep; j++) {
			const struct words *own = words_split_list(
				host_find_volume(group.facts, paths.word[j])->tags);

			for (int k = 0; k < own->count; k++)
				if (strncmp(own->word[k], "relevo", strlen("relevo")) == 0)
					words_add(&tags, arena_printf("--deltag=%s", own->word[k]));
		}
		if (tags.count)
			shared_group_change(plan, &group,
				shell_command("lvchange --quiet %p %p", &tags, &paths))
				->no_rollback = true;
	}
}

const struct storage_kind storage_lvm = {
	.format = "raw",
	.is_block = true,
	.is_shared = true,
	.allocate = allocate,
	.describe = describe,
	.plan_cleanup = plan_cleanup,
	.plan_create = plan_create,
	.plan_write = plan_write,
	.fill = storage_lvm_fill,
	.add_entries = add_entries,
	.plan_finish = plan_finish,
	.grow_disk = grow_disk,
	.add_disk = add_disk,
	.finish_disk = finish_disk,
	.remove_disk = remove_disk,
};
