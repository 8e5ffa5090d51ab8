// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drbd_create: creates a DRBD resource on two hosts. Its metadata is on a small separate volume, so
 * it does not move when the disk grows.
 */
#include "guest/drbd/drbd_create.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/xml.h"
#include "cli/arena.h"
#include "cli/format.h"
#include "cli/message.h"
#include "cli/words.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_model.h"
#include "guest/drbd/drbd_template.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "guest/guest_groups.h"
#include "guest/guest_parts.h"
#include "remote/host_facts.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"

#define MINOR_LIMIT      1000
#define FIRST_PORT       7780         /* the port of minor 0 in the examples */
#define METADATA_PER_TIB (32LL << 20) /* bytes of bitmap for each TiB of disk */
#define METADATA_EXTRA   (4 << 20)    /* for the few KiB besides the bitmap */

/* Leaves room for the disk to grow to twice its size, and at least to 1 TiB. */
static long long metadata_size(const struct new_drbd *mirror)
{
	return (((2 * mirror->size - 1) >> 40) + 1) * METADATA_PER_TIB + METADATA_EXTRA;
}

/* The LVM tag of the volumes until the resource is complete. */
static const char *unfinished_tag(const struct guest *guest, const struct new_drbd *mirror)
{
	auto_free char *tag = guest_tag(guest->name);

	return arena_printf("%s%s", tag, mirror->tag_suffix ? mirror->tag_suffix : "");
}

/* True for a volume that an interrupted run has left behind. */
static bool is_leftover(
	const struct new_drbd *mirror, const struct guest *guest, const struct host_volume *volume)
{
	return guest_has_tag(guest, volume, mirror->tag_suffix ? mirror->tag_suffix : "");
}

static const xmlNode *first_resource(const struct host_facts *facts)
{
	return drbd_config_next(facts->drbd, NULL);
}

/* True if a TCP socket listens on the port. */
static bool is_port_in_use(const char *ports, int port)
{
	unsigned local, state;

	for (; *ports; ports += strcspn(ports, "\n"), ports += *ports != '\0')
		if (sscanf(ports, " %*d: %*[0-9A-F]:%X %*[0-9A-F]:%*X %X", &local, &state) == 2 &&
			(int)local == port && state == 0x0a)
			return true;
	return false;
}

/* True if DRBD 8.4 or 9 has a device with this minor in the kernel. */
static bool is_minor_in_use(const char *states, int minor)
{
	char word[32];

	snprintf(word, sizeof(word), "\n%2d: cs:", minor);
	if (strstr(states, word))
		return true;
	snprintf(word, sizeof(word), " minor:%d ", minor);
	return strstr(states, word);
}

static bool has_minor(const xmlNode *resource, int minor)
{
	char number[16];

	snprintf(number, sizeof(number), "%d", minor);
	for (const xmlNode *host_section = xml_child(resource, "host"); host_section;
		host_section = xml_next(host_section, "host"))
		for (const xmlNode *volume = xml_child(host_section, "volume"); volume;
			volume = xml_next(volume, "volume"))
			if (xml_is(xml_child(volume, "device"), "minor", number))
				return true;
	return false;
}

/* DRBD 9 also has addresses in connections and their paths. */
static bool has_port(const xmlNode *element, int port)
{
	if (xml_named(element, "address"))
		return atoi(xml_get(element, "port")) == port;
	xml_each (child, element, NULL)
		if (has_port(child, port))
			return true;
	return false;
}

/* True if a minor or port is configured or in use on a host, other than by the resource `name`. */
static bool is_number_taken(const struct host_facts *facts, const char *name, int number,
	bool (*has_number)(const xmlNode *resource, int number))
{
	bool own = false;

	for (const xmlNode *resource = first_resource(facts); resource;
		resource = xml_next(resource, "resource"))
		if (has_number(resource, number) && !xml_is(resource, "name", name))
			return true;
		else if (has_number(resource, number))
			own = true;
	return !own && (has_number == has_minor ? is_minor_in_use(facts->states, number)
						: is_port_in_use(facts->ports, number));
}

