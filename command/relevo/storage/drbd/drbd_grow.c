// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_grow: the volumes of both replicas grow first, then the DRBD device, and then the VM is
 * told. */
#include "storage/drbd/drbd_grow.h"

#include "cli/common.h"
#include "cli/format.h"
#include "guest/drbd/drbd_config.h"
#include "guest/guest.h"
#include "guest/guest_groups.h"
#include "guest/guest_parts.h"
#include "guest/guest_steps.h"
#include "guest/hypervisor.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "storage/storage_lvm.h"
#include "storage/storage_proof.h"

#define GIB (1LL << 30)

/* Internal DRBD metadata takes 32 KiB per GiB, plus at most 1 MiB, at the end of the volume. */
static long long add_metadata_size(long long size)
{
	return size + (size + GIB - 1) / GIB * (32 << 10) + (1 << 20);
}

/* A volume that has to grow on one host. */
struct growth {
	int host;
	const struct host_volume *volume;
	long long size;    /* the new size in bytes, rounded to whole extents */
	int minor;         /* of the DRBD device on that host */
	bool has_metadata; /* at the end of the volume */
};

/* Rounds the size to whole extents, and checks that the volume can grow in its group. */
static enum exit_code check_free_space(
	const struct guest *guest, struct growth *growth, long long size)
{
	const struct host_facts *facts = &guest->facts[growth->host];

	growth->size = guest_round_to_extents(host_find_group(facts, growth->volume->group), size);
	if (growth->size > growth->volume->size &&
		guest_check_group_local(guest, facts, growth->volume->group,
			arena_printf("grow '%s'", growth->volume->path),
			"lvextend it on one host and lvchange --refresh it on all others; then give relevo change the new size") !=
			EXIT_OK)
		return EXIT_REFUSED;
	return guest_check_space(facts, growth->volume->group, growth->size - growth->volume->size,
		"vgextend gives it another disk");
}

/* An external metadata volume must be large enough for the grown disk. */
static enum exit_code check_metadata_space(const struct drbd_replica *replica, long long target)
{
	const struct host_volume *meta = host_find_volume(replica->host, replica->meta);
	long long needed = add_metadata_size(target) - target;

	if (!meta || meta->size >= needed)
		return EXIT_OK;
	return cli_error(0, "lvextend it on both hosts first",
		"'%s' on '%s' has no room for the DRBD metadata of such a disk: it needs %s",
		replica->meta, replica->host->host, format_size(needed));
}

/* Finds the disk's backing volumes on all hosts. Refuses a backing disk that is no LVM volume. */
static enum exit_code find_growths(const struct guest *guest, const struct guest_disk *disk,
	long long target, struct growth growths[PLAN_HOSTS], int *ret_count)
{
	enum exit_code code = EXIT_OK;

	*ret_count = 0;
	for (int i = 0; i < guest->replicas && code == EXIT_OK; i++) {
		const struct drbd_replica *replica = &guest->replica[i];
		struct growth *growth = &growths[*ret_count];
		const struct host_volume *snapshot;

		if (strcmp(replica->mirror, disk->mirror) != 0 || replica->number != disk->number ||
			!*replica->backing || *ret_count == PLAN_HOSTS)
			continue;
		growth->host = (int)(replica->host - guest->facts);
		growth->minor = replica->minor;
		growth->has_metadata = !*replica->meta;
		growth->volume = host_find_volume(replica->host, replica->backing);
		if (!growth->volume)
			return cli_error(0, "make it larger by hand, then: drbdadm resize",
				"'%s' on '%s' is not an LVM volume", replica->backing,
				replica->host->host);
		snapshot = host_find_snapshot(replica->host, growth->volume);
		if (snapshot)
			return cli_error(0, host_snapshot_hint(snapshot),
				"'%s' on '%s' cannot grow while it has the snapshot '%s'",
				replica->backing, replica->host->host, snapshot->path);
		code = check_free_space(
			guest, growth, *replica->meta ? target : add_metadata_size(target));
		if (code == EXIT_OK)
			code = check_metadata_space(replica, target);
		++*ret_count;
	}
	return code;
}

/*
 * The rollback shrinks a volume only while its DRBD device still has the size `current`. If another
 * command or the administrator has grown it since, the VM may already use the new space.
 */
static void plan_volumes(struct disk_change *change, const struct growth growths[], int count,
	const char *tag, long long current)
{
	struct guest_steps tags = { 0 }, sizes = { 0 };
	struct plan *plan = change->plan;

	for (int i = 0; i < count; i++) {
		const struct growth *growth = &growths[i];
		const char *path = growth->volume->path;

		/* Internal metadata is at the end of the volume, where the zeroes begin. */
		tags.run[growth->host] = proof_check_size(growth->volume);
		storage_lvm_add_tag(&tags, growth->host, tag, *words_split(path));
		if (growth->size <= growth->volume->size)
			continue;
		sizes.run[growth->host] = sizes.undo[growth->host] =
			proof_check_volume(growth->volume);
		shell_add(&sizes.run[growth->host], "lvextend --quiet --size %lldb %s",
			growth->size, path);
		shell_add(&sizes.run[growth->host], "sync --data %s", path);
		shell_add(&sizes.undo[growth->host], "relevo_shrink_unused_volume %s %lld %d %lld",
			path, growth->volume->size, growth->minor, current / 512);
	}
	guest_plan_steps(plan, change->guest, &tags, NULL, false);
	guest_plan_steps(plan, change->guest, &sizes, NULL, false);
}

