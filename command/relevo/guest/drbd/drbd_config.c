// SPDX-License-Identifier: GPL-2.0-or-later
/* drbd_config: finds resources, hosts and volumes in DRBD's configuration. */
#include "guest/drbd/drbd_config.h"

#include "base/xml_index.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "drbd/drbd.h"
#include "remote/host_facts.h"
#include "remote/volume.h"

#define BY_DISK "/dev/drbd/by-disk/"

const xmlNode *drbd_config_next(const xmlDoc *config, const xmlNode *last)
{
	const xmlNode *root = xmlDocGetRootElement(config);
	const xmlNode *file = last ? last->parent : root;
	const xmlNode *next = last ? xml_next(last, "resource") : xml_child(root, "resource");

	while (file && !next) {
		file = file == root ? xml_child(root, "config") : xml_next(file, "config");
		next = xml_child(file, "resource");
	}
	return next;
}

static const xmlNode *next_resource(const xmlNode *root, const xmlNode *last)
{
	return drbd_config_next(root->doc, last);
}

static void add_name(struct xml_keys *keys, const xmlNode *resource)
{
	xml_keys_add(keys, xml_get(resource, "name"));
}

const xmlNode *drbd_config_find(const xmlDoc *config, const char *name)
{
	static const struct xml_index by_name = { .next = next_resource, .add_keys = add_name };

	xml_each_candidate (resource, &by_name, xmlDocGetRootElement(config), name)
		if (xml_is(resource, "name", name))
			return resource;
	return NULL;
}

/* A section `on a b`, or one that is stacked on a resource of these hosts, has the name "a b". */
static bool names_host(const xmlNode *section, const char *host, bool is_exact)
{
	const char *names = xml_get(section, "name");
	char name[256];
	int length;

	if (strcmp(names, host) == 0)
		return true;
	for (; sscanf(names, "%255s%n", name, &length) == 1; names += length)
		if (is_exact ? strcmp(name, host) == 0 : host_name_matches(name, host))
			return true;
	return false;
}

bool drbd_host_has_uname(const xmlNode *section, const char *uname)
{
	return section && names_host(section, uname, true);
}

const xmlNode *drbd_config_host(const xmlNode *resource, const char *host)
{
	const xmlNode *similar = NULL;

	xml_each (section, resource, "host")
		if (names_host(section, host, true))
			return section;
		else if (!similar && names_host(section, host, false))
			similar = section;
	return similar;
}

const char *drbd_host_node(const xmlNode *section, const xmlNode *cib)
{
	cib_each_node (node, cib)
		if (section == drbd_config_host(section->parent, xml_get(node, "uname")))
			return xml_get(node, "uname");
	return NULL;
}

bool drbd_host_is_diskless(const xmlNode *section)
{
	xml_each (volume, section, "volume")
		if (!xml_has_text(xml_child(volume, "disk"), "none"))
			return false;
	return xml_child(section, "volume");
}

const xmlNode *drbd_config_own_host(const xmlNode *resource, const struct host_facts *facts)
{
	const xmlNode *found = *facts->name ? drbd_config_host(resource, facts->name) : NULL;

	return found ? found : drbd_config_host(resource, facts->host);
}

bool drbd_has_too_many_volumes(const struct host_facts *facts, const char *resource)
{
	const xmlNode *host = drbd_config_own_host(drbd_config_find(facts->drbd, resource), facts);
	int count = 0;

	xml_each (volume, host, "volume")
		count++;
	return count > DRBD_VOLUMES;
}

static bool read_state(const struct host_facts *facts, const char *resource, struct drbd *ret)
{
	const xmlNode *host = drbd_config_own_host(drbd_config_find(facts->drbd, resource), facts);
	int minors[DRBD_VOLUMES], count = 0;
	enum drbd_disk worst = DRBD_UPTODATE; /* of the volumes that do not fit */
	struct drbd whole;

	xml_each (volume, host, "volume") {
		int minor = (int)strtol(xml_get(xml_child(volume, "device"), "minor"), NULL, 10);
		struct drbd one;

		if (count < DRBD_VOLUMES)
			minors[count++] = minor;
		else if (drbd_parse_proc(facts->states, &minor, 1, &one) == 1 && one.disk < worst)
			worst = one.disk;
	}
	if (drbd_parse_proc(facts->states, minors, count, ret) != 1)
		return drbd_parse_events(facts->states, resource, ret) == 1;
	/* /proc/drbd omits a volume that has neither a disk nor a connection. */
	if (ret->volumes < count && drbd_parse_events(facts->states, resource, &whole) == 1)
		*ret = whole;
	if (worst < ret->disk)
		ret->disk = worst;
	return true;
}

