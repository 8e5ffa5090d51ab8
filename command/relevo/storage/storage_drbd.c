// SPDX-License-Identifier: GPL-2.0-or-later
/* storage_drbd: the disks of a new VM. The files drbd_* have what concerns an existing one. */
#include "storage/storage_drbd.h"

#include "cli/common.h"
#include "cli/format.h"
#include "cli/xml_edit.h"
#include "guest/cib_entries.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_create.h"
#include "guest/guest_parts.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "storage/drbd/drbd_disks.h"
#include "storage/drbd/drbd_grow.h"
#include "storage/drbd/drbd_move.h"
#include "storage/drbd/drbd_new.h"
#include "storage/storage_lvm.h"

/* A volume with raw data becomes the backing disk of this host's replica. An image is converted. */
static void adopt_volume(struct new_disk *disk)
{
	const struct host_volume *volume = disk->old_volume;
	struct new_drbd *mirror = &disk->mirror;

	if (!mirror->group)
		mirror->group = volume->group;
	if (!disk->is_old_raw) {
		if (strcmp(strrchr(volume->path, '/') + 1, mirror->name) == 0)
			mirror->volume = arena_printf("%s.raw", mirror->name);
		return;
	}
	if (mirror->size > volume->size)
		words_add(disk->notes,
			"--size has no effect on a volume that is adopted: relevo change makes it larger afterwards");
	mirror->adopted = volume->path;
	disk->size = mirror->size = volume->size;
	disk->is_adopted = true;
}

static void note_protocol(const struct new_disk *disk)
{
	const xmlNode *model = disk->mirror.model;
	const char *protocol = drbd_config_option(model, "net", "protocol");

	if (!*protocol || strcasecmp(protocol, "C") == 0)
		return;
	if (!disk->previous)
		words_add(disk->notes,
			arena_printf(
				"its DRBD resource gets protocol %s, as '%s' has: a failover can lose the last writes",
				protocol, xml_get(model, "name")));
	else if (!disk->previous->previous && !disk->is_store)
		words_add(disk->notes, "a failover can also leave its disks at different ages");
}

/* This host has the image, and so must have the first replica. */
static enum exit_code allocate(struct new_disk *disk, const struct guest *guest)
{
	const struct new_disk *first = disk;
	int self = guest_host_number(guest, guest->self);
	enum exit_code code;

	if (self < 0)
		return cli_error(0, "run it there",
			"'%s' will be on '%s' and '%s', and this is '%s'", guest->name,
			guest->hosts[0], guest->hosts[1], guest->self);
	disk->mirror = (struct new_drbd){
		.name = disk->name,
		.group = disk->place,
		.like = disk->like ? cib_parameter(disk->like, "mirrors") : NULL,
		.previous = disk->previous ? &disk->previous->mirror : NULL,
		.has_leftovers = guest_is_unfinished(guest),
		.size = disk->size,
		.host = { self, !self },
	};
	if (disk->old_volume)
		adopt_volume(disk);
	while (first->previous)
		first = first->previous;
	if (!disk->mirror.group)
		disk->mirror.group = first->mirror.group;
	code = drbd_allocate(&disk->mirror, guest);
	disk->path = arena_printf("/dev/drbd%d", disk->mirror.minor);
	note_protocol(disk);
	return code;
}

static void describe(const struct new_disk *disk, const struct guest *guest, int width)
{
	const struct new_drbd *mirror = &disk->mirror;
	const char *both_hosts = arena_printf("%s, %s", guest->hosts[0], guest->hosts[1]);
	const char *available[2];

	for (int i = 0; i < 2; i++)
		available[i] =
			format_size(host_find_group(&guest->facts[i], mirror->group)->free_bytes);
	if (mirror->adopted)
		printf("  %-*s  %s, %s, as it is\n", width, guest->hosts[mirror->host[0]],
			mirror->adopted, format_size(mirror->size));
	printf("  %-*s  volume %s/%s, %s (free: %s on %s, %s on %s)\n", width,
		mirror->adopted ? guest->hosts[mirror->host[1]] : both_hosts, mirror->group,
		mirror->volume, format_size(mirror->size), available[0], guest->hosts[0],
		available[1], guest->hosts[1]);
	printf("  %-*s  DRBD resource %s: /dev/drbd%d, TCP port %d\n", width, both_hosts,
		mirror->name, mirror->minor, mirror->port);
	if (mirror->tiebreaker.node)
		printf("  %-*s  its tiebreaker, without a disk\n", width, mirror->tiebreaker.node);
}

static void plan_cleanup(struct plan *plan, const struct guest *guest, const struct new_disk *last)
{
	plan_add_commands(plan, drbd_all_hosts(guest, &last->mirror),
		drbd_remove_unfinished(guest, &last->mirror))
		->title = "cleaning up after an earlier run";
}

static void plan_create(struct plan *plan, const struct guest *guest, const struct new_disk *disk)
{
	drbd_plan_create(plan, guest, &disk->mirror);
}

/* DRBD writes to both replicas. */
static struct plan_step *plan_write(struct plan *plan, const struct guest *guest,
	const struct new_disk *disk, struct commands write)
{
	struct plan_step *step = plan_add_step(plan, guest->self, "drbdadm primary %s", disk->name);

	shell_append(&step->run, write);
	shell_add(&step->run, "drbdadm secondary %s", disk->name);
	return step;
}

/* The VM leaves a host that has lost DRBD's quorum, if the other host has it. */
static void prefer_quorum(const struct cib_entries *entries, const char *guest, const char *mirror)
{
	const char *id = arena_printf("%s-with-quorum", guest);
	xmlNode *location = entries_add(entries, entries->constraints, "rsc_location", id);
	xmlNode *rule = entries_add(entries, location, "rule", arena_printf("%s-rule", id));
	xmlNode *expression =
		entries_add(entries, rule, "expression", arena_printf("%s-score", id));

	xml_set(location, "rsc", guest);
	xml_set(rule, "score", "2000");
	xml_set(expression, "attribute", arena_printf("mirror-%s-score", mirror));
	xml_set(expression, "operation", "gt");
	xml_set(expression, "value", "0");
}

static void add_entries(const struct cib_entries *entries, const struct guest *guest,
	const struct new_disk *disk, xmlNode *primitive, const xmlNode *model)
{
	const char *clone =
		entries_add_mirror(entries, guest, &disk->mirror, entries_find_mirror(model));
	const char *names = disk->name;

	for (const struct new_disk *other = disk->previous; other; other = other->previous)
		names = arena_printf("%s %s", other->name, names);
	entries_set(entries, primitive, "instance_attributes", "mirrors", names);
	entries_tie_to_mirror(entries, guest->name, clone);
	if (!disk->previous && disk->mirror.tiebreaker.node)
		prefer_quorum(entries, guest->name, disk->name);
}

static void plan_finish(struct plan *plan, const struct guest *guest, const struct new_disk *last)
{
	(void)last;
	drbd_plan_finish(plan, guest, &(struct new_drbd){ .host = { 0, 1 } });
}

const struct storage_kind storage_drbd = {
	.format = "raw",
	.is_block = true,
	.wants_io_uring = true,
	.allocate = allocate,
	.describe = describe,
	.plan_cleanup = plan_cleanup,
	.plan_create = plan_create,
	.plan_write = plan_write,
	.fill = storage_lvm_fill,
	.add_entries = add_entries,
	.plan_finish = plan_finish,
	.grow_disk = drbd_grow,
	.add_disk = drbd_disks_add,
	.finish_disk = drbd_disks_finish,
	.move_disk = drbd_move,
	.remove_disk = drbd_disks_remove,
};
