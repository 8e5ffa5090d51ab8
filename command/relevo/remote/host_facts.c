// SPDX-License-Identifier: GPL-2.0-or-later
/* host_facts: parses the reply of relevo_host_facts in scripts/facts.sh. */
#include "remote/host_facts.h"

#include "cli/common.h"
#include "guest/hypervisor_uri.h"
#include "net/prefix.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "remote/volume.h"

/* Splits the next field off a line of lvs or vgs. */
static const char *next_field(char **line)
{
	const char *field = strsep(line, "|");

	return field ? field + strspn(field, " ") : "";
}

static void read_volume(struct host_facts *facts, char *line)
{
	const char *path = next_field(&line), *attributes;
	struct host_volume *volume;

	if (!*path) /* a pool has no device */
		return;
	arena_append(facts->volume, facts->volumes, (struct host_volume){ 0 });
	volume = &facts->volume[facts->volumes - 1];
	snprintf(volume->path, sizeof(volume->path), "%s", path);
	snprintf(volume->group, sizeof(volume->group), "%s", next_field(&line));
	volume->size = atoll(next_field(&line));
	volume->tags = next_field(&line);
	snprintf(volume->origin, sizeof(volume->origin), "%s", next_field(&line));
	volume->is_thin = *next_field(&line);
	if (volume->is_thin) /* a thin snapshot outlives its origin */
		*volume->origin = '\0';
	snprintf(volume->uuid, sizeof(volume->uuid), "%s", next_field(&line));
	attributes = next_field(&line);
	volume->is_invalid = strlen(attributes) > 4 && strchr("IS", attributes[4]);
}

static void read_group(struct host_facts *facts, char *line)
{
	struct host_group *group;
	const char *lock_type;

	arena_append(facts->group, facts->groups, (struct host_group){ 0 });
	group = &facts->group[facts->groups - 1];
	snprintf(group->name, sizeof(group->name), "%s", next_field(&line));
	snprintf(group->uuid, sizeof(group->uuid), "%s", next_field(&line));
	group->free_bytes = atoll(next_field(&line));
	group->extent = atoll(next_field(&line));
	lock_type = next_field(&line);
	group->uses_lvmlockd = *lock_type && strcmp(lock_type, "none") != 0;
}

static void read_sector(struct host_facts *facts, char *line)
{
	struct host_group *group = (struct host_group *)host_find_group(facts, next_field(&line));
	int sector = atoi(next_field(&line));

	if (group && sector > group->sector)
		group->sector = sector;
}

static void read_hardware(struct host_facts *facts, char *line)
{
	struct host_group *group = (struct host_group *)host_find_group(facts, next_field(&line));
	const char *wwns = next_field(&line);
	size_t used, room;

	if (!group)
		return;
	used = strlen(group->wwns);
	room = sizeof(group->wwns) - used;
	if ((size_t)snprintf(group->wwns + used, room, " %s", wwns) >= room)
		snprintf(group->wwns, sizeof(group->wwns), "?");
}

static void parse_lines(struct host_facts *facts, const char *text, const char *part,
	void (*parse_line)(struct host_facts *facts, char *line))
{
	struct words lines = reply_lines(text, part);

	for (int i = 0; i < lines.count; i++)
		parse_line(facts, (char *)lines.word[i]);
}

static void read_memory(struct host_facts *facts, char *line)
{
	long long size;

	if (sscanf(line, "MemTotal: %lld", &size) == 1)
		facts->memory = size << 10;
	if (sscanf(line, "MemAvailable: %lld", &size) == 1)
		facts->free_memory = size << 10;
}

/* The value of a line "name : value" in the part "xen", or "". */
static const char *find_xen_value(const char *lines, const char *name)
{
	const char *line = strstr(lines, arena_printf("\n%s ", name));

	if (!line)
		return "";
	line += 1 + strlen(name);
	line += strspn(line, " :");
	return arena_printf("%.*s", (int)strcspn(line, "\n"), line);
}

/* libvirt takes memory for a VM from dom0, unless libxl.conf or else Xen's dom0_mem forbids it. */
static bool balloons_dom0(const char *lines)
{
	const char *setting = find_xen_value(lines, "autoballoon");

	if (*setting)
		return strtol(setting, NULL, 10) != 0;
	return !strstr(find_xen_value(lines, "xen_commandline"), "dom0_mem=");
}

