// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * lvm_grow: new extents may contain the data of removed volumes. Only those that this operation has
 * added are zeroed, and only while nothing can have used them. A tag records the volume's old size
 * from before lvextend until they are zeroed.
 */
#include "storage/lvm_grow.h"

#include "cli/common.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"
#include "remote/shell.h"
#include "storage/guest_users.h"
#include "storage/storage_proof.h"

/* Between the tag of the request and the old size. */
#define OLD_SIZE ".from-"

struct extension {
	const struct shared_group *group;
	const struct host_volume *volume;
	const struct grown_disk *grown;
	long long from, to; /* the bytes that this operation adds; equal if it adds none */
	long long seen;     /* the capacity of the VM's disk */
	struct words tags;  /* to be removed: those of an interrupted run, and that of this one */
};

/* A tag on another volume proves nothing, but would keep the request unfinished. Of several tags,
 * the latest has the largest size. */
static void read_tags(struct extension *extension)
{
	const struct host_facts *facts = extension->group->facts;
	const char *prefix = arena_printf("%s" OLD_SIZE, extension->grown->tag);
	long long from = 0;

	guest_each_volume (volume, facts) {
		const struct words *tags = words_split_list(volume->tags);

		for (int i = 0; i < tags->count; i++) {
			if (strncmp(tags->word[i], prefix, strlen(prefix)) != 0)
				continue;
			words_add(&extension->tags, tags->word[i]);
			if (volume == extension->volume &&
				atoll(tags->word[i] + strlen(prefix)) > from)
				from = atoll(tags->word[i] + strlen(prefix));
		}
	}
	if (from && extension->volume->size == extension->to)
		extension->from = from;
}

/* With any other format, QEMU uses parts of the volume beyond the capacity that the VM sees. */
static bool is_plain_raw(const xmlNode *disk)
{
	struct vm_reference reference = vm_reference_of(disk);

	return strcmp(reference.format, "raw") == 0 && !reference.is_encrypted &&
	       !xml_child(reference.source, "slices");
}

/* Why the capacity that the running VM sees does not show which part is in use, or NULL. */
static const char *doubt_capacity(const struct guest *guest, const struct guest_disk *disk)
{
	const xmlDoc *running = guest_running(guest);
	const xmlNode *element = guest_disk_element(running, disk->name, NULL);

	if (!element || element != guest_disk_element(running, NULL, disk->path))
		return "the VM runs with another source than its definition names";
	if (xml_child(element, "shareable"))
		return "the disk is shareable";
	return is_plain_raw(element) ? NULL : "the disk is not raw, or is encrypted or a slice";
}

/*
 * Why the added extents may be in use, or NULL. A VM that has started or migrated since lvextend
 * sees them. A volume without its owner tag can be active on any host.
 */
static const char *find_doubt(const struct extension *extension)
{
	const struct guest *guest = extension->group->guest;
	const char *user = guest_find_disk_user(guest, extension->grown->disk);
	const char *owner = shared_group_owner(extension->volume);

	if (extension->volume->size > extension->to)
		return "the volume is larger than requested already";
	if (extension->from == extension->to)
		return "the volume has that size already";
	if (guest_hypervisor(guest)->lacks[FEATURE_HIDDEN_GROWTH])
		return guest_hypervisor(guest)->lacks[FEATURE_HIDDEN_GROWTH];
	if (user)
		return arena_printf("'%s' uses the volume too", user);
	if (guest->unreachable)
		return arena_printf("'%s' does not answer", guest->unreachable);
	if (extension->seen > extension->from)
		return "the VM sees it already";
	if (extension->volume->size == extension->to &&
		(!*owner || strcasecmp(owner, guest->uuid) != 0))
		return "another host may have used it since the interrupted run";
	return doubt_capacity(guest, extension->grown->disk);
}

static void plan_tag(struct plan *plan, struct extension *extension)
{
	const char *path = extension->volume->path;
	const char *tag =
		arena_printf("%s" OLD_SIZE "%lld", extension->grown->tag, extension->from);
	struct commands run = proof_check_size(extension->volume);

	if (words_contain(&extension->tags, tag))
		return;
	words_add(&extension->tags, tag);
	shell_add(&run, "lvchange --quiet --addtag %s %s", tag, path);
	shared_group_change(plan, extension->group, run)->undo =
		shared_group_locked(extension->group, shell_command("relevo_remove_tags %s", tag));
}

static void plan_extension(struct plan *plan, const struct extension *extension)
{
	struct commands run = proof_check_size(extension->volume);
	struct plan_step *step;

	shell_add(&run, "lvextend --quiet --size %lldb %s", extension->to, extension->volume->path);
	step = shared_group_change(plan, extension->group, run);
	step->no_rollback = step->atomic = true;
}

static void plan_zeroes(struct plan *plan, const struct extension *extension)
{
	const struct guest *guest = extension->group->guest;
	const char *name = extension->grown->disk->name;
	struct plan_step *step =
		plan_add_commands(plan, guest->on, proof_check_volume(extension->volume));

	shell_add(&step->run, "relevo_zero_extension %s %s %s %s %lld %lld", guest->uri,
		guest->domain, name, extension->volume->path, extension->from, extension->to);
	step->title = arena_printf("zeroing the new part of %s", name);
}

/* QEMU gives a plain raw disk the whole device, even if it is asked for less. */
static long long find_capacity(const struct extension *extension)
{
	bool is_whole = is_plain_raw(guest_disk_element(
		guest_running(extension->group->guest), NULL, extension->grown->disk->path));

	return is_whole && extension->volume->size > extension->to ? extension->volume->size
								   : extension->to;
}

long long lvm_grow_plan(struct plan *plan, const struct shared_group *group,
	const struct host_volume *volume, const struct grown_disk *grown, long long size)
{
	const struct guest *guest = group->guest;
	struct extension extension = { .group = group,
		.volume = volume,
		.grown = grown,
		.from = volume->size < size ? volume->size : size,
		.to = size,
		.seen = guest_disk_size(guest, grown->disk) };
	long long capacity = find_capacity(&extension);
	const char *doubt;
	bool zeroes;

	read_tags(&extension);
	doubt = find_doubt(&extension);
	/* A thin pool clears a block when it is first used. */
	zeroes = !doubt && !volume->is_thin;
	if (doubt && !volume->is_thin)
		cli_report(guest->name,
			"warning: the new part of %s is not zeroed, and may contain old data: %s",
			grown->disk->name, doubt);
	if (zeroes && extension.seen < extension.from)
		cli_report(guest->name,
			"warning: the part of %s that its volume had before is not zeroed, and may contain old data",
			grown->disk->name);
	if (zeroes)
		plan_tag(plan, &extension);
	if (size > volume->size)
		plan_extension(plan, &extension);
	if (group->is_shared)
		plan_add_step(plan, group->hosts, "lvchange --quiet --refresh %s", volume->path);
	if (zeroes)
		plan_zeroes(plan, &extension);
	if (extension.tags.count)
		shared_group_change(
			plan, group, shell_command("relevo_remove_tags %p", &extension.tags));
	if (capacity >= extension.seen)
		proof_grow_disk(plan, guest, grown->disk, capacity);
	return capacity;
}