bool drbd_is_minor_taken(const struct host_facts *facts, const char *resource, int minor)
{
	return is_number_taken(facts, resource, minor, has_minor);
}

bool drbd_is_port_taken(const struct host_facts *facts, const char *resource, int port)
{
	return is_number_taken(facts, resource, port, has_port);
}

/*
 * True if a minor or port is free in the whole cluster. A resource with the new name does not
 * count, because it is a leftover of an interrupted run and will be removed.
 */
static bool is_number_free(const struct new_drbd *mirror, const struct guest *guest, int number,
	bool (*has_number)(const xmlNode *resource, int number))
{
	for (const struct new_drbd *other = mirror->previous; other; other = other->previous)
		if (number == (has_number == has_minor ? other->minor : other->port))
			return false;
	for (int i = 0; i < (mirror->tiebreaker.node ? 3 : 2); i++)
		if (is_number_taken(
			    i < 2 ? &guest->facts[mirror->host[i]] : &mirror->tiebreaker.facts,
			    mirror->name, number, has_number))
			return false;
	for (int i = 0; i < mirror->other_count; i++)
		if (is_number_taken(&mirror->others[i], mirror->name, number, has_number))
			return false;
	return true;
}

/* Prefers /dev/drbd5 and port 7785 for the name g5. */
static enum exit_code choose_minor_and_port(struct new_drbd *mirror, const struct guest *guest)
{
	const char *digits = mirror->name + strlen(mirror->name);
	int minor = 1, port;

	while (digits > mirror->name && digits[-1] >= '0' && digits[-1] <= '9')
		digits--;
	if (*digits && strlen(digits) < 4 && is_number_free(mirror, guest, atoi(digits), has_minor))
		minor = atoi(digits);
	while (minor < MINOR_LIMIT && !is_number_free(mirror, guest, minor, has_minor))
		minor++;
	port = FIRST_PORT + minor;
	while (port < FIRST_PORT + 2 * MINOR_LIMIT &&
		!is_number_free(mirror, guest, port, has_port))
		port++;
	if (minor == MINOR_LIMIT || port == FIRST_PORT + 2 * MINOR_LIMIT)
		return cli_error(
			0, NULL, "there is no free minor number or port for another DRBD resource");
	mirror->minor = minor;
	mirror->port = port;
	return EXIT_OK;
}

/* Chooses the volume group of the model resource, or else the only one that both hosts have. */
static enum exit_code choose_volume_group(struct new_drbd *mirror, const struct guest *guest)
{
	const struct host_facts *first_host = &guest->facts[mirror->host[0]];
	const struct host_facts *second_host = &guest->facts[mirror->host[1]];
	const xmlNode *volume =
		xml_child(drbd_config_own_host(mirror->model, first_host), "volume");
	const struct host_volume *model;
	char list[NAME_LIST_MAX] = "", path[256];
	int count = 0;

	xml_copy_text(path, sizeof(path), xml_child(volume, "disk"));
	model = host_find_volume(first_host, path);
	if (!mirror->group && model && host_find_group(second_host, model->group))
		mirror->group = model->group;
	if (mirror->group)
		return EXIT_OK;
	for (int i = 0; i < first_host->groups; i++)
		if (host_find_group(second_host, first_host->group[i].name)) {
			mirror->group = first_host->group[i].name;
			name_list_add(list, "there are ", mirror->group);
			count++;
		}
	if (count == 1)
		return EXIT_OK;
	return cli_error(0,
		count ? list : "create one with vgcreate, and select it with --volume-group=NAME",
		count ? "select a volume group with --volume-group=NAME"
		      : "'%s' and '%s' have no volume group of the same name",
		first_host->host, second_host->host);
}

static long long round_to_extents(long long bytes, const struct host_group *group)
{
	return (bytes + group->extent - 1) / group->extent * group->extent;
}

/* What the resource and those before it in the plan take of a volume group. */
static long long count_needed_space(
	const struct new_drbd *mirror, const struct host_group *group, bool is_first_host)
{
	long long needed = 0;

	for (; mirror; mirror = mirror->previous) {
		if (strcmp(mirror->group, group->name) != 0)
			continue;
		if (!mirror->adopted || !is_first_host)
			needed += round_to_extents(mirror->size, group);
		needed += round_to_extents(metadata_size(mirror), group);
	}
	return needed;
}

