// SPDX-License-Identifier: GPL-2.0-or-later
/* add_disk: each disk of a new VM is on its own DRBD resource, or is an image in a shared
 * directory. */
#include "verbs/add/add_disk.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/host_name.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "cli/words.h"
#include "guest/drbd_config.h"
#include "guest/drbd_create.h"
#include "guest/firmware_store.h"
#include "guest/guest.h"
#include "guest/guest_firmware.h"
#include "guest/guest_parts.h"
#include "guest/new_drbd.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_source.h"

/* Network and cluster file systems, by their names in stat(1). */
static const char *const shared_file_systems[] = { "nfs", "nfs4", "ceph", "fuseblk", "fuse",
	"ocfs2", "gfs2", "gfs/gfs2", "smb2", "cifs", "lustre", "gpfs", "v9fs", "afs" };

static const char *next_line(const char *text, char ret[256])
{
	size_t length = strcspn(text, "\n\1");

	snprintf(ret, 256, "%.*s", (int)length, text);
	return text + length + (text[length] == '\n');
}

/* True if an interrupted run has created this file: the unfinished definition names it. */
static bool is_leftover(const struct guest *guest, const char *path)
{
	struct domain_firmware firmware;
	bool named = guest->disks &&
		     guest_read_firmware(xmlDocGetRootElement(guest->xml), &firmware) &&
		     strcmp(path, guest_firmware_file(guest->name, guest->disk->path)) == 0;

	for (int i = 0; i < guest->disks; i++)
		named = named ||
			(!guest->disk[i].read_only && volume_same(guest->disk[i].path, path));
	return named && guest_is_unfinished(guest);
}

/*
 * Checks a host's reply about the directory: the file system type, free bytes and an existing file.
 */
static enum exit_code check_directory(
	const struct add *add, const struct add_disk *disk, const struct host_call *call)
{
	char type[256], available[256], file[256], free[24];
	const char *rest = next_line(next_line(call->text, type), available);
	bool is_shared = false;

	next_line(rest, file);
	if (!*type)
		return cli_error(0, "mount it there", "there is no directory '%s' on '%s'",
			add_options.directory, call->host);
	for (size_t i = 0; i < ARRAY_SIZE(shared_file_systems); i++)
		is_shared = is_shared || strcmp(type, shared_file_systems[i]) == 0;
	if (!is_shared)
		return cli_error(0, "without --folder its disk is replicated by DRBD",
			"'%s' on '%s' is not a shared directory, but on a local file system (%s)",
			add_options.directory, call->host, type);
	if (*file && !is_leftover(&add->guest, disk->path))
		return cli_error(
			0, "choose another name, or remove it", "there is a file '%s'", file);
	if (atoll(available) < disk->mirror.size && disk->source.name)
		cli_report(add->name, "'%s' has %s free, which is less than its disk may take",
			add_options.directory, format_bytes(free, atoll(available)));
	return EXIT_OK;
}

static enum exit_code place_file(struct add *add, struct add_disk *disk)
{
	const char *const names[] = { add->home, add->peer };
	struct host_call calls[PLAN_HOSTS] = { 0 };
	enum exit_code code;

	disk->path = disk == add->store ? guest_firmware_file(add->name, add->disk->path)
					: arena_printf("%s/%s.qcow2", add_options.directory,
						  disk->mirror.name);
	code = host_ask_all(calls, add->guest.self, names, 2,
		shell_command("relevo_directory_facts %s %s", add_options.directory, disk->path));
	for (int i = 0; i < 2; i++) {
		if (code == EXIT_OK)
			code = check_directory(add, disk, &calls[i]);
		free(calls[i].text);
	}
	return code;
}

/* The LVM volume of this host that an adopted VM has as a disk, under whichever path; or NULL. */
static const struct host_volume *find_old_volume(const struct add *add, const char *old)
{
	const struct host_facts *local = &add->guest.facts[add->host[0]];
	const struct host_volume *volume = host_find_volume(local, old);
	auto_free char *path = NULL;

	if (volume)
		return volume;
	path = host_run(add->guest.self, add->guest.self,
		shell_command("relevo_find_volume %s", old), 60000, NULL);
	return path ? host_find_volume(local, path) : NULL;
}

