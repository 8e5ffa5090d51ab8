// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * drbd_create: finds the place for a new DRBD resource on two hosts. Its metadata is on a small
 * separate volume, so it does not move when the disk grows.
 */
#include "guest/drbd/drbd_create.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/drbd/drbd_config.h"
#include "guest/drbd/drbd_model.h"
#include "guest/drbd/new_drbd.h"
#include "guest/guest.h"
#include "guest/guest_groups.h"
#include "guest/guest_parts.h"
#include "remote/host_facts.h"
#include "remote/volume.h"

#define MINOR_LIMIT      1000
#define FIRST_PORT       7780         /* the port of minor 0 in the examples */
#define METADATA_PER_TIB (32LL << 20) /* bytes of bitmap for each TiB of disk */
#define METADATA_EXTRA   (4 << 20)    /* for the few KiB besides the bitmap */

/* Leaves room for the disk to grow to twice its size, and at least to 1 TiB. */
long long drbd_metadata_size(const struct new_drbd *mirror)
{
	return (((2 * mirror->size - 1) >> 40) + 1) * METADATA_PER_TIB + METADATA_EXTRA;
}

bool drbd_is_leftover(
	const struct new_drbd *mirror, const struct guest *guest, const struct host_volume *volume)
{
	return guest_has_tag(guest, volume, mirror->tag_suffix ? mirror->tag_suffix : "");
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
	return strstr(states, arena_printf("\n%2d: cs:", minor)) ||
	       strstr(states, arena_printf(" minor:%d ", minor));
}

static bool has_minor(const xmlNode *resource, int minor)
{
	xml_each (host, resource, "host")
		xml_each (volume, host, "volume")
			if (xml_is(xml_child(volume, "device"), "minor", arena_printf("%d", minor)))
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

	drbd_config_each (resource, facts->drbd)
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

/* The LVM volume below the first volume of a resource on a host, or NULL. */
static const struct host_volume *find_backing(
	const xmlNode *resource, const struct host_facts *facts)
{
	const xmlNode *volume = xml_child(drbd_config_own_host(resource, facts), "volume");

	return host_find_volume(facts, xml_text(xml_child(volume, "disk")));
}

/* Chooses the volume group of the model resource, or else the only one that both hosts have. */
static enum exit_code choose_volume_group(struct new_drbd *mirror, const struct guest *guest)
{
	const struct host_facts *first_host = &guest->facts[mirror->host[0]];
	const struct host_facts *second_host = &guest->facts[mirror->host[1]];
	const struct host_volume *model = find_backing(mirror->model, first_host);
	char list[NAME_LIST_MAX] = "";
	int count = 0;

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

/* What the resource and those before it in the plan take of a volume group. */
static long long count_needed_space(
	const struct new_drbd *mirror, const struct host_group *group, bool is_first_host)
{
	long long needed = 0;

	for (; mirror; mirror = mirror->previous) {
		if (strcmp(mirror->group, group->name) != 0)
			continue;
		if (!mirror->adopted || !is_first_host)
			needed += guest_round_to_extents(group, mirror->size);
		needed += guest_round_to_extents(group, drbd_metadata_size(mirror));
	}
	return needed;
}

/* Leftovers of an interrupted run count as free space. */
static enum exit_code check_free_space(
	const struct new_drbd *mirror, const struct guest *guest, const struct host_facts *facts)
{
	const struct host_group *group = host_find_group(facts, mirror->group);
	bool adopted = mirror->adopted && facts == &guest->facts[mirror->host[0]];
	long long needed;

	if (!group)
		return cli_error(0, "--volume-group=NAME names another one",
			"there is no volume group '%s' on '%s'", mirror->group, facts->host);
	needed = count_needed_space(mirror, group, facts == &guest->facts[mirror->host[0]]);
	guest_each_volume (volume, facts) {
		bool left_over = drbd_is_leftover(mirror, guest, volume);

		if (left_over && strcmp(volume->group, mirror->group) == 0)
			needed -= volume->size;
		for (int is_metadata = adopted; is_metadata < 2; is_metadata++) {
			const char *path = arena_printf("/dev/%s/%s%s", mirror->group,
				mirror->volume, is_metadata ? ".md" : "");

			if (!left_over && volume_same(volume->path, path))
				return cli_error(0,
					"choose another name, or rename it with lvrename",
					"there is a volume '%s' on '%s'", path, facts->host);
		}
	}
	return guest_check_space(facts, mirror->group, needed, "a smaller size, or vgextend");
}

/* Neither the new volumes nor the leftovers, which are removed, may be in a shared group. */
static enum exit_code check_groups_local(
	const struct new_drbd *mirror, const struct guest *guest, const struct host_facts *facts)
{
	enum exit_code code = guest_check_group_local(guest, facts, mirror->group,
		arena_printf("create the volumes of '%s'", mirror->name),
		"DRBD needs a local group on each host; relevo add also takes --folder or --volume-group");

	for (int i = 0; i < facts->volumes && code == EXIT_OK; i++)
		if (drbd_is_leftover(mirror, guest, &facts->volume[i]))
			code = guest_check_group_local(guest, facts, facts->volume[i].group,
				arena_printf("remove the leftover '%s'", facts->volume[i].path),
				"deactivate it on all hosts with lvchange -an, then lvremove it");
	return code;
}

/* Finds another resource in the new resource's file, /etc/drbd.d/NAME.res, or returns NULL. */
static const xmlNode *find_other_resource_in_file(
	const struct new_drbd *mirror, const struct host_facts *facts)
{
	drbd_config_each (resource, facts->drbd)
		if (!xml_is(resource, "name", mirror->name) &&
			strcmp(drbd_config_file(resource, NULL),
				arena_printf("/etc/drbd.d/%s.res", mirror->name)) == 0)
			return resource;
	return NULL;
}

/* DRBD's configuration must be readable, and may have the name only from an interrupted run. */
static enum exit_code check_name(
	const struct new_drbd *mirror, const struct guest *guest, const struct host_facts *facts)
{
	const xmlNode *resource = drbd_config_find(facts->drbd, mirror->name);
	const xmlNode *other = find_other_resource_in_file(mirror, facts);
	const struct host_volume *backing = find_backing(resource, facts);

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
	if (!resource || drbd_is_leftover(mirror, guest, backing) ||
		guest_has_tag(guest, backing, GUEST_TAG_ADOPTED))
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

const char *drbd_all_hosts(const struct guest *guest, const struct new_drbd *mirror)
{
	const char *third = mirror->tiebreaker.node;

	return arena_printf(third ? "%s %s %s" : "%s %s", guest->hosts[mirror->host[0]],
		guest->hosts[mirror->host[1]], third);
}