/* Leftovers of an interrupted run count as free space. */
static enum exit_code check_free_space(
	const struct new_drbd *mirror, const struct guest *guest, const struct host_facts *facts)
{
	const struct host_group *group = host_find_group(facts, mirror->group);
	bool adopted = mirror->adopted && facts == &guest->facts[mirror->host[0]];
	long long needed, available;
	char size[24], path[256];

	if (!group)
		return cli_error(0, "--volume-group=NAME names another one",
			"there is no volume group '%s' on '%s'", mirror->group, facts->host);
	needed = count_needed_space(mirror, group, facts == &guest->facts[mirror->host[0]]);
	available = group->free_bytes;
	for (int i = 0; i < facts->volumes; i++) {
		const struct host_volume *volume = &facts->volume[i];
		bool left_over = is_leftover(mirror, guest, volume);

		if (left_over && strcmp(volume->group, mirror->group) == 0)
			available += volume->size;
		for (int is_metadata = adopted; is_metadata < 2; is_metadata++) {
			snprintf(path, sizeof(path), "/dev/%s/%s%s", mirror->group, mirror->volume,
				is_metadata ? ".md" : "");
			if (!left_over && volume_same(volume->path, path))
				return cli_error(0,
					"choose another name, or rename it with lvrename",
					"there is a volume '%s' on '%s'", path, facts->host);
		}
	}
	if (needed <= available)
		return EXIT_OK;
	return cli_error(0, "a smaller size, or vgextend", "the volume group '%s' on '%s' lacks %s",
		mirror->group, facts->host, format_bytes(size, needed - available));
}

/* Neither the new volumes nor the leftovers, which are removed, may be in a shared group. */
static enum exit_code check_groups_local(
	const struct new_drbd *mirror, const struct guest *guest, const struct host_facts *facts)
{
	enum exit_code code = guest_check_group_local(guest, facts, mirror->group,
		arena_printf("create the volumes of '%s'", mirror->name),
		"DRBD needs a local group on each host; relevo add also takes --folder or --volume-group");

	for (int i = 0; i < facts->volumes && code == EXIT_OK; i++)
		if (is_leftover(mirror, guest, &facts->volume[i]))
			code = guest_check_group_local(guest, facts, facts->volume[i].group,
				arena_printf("remove the leftover '%s'", facts->volume[i].path),
				"deactivate it on all hosts with lvchange -an, then lvremove it");
	return code;
}

/* Finds another resource in the new resource's file, /etc/drbd.d/NAME.res, or returns NULL. */
static const xmlNode *find_other_resource_in_file(
	const struct new_drbd *mirror, const struct host_facts *facts)
{
	const xmlNode *resource = first_resource(facts);
	auto_free char *location = NULL;

	if (asprintf(&location, "/etc/drbd.d/%s.res:", mirror->name) < 0)
		abort();
	while (resource && (xml_is(resource, "name", mirror->name) ||
				   strncmp(xml_get(resource, "conf-file-line"), location,
					   strlen(location)) != 0))
		resource = xml_next(resource, "resource");
	return resource;
}

/* DRBD's configuration must be readable, and may have the name only from an interrupted run. */
static enum exit_code check_name(
	const struct new_drbd *mirror, const struct guest *guest, const struct host_facts *facts)
{
	const xmlNode *resource = first_resource(facts),
		      *other = find_other_resource_in_file(mirror, facts);
	char path[256];

	if (!*facts->module)
		return cli_error(0, "install drbd-utils, and a kernel that has the module",
			"there is no DRBD on '%s'", facts->host);
	if (!facts->drbd)
		return cli_error(0, "run drbdadm dump-xml there for details",
			"DRBD's configuration on '%s' cannot be read", facts->host);
	if (other)
		return cli_error(0, "choose another name, or rename that file",
			"'/etc/drbd.d/%s.res' on '%s' has the DRBD resource '%s'", mirror->name,
			facts->host, xml_get(other, "name"));
	while (resource && !xml_is(resource, "name", mirror->name))
		resource = xml_next(resource, "resource");
	xml_copy_text(path, sizeof(path),
		xml_child(xml_child(drbd_config_own_host(resource, facts), "volume"), "disk"));
	if (!resource || is_leftover(mirror, guest, host_find_volume(facts, path)) ||
		guest_has_tag(guest, host_find_volume(facts, path), GUEST_TAG_ADOPTED))
		return EXIT_OK;
	return cli_error(0, "choose another name", "there is a DRBD resource '%s' on '%s'",
		mirror->name, facts->host);
}

