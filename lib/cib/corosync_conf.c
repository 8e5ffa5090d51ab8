// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * corosync_conf: reads and edits corosync.conf line by line, like Corosync's parser: a line opens a
 * section, closes one, or has a key and its value.
 */
#include "cib/corosync_conf.h"

#include <ctype.h>
#include <libxml/tree.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/xml.h"
#include "cib/cib.h"

#define PATH_LENGTH 200

enum line_kind { LINE_OTHER, LINE_OPENS, LINE_CLOSES, LINE_PAIR };

struct conf_line {
	const char *begin, *end; /* with the end of the line */
	enum line_kind kind;
	char path[PATH_LENGTH]; /* the section that it opens, ends or is in */
	char key[64], value[256];
};

/* Copies a string without the surrounding white space. */
static void copy_trimmed(char *ret, size_t size, const char *begin, const char *end)
{
	while (begin < end && isspace((unsigned char)*begin))
		begin++;
	while (end > begin && isspace((unsigned char)end[-1]))
		end--;
	snprintf(ret, size, "%.*s", (int)(end - begin), begin);
}

static void leave_section(struct conf_line *line)
{
	char *dot = strrchr(line->path, '.');

	*(dot ? dot : line->path) = '\0';
}

/* Reads the line after `line`, or the first one. */
static bool next_line(const char *text, struct conf_line *line)
{
	const char *at = line->end ? line->end : text, *end = at + strcspn(at, "\n"), *mark;
	size_t used;

	if (line->kind == LINE_CLOSES)
		leave_section(line);
	if (!*at)
		return false;
	line->begin = at;
	line->end = end + (*end == '\n');
	line->kind = LINE_OTHER;
	at += strspn(at, " \t");
	if (*at == '#')
		return true;
	if ((mark = memchr(at, '{', (size_t)(end - at)))) {
		used = strlen(line->path);
		if (used && used < PATH_LENGTH - 1)
			line->path[used++] = '.';
		copy_trimmed(line->path + used, PATH_LENGTH - used, at, mark);
		line->kind = LINE_OPENS;
	} else if ((mark = memchr(at, ':', (size_t)(end - at)))) {
		copy_trimmed(line->key, sizeof(line->key), at, mark);
		copy_trimmed(line->value, sizeof(line->value), mark + 1, end);
		line->kind = LINE_PAIR;
	} else if (memchr(at, '}', (size_t)(end - at))) {
		line->kind = LINE_CLOSES;
	}
	return true;
}

/* The link number of a key such as ring1_addr, or -1. */
static int link_number(const struct conf_line *line)
{
	int number;
	char rest;

	if (line->kind != LINE_PAIR || strcmp(line->path, "nodelist.node") != 0 ||
		sscanf(line->key, "ring%d_add%c", &number, &rest) != 2)
		return -1;
	return number >= 0 && number < COROSYNC_LINKS ? number : -1;
}

/* All nodes must have the same link numbers. */
unsigned corosync_conf_links(const char *text)
{
	struct conf_line line = { 0 };
	unsigned links = 0;

	while (next_line(text, &line))
		if (link_number(&line) >= 0)
			links |= 1U << link_number(&line);
	return links;
}

static void parse_pair(struct corosync_node *host, const struct conf_line *line, unsigned links)
{
	int number = link_number(line);

	if (strcmp(line->key, "name") == 0) {
		snprintf(host->name, sizeof(host->name), "%s", line->value);
	} else if (strcmp(line->key, "nodeid") == 0) {
		host->number = atoi(line->value);
	} else if (number >= 0) {
		int index = __builtin_popcount(links & ((1U << number) - 1));

		snprintf(host->address[index], sizeof(host->address[index]), "%s", line->value);
		host->links = index >= host->links ? index + 1 : host->links;
	}
}

int corosync_conf_count(const char *text)
{
	struct conf_line line = { 0 };
	int count = 0;

	while (next_line(text, &line))
		count += line.kind == LINE_OPENS && strcmp(line.path, "nodelist.node") == 0;
	return count;
}

int corosync_conf_hosts(const char *text, struct corosync_node ret[], int most)
{
	struct conf_line line = { 0 };
	unsigned links = corosync_conf_links(text);
	int count = 0;

	while (next_line(text, &line)) {
		if (strcmp(line.path, "nodelist.node") != 0)
			continue;
		if (line.kind == LINE_OPENS && count == most)
			break;
		if (line.kind == LINE_OPENS)
			ret[count++] = (struct corosync_node){ 0 };
		else if (line.kind == LINE_PAIR && count)
			parse_pair(&ret[count - 1], &line, links);
	}
	return count;
}

