// SPDX-License-Identifier: GPL-2.0-or-later
/* add_disk: the disk of a new VM, on its own DRBD resource or as an image in a shared directory. */
#include "verbs/add/add_disk.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/cleanup.h"
#include "base/host_name.h"
#include "base/xml.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "cli/words.h"
#include "guest/drbd_config.h"
#include "guest/drbd_create.h"
#include "guest/guest.h"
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
	bool named = false;

	for (int i = 0; i < guest->disks; i++)
		named = named || volume_same(guest->disk[i].path, path);
	return named && guest_is_unfinished(guest);
}

/*
 * Checks a host's reply about the directory: the file system type, free bytes and an existing file.
 */
static enum exit_code check_directory(const struct add *add, const struct host_call *call)
{
	char type[256], available[256], file[256], free[24];
	const char *rest = next_line(next_line(call->text, type), available);
	bool is_shared = false;

	next_line(rest, file);
	if (!*type)
		return cli_error(0, "mount it there", "there is no folder '%s' on '%s'",
			add_options.directory, call->host);
	for (size_t i = 0; i < ARRAY_SIZE(shared_file_systems); i++)
		is_shared = is_shared || strcmp(type, shared_file_systems[i]) == 0;
	if (!is_shared)
		return cli_error(0, "without --folder it gets a mirror",
			"'%s' on '%s' is no folder that hosts share, but on a disk of its own (%s)",
			add_options.directory, call->host, type);
	if (*file && !is_leftover(&add->guest, add->disk))
		return cli_error(
			0, "take another name, or remove it", "there is a file '%s'", file);
	if (atoll(available) < add->mirror.size && add_options.iso == NULL)
		cli_report(add->name, "'%s' has %s free, which is less than its disk may take",
			add_options.directory, format_bytes(free, atoll(available)));
	return EXIT_OK;
}

static enum exit_code place_image(struct add *add)
{
	const char *const names[] = { add->home, add->peer };
	struct host_call calls[PLAN_HOSTS] = { 0 };
	enum exit_code code;

	add->disk = arena_printf("%s/%s.qcow2", add_options.directory, add->name);
	code = host_ask_all(calls, add->guest.self, names, 2,
		shell_command("relevo_directory_facts %s %s", add_options.directory, add->disk));
	for (int i = 0; i < 2; i++) {
		if (code == EXIT_OK)
			code = check_directory(add, &calls[i]);
		free(calls[i].text);
	}
	return code;
}

/* The LVM volume of this host that an adopted VM has as its disk, under whichever path; or NULL. */
static const struct host_volume *find_old_volume(const struct add *add)
{
	const struct host_facts *local = &add->guest.facts[add->mirror.host[0]];
	const struct host_volume *volume = host_find_volume(local, add->old_disk);
	auto_free char *path = NULL;

	if (volume)
		return volume;
	path = host_run(add->guest.self, add->guest.self,
		shell_command("relevo_find_volume %s", add->old_disk), 60000, NULL);
	return path ? host_find_volume(local, path) : NULL;
}

/* A volume with raw data becomes the backing disk of this host's replica. An image is converted. */
static void adopt_volume(struct add *add)
{
	const struct host_volume *volume = add_options.adopt ? find_old_volume(add) : NULL;

	if (!volume)
		return;
	if (!add->mirror.group)
		add->mirror.group = volume->group;
	if (strcmp(add->old_format, "raw") != 0) {
		if (strcmp(strrchr(volume->path, '/') + 1, add->name) == 0)
			add->mirror.volume = arena_printf("%s.raw", add->name);
		return;
	}
	if (add->mirror.size > volume->size)
		add_note(add,
			"--size has no effect on a volume that is adopted: relevo change makes it larger afterwards");
	add->mirror.adopted = volume->path;
	add->mirror.size = volume->size;
}

enum exit_code add_place_disk(struct add *add)
{
	const char *protocol;
	enum exit_code code;

	if (add_options.directory)
		return place_image(add);
	adopt_volume(add);
	add->mirror.has_leftovers = guest_is_unfinished(&add->guest);
	if (add->mirror.adopted && !host_name_equal(add->home, add->guest.self))
		return cli_error(0, "move it later, when both halves are equal",
			"'%s' must be at home on '%s', where its volume is", add->name,
			add->guest.self);
	code = drbd_allocate(&add->mirror, &add->guest);
	add->disk = arena_printf("/dev/drbd%d", add->mirror.minor);
	protocol = drbd_config_option(add->mirror.model, "net", "protocol");
	if (*protocol && strcasecmp(protocol, "C") != 0)
		add_note(add,
			"its mirror gets protocol %s, as '%s' has: a failover can lose the last writes",
			protocol, xml_get(add->mirror.model, "name"));
	return code;
}

