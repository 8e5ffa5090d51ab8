// SPDX-License-Identifier: GPL-2.0-or-later
/* storage_directory: an image exists once for all hosts, and QEMU's file locks keep a second host
 * out. */
#include "storage/storage_directory.h"

#include "cli/common.h"
#include "cli/format.h"
#include "guest/guest.h"
#include "guest/guest_firmware.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/hypervisor.h"
#include "guest/images/image_source.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"
#include "storage/disk_openers.h"
#include "storage/guest_users.h"
#include "storage/storage_access.h"
#include "storage/storage_proof.h"

/* A line of a reply, counted from 0; "" if it is missing. */
static const char *read_line(const char *text, int number)
{
	for (; number && strchr(text, '\n'); number--)
		text = strchr(text, '\n') + 1;
	return arena_printf("%.*s", number ? 0 : (int)strcspn(text, "\n\1"), text);
}

/* True if an interrupted run has created this file: the unfinished definition names it. */
static bool is_leftover(const struct guest *guest, const char *path)
{
	struct domain_firmware firmware;
	bool named = guest->disks &&
		     guest_read_firmware(xmlDocGetRootElement(guest->xml), &firmware) &&
		     strcmp(path, guest_firmware_file(guest->name, guest->disk->path)) == 0;

	guest_each_disk (disk, guest)
		named = named || (!disk->read_only && volume_same(disk->path, path));
	return named && guest_is_unfinished(guest);
}

/* See relevo_classify_file_system. */
static bool is_shared_type(const char *type)
{
	return strcmp(type, "shared") == 0;
}

enum exit_code storage_directory_hosts(
	struct words *ret, const struct guest *guest, const char *directory)
{
	const char *replies[PLAN_HOSTS];
	enum exit_code code = guest_ask_hosts(guest,
		shell_command("relevo_directory_facts %s %s", directory, directory), replies);

	for (int i = 0; i < guest->count && code == EXIT_OK; i++)
		if (is_shared_type(read_line(replies[i], 0)))
			words_add(ret, guest->hosts[i]);
	return code;
}

/* Checks a host's reply about the directory: the file system type, free bytes and an existing file.
 */
static enum exit_code check_directory(
	const struct new_disk *disk, const struct guest *guest, const struct host_call *call)
{
	const char *type = read_line(call->text, 0), *available = read_line(call->text, 1);
	const char *file = read_line(call->text, 2);

	if (!*type)
		return cli_error(0, "mount it there", "there is no directory '%s' on '%s'",
			disk->place, call->host);
	if (!is_shared_type(type) && !guest_is_local(guest))
		return cli_error(0, "without --folder its disk is replicated by DRBD",
			"'%s' on '%s' is not a shared directory, but on a local file system (%s)",
			disk->place, call->host, type);
	if (*file && !is_leftover(guest, disk->path))
		return cli_error(
			0, "choose another name, or remove it", "there is a file '%s'", file);
	if (atoll(available) < disk->size && !disk->is_empty && call->host == guest->hosts[0])
		cli_report(guest->name, "'%s' has %s free, which is less than its disk may take",
			disk->place, format_size(atoll(available)));
	return EXIT_OK;
}

/* This host writes the images, so it needs the directory even if it does not run the VM. */
static enum exit_code allocate(struct new_disk *disk, const struct guest *guest)
{
	struct host_call calls[PLAN_HOSTS + 1] = { 0 };
	struct words hosts = { 0 };
	enum exit_code code;

	for (int i = 0; i < guest->count; i++)
		words_add(&hosts, guest->hosts[i]);
	if (guest_host_number(guest, guest->self) < 0)
		words_add(&hosts, guest->self);
	disk->path = disk->is_store ? guest_firmware_file(guest->name, disk->previous->path)
				    : arena_printf("%s/%s.%s", disk->place, disk->name,
					      guest_hypervisor(guest)->image_format);
	code = host_ask_all(calls, guest->self, hosts.word, hosts.count,
		shell_command("relevo_directory_facts %s %s", disk->place, disk->path));
	for (int i = 0; i < hosts.count; i++) {
		if (code == EXIT_OK)
			code = check_directory(disk, guest, &calls[i]);
		free(calls[i].text);
	}
	if (code == EXIT_OK && !disk->previous)
		storage_access_warn(guest->self, &hosts, disk->place);
	return code;
}