bool corosync_conf_lists(const char *text, const char *address)
{
	int count = corosync_conf_count(text);
	auto_free struct corosync_node *nodes = calloc((size_t)count + 1, sizeof(*nodes));

	if (!nodes)
		abort();
	count = corosync_conf_hosts(text, nodes, count);
	for (int i = 0; i < count; i++)
		if (strcmp(nodes[i].address[0], address) == 0)
			return true;
	return false;
}

/* Splits a path into its section and its last component. */
static const char *split_path(const char *key, char section[PATH_LENGTH])
{
	const char *dot = strrchr(key, '.');

	snprintf(section, PATH_LENGTH, "%.*s", dot ? (int)(dot - key) : 0, key);
	return dot ? dot + 1 : key;
}

static bool find_pair(const char *text, const char *key, struct conf_line *line)
{
	char section[PATH_LENGTH];
	const char *word = split_path(key, section);

	*line = (struct conf_line){ 0 };
	while (next_line(text, line))
		if (line->kind == LINE_PAIR && strcmp(line->path, section) == 0 &&
			strcmp(line->key, word) == 0)
			return true;
	return false;
}

bool corosync_conf_get(const char *text, const char *key, char ret[256])
{
	struct conf_line line;
	bool found = find_pair(text, key, &line);

	snprintf(ret, 256, "%s", found ? line.value : "");
	return found;
}

bool corosync_conf_has_qdevice(const char *text)
{
	char model[256];

	return corosync_conf_get(text, "quorum.device.model", model);
}

char *corosync_conf_load(void)
{
	size_t size;

	return file_text(COROSYNC_CONF, COROSYNC_CONF_MAX, &size);
}

/* Replaces the text from `begin` to `end`. */
static char *replace_range(char *text, const char *begin, const char *end, const char *words)
{
	char *ret;

	if (asprintf(&ret, "%.*s%s%s", (int)(begin - text), text, words, end) < 0)
		abort();
	free(text);
	return ret;
}

/* The tabs before a line in this section. */
static const char *indent(const char *section)
{
	static const char tabs[] = "\t\t\t\t\t\t";
	int depth = *section != '\0';

	while ((section = strchr(section, '.')) && section++)
		depth++;
	return tabs + (depth < 6 ? 6 - depth : 0);
}

/* Inserts lines at the end of a section, which is created if necessary. */
static char *insert_into_section(char *text, const char *section, const char *lines)
{
	struct conf_line line = { 0 };
	char parent[PATH_LENGTH], *made;
	const char *name = split_path(section, parent);

	while (next_line(text, &line))
		if (line.kind == LINE_CLOSES && strcmp(line.path, section) == 0)
			return replace_range(text, line.begin, line.begin, lines);
	if (asprintf(&made, "%s%s {\n%s%s}\n", indent(parent), name, lines, indent(parent)) < 0)
		abort();
	if (*parent) {
		text = insert_into_section(text, parent, made);
	} else {
		const char *end = text + strlen(text);

		text = replace_range(text, end, end, made);
	}
	free(made);
	return text;
}

char *corosync_conf_set(char *text, const char *key, const char *value)
{
	char section[PATH_LENGTH], words[512];
	const char *word = split_path(key, section);
	struct conf_line line;
	bool found = find_pair(text, key, &line);

	if (value)
		snprintf(words, sizeof(words), "%s%s: %s\n", indent(section), word, value);
	if (found)
		return replace_range(text, line.begin, line.end, value ? words : "");
	return value ? insert_into_section(text, section, words) : text;
}

long corosync_conf_number(const char *text, const char *key, long fallback)
{
	char value[256];

	return corosync_conf_get(text, key, value) ? atol(value) : fallback;
}

char *corosync_conf_set_number(char *text, const char *key, long number)
{
	char value[24];

	if (corosync_conf_number(text, key, -1) == number)
		return text;
	snprintf(value, sizeof(value), "%ld", number);
	return corosync_conf_set(text, key, value);
}

/* Finds a key in the interface section of a link, or else the section's end. False without one. */
static bool find_link_line(const char *text, int link, const char *key, struct conf_line *ret)
{
	struct conf_line line = { 0 }, pair = { 0 };
	long number = 0;

	while (next_line(text, &line)) {
		if (strcmp(line.path, "totem.interface") != 0 || line.kind == LINE_OTHER)
			continue;
		if (line.kind == LINE_OPENS) {
			pair.kind = LINE_OTHER;
			number = 0;
		} else if (line.kind == LINE_CLOSES && number == link) {
			*ret = pair.kind == LINE_PAIR ? pair : line;
			return true;
		} else if (line.kind == LINE_PAIR && strcmp(line.key, key) == 0) {
			pair = line;
		} else if (line.kind == LINE_PAIR && (strcmp(line.key, "linknumber") == 0 ||
							     strcmp(line.key, "ringnumber") == 0)) {
			number = atol(line.value);
		}
	}
	return false;
}