/*
 * Overwrites what earlier volumes have left in the new space. Returns true if the replicas are then
 * equal there. Internal metadata is at the old end of the volume, and becomes part of the disk.
 */
static bool plan_zeroes(struct disk_change *change, const struct guest_disk *disk,
	const struct growth growths[], int count)
{
	struct guest_steps steps = { 0 };
	bool equal = true;

	for (int i = 0; i < count; i++) {
		const struct growth *growth = &growths[i];

		/* Zeroes would take space in a thin pool, which clears a block when it is first
		 * used. */
		if (growth->volume->is_thin) {
			equal = false;
			continue;
		}
		steps.run[growth->host] = proof_check_volume(growth->volume);
		shell_add(&steps.run[growth->host], "relevo_drbd_zero_unused %s %d %lld",
			growth->volume->path, growth->minor,
			growth->has_metadata ? growth->volume->size : 0);
		equal = equal && !growth->has_metadata;
	}
	guest_plan_steps(change->plan, change->guest, &steps,
		arena_printf("zeroing the new part of %s", disk->name), false);
	return equal;
}

/* Resizes the DRBD device, notifies the VM, and removes the tags. */
static void plan_mirror(struct disk_change *change, const struct guest_disk *disk, long long target,
	const struct growth growths[], int count, const char *tag)
{
	const struct guest *guest = change->guest;
	struct plan *plan = change->plan;
	const char *device = disk->path;
	struct guest_steps tags = { 0 };
	const char *mirror = arena_printf("%s/%d", disk->mirror, disk->number);
	bool equal = plan_zeroes(change, disk, growths, count);
	struct plan_step *step = plan_add_step(plan, guest->on,
		equal ? "drbdadm -- --assume-clean resize %s" : "drbdadm resize %s", mirror);

	shell_add(&step->run, "relevo_drbd_await_size %s %lld", device, target);
	shell_add(&step->run, "relevo_drbd_await_sync %s", mirror);
	step->title = arena_printf(
		equal ? "growing %s" : "growing %s, and synchronising the new part", disk->name);
	step->shows_output = step->no_rollback = step->follows_guest = true;
	plan_add_step(plan, guest->on, "%s %s %s %s %s", guest_hypervisor(guest)->announce_size,
		guest->uri, guest->domain, disk->name, device)
		->follows_guest = true;
	for (int i = 0; i < count; i++) {
		struct commands *run = &tags.run[growths[i].host];

		*run = shell_command(
			"lvchange --quiet --deltag %s %s", tag, growths[i].volume->path);
		shell_add(run, "sync --data %s", growths[i].volume->path);
	}
	guest_plan_steps(plan, guest, &tags, NULL, true);
}

/*
 * DRBD 9.1.19 to 9.1.23 and 9.2.8 to 9.2.14 do not rewrite the activity log when it moves with the
 * end of the disk. The replica is then lost at the next power failure.
 */
static bool has_resize_bug(const char *module)
{
	int minor, patch;

	return sscanf(module, "9.%d.%d", &minor, &patch) == 2 &&
	       ((minor == 1 && patch >= 19) || (minor == 2 && patch >= 8 && patch <= 14));
}

/* Refuses to resize internal metadata with one of these versions. */
static enum exit_code check_drbd_version(const struct guest *guest, const struct guest_disk *disk)
{
	guest_each_replica (replica, guest)
		if (strcmp(replica->mirror, disk->mirror) == 0 && !*replica->meta &&
			has_resize_bug(replica->host->module))
			return cli_error(0, "update it to 9.2.15 or newer",
				"DRBD %s on '%s' loses a grown disk at the next power cut",
				replica->host->module, replica->host->host);
	return EXIT_OK;
}

enum exit_code drbd_grow(struct disk_change *change, const struct grown_disk *grown)
{
	const struct guest_disk *disk = grown->disk;
	const char *problem =
		drbd_find_problem(change->guest->facts, change->guest->count, disk->mirror);
	long long target = grown->target;
	struct growth growths[PLAN_HOSTS];
	enum exit_code code;
	int count;

	/* After an interrupted run, the new part of the disk may still be synchronizing. */
	if (problem && !grown->is_resumed)
		return cli_error(0, "try again when it is UpToDate on all sites",
			"DRBD resource '%s' %s", disk->mirror, problem);
	code = check_drbd_version(change->guest, disk);
	if (code == EXIT_OK)
		code = find_growths(change->guest, disk, target, growths, &count);
	if (code != EXIT_OK)
		return code;
	plan_volumes(change, growths, count, grown->tag, guest_disk_size(change->guest, disk));
	plan_mirror(change, disk, target, growths, count, grown->tag);
	return EXIT_OK;
}