struct commands add_remove_disk(const struct add *add)
{
	if (add_options.directory)
		return shell_command("rm -f %s", add->disk);
	return drbd_remove_unfinished(&add->guest, &add->mirror);
}

void add_plan_disk(struct add *add)
{
	if (add->mirror.adopted) /* DRBD cannot attach a volume that is in use */
		add_plan_source(add);
	if (!add_options.directory)
		drbd_plan_create(&add->plan, &add->guest, &add->mirror);
}

static void plan_image(struct add *add)
{
	struct plan *plan = &add->plan;
	const char *disk = add->disk;
	const struct words *source = add_options.iso ? NULL : add_plan_source(add);
	struct plan_step *step;

	if (source) {
		step = plan_add_step(plan, add->guest.self,
			"relevo_privately qemu-img convert -p -O qcow2 %p %s", source, disk);
		shell_add(&step->run, "qemu-img resize -q %s %lld", disk, add->mirror.size);
		step->title = add_is_import() ? "its disk is copied" : "its image is copied";
		step->shows_progress = true;
	} else {
		step = plan_add_step(plan, add->guest.self,
			"relevo_privately qemu-img create -q -f qcow2 %s %lld", disk,
			add->mirror.size);
	}
	step->undo = add_remove_disk(add);
	add_plan_close(add);
}

/* The image is written to both replicas, whose other blocks are zeroes. */
void add_plan_content(struct add *add)
{
	const char *name = add->mirror.name;
	struct plan_step *step;

	if (add_options.directory) {
		plan_image(add);
		return;
	}
	if (!add_options.iso && !add->mirror.adopted) {
		const struct words *source = add_plan_source(add);

		step = plan_add_step(&add->plan, add->guest.self, "drbdadm primary %s", name);
		shell_add(&step->run, "qemu-img convert -p -n --target-is-zero -O raw %p %s",
			source, add->disk);
		shell_add(&step->run, "drbdadm secondary %s", name);
		step->title = add_is_import() ? "its disk is copied" : "its image is copied";
		step->shows_progress = true;
		add_plan_close(add);
	}
}

void add_plan_end(struct add *add)
{
	plan_add_step(&add->plan, add->guest.all, "relevo_delete_line %s %s", GUEST_UNFINISHED,
		add->guest.file);
	if (!add_options.directory)
		drbd_plan_finish(&add->plan, &add->guest, &add->mirror);
}

void add_describe_disk(const struct add *add, int width)
{
	const struct guest *guest = &add->guest;
	const struct new_drbd *mirror = &add->mirror;
	char size[24], available[2][24], both_hosts[256];

	if (add_options.directory) {
		printf("%s will be a guest of %s and %s, and run on %s:\n  %-*s  %s, up to %s\n",
			add->name, guest->hosts[0], guest->hosts[1], add->home, width, "shared",
			add->disk, format_bytes(size, mirror->size));
		return;
	}
	snprintf(both_hosts, sizeof(both_hosts), "%s, %s", guest->hosts[0], guest->hosts[1]);
	for (int i = 0; i < 2; i++)
		format_bytes(
			available[i], host_find_group(&guest->facts[i], mirror->group)->free_bytes);
	printf("%s will be a guest on a mirror of %s and %s, and run on %s:\n", add->name,
		guest->hosts[0], guest->hosts[1], add->home);
	if (mirror->adopted)
		printf("  %-*s  %s, %s, as it is\n", width, add->home, mirror->adopted,
			format_bytes(size, mirror->size));
	printf("  %-*s  volume %s/%s, %s (free: %s on %s, %s on %s)\n", width,
		mirror->adopted ? add->peer : both_hosts, mirror->group, mirror->volume,
		format_bytes(size, mirror->size), available[0], guest->hosts[0], available[1],
		guest->hosts[1]);
	printf("  %-*s  mirror %s: /dev/drbd%d, TCP port %d\n", width, both_hosts, mirror->name,
		mirror->minor, mirror->port);
	if (mirror->tiebreaker.node)
		printf("  %-*s  its tiebreaker, without a disk\n", width, mirror->tiebreaker.node);
}
