// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * change_disk: makes a disk larger while its guest runs. What the size is to be is a tag of the
 * volumes until all have it, so that "+10G" typed again after an interruption adds it once.
 */
#include "verbs/change/change_disk.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/guest_steps.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/change/change_context.h"

#define GIB (1LL << 30)

/* A mirror keeps 32 KiB for each GiB and 1 MiB at most, at the end of its volume. */
static long long with_meta(long long size)
{
	return size + (size + GIB - 1) / GIB * (32 << 10) + (1 << 20);
}

/* What an earlier call that was cut off wanted of this disk. False: there was none. */
static bool find_aim(const struct guest *guest, const struct change_request *wish,
	long long *ret_by, long long *ret_to)
{
	auto_free char *tag = guest_tag(guest->name), *begin = NULL;

	if (asprintf(&begin, "%s.%s.by-", tag, wish->disk) < 0)
		abort();
	for (int i = 0; i < guest->count; i++)
		for (int j = 0; j < guest->facts[i].volumes; j++) {
			const char *at = strstr(guest->facts[i].volume[j].tags, begin);

			if (at && sscanf(at + strlen(begin), "%lld.to-%lld", ret_by, ret_to) == 2)
				return true;
		}
	return false;
}

/*
 * The tag by which a growth is known: by how much, and what it comes to. That of an earlier call
 * stays the same, however this one says it, so that it goes at the end.
 */
static char *write_aim(const struct guest *guest, const struct change_request *wish, long long aim)
{
	long long by = wish->more ? wish->amount : 0;
	auto_free char *tag = guest_tag(guest->name);
	char *ret;

	find_aim(guest, wish, &by, &aim);
	if (asprintf(&ret, "%s.%s.by-%lld.to-%lld", tag, wish->disk, by, aim) < 0)
		abort();
	return ret;
}

/* The size that the disk is to have, or what is wrong has been told. */
static enum exit_code choose_aim(
	const struct guest *guest, const struct change_request *wish, long long now, long long *ret)
{
	char old[24], new[24];
	long long by, to;

	*ret = wish->more ? now + wish->amount : wish->amount;
	if (find_aim(guest, wish, &by, &to)) {
		if (wish->more ? by != wish->amount : to != wish->amount)
			return cli_error(0, NULL,
				"an earlier change of '%s' to %s was cut off: relevo change %s %s=%lld ends it",
				wish->disk, format_bytes(new, to), guest->name, wish->disk, to);
		*ret = to; /* or a little less than it has by now: LVM has whole extents */
		return EXIT_OK;
	}
	if (*ret < now)
		return cli_error(0, "what is in it would be cut off",
			"'%s' has %s and cannot be made smaller", wish->disk,
			format_bytes(old, now));
	return EXIT_OK;
}

/* A volume that has to grow on one host. */
struct growth {
	int host;
	const struct host_volume *volume;
	long long size; /* bytes that it is to have, whole extents */
	int minor;      /* of the mirror's device there */
};

/* Is there room for it? */
static enum exit_code check_room(const struct guest *guest, struct growth *growth, long long size)
{
	const struct host_facts *facts = &guest->facts[growth->host];
	const struct host_group *group = host_find_group(facts, growth->volume->group);
	long long extent = group && group->extent ? group->extent : 4 << 20;
	long long missing;
	char text[24];

	growth->size = (size + extent - 1) / extent * extent;
	missing = growth->size - growth->volume->size - (group ? group->room : 0);
	if (missing <= 0)
		return EXIT_OK;
	return cli_error(0, "vgextend gives it another disk", "volume group '%s' on '%s' lacks %s",
		growth->volume->group, facts->host, format_bytes(text, missing));
}

/* DRBD's data on a volume of its own must have room for that of a larger disk. */
static enum exit_code check_meta(const struct drbd_replica *replica, long long aim)
{
	const struct host_volume *meta = host_find_volume(replica->host, replica->meta);
	long long needed = with_meta(aim) - aim;
	char text[24];

	if (!meta || meta->size >= needed)
		return EXIT_OK;
	return cli_error(0, "lvextend it on both hosts first",
		"'%s' on '%s' has no room for DRBD's data of such a disk: it needs %s",
		replica->meta, replica->host->host, format_bytes(text, needed));
}