enum exit_code drbd_check_sectors(const struct host_facts *host, const char *group,
	const struct host_facts *other_host, const char *other_group)
{
	const struct host_group *one = host_find_group(host, group),
				*other = host_find_group(other_host, other_group);

	if (!one || !other || !one->sector || !other->sector || one->sector == other->sector)
		return EXIT_OK;
	return cli_error(0,
		"use disks with the same logical sector size; blockdev --getss shows it",
		"volume group '%s' on '%s' has sectors of %d bytes, but '%s' on '%s' of %d", group,
		host->host, one->sector, other_group, other_host->host, other->sector);
}

enum exit_code drbd_allocate(struct new_drbd *mirror, const struct guest *guest)
{
	const struct host_facts *first = &guest->facts[mirror->host[0]];
	const struct host_volume *adopted =
		mirror->adopted ? host_find_volume(first, mirror->adopted) : NULL;
	enum exit_code code = EXIT_OK;

	if (!mirror->volume)
		mirror->volume = mirror->name;
	for (int i = 0; i < 2 && code == EXIT_OK; i++)
		code = check_name(mirror, guest, &guest->facts[mirror->host[i]]);
	if (code == EXIT_OK)
		code = drbd_find_model(mirror, guest);
	if (code == EXIT_OK)
		code = choose_volume_group(mirror, guest);
	for (int i = 0; i < 2 && code == EXIT_OK; i++)
		code = check_groups_local(mirror, guest, &guest->facts[mirror->host[i]]);
	for (int i = 0; i < 2 && code == EXIT_OK; i++)
		code = check_free_space(mirror, guest, &guest->facts[mirror->host[i]]);
	if (code == EXIT_OK)
		code = drbd_check_sectors(first, adopted ? adopted->group : mirror->group,
			&guest->facts[mirror->host[1]], mirror->group);
	return code == EXIT_OK ? choose_minor_and_port(mirror, guest) : code;
}

/* True if an interrupted run has created this replica. That run may have had other disks. */
static bool is_leftover_replica(const struct new_drbd *mirror, const struct guest *guest,
	const struct drbd_replica *replica)
{
	return mirror->has_leftovers &&
	       is_leftover(mirror, guest, host_find_volume(replica->host, replica->backing));
}

/* The volumes of all resources have one tag, so all resources go down before any volume is removed.
 */
struct commands drbd_remove_unfinished(const struct guest *guest, const struct new_drbd *mirror)
{
	struct commands commands = { 0 };
	struct words names = { 0 };

	for (const struct new_drbd *other = mirror; other; other = other->previous)
		words_add(&names, other->name);
	for (int i = 0; i < guest->replicas; i++)
		if (is_leftover_replica(mirror, guest, &guest->replica[i]) &&
			!words_contain(&names, guest->replica[i].mirror))
			words_add(&names, guest->replica[i].mirror);
	for (int i = 0; i < names.count; i++)
		shell_add(&commands, "relevo_drbd_remove_unfinished %s", names.word[i]);
	shell_add(&commands, "relevo_remove_tagged_volumes %s", unfinished_tag(guest, mirror));
	return commands;
}

/* Formats a size such as "20G". LVM rounds it up to whole extents. */
static const char *lvm_size(long long bytes)
{
	return bytes % (1 << 30) == 0 ? arena_printf("%lldG", bytes >> 30)
				      : arena_printf("%lldM", (bytes + (1 << 20) - 1) >> 20);
}