static void describe(const struct new_disk *disk, const struct guest *guest, int width)
{
	printf("  %-*s  %s, up to %s\n", width, guest_is_local(guest) ? guest->all : "shared",
		disk->path, format_size(disk->size));
}

static void plan_cleanup(struct plan *plan, const struct guest *guest, const struct new_disk *last)
{
	struct words files[PLAN_HOSTS] = { 0 };

	for (int i = 0; i < guest->count; i++) {
		for (const struct new_disk *disk = last; disk; disk = disk->previous)
			words_add(&files[i], disk->path);
		plan_add_check(
			plan, guest->hosts[i], "a disk is in use", disk_require_closed(&files[i]));
	}
	proof_plan_file_removal(plan, guest, files, "cleaning up after an earlier run", false);
}

/* A rollback removes the file, and another command may have created it since the checks. */
static void plan_create(struct plan *plan, const struct guest *guest, const struct new_disk *disk)
{
	plan_add_step(plan, guest->all, "relevo_check_absent %s", disk->path);
}

/* Two hosts may have mounted different exports at the same path. */
static struct plan_step *plan_write(struct plan *plan, const struct guest *guest,
	const struct new_disk *disk, struct commands write)
{
	struct plan_step *step = plan_add_commands(plan, guest->self, write);

	step->undo = shell_command("rm -f %s", disk->path);
	plan_add_step(plan, guest->all, "relevo_await_shared_file %s", disk->path);
	return step;
}

/* The suffix of an image is its format. qemu-img warns if it has to guess that a file is raw. */
static struct commands fill(const struct new_disk *disk, const struct words *source)
{
	const char *format = strrchr(disk->path, '.') + 1;
	struct commands commands;

	if (disk->is_store)
		return shell_command("relevo_create_firmware_store %s", disk->path);
	if (!source)
		return shell_command("relevo_privately qemu-img create -q -f %s %s %lld", format,
			disk->path, disk->size);
	commands = shell_command(
		"relevo_privately qemu-img convert -p -O %s %p %s", format, source, disk->path);
	shell_add(&commands, "qemu-img resize -q %p %s %lld",
		words_split(strcmp(format, "raw") == 0 ? "-f raw" : ""), disk->path, disk->size);
	return commands;
}

static enum exit_code grow_disk(struct disk_change *change, const struct grown_disk *grown)
{
	proof_grow_disk(change->plan, change->guest, grown->disk, grown->target);
	return EXIT_OK;
}

/* Finds an image of the VM that an interrupted run has not hot-plugged yet, or returns NULL. */
static const struct guest_disk *find_unplugged_disk(
	const struct guest *guest, const struct added_disk *added)
{
	for (int i = 1; added->running && i < guest->disks; i++) {
		const struct guest_disk *disk = &guest->disk[i];

		if (disk->place == GUEST_IN_FILE && !disk->read_only &&
			guest_owns_file(guest, disk->path) &&
			!guest_disk_element(added->running, NULL, disk->path) &&
			guest_disk_element(added->definition, disk->name, NULL))
			return disk;
	}
	return NULL;
}

static enum exit_code check_writer(const struct guest *guest, const char *path)
{
	const char *writer = guest_choose_writer(guest);
	const char *why = storage_access_check_writer(guest->primitive, guest->self, writer, path);

	return why ? cli_error(0, NULL, "cannot add a disk to '%s' on '%s': %s", guest->name,
			     writer, why)
		   : EXIT_OK;
}

/*
 * A new image is created before the definition names it. So an interrupted run may have left an
 * empty one, which is created again with the requested size. An image with data belongs to someone
 * else, and must be neither overwritten nor removed by a rollback.
 */
static struct plan_step *plan_image(
	struct disk_change *change, const struct added_disk *added, const char *model)
{
	const char *type = xml_get(
		xml_child(guest_disk_element(added->definition, model, NULL), "driver"), "type");
	const char *format = *type ? type : "raw";
	const char *host = guest_choose_writer(change->guest);