/* A volume with raw data becomes the backing disk of this host's replica. An image is converted. */
static void adopt_volume(struct add *add, struct add_disk *disk)
{
	const struct host_volume *volume = add_options.adopt && disk->source.path
						   ? find_old_volume(add, disk->source.path)
						   : NULL;
	struct new_drbd *mirror = &disk->mirror;

	if (!volume)
		return;
	if (!mirror->group)
		mirror->group = volume->group;
	if (strcmp(disk->source.format, "raw") != 0) {
		if (strcmp(strrchr(volume->path, '/') + 1, mirror->name) == 0)
			mirror->volume = arena_printf("%s.raw", mirror->name);
		return;
	}
	if (mirror->size > volume->size)
		add_note(add,
			"--size has no effect on a volume that is adopted: relevo change makes it larger afterwards");
	mirror->adopted = volume->path;
	mirror->size = volume->size;
}

static enum exit_code place_mirror(struct add *add, struct add_disk *disk)
{
	struct new_drbd *mirror = &disk->mirror;
	const char *protocol;
	enum exit_code code;

	adopt_volume(add, disk);
	if (!mirror->group)
		mirror->group = add->disk->mirror.group;
	if (mirror->adopted && !host_name_equal(add->home, add->guest.self))
		return cli_error(0, "move it later, when both replicas are in sync",
			"the preferred node of '%s' must be '%s', where its volume is", add->name,
			add->guest.self);
	code = drbd_allocate(mirror, &add->guest);
	disk->path = arena_printf("/dev/drbd%d", mirror->minor);
	protocol = drbd_config_option(mirror->model, "net", "protocol");
	if (*protocol && strcasecmp(protocol, "C") != 0)
		add_note(add,
			"its DRBD resource gets protocol %s, as '%s' has: a failover can lose the last writes%s",
			protocol, xml_get(mirror->model, "name"),
			add->disks > 1 ? ", and leave its disks at different ages" : "");
	return code;
}

static enum exit_code place_disk(
	struct add *add, struct add_disk *disk, const char *name, long long size)
{
	disk->mirror = (struct new_drbd){
		.name = name,
		.group = add_options.group,
		.like = add->model && add_options.like ? cib_parameter(add->model, "mirrors")
						       : NULL,
		.previous = disk == add->disk ? NULL : &disk[-1].mirror,
		.has_leftovers = guest_is_unfinished(&add->guest),
		.size = size,
		.host = { add->host[0], add->host[1] },
	};
	return add_options.directory ? place_file(add, disk) : place_mirror(add, disk);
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

struct commands add_remove_disks(const struct add *add, const char **ret_hosts)
{
	const struct new_drbd *last = &add->disk[add_count_volumes(add) - 1].mirror;
	struct words files = { 0 };

	*ret_hosts = add_options.directory ? add->guest.all : drbd_all_hosts(&add->guest, last);
	if (!add_options.directory)
		return drbd_remove_unfinished(&add->guest, last);
	for (int i = 0; i < add_count_volumes(add); i++)
		words_add(&files, add->disk[i].path);
	return shell_command("rm -f %p", &files);
}

void add_plan_disks(struct add *add)
{
	if (add_adopts_volume(add)) /* DRBD cannot attach a volume that is in use */
		add_plan_shutdown(add);
	for (int i = 0; i < add_count_volumes(add) && !add_options.directory; i++)
		drbd_plan_create(&add->plan, &add->guest, &add->disk[i].mirror);
}

/* Adds a step that writes to a disk. On DRBD it writes to both replicas. */
static struct plan_step *plan_write(
	struct add *add, const struct add_disk *disk, struct commands write)
{
	struct plan_step *step =
		plan_add_commands(&add->plan, add->guest.self, (struct commands){ 0 });