static long long find_xen_bytes(const char *lines, const char *name)
{
	long long mebibytes = strtoll(find_xen_value(lines, name), NULL, 10);

	return mebibytes > 0 && mebibytes <= INT_MAX ? mebibytes << 20 : 0;
}

/* Xen's figures replace those of /proc/meminfo, which describe only dom0. */
static void read_hypervisor(struct host_facts *facts, const char *text)
{
	const char *lines = arena_printf("\n%s", reply_text(text, "xen"));

	facts->is_xen = lines[1];
	facts->has_unbooted_xen = *reply_text(text, "unbooted");
	facts->cpus = atoi(reply_text(text, "cpus"));
	if (!facts->is_xen)
		return;
	facts->cpus = atoi(find_xen_value(lines, "nr_cpus"));
	snprintf(facts->xen_features, sizeof(facts->xen_features), "%s",
		find_xen_value(lines, "hw_caps"));
	facts->memory = find_xen_bytes(lines, "total_memory");
	if (!balloons_dom0(lines)) {
		long long kept = find_xen_bytes(lines, "dom0_memory");

		facts->memory = facts->memory > kept ? facts->memory - kept : 0;
		facts->free_memory = 0;
	}
	facts->free_memory += find_xen_bytes(lines, "free_memory");
}

const char *host_libvirt_uri(const struct host_facts *facts)
{
	return facts->is_xen ? HYPERVISOR_XEN_URI : HYPERVISOR_KVM_URI;
}

static bool has_address(const char *lines, const xmlNode *element)
{
	struct prefix wanted, own;
	char text[PREFIX_TEXT_MAX];
	int length;

	xml_copy_text(text, sizeof(text), element);
	if (prefix_parse(text, &wanted) < 0)
		return false;
	for (; sscanf(lines, " %45[0-9a-f.:]%n", text, &length) == 1; lines += length)
		if (prefix_parse(text, &own) == 0 && own.family == wanted.family &&
			memcmp(own.bytes, wanted.bytes, prefix_size(own.family)) == 0)
			return true;
	return false;
}

/* Parses the output of `drbdadm dump-xml`. Returns NULL if it is not XML. */
static xmlDoc *parse_drbd(const char *text)
{
	char *copy = (char *)arena_printf("%s", text);

	/* drbdadm 9 never closes this element, which LINSTOR's resources have. */
	for (char *at = copy; (at = strstr(at, "<template file=")); at++)
		memset(at, ' ', strcspn(at, "\n"));
	return arena_own_xml(xml_read(copy, strlen(copy)));
}

/*
 * Gives the name `host` to each section "floating" of DRBD's configuration that has one of the
 * host's addresses, as relevo_addresses prints them. drbdadm finds its own section that way.
 */
static void name_floating(xmlNode *config, const char *host, const char *addresses)
{
	xml_each (resource, config, "resource")
		xml_each (section, resource, "host")
			if (*xml_get(section, "floating") &&
				has_address(addresses, xml_child(section, "address")))
				xmlSetProp((xmlNode *)section, (const xmlChar *)"name",
					(const xmlChar *)host);
}

xmlDoc *host_read_drbd(const char *text, const char *host)
{
	xmlDoc *all = NULL;

	for (struct reply_cursor part = { .rest = text }; reply_next(&part);) {
		xmlDoc *config = strcmp(part.name, "drbd") == 0 ? parse_drbd(part.text) : NULL;
		xmlNode *root = xmlDocGetRootElement(config);

		if (!config)
			continue;
		xmlSetProp(root, (const xmlChar *)"file", (const xmlChar *)part.detail);
		name_floating(root, host, reply_text(text, "addresses"));
		if (all)
			xmlAddChild(xmlDocGetRootElement(all), xmlDocCopyNode(root, all, 1));
		else
			all = config;
	}
	return all;
}

