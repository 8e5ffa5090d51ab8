// SPDX-License-Identifier: GPL-2.0-or-later
/* backend_report: the text has no character that attrd_updater would escape when it prints it. */
#include "backend_report.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define VERSION       "1"
#define COUNT_MAX     100000000
#define NAME_PART_MAX 63 /* bytes that the agent reads of the name of a backend or a server */

static bool is_name_character(char c)
{
	return isalnum((unsigned char)c) || (c && strchr("-_.:", c));
}

static bool append_name(char list[BACKEND_LIST_MAX], const char *name, size_t length)
{
	size_t used = strlen(list);

	if (used + length + 2 > BACKEND_LIST_MAX)
		return false;
	snprintf(
		list + used, BACKEND_LIST_MAX - used, "%s%.*s", used ? " " : "", (int)length, name);
	return true;
}

void backend_report_add(struct backend_report *report, const char *backend, const char *server,
	enum backend_state state)
{
	char name[BACKEND_NAME_MAX];
	size_t slash = strnlen(backend, NAME_PART_MAX);

	snprintf(name, sizeof(name), "%.*s/%.*s", NAME_PART_MAX, backend, NAME_PART_MAX, server);
	for (size_t i = 0; name[i]; i++)
		if (i != slash && !is_name_character(name[i]))
			name[i] = '_';
	report->count[state]++;
	append_name(state == BACKEND_DOWN ? report->down : report->others, name, strlen(name));
}

int backend_report_total(const struct backend_report *report)
{
	int total = 0;

	for (int i = 0; i < BACKEND_STATES; i++)
		total += report->count[i];
	return total;
}

bool backend_list_next(const char **list, char ret[BACKEND_NAME_MAX])
{
	size_t length;

	*list += strspn(*list, " ");
	length = strcspn(*list, " ");
	snprintf(ret, BACKEND_NAME_MAX, "%.*s", (int)length, *list);
	*list += length;
	return length > 0;
}

const char *backend_server_name(const char *name)
{
	const char *slash = strchr(name, '/');

	return slash ? slash + 1 : name;
}

static size_t format_list(const char *list, char sign, char *text, size_t used)
{
	char name[BACKEND_NAME_MAX];

	while (backend_list_next(&list, name) && used + strlen(name) + 3 <= BACKEND_REPORT_MAX)
		used += (size_t)snprintf(
			text + used, BACKEND_REPORT_MAX - used, " %c%s", sign, name);
	return used;
}

void backend_report_format(const struct backend_report *report, char ret[BACKEND_REPORT_MAX])
{
	size_t used = (size_t)snprintf(ret, BACKEND_REPORT_MAX, VERSION " %d %d %d %d",
		report->count[BACKEND_UP], report->count[BACKEND_DOWN],
		report->count[BACKEND_RESTING], report->count[BACKEND_UNCHECKED]);

	used = format_list(report->down, '-', ret, used);
	format_list(report->others, '+', ret, used);
}

static bool parse_count(const char *word, size_t length, int *ret)
{
	*ret = 0;
	for (size_t i = 0; i < length; i++) {
		if (!isdigit((unsigned char)word[i]) || *ret >= COUNT_MAX / 10)
			return false;
		*ret = *ret * 10 + (word[i] - '0');
	}
	return length > 0;
}

/* `room` is how many more servers the counts allow: those that are not down, and those that are. */
static bool parse_server(const char *word, size_t length, int room[2], struct backend_report *ret)
{
	bool is_down = length > 0 && *word == '-';

	if (length < 2 || length > BACKEND_NAME_MAX || (!is_down && *word != '+') ||
		room[is_down]-- == 0)
		return false;
	for (size_t i = 1; i < length; i++)
		if (word[i] != '/' && !is_name_character(word[i]))
			return false;
	return append_name(is_down ? ret->down : ret->others, word + 1, length - 1);
}

bool backend_report_parse(const char *text, size_t length, struct backend_report *ret)
{
	struct backend_report report = { 0 };
	size_t at = strlen(VERSION);
	int words = 0, room[2] = { 0 };

	if (length <= at || memcmp(text, VERSION " ", at + 1) != 0)
		return false;
	for (; at < length; words++) {
		const char *word = text + at + 1, *end = memchr(word, ' ', length - at - 1);
		size_t size = end ? (size_t)(end - word) : length - at - 1;

		if (words < BACKEND_STATES) {
			if (!parse_count(word, size, &report.count[words]))
				return false;
			room[words == BACKEND_DOWN] += report.count[words];
		} else if (!parse_server(word, size, room, &report)) {
			return false;
		}
		at += size + 1;
	}
	if (words < BACKEND_STATES)
		return false;
	*ret = report;
	return true;
}

static int count_servers(const char *list, const char *backend)
{
	size_t length = backend ? strnlen(backend, NAME_PART_MAX) : 0;
	char name[BACKEND_NAME_MAX];
	int count = 0;

	while (backend_list_next(&list, name))
		count += !backend || (strncmp(name, backend, length) == 0 && name[length] == '/');
	return count;
}

int backend_report_all_down(const struct backend_report *report, const char *backend)
{
	int others = backend_report_total(report) - report->count[BACKEND_DOWN];

	if (count_servers(report->others, NULL) < others || count_servers(report->others, backend))
		return -1;
	return count_servers(report->down, backend);
}

bool backend_report_lacks(const struct backend_report *report, const char *server)
{
	const char *lists[] = { report->down, report->others };
	char name[BACKEND_NAME_MAX];
	int listed = 0;

	for (size_t i = 0; i < sizeof(lists) / sizeof(*lists); i++)
		for (; backend_list_next(&lists[i], name); listed++)
			if (strncmp(backend_server_name(name), server, NAME_PART_MAX) == 0)
				return false;
	return listed == backend_report_total(report);
}