bool corosync_conf_get_link(const char *text, int link, const char *key, char ret[256])
{
	struct conf_line line;
	bool found = find_link_line(text, link, key, &line) && line.kind == LINE_PAIR;

	snprintf(ret, 256, "%s", found ? line.value : "");
	return found;
}

char *corosync_conf_set_link(char *text, int link, const char *key, const char *value)
{
	struct conf_line line;
	char words[512];

	if (!find_link_line(text, link, key, &line)) {
		snprintf(words, sizeof(words),
			"\tinterface {\n\t\tlinknumber: %d\n\t\t%s: %s\n\t}\n", link, key, value);
		return insert_into_section(text, "totem", words);
	}
	snprintf(words, sizeof(words), "\t\t%s: %s\n", key, value);
	return replace_range(
		text, line.begin, line.kind == LINE_PAIR ? line.end : line.begin, words);
}

char *corosync_conf_add(char *text, const struct corosync_node *host)
{
	char words[3072];
	unsigned links = corosync_conf_links(text);
	int used = snprintf(words, sizeof(words), "\tnode {\n\t\tnodeid: %d\n\t\tname: %s\n",
		host->number, host->name);

	for (int number = 0, i = 0; number < COROSYNC_LINKS && i < host->links; number++)
		if (!links || links >> number & 1)
			used += snprintf(words + used, sizeof(words) - (size_t)used,
				"\t\tring%d_addr: %s\n", number, host->address[i++]);
	snprintf(words + used, sizeof(words) - (size_t)used, "\t}\n");
	return insert_into_section(text, "nodelist", words);
}

/* Removes the sections at this path that describe the named host; with NULL, all of them. */
static char *remove_sections(char *text, const char *section, const char *key, const char *value)
{
	struct conf_line line = { 0 };
	const char *begin = NULL;
	bool is_wanted = false;

	while (next_line(text, &line)) {
		if (strcmp(line.path, section) != 0)
			continue;
		if (line.kind == LINE_OPENS) {
			begin = line.begin;
			is_wanted = !key;
		} else if (line.kind == LINE_PAIR && key && strcmp(line.key, key) == 0) {
			is_wanted = strcmp(line.value, value) == 0;
		} else if (line.kind == LINE_CLOSES && is_wanted && begin) {
			text = replace_range(text, begin, line.end, "");
			line = (struct conf_line){ 0 };
		}
	}
	return text;
}

char *corosync_conf_remove(char *text, const char *name)
{
	return remove_sections(text, "nodelist.node", "name", name);
}

char *corosync_conf_remove_number(char *text, int number)
{
	char value[16];

	snprintf(value, sizeof(value), "%d", number);
	return remove_sections(text, "nodelist.node", "nodeid", value);
}

char *corosync_conf_cut(char *text, const char *section)
{
	return remove_sections(text, section, NULL, NULL);
}

char *corosync_conf_next_version(char *text)
{
	char value[256], version[32];

	if (!corosync_conf_get(text, "totem.config_version", value))
		return text;
	snprintf(version, sizeof(version), "%lld", atoll(value) + 1);
	return corosync_conf_set(text, "totem.config_version", version);
}

char *corosync_conf_finish(char *text)
{
	char value[256];
	bool is_pair = corosync_conf_count(text) == 2;
	bool has_device = corosync_conf_has_qdevice(text);

	text = corosync_conf_set(text, "quorum.two_node", is_pair && !has_device ? "1" : NULL);
	/* The node list has the expected votes. Only a pair with a device may need to state them.
	 */
	corosync_conf_get(text, "quorum.expected_votes", value);
	if (!is_pair || !has_device || strcmp(value, "3") != 0)
		text = corosync_conf_set(text, "quorum.expected_votes", NULL);
	return corosync_conf_next_version(text);
}

void corosync_nodes_name(struct corosync_node ring[], int count, const xmlDoc *cib)
{
	for (int i = 0; i < count; i++) {
		char id[16];

		snprintf(id, sizeof(id), "%d", ring[i].number);
		cib_each_node (node, xmlDocGetRootElement(cib))
			if (!*ring[i].name && xml_is(node, "id", id))
				snprintf(ring[i].name, sizeof(ring[i].name), "%s",
					xml_get(node, "uname"));
	}
}