static const char *both_hosts(const struct guest *guest, const struct new_drbd *mirror)
{
	return arena_printf("%s %s", guest->hosts[mirror->host[0]], guest->hosts[mirror->host[1]]);
}

const char *drbd_all_hosts(const struct guest *guest, const struct new_drbd *mirror)
{
	const char *hosts = both_hosts(guest, mirror);

	return mirror->tiebreaker.node ? arena_printf("%s %s", hosts, mirror->tiebreaker.node)
				       : hosts;
}

/* Creates the metadata volume on some hosts, and the data volume too if `with_data`. */
static void plan_new_volumes(struct plan *plan, const struct guest *guest,
	const struct new_drbd *mirror, const char *hosts, bool with_data)
{
	const char *tag = unfinished_tag(guest, mirror), *name = mirror->volume,
		   *group = mirror->group;
	struct commands create = { 0 };

	if (with_data)
		shell_add(&create, "lvcreate --quiet --yes --addtag %s --size %s --name %s %s", tag,
			lvm_size(mirror->size), name, group);
	shell_add(&create, "lvcreate --quiet --yes --addtag %s --size %s --name %s.md %s", tag,
		lvm_size(metadata_size(mirror)), name, group);
	/* LVM does not flush the disk to which it has written its metadata. */
	shell_add(&create, "sync --data /dev/%s/%s.md", group, name);
	plan_add_commands(plan, hosts, create)->undo = drbd_remove_unfinished(guest, mirror);
	if (!mirror->adopted)
		plan_add_step(plan, hosts, "blkdiscard --zeroout /dev/%s/%s", group, name)->title =
			arena_printf("zeroing the new volume of %s", name);
}

/* The tag keeps `relevo remove` from deleting the volume until the VM runs on it again. */
static void plan_adopted_volume(struct plan *plan, const struct guest *guest,
	const struct new_drbd *mirror, const char *host)
{
	auto_free char *tag = guest_tag(guest->name);
	struct plan_step *step = plan_add_step(plan, host, "lvchange --quiet --addtag %s%s %s", tag,
		GUEST_TAG_ADOPTED, mirror->adopted);

	step->undo = shell_command(
		"lvchange --quiet --deltag %s%s %s", tag, GUEST_TAG_ADOPTED, mirror->adopted);
}

/*
 * Skips the initial sync. DRBD 8.4 learns the peer's new UUID only when it connects. Without the
 * reconnect, a later resync would adopt the UUID of a new disk, and the first failover would end in
 * a split brain.
 */
static void skip_initial_sync(struct commands *commands, const char *name)
{
	shell_add(commands, "drbdadm new-current-uuid --clear-bitmap %s/0", name);
	shell_add(commands, "drbdadm disconnect %s", name);
	shell_add(commands, "drbdadm connect %s", name);
	shell_add(commands, "timeout 60 drbdadm wait-connect %s", name);
}

/* The file's text. Names are quoted only if drbdadm takes one for a keyword, such as "proxy". */
static const char *write_file(const struct guest *guest, const struct new_drbd *mirror)
{
	struct new_drbd quoted = *mirror;
	struct deadline deadline = deadline_in(20000);
	struct host_call call = { .host = guest->self,
		.commands = shell_command("relevo_drbd_check_syntax"),
		.input = drbd_template_write(guest, mirror) };

	host_call_all(guest->self, &call, 1, &deadline);
	free(call.text);
	quoted.quote_names = call.status > 0;
	return drbd_template_write(guest, &quoted);
}

/*
 * The cleanup removes NAME.res. check_name() has proven a resource of that name on the two hosts to
 * be a leftover. A file without such a resource is someone else's.
 */
static void check_leftover_files(
	struct plan *plan, const struct guest *guest, const struct new_drbd *mirror)
{
	const struct host_facts *first = &guest->facts[mirror->host[0]];
	const struct host_facts *const hosts[] = { first, &guest->facts[mirror->host[1]],
		&mirror->tiebreaker.facts };