/* The volumes of all hosts under a disk, or one that is no volume has been told. */
static enum exit_code find_growths(const struct guest *guest, const struct guest_disk *disk,
	long long aim, struct growth growths[PLAN_HOSTS], int *ret_count)
{
	enum exit_code code = EXIT_OK;

	*ret_count = 0;
	for (int i = 0; i < guest->replicas && code == EXIT_OK; i++) {
		const struct drbd_replica *replica = &guest->replica[i];
		struct growth *growth = &growths[*ret_count];

		if (strcmp(replica->mirror, disk->mirror) != 0 || replica->number != disk->number ||
			!*replica->backing || *ret_count == PLAN_HOSTS)
			continue;
		growth->host = (int)(replica->host - guest->facts);
		growth->minor = replica->minor;
		growth->volume = host_find_volume(replica->host, replica->backing);
		if (!growth->volume)
			return cli_error(0, "make it larger by hand, then: drbdadm resize",
				"'%s' on '%s' is no volume of LVM's", replica->backing,
				replica->host->host);
		code = check_room(guest, growth, *replica->meta ? aim : with_meta(aim));
		if (code == EXIT_OK)
			code = check_meta(replica, aim);
		++*ret_count;
	}
	return code;
}

static struct commands extend_volume(const char *path, long long size)
{
	struct commands commands = shell_command("lvextend --quiet --size %lldb %s", size, path);

	shell_add(&commands, "sync %s", path);
	return commands;
}

/*
 * A volume gets smaller again only while its mirror has the size `now`: what another call, or a
 * person, has made of it since this one was planned may be in use by the guest.
 */
static void plan_volumes(struct change *change, const struct growth growths[], int count,
	const char *tag, long long now)
{
	struct guest_steps tags = { 0 }, sizes = { 0 };
	struct plan *plan = &change->plan;

	for (int i = 0; i < count; i++) {
		const struct growth *growth = &growths[i];
		const char *path = growth->volume->path;

		tags.run[growth->host] =
			shell_command("lvchange --quiet --addtag %s %s", tag, path);
		tags.undo[growth->host] =
			shell_command("lvchange --quiet --deltag %s %s", tag, path);
		if (growth->size <= growth->volume->size)
			continue;
		sizes.run[growth->host] = extend_volume(path, growth->size);
		sizes.undo[growth->host] =
			shell_command("relevo_shrink_unused_volume %s %lld %d %lld", path,
				growth->volume->size, growth->minor, now / 512);
	}
	guest_plan_steps(plan, &change->guest, &tags, NULL, false);
	guest_plan_steps(plan, &change->guest, &sizes, NULL, false);
}

/* The mirror takes the room, and qemu tells the guest; then the tags go. */
static void plan_mirror(struct change *change, const struct guest_disk *disk, long long aim,
	const struct growth growths[], int count, const char *tag)
{
	struct guest *guest = &change->guest;
	struct plan *plan = &change->plan;
	const char *device = disk->path;
	struct guest_steps tags = { 0 };
	const char *mirror = arena_printf("%s/%d", disk->mirror, disk->number);
	struct plan_step *step = plan_add_step(plan, guest->on, "drbdadm resize %s", mirror);

	shell_add(&step->run, "relevo_drbd_await_size %s %lld", device, aim);
	shell_add(&step->run, "relevo_drbd_await_sync %s", mirror);
	step->title = arena_printf("%s grows, and its new part is synchronised", disk->name);
	step->shows_output = step->no_rollback = step->follows_guest = true;
	plan_add_step(plan, guest->on, "relevo_announce_size %s %s %s %s", guest->uri,
		guest->domain, disk->name, device)
		->follows_guest = true;
	for (int i = 0; i < count; i++)
		tags.run[growths[i].host] = shell_command(
			"lvchange --quiet --deltag %s %s", tag, growths[i].volume->path);
	guest_plan_steps(plan, guest, &tags, NULL, true);
}

/*
 * DRBD 9.1.19 to 9.1.23 and 9.2.8 to 9.2.14 do not write the log of a disk's activity anew where it
 * moves to with the end of the disk: at the next power cut the disk is lost for the mirror.
 */
static bool loses_grown(const char *module)
{
	int minor, patch;

	return sscanf(module, "9.%d.%d", &minor, &patch) == 2 &&
	       ((minor == 1 && patch >= 19) || (minor == 2 && patch >= 8 && patch <= 14));
}

