// SPDX-License-Identifier: GPL-2.0-or-later
/* add_disk: decides what goes onto each disk of a new VM. The kind of storage does the rest. */
#include "verbs/add/add_disk.h"

#include "cli/common.h"
#include "guest/firmware_store.h"
#include "guest/guest.h"
#include "guest/guest_firmware.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/storage.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_source.h"

/* The LVM volume of this host that an adopted VM has as a disk, under whichever path; or NULL. */
static const struct host_volume *find_old_volume(const struct add *add, const char *old)
{
	const struct host_facts *local =
		&add->guest.facts[guest_host_number(&add->guest, add->guest.self)];
	const struct host_volume *volume = host_find_volume(local, old);
	auto_free char *path = NULL;

	if (volume)
		return volume;
	path = host_run(add->guest.self, add->guest.self,
		shell_command("relevo_find_volume %s", old), 60000, NULL);
	return path ? host_find_volume(local, path) : NULL;
}

static enum exit_code place_disk(
	struct add *add, struct add_disk *disk, const char *name, long long size)
{
	bool is_adopted = add_options.adopt && disk->source.path;
	enum exit_code code;

	disk->target = (struct new_disk){
		.name = name,
		.place = add->storage.place,
		.owner = add->uuid,
		.like = add_options.like ? add->model : NULL,
		.old_volume = is_adopted ? find_old_volume(add, disk->source.path) : NULL,
		.is_old_raw = is_adopted && strcmp(disk->source.format, "raw") == 0,
		.is_store = disk == add->store,
		.is_empty = !disk->source.name,
		.size = size,
		.previous = disk == add->disk ? NULL : &disk[-1].target,
		.notes = &add->notes,
	};
	code = add->storage.kind->allocate(&disk->target, &add->guest);
	if (code == EXIT_OK && disk->target.is_adopted &&
		!host_name_equal(add->home, add->guest.self))
		return cli_error(0, "move it later, when both replicas are in sync",
			"the preferred node of '%s' must be '%s', where its volume is", add->name,
			add->guest.self);
	return code;
}

enum exit_code add_place_disks(struct add *add)
{
	enum exit_code code = place_disk(add, add->disk, add->name, add_options.size);

	for (int i = 1; i < add->disks && code == EXIT_OK; i++)
		code = place_disk(add, &add->disk[i], arena_printf("%s-disk%d", add->name, i + 1),
			add->disk[i].source.size);
	return code;
}

enum exit_code add_place_store(struct add *add)
{
	add->store = add_append_disk(add);
	if (!add->store)
		return EXIT_REFUSED;
	add->disks--;
	return place_disk(add, add->store, arena_printf("%s-" FIRMWARE_SUFFIX, add->name),
		FIRMWARE_STORE_SIZE);
}

static const struct new_disk *find_last_disk(const struct add *add)
{
	return &add->disk[add_count_volumes(add) - 1].target;
}

void add_plan_cleanup(struct add *add)
{
	add->storage.kind->plan_cleanup(&add->plan, &add->guest, find_last_disk(add));
}

void add_plan_disks(struct add *add)
{
	if (add_adopts_volume(add)) /* DRBD cannot attach a volume that is in use */
		add_plan_shutdown(add);
	for (int i = 0; i < add_count_volumes(add); i++)
		add->storage.kind->plan_create(&add->plan, &add->guest, &add->disk[i].target);
}

static void plan_copy(struct add *add, const struct add_disk *disk)
{
	const struct storage_kind *storage = add->storage.kind;
	const char *kind = add_is_import() ? "disk" : "image";
	struct commands close_source;
	const struct words *source = add_plan_source(add, disk, &close_source);
	struct plan_step *step = storage->plan_write(
		&add->plan, &add->guest, &disk->target, storage->fill(&disk->target, source));

	step->title = add->disks == 1 ? arena_printf("copying the %s", kind)
				      : arena_printf("copying %s %d of %d", kind,
						(int)(disk - add->disk) + 1, add->disks);
	step->shows_progress = true;
	if (close_source.text)
		plan_add_commands(&add->plan, add->guest.self, close_source);
}

/* An empty disk, or the firmware store with what the VM brings. */
static void plan_new_content(struct add *add, const struct new_disk *disk)
{
	struct commands fill = add->storage.kind->fill(disk, NULL);

	for (int item = 0; item < FIRMWARE_ITEMS && disk->is_store; item++)
		if (add->firmware[item].name)
			shell_add(&fill, "relevo_save_firmware %s %s %s %p", FIRMWARE_HELPER,
				disk->path, add->firmware[item].name,
				add_read_command(add->firmware[item].path));
	if (fill.text)
		add->storage.kind->plan_write(&add->plan, &add->guest, disk, fill);
}

void add_plan_content(struct add *add)
{
	if (!add_adopts_volume(add))
		add_plan_shutdown(add);
	for (const struct add_disk *disk = add->disk; disk < add->disk + add_count_volumes(add);
		disk++)
		if (!disk->source.name)
			plan_new_content(add, &disk->target);
		else if (!disk->target.is_adopted)
			plan_copy(add, disk);
}

/* A run that only finishes an earlier one knows the storage by the VM's first disk. */
void add_plan_end(struct add *add)
{
	const struct guest *guest = &add->guest;
	const struct storage_kind *kind =
		guest->primitive && guest->disks ? storage_of_disk(guest->disk) : add->storage.kind;
	const struct new_disk existing = { .path = guest->disk->path };

	plan_add_step(
		&add->plan, guest->all, "relevo_delete_line %s %s", GUEST_UNFINISHED, guest->file);
	if (kind && kind->plan_finish)
		kind->plan_finish(
			&add->plan, guest, guest->primitive ? &existing : find_last_disk(add));
}

void add_describe_disks(const struct add *add, int width)
{
	const struct guest *guest = &add->guest;
	struct words first = *words_split(guest->all);

	first.count--;
	if (guest_is_local(guest))
		printf("%s will run on %s alone. It has no failover, and its disks have no second copy:\n",
			add->name, add->home);
	else
		printf("%s will be a guest %s %s and %s, and run on %s:\n", add->name,
			add->storage.kind->is_shared ? "of" : "with DRBD replicas on",
			words_join(&first, ", "), guest->hosts[guest->count - 1], add->home);
	for (int i = 0; i < add_count_volumes(add); i++)
		add->storage.kind->describe(&add->disk[i].target, guest, width);
}