void host_facts_parse(struct host_facts *ret, const char *host, const char *text)
{
	*ret = (struct host_facts){ .host = host };
	parse_lines(ret, text, "volumes", read_volume);
	parse_lines(ret, text, "groups", read_group);
	parse_lines(ret, text, "hardware", read_hardware);
	parse_lines(ret, text, "sectors", read_sector);
	parse_lines(ret, text, "memory", read_memory);
	read_hypervisor(ret, text);
	ret->has_io_uring = *reply_text(text, "uring");
	ret->states = reply_text(text, "states");
	ret->ports = reply_text(text, "ports");
	sscanf(reply_text(text, "name"), "%255[^\n]", ret->name);
	if (sscanf(ret->states, "version: %31s", ret->module) != 1)
		sscanf(reply_text(text, "module"), "%31[^\n]", ret->module);
	ret->drbd = host_read_drbd(text, host);
}

enum exit_code host_facts_read(
	struct host_facts ret[], const char *self, const char *const hosts[], int count)
{
	struct host_call *calls = arena_alloc((size_t)count * sizeof(*calls));
	enum exit_code code =
		host_ask_all(calls, self, hosts, count, shell_command("relevo_host_facts"));

	for (int i = 0; i < count; i++) {
		if (code == EXIT_OK)
			host_facts_parse(&ret[i], hosts[i], calls[i].text);
		free(calls[i].text);
	}
	return code;
}

const struct host_call *host_ask_each(
	const char *self, const struct words *hosts, struct commands query, long timeout_ms)
{
	struct host_call *calls = arena_alloc((size_t)hosts->count * sizeof(*calls));
	struct deadline deadline = deadline_in(timeout_ms);

	for (int i = 0; i < hosts->count; i++)
		calls[i] = (struct host_call){ .host = hosts->word[i], .commands = query };
	if (hosts->count)
		host_call_all(self, calls, hosts->count, &deadline);
	for (int i = 0; i < hosts->count; i++)
		arena_own(calls[i].text);
	return calls;
}

const struct host_facts *host_facts_try(
	const char *self, const struct words *hosts, struct commands query)
{
	const struct host_call *calls = host_ask_each(self, hosts, query, 20000);
	struct host_facts *facts = arena_alloc((size_t)hosts->count * sizeof(*facts));

	for (int i = 0; i < hosts->count; i++) {
		host_facts_parse(&facts[i], calls[i].host, calls[i].text);
		facts[i].has_failed = calls[i].status != 0;
	}
	return facts;
}

enum exit_code host_ask_all(struct host_call calls[], const char *self, const char *const hosts[],
	int count, struct commands commands)
{
	struct deadline deadline = deadline_in(60000);
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < count; i++)
		calls[i] = (struct host_call){ .host = hosts[i], .commands = commands };
	host_call_all(self, calls, count, &deadline);
	for (int i = 0; i < count && code == EXIT_OK; i++)
		if (calls[i].status != 0)
			code = cli_error(0,
				calls[i].status < 0 && deadline_left(&deadline) <= 0
					? "its storage may hang: see relevo status"
					: NULL,
				"nothing was done: cannot query '%s': %s", hosts[i], calls[i].why);
	return code;
}

const struct host_volume *host_find_volume(const struct host_facts *facts, const char *path)
{
	for (int i = 0; i < facts->volumes; i++)
		if (volume_same(facts->volume[i].path, path))
			return &facts->volume[i];
	return NULL;
}

const struct host_volume *host_find_snapshot(
	const struct host_facts *facts, const struct host_volume *origin)
{
	for (int i = 0; i < facts->volumes; i++)
		if (strcmp(facts->volume[i].group, origin->group) == 0 &&
			strcmp(facts->volume[i].origin, strrchr(origin->path, '/') + 1) == 0)
			return &facts->volume[i];
	return NULL;
}

const struct host_group *host_find_group(const struct host_facts *facts, const char *name)
{
	for (int i = 0; i < facts->groups; i++)
		if (strcmp(facts->group[i].name, name) == 0)
			return &facts->group[i];
	return NULL;
}

const char *host_snapshot_hint(const struct host_volume *snapshot)
{
	if (strstr(snapshot->tags, SNAPSHOT_TAG))
		return "relevo snapshot GUEST --delete deletes it";
	if (strstr(snapshot->tags, "relevo:backup="))
		return "wait until its backup ends, or lvremove the snapshot";
	return "lvremove it first, if it is no longer needed";
}