/* Refuses what such a version would lose. */
static enum exit_code check_version(const struct guest *guest, const struct guest_disk *disk)
{
	for (int i = 0; i < guest->replicas; i++) {
		const struct drbd_replica *replica = &guest->replica[i];

		if (strcmp(replica->mirror, disk->mirror) == 0 && !*replica->meta &&
			loses_grown(replica->host->module))
			return cli_error(0, "update it to 9.2.15 or newer",
				"DRBD %s on '%s' loses a grown disk at the next power cut",
				replica->host->module, replica->host->host);
	}
	return EXIT_OK;
}

static enum exit_code grow_mirror(struct change *change, const struct change_request *wish,
	const struct guest_disk *disk, long long aim)
{
	const char *trouble = guest_mirror_trouble(&change->guest, disk->mirror);
	struct growth growths[PLAN_HOSTS];
	auto_free char *tag = write_aim(&change->guest, wish, aim);
	enum exit_code code;
	long long by, to;
	int count;

	/* The part by which an unfinished call has made it larger may still be synchronised. */
	if (trouble && !find_aim(&change->guest, wish, &by, &to))
		return cli_error(0, "try again when it is good on all sites", "mirror '%s' %s",
			disk->mirror, trouble);
	code = check_version(&change->guest, disk);
	if (code == EXIT_OK)
		code = find_growths(&change->guest, disk, aim, growths, &count);
	if (code != EXIT_OK)
		return code;
	plan_volumes(change, growths, count, tag, guest_disk_size(&change->guest, disk));
	plan_mirror(change, disk, aim, growths, count, tag);
	return EXIT_OK;
}

/* A file, or a volume without a mirror, is one for all hosts. */
static enum exit_code grow_plain(
	struct change *change, const struct guest_disk *disk, long long aim)
{
	struct guest *guest = &change->guest;
	int host = guest_host_number(guest, guest->on);
	struct growth growth = { .host = host };
	struct plan *plan = &change->plan;
	enum exit_code code = EXIT_OK;
	struct plan_step *step;

	if (disk->place == GUEST_ON_VOLUME) {
		growth.volume = host_find_volume(&guest->facts[host], disk->path);
		code = growth.volume ? check_room(guest, &growth, aim) : EXIT_REFUSED;
		if (code == EXIT_OK && growth.size > growth.volume->size)
			plan_add_commands(plan, guest->on, extend_volume(disk->path, growth.size))
				->no_rollback = true;
	}
	if (code != EXIT_OK)
		return code;
	step = plan_add_step(plan, guest->on, "virsh -c %s blockresize %s %s %lldB", guest->uri,
		guest->domain, disk->name, growth.volume ? growth.size : aim);
	step->title = arena_printf("%s grows", disk->name);
	step->no_rollback = step->atomic = step->follows_guest = true;
	return EXIT_OK;
}

enum exit_code change_disk_size(struct change *change, const struct change_request *wish)
{
	const struct guest *guest = &change->guest;
	const struct guest_disk *disk = guest_find_disk(guest, wish->disk);
	char list[NAME_LIST_MAX] = "", old[24], new[24];
	enum exit_code code;
	long long now, aim, by, to;

	for (int i = 0; i < guest->disks; i++)
		name_list_add(list, "it has ", guest->disk[i].name);
	if (!disk || disk->cd || disk->place == GUEST_ELSEWHERE)
		return cli_error(
			0, list, "'%s' has no disk '%s' that can grow", guest->name, wish->disk);
	now = guest_disk_size(guest, disk);
	if (!*guest->on || !now)
		return cli_error(0, "start it first",
			"a disk grows while its guest runs, and '%s' does not", guest->name);
	code = choose_aim(guest, wish, now, &aim);
	if (code != EXIT_OK)
		return code;
	if (aim == now && !find_aim(guest, wish, &by, &to)) {
		change_describe(change, disk->name, "has %s already", format_bytes(old, now));
		return EXIT_OK;
	}
	change_describe(change, disk->name, "%s now. It cannot be made smaller again.",
		change_format_transition(format_bytes(old, now), format_bytes(new, aim)));
	return disk->place == GUEST_ON_MIRROR ? grow_mirror(change, wish, disk, aim)
					      : grow_plain(change, disk, aim);
}