	plan_add_step(change->early, host, "relevo_check_image_empty %s %s", added->path,
		image_source_options(
			&(struct image_source){ .path = added->path, .format = format }))
		->title = arena_printf("checking %s", added->path);
	return plan_add_step(change->early, host,
		"relevo_privately qemu-img create -q -f %s %s %lld", format, added->path,
		added->size);
}

static enum exit_code add_store(struct disk_change *change, struct added_disk *added)
{
	const struct guest *guest = change->guest;
	const char *user;

	added->path = guest_firmware_file(guest->domain, guest->disk->path);
	user = guest_find_referrer(guest, added->path);
	if (user)
		return cli_error(0, "set the parameter firmware_store to another file by hand",
			"'%s' belongs to '%s'", added->path, user);
	/* A store has no UUID, so one with content may be that of an earlier VM of this name. */
	plan_add_check(change->early, guest->on, "a file is in the way",
		shell_command("relevo_check_image_empty %s %s", added->path,
			image_source_options(
				&(struct image_source){ .path = added->path, .format = "raw" })));
	plan_add_step(change->early, guest->on, "relevo_create_firmware_store %s", added->path);
	return EXIT_OK;
}

/* The new image is beside the first one. */
static enum exit_code add_disk(struct disk_change *change, struct added_disk *added)
{
	const struct guest *guest = change->guest;
	const struct guest_disk *first = guest->disk,
				*unplugged = find_unplugged_disk(guest, added);
	const char *dot = strrchr(first->path, '.'), *slash = strrchr(first->path, '/'), *user;

	if (check_writer(guest, first->path) != EXIT_OK)
		return EXIT_REFUSED;
	/* The first disk may be a symbolic link from a local directory. */
	if (check_writer(guest,
		    arena_printf("%.*s", (int)(slash - first->path + 1), first->path)) != EXIT_OK)
		return EXIT_REFUSED;
	added->summary = "";
	if (!added->definition)
		return add_store(change, added);
	if (unplugged) {
		snprintf(added->name, sizeof(added->name), "%s", unplugged->name);
		added->path = unplugged->path;
		plan_image(change, added, unplugged->name);
		return EXIT_OK;
	}
	added->path = arena_printf("%.*s%s-%s%s", (int)(slash - first->path + 1), first->path,
		guest->domain, added->name, dot && dot > slash ? dot : "");
	user = guest_disk_element(added->definition, NULL, added->path)
		       ? guest->name
		       : guest_find_referrer(guest, added->path);
	if (user)
		return cli_error(0, "rename that file first", "'%s' is a disk of '%s' already",
			added->path, user);
	plan_image(change, added, first->name)->undo = shell_command("rm -f %s", added->path);
	return EXIT_OK;
}

bool storage_directory_plan_removal(
	struct plan *plan, const struct guest *guest, const struct guest_disk *only)
{
	struct words images[PLAN_HOSTS] = { 0 };
	bool is_deleted = false;

	for (int i = 0; i < guest->count; i++) {
		guest_each_disk (disk, guest)
			if ((!only || disk == only) && guest_owns_image(guest, i, disk))
				words_add(&images[i], disk->path);
		is_deleted |= images[i].count > 0;
	}
	proof_plan_file_removal(plan, guest, images, NULL, true);
	return is_deleted;
}

/* The image is removed while the definition still names it, so that a repeated command finds it. */
static enum exit_code remove_disk(
	struct disk_change *change, const char *name, bool *ret_is_deleted)
{
	const struct guest_disk *disk = guest_find_disk(change->guest, name);

	*ret_is_deleted =
		disk && storage_directory_plan_removal(change->early, change->guest, disk);
	return EXIT_OK;
}

const struct storage_kind storage_directory = {
	.format = "qcow2",
	.is_shared = true,
	.allocate = allocate,
	.describe = describe,
	.plan_cleanup = plan_cleanup,
	.plan_create = plan_create,
	.plan_write = plan_write,
	.fill = fill,
	.grow_disk = grow_disk,
	.add_disk = add_disk,
	.remove_disk = remove_disk,
};