	if (add_options.directory) {
		step->run = write;
		step->undo = shell_command("rm -f %s", disk->path);
		return step;
	}
	shell_add(&step->run, "drbdadm primary %s", disk->mirror.name);
	shell_append(&step->run, write);
	shell_add(&step->run, "drbdadm secondary %s", disk->mirror.name);
	return step;
}

/* Holes in the source are not written, because a new DRBD device has zeroes. */
static void plan_copy(struct add *add, const struct add_disk *disk)
{
	const char *kind = add_is_import() ? "disk" : "image";
	struct commands copy = { 0 }, close_source;
	const struct words *source = add_plan_source(add, disk, &close_source);
	struct plan_step *step;

	if (add_options.directory) {
		shell_add(&copy, "relevo_privately qemu-img convert -p -O qcow2 %p %s", source,
			disk->path);
		shell_add(&copy, "qemu-img resize -q %s %lld", disk->path, disk->mirror.size);
	} else {
		shell_add(&copy, "qemu-img convert -p -n --target-is-zero -O raw %p %s", source,
			disk->path);
	}
	step = plan_write(add, disk, copy);
	step->title = add->disks == 1 ? arena_printf("copying the %s", kind)
				      : arena_printf("copying %s %d of %d", kind,
						(int)(disk - add->disk) + 1, add->disks);
	step->shows_progress = true;
	if (close_source.text)
		plan_add_commands(&add->plan, add->guest.self, close_source);
}

static void plan_store(struct add *add)
{
	struct commands fill = { 0 };

	if (add_options.directory)
		shell_add(&fill, "relevo_create_firmware_store %s", add->store->path);
	for (int item = 0; item < FIRMWARE_ITEMS; item++)
		if (add->firmware[item].name)
			shell_add(&fill, "relevo_save_firmware %s %s %s %p", FIRMWARE_HELPER,
				add->store->path, add->firmware[item].name,
				add_read_command(add->firmware[item].path));
	if (fill.text)
		plan_write(add, add->store, fill);
}

void add_plan_content(struct add *add)
{
	if (!add_adopts_volume(add))
		add_plan_shutdown(add);
	for (const struct add_disk *disk = add->disk; disk < add->disk + add->disks; disk++)
		if (disk->source.name && !disk->mirror.adopted)
			plan_copy(add, disk);
		else if (add_options.directory)
			plan_write(add, disk,
				shell_command(
					"relevo_privately qemu-img create -q -f qcow2 %s %lld",
					disk->path, disk->mirror.size));
	if (add->store)
		plan_store(add);
}

void add_plan_end(struct add *add)
{
	const struct new_drbd both_hosts = { .host = { 0, 1 } };

	plan_add_step(&add->plan, add->guest.all, "relevo_delete_line %s %s", GUEST_UNFINISHED,
		add->guest.file);
	if (!add_options.directory)
		drbd_plan_finish(&add->plan, &add->guest, &both_hosts);
}

static void describe_mirror(const struct add *add, const struct new_drbd *mirror, int width)
{
	const struct guest *guest = &add->guest;
	const char *both_hosts = arena_printf("%s, %s", guest->hosts[0], guest->hosts[1]);
	char size[24], available[2][24];

	for (int i = 0; i < 2; i++)
		format_bytes(
			available[i], host_find_group(&guest->facts[i], mirror->group)->free_bytes);
	if (mirror->adopted)
		printf("  %-*s  %s, %s, as it is\n", width, add->home, mirror->adopted,
			format_bytes(size, mirror->size));
	printf("  %-*s  volume %s/%s, %s (free: %s on %s, %s on %s)\n", width,
		mirror->adopted ? add->peer : both_hosts, mirror->group, mirror->volume,
		format_bytes(size, mirror->size), available[0], guest->hosts[0], available[1],
		guest->hosts[1]);
	printf("  %-*s  DRBD resource %s: /dev/drbd%d, TCP port %d\n", width, both_hosts,
		mirror->name, mirror->minor, mirror->port);
	if (mirror->tiebreaker.node)
		printf("  %-*s  its tiebreaker, without a disk\n", width, mirror->tiebreaker.node);
}

void add_describe_disks(const struct add *add, int width)
{
	const struct guest *guest = &add->guest;
	char size[24];

	printf("%s will be a guest %s %s and %s, and run on %s:\n", add->name,
		add_options.directory ? "of" : "with DRBD replicas on", guest->hosts[0],
		guest->hosts[1], add->home);
	for (int i = 0; i < add_count_volumes(add); i++)
		if (add_options.directory)
			printf("  %-*s  %s, up to %s\n", width, "shared", add->disk[i].path,
				format_bytes(size, add->disk[i].mirror.size));
		else
			describe_mirror(add, &add->disk[i].mirror, width);
}