	for (int i = 0; i < (mirror->tiebreaker.node ? 3 : 2); i++) {
		const xmlNode *resource = drbd_config_find(hosts[i]->drbd, mirror->name);
		const char *host = i < 2 ? hosts[i]->host : mirror->tiebreaker.node;

		if (!resource || !drbd_config_own_host(resource, first))
			plan_add_check(plan, host, "a file is in the way",
				shell_command(
					"relevo_check_empty /etc/drbd.d/%s.res", mirror->name));
		else if (i == 2)
			plan_add_check(plan, host,
				"its DRBD resource shares a file with another one",
				shell_command("relevo_drbd_has_own_file %s", mirror->name));
	}
}

/* Leftovers of an interrupted run would conflict with the new file, and are removed first. */
static void plan_checks(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror,
	const char *file)
{
	const char *hosts = drbd_all_hosts(guest, mirror), *name = mirror->name;
	struct commands check_absent = shell_command(
		"relevo_check_absent /etc/drbd.d/%s.res /etc/drbd.d/%s.new", name, name);

	/* A rollback removes these files. Another command may have created them since the checks.
	 */
	plan_add_commands(plan, hosts, check_absent);
	if (mirror->has_leftovers) {
		check_leftover_files(plan, guest, mirror);
		return;
	}
	plan_add_check(plan, hosts, "a file is in the way", check_absent);
	plan_add_check(plan, hosts, "drbdadm refuses the new resource",
		shell_command("relevo_drbd_check_file"))
		->input = file;
}

void drbd_plan_create(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror)
{
	const char *hosts = both_hosts(guest, mirror), *name = mirror->name,
		   *file = write_file(guest, mirror);
	const char *first = guest->hosts[mirror->host[0]], *second = guest->hosts[mirror->host[1]];
	const char *third = mirror->tiebreaker.node;
	struct plan_step *step;

	plan_checks(plan, guest, mirror, file);
	if (mirror->adopted) {
		plan_adopted_volume(plan, guest, mirror, first);
		plan_new_volumes(plan, guest, mirror, first, false);
		plan_new_volumes(plan, guest, mirror, second, true);
	} else {
		plan_new_volumes(plan, guest, mirror, hosts, true);
	}
	if (third)
		plan_add_step(plan, third, "mkdir -p /etc/drbd.d")->undo =
			drbd_remove_unfinished(guest, mirror);
	step = plan_add_step(plan, first, "relevo_drbd_write_file /etc/drbd.d/%s.new", name);
	step->input = file;
	step = plan_add_step(
		plan, first, "scp -pq /etc/drbd.d/%s.new %s:/etc/drbd.d/", name, second);
	if (third)
		shell_add(&step->run, "scp -pq /etc/drbd.d/%s.new %s:/etc/drbd.d/", name, third);
	/* An incomplete file, or a minor that was taken meanwhile, would block all resources of a
	 * host. */
	step = plan_add_step(plan, drbd_all_hosts(guest, mirror),
		"drbdadm --config-to-test /etc/drbd.d/%s.new sh-nop", name);
	shell_add(&step->run, "mv /etc/drbd.d/%s.new /etc/drbd.d/%s.res", name, name);
	if (third)
		step = plan_add_commands(plan, hosts, (struct commands){ 0 });
	shell_add(&step->run, "drbdadm create-md --force %s", name);
	shell_add(&step->run, "drbdadm up %s", name);
	if (third)
		plan_add_step(plan, third, "drbdadm up %s", name);

	step = plan_add_step(plan, first, "relevo_drbd_await_connection %s", name);
	if (mirror->adopted) {
		shell_add(&step->run, "drbdadm primary --force %s", name);
		shell_add(&step->run, "drbdadm secondary %s", name);
	} else {
		skip_initial_sync(&step->run, name);
	}
	step->title = arena_printf("connecting DRBD on TCP port %d", mirror->port);
}

void drbd_plan_finish(struct plan *plan, const struct guest *guest, const struct new_drbd *mirror)
{
	const char *tag = unfinished_tag(guest, mirror);
	struct plan_step *step = plan_add_step(plan, both_hosts(guest, mirror),
		"relevo_finish_volumes %s %s" GUEST_TAG_ADOPTED, tag, tag);

	step->no_rollback = true; /* a rollback would find the volumes by this tag */
}