const struct drbd *drbd_host_state(const struct host_facts *facts, const char *resource)
{
	struct drbd *state = arena_alloc(sizeof(*state));

	return facts && read_state(facts, resource, state) ? state : NULL;
}

const struct drbd_peer *drbd_host_peer(
	const struct host_facts *facts, const char *resource, const struct host_facts *other)
{
	const struct drbd *state = drbd_host_state(facts, resource);

	return state ? drbd_find_peer(state, other->name) : NULL;
}

static const char *find_host_problem(const struct host_facts *facts, const char *resource)
{
	const xmlNode *host = drbd_config_own_host(drbd_config_find(facts->drbd, resource), facts);
	const struct drbd *state = drbd_host_state(facts, resource);

	if (!xml_child(host, "volume"))
		return NULL;
	if (!state)
		return drbd_has_too_many_volumes(facts, resource) ? "has too many volumes"
								  : "is not up";
	if (!drbd_is_connected(state))
		return "is not connected";
	xml_each (volume, host, "volume")
		if (*xml_text(xml_child(volume, "disk")) == '/' && state->disk != DRBD_UPTODATE)
			return arena_printf("is %s", drbd_disk_name(state->disk));
	return NULL;
}

const char *drbd_find_problem(const struct host_facts facts[], int count, const char *resource)
{
	for (int i = 0; i < count; i++) {
		const char *problem = find_host_problem(&facts[i], resource);

		if (problem)
			return arena_printf("%s on '%s'", problem, facts[i].host);
	}
	return NULL;
}

enum exit_code drbd_check_configured(
	const xmlNode *mirror, const struct host_facts facts[], int count)
{
	const char *file = mirror ? cib_parameter(mirror, "drbdconf") : "";

	if (!*file || strcmp(file, "/etc/drbd.conf") == 0)
		return EXIT_OK;
	for (int i = 0; i < count; i++)
		if (drbd_config_find(facts[i].drbd, cib_parameter(mirror, "drbd_resource")))
			return EXIT_OK;
	return cli_error(0, "first include its file in /etc/drbd.conf on its hosts",
		"nothing was done: DRBD resource '%s' is only in '%s', and this command works with DRBD's default configuration",
		cib_parameter(mirror, "drbd_resource"), file);
}

const char *drbd_config_file(const xmlNode *resource, int *ret_line)
{
	const char *place = xml_get(resource, "conf-file-line");
	size_t length = strcspn(place, ":");

	if (ret_line)
		*ret_line = place[length] ? (int)strtol(place + length + 1, NULL, 10) : 1;
	return arena_printf("%.*s", (int)length, place);
}

const char *drbd_config_range(const xmlNode *resource)
{
	int first, last = 0;
	const char *file = drbd_config_file(resource, &first);
	size_t length = strlen(file);

	xml_each (other, resource->parent, "resource") {
		const char *place = xml_get(other, "conf-file-line");
		int line = strncmp(place, file, length) == 0 && place[length] == ':'
				   ? atoi(place + length + 1)
				   : 0;

		if (line > first && (!last || line <= last))
			last = line - 1;
	}
	return last ? arena_printf("%d,%d", first, last) : arena_printf("%d,$", first);
}

const char *drbd_volume_resource(const xmlNode *volume)
{
	return xml_get(volume->parent->parent, "name");
}

const char *drbd_volume_device(const xmlNode *volume)
{
	return arena_printf("/dev/drbd%s", xml_get(xml_child(volume, "device"), "minor"));
}

struct drbd_device_name drbd_parse_device(const char *path)
{
	struct drbd_device_name name = { .minor = -1 };

	/* A resource without a section "volume" has a link without the number. */
	if (sscanf(path, "/dev/drbd/by-res/%127[^/]/%d", name.resource, &name.volume) < 1 &&
		sscanf(path, "/dev/drbd%d", &name.minor) < 1)
		sscanf(path, "/dev/block/147:%d", &name.minor);
	return name;
}

