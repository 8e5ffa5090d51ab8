// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * host_facts: what each host has, by one line of shell that all are asked at once. What it says is
 * in parts, each of which begins with a control character and its name.
 */
#include "remote/host_facts.h"

#include <libxml/tree.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/xml.h"
#include "cli/message.h"
#include "remote/ssh.h"
#include "remote/volume.h"

#define COLUMNS " --noheadings --nosuffix --units b --separator '|'\n"

/*
 * What is installed must answer: a volume or a mirror that is not seen would be forgotten. Some
 * hosts only vote, and have neither LVM nor DRBD.
 */
static const char question[] =
	"printf '\\1volumes\\n'; ! command -v lvs >/dev/null || lvs -o lv_path,vg_name,lv_size,lv_tags,origin,pool_lv" COLUMNS
	"printf '\\1groups\\n'; ! command -v vgs >/dev/null || vgs -o vg_name,vg_uuid,vg_free,vg_extent_size" COLUMNS
	"printf '\\1memory\\n'; cat /proc/meminfo\n"
	"printf '\\1states\\n'; cat /proc/drbd 2>/dev/null || :\n"
	"grep -q '^version: 8' /proc/drbd 2>/dev/null || drbdsetup events2 --now --statistics 2>/dev/null || :\n"
	"printf '\\1module\\n'; modinfo -F version drbd 2>/dev/null || :\n"
	"printf '\\1name\\n'; uname -n\n"
	"printf '\\1ports\\n'; cat /proc/net/tcp /proc/net/tcp6 2>/dev/null || :\n"
	"printf '\\1drbd\\n'; ! command -v drbdadm >/dev/null || drbdadm dump-xml\n";

const char *host_part(const char *text, const char *name, size_t *ret_size)
{
	size_t length = strlen(name);

	while ((text = strchr(text, '\1'))) {
		text++;
		if (strncmp(text, name, length) == 0 && strchr(" \n", text[length])) {
			text += strcspn(text, "\n");
			text += *text == '\n';
			*ret_size = strcspn(text, "\1");
			return text;
		}
	}
	*ret_size = 0;
	return "";
}

/* Cuts the next field off a line. */
static const char *take_field(char **line)
{
	const char *field = strsep(line, "|");

	return field ? field + strspn(field, " ") : "";
}

static void *add_row(void *rows, int *count, size_t size)
{
	rows = reallocarray(rows, (size_t)*count + 1, size);
	if (!rows)
		abort();
	memset((char *)rows + (size_t)*count * size, 0, size);
	++*count;
	return rows;
}

static void read_volume(struct host_facts *facts, char *line)
{
	const char *path = take_field(&line);
	struct host_volume *volume;

	if (!*path) /* a pool, which is no device */
		return;
	facts->volume = add_row(facts->volume, &facts->volumes, sizeof(*volume));
	volume = &facts->volume[facts->volumes - 1];
	snprintf(volume->path, sizeof(volume->path), "%s", path);
	snprintf(volume->group, sizeof(volume->group), "%s", take_field(&line));
	volume->size = atoll(take_field(&line));
	snprintf(volume->tags, sizeof(volume->tags), "%s", take_field(&line));
	snprintf(volume->origin, sizeof(volume->origin), "%s", take_field(&line));
	if (*take_field(&line)) /* one of a thin pool outlives what it was made of */
		*volume->origin = '\0';
}

static void read_group(struct host_facts *facts, char *line)
{
	struct host_group *group;

	facts->group = add_row(facts->group, &facts->groups, sizeof(*group));
	group = &facts->group[facts->groups - 1];
	snprintf(group->name, sizeof(group->name), "%s", take_field(&line));
	snprintf(group->uuid, sizeof(group->uuid), "%s", take_field(&line));
	group->room = atoll(take_field(&line));
	group->extent = atoll(take_field(&line));
}

static void each_line(struct host_facts *facts, const char *text, const char *part,
	void (*take)(struct host_facts *facts, char *line))
{
	size_t size;
	const char *begin = host_part(text, part, &size);
	auto_free char *copy = strndup(begin, size);
	char *rest = copy, *line;

	while ((line = strsep(&rest, "\n")))
		if (*line)
			take(facts, line);
}

static void read_memory(struct host_facts *facts, char *line)
{
	long long size;

	if (sscanf(line, "MemTotal: %lld", &size) == 1)
		facts->memory = size << 10;
	if (sscanf(line, "MemAvailable: %lld", &size) == 1)
		facts->spare = size << 10;
}

void host_facts_parse(struct host_facts *ret, const char *host, const char *text)
{
	const char *part;
	size_t size;

	*ret = (struct host_facts){ .host = host };
	each_line(ret, text, "volumes", read_volume);
	each_line(ret, text, "groups", read_group);
	each_line(ret, text, "memory", read_memory);
	part = host_part(text, "states", &size);
	ret->states = strndup(part, size);
	part = host_part(text, "ports", &size);
	ret->ports = strndup(part, size);
	sscanf(host_part(text, "name", &size), "%255[^\n\1]", ret->name);
	if (sscanf(ret->states, "version: %31s", ret->module) != 1)
		sscanf(host_part(text, "module", &size), "%31[^\n\1]", ret->module);
	part = host_part(text, "drbd", &size);
	ret->drbd = xml_read(part, size);
}

enum exit_code host_facts_read(
	struct host_facts ret[], const char *self, const char *const hosts[], int count)
{
	struct host_call calls[PLAN_HOSTS] = { 0 };
	enum exit_code code = host_ask_all(calls, self, hosts, count, question);

	for (int i = 0; i < count; i++) {
		if (code == EXIT_OK)
			host_facts_parse(&ret[i], hosts[i], calls[i].text);
		free(calls[i].text);
	}
	return code;
}

enum exit_code host_ask_all(struct host_call calls[], const char *self, const char *const hosts[],
	int count, const char *line)
{
	struct deadline deadline = deadline_in(60000);
	enum exit_code code = EXIT_OK;

	for (int i = 0; i < count; i++)
		calls[i] = (struct host_call){ .host = hosts[i], .line = line };
	host_call_all(self, calls, count, &deadline);
	for (int i = 0; i < count && code == EXIT_OK; i++)
		if (calls[i].status != 0)
			code = cli_error(0, NULL,
				"nothing was done: '%s' does not say what it has: %s", hosts[i],
				calls[i].why);
	return code;
}

void host_facts_free(struct host_facts facts[], int count)
{
	for (int i = 0; i < count; i++) {
		if (facts[i].drbd)
			xmlFreeDoc(facts[i].drbd);
		free(facts[i].states);
		free(facts[i].ports);
		free(facts[i].volume);
		free(facts[i].group);
	}
}

const struct host_volume *host_find_volume(const struct host_facts *facts, const char *path)
{
	for (int i = 0; i < facts->volumes; i++)
		if (volume_same(facts->volume[i].path, path))
			return &facts->volume[i];
	return NULL;
}

const struct host_volume *host_find_snapshot(
	const struct host_facts *facts, const struct host_volume *of)
{
	for (int i = 0; i < facts->volumes; i++)
		if (strcmp(facts->volume[i].group, of->group) == 0 &&
			strcmp(facts->volume[i].origin, strrchr(of->path, '/') + 1) == 0)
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