static bool is_device(const xmlNode *volume, const char *path, int minor)
{
	const struct drbd_device_name name = drbd_parse_device(path);
	const xmlNode *device = xml_child(volume, "device");
	int own_minor = atoi(xml_get(device, "minor"));

	if (own_minor == minor)
		return true;
	if (*name.resource)
		return strcmp(name.resource, drbd_volume_resource(volume)) == 0 &&
		       name.volume == atoi(xml_get(volume, "vnr"));
	if (strncmp(path, BY_DISK, strlen(BY_DISK)) == 0)
		return volume_same(arena_printf("/dev/%s", path + strlen(BY_DISK)),
			xml_text(xml_child(volume, "disk")));
	return name.minor >= 0 ? name.minor == own_minor : xml_has_text(device, path);
}

/* Adds everything that is_device() compares: the name, minor numbers and paths. */
static void add_devices(struct xml_keys *keys, const xmlNode *resource)
{
	add_name(keys, resource);
	xml_each (host, resource, "host")
		xml_each (volume, host, "volume") {
			const xmlNode *device = xml_child(volume, "device");

			xml_keys_add(keys, arena_printf("%d", atoi(xml_get(device, "minor"))));
			xml_keys_add(keys, xml_text(device));
		}
}

const xmlNode *drbd_config_device(
	const xmlDoc *config, const char *host, const char *path, int minor)
{
	static const struct xml_index by_device = { .next = next_resource,
		.add_keys = add_devices };
	const struct drbd_device_name name = drbd_parse_device(path);
	const char *const keys[] = { path, arena_printf("%d", minor),
		*name.resource ? name.resource : arena_printf("%d", name.minor), NULL };
	const xmlNode *resource = NULL;

	if (strncmp(path, BY_DISK, strlen(BY_DISK)) == 0 && minor < 0)
		return drbd_config_backing(
			config, host, arena_printf("/dev/%s", path + strlen(BY_DISK)));
	while ((resource =
			xml_lookup_any(&by_device, xmlDocGetRootElement(config), keys, resource)))
		xml_each (volume, drbd_config_host(resource, host), "volume")
			if (is_device(volume, path, minor))
				return volume;
	return NULL;
}

static void add_backing_disks(struct xml_keys *keys, const xmlNode *resource)
{
	xml_each (host, resource, "host")
		xml_each (volume, host, "volume")
			xml_keys_add(keys, volume_key(xml_text(xml_child(volume, "disk"))));
}

const xmlNode *drbd_config_backing(const xmlDoc *config, const char *host, const char *path)
{
	static const struct xml_index by_disk = { .next = next_resource,
		.add_keys = add_backing_disks };
	const char *key = volume_key(path);

	xml_each_candidate (resource, &by_disk, xmlDocGetRootElement(config), key)
		xml_each (volume, drbd_config_host(resource, host), "volume")
			if (volume_same(xml_text(xml_child(volume, "disk")), path))
				return volume;
	return NULL;
}

const xmlNode *drbd_config_section(const xmlNode *owner, const char *name)
{
	const xmlNode *section = xml_child(owner, "section");

	while (section && !xml_is(section, "name", name))
		section = xml_next(section, "section");
	return section;
}

const char *drbd_section_option(const xmlNode *owner, const char *section, const char *name)
{
	const xmlNode *option = xml_child(drbd_config_section(owner, section), "option");

	while (option && !xml_is(option, "name", name))
		option = xml_next(option, "option");
	return xml_get(option, "value");
}

const char *drbd_config_option(const xmlNode *resource, const char *section, const char *name)
{
	const char *value = drbd_section_option(resource, section, name);

	for (const xmlNode *connection = xml_child(resource, "connection"); connection && !*value;
		connection = xml_next(connection, "connection"))
		value = drbd_section_option(connection, section, name);
	return *value || !resource
		       ? value
		       : drbd_section_option(xml_child(resource->parent, "common"), section, name);
}

bool drbd_has_quorum(const xmlNode *resource)
{
	const char *quorum = drbd_config_option(resource, "options", "quorum");

	return *quorum && strcmp(quorum, "off") != 0;
}
