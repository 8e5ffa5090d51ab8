// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * sbd_config: reads sbd's settings from its file. It follows the states of systemd's parser
 * (src/basic/env-file.c there).
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "base/value.h"
#include "fencing/sbd_config.h"

#define CONFIG_MAX 65536

/* sbd's own, in seconds */
#define WATCHDOG     5
#define DISK_TIMEOUT 3

static const char *const files[] = { "/etc/default/sbd", "/etc/sysconfig/sbd" };

struct value {
	char *text;
	size_t size, length, blanks; /* so many blanks at its end stand outside quotes */
};

static void add(struct value *value, char c, bool blank)
{
	if (value->length + 1 < value->size)
		value->text[value->length] = c;
	value->length++;
	value->blanks = blank ? value->blanks + 1 : 0;
}

/* Reads what stands after "NAME=", and returns where the line ends. */
static const char *read_value(const char *at, struct value *value)
{
	bool begins = true; /* here, and after a quoted piece, a quote begins one */
	char quote = '\0';

	for (; *at && (quote || !strchr("\r\n", *at)); at++) {
		if (*at == quote) {
			quote = '\0';
			begins = true;
		} else if (!quote && begins && strchr("'\" \t", *at)) {
			quote = strchr(" \t", *at) ? '\0' : *at;
		} else if (*at == '\\' && quote != '\'' && at[1]) {
			begins = false;
			at++;
			if (quote && !strchr("\"\\`$\n", *at))
				add(value, '\\', false);
			if (!strchr("\r\n", *at))
				add(value, *at, false);
		} else {
			begins = false;
			add(value, *at, !quote && strchr(" \t", *at));
		}
	}
	return at;
}

const char *sbd_config_parse(const char *file, const char *name, char *text, size_t size)
{
	size_t found = 0, length = strlen(name);

	while (*(file += strspn(file, " \t\r\n"))) {
		struct value value = { .text = text, .size = size };
		size_t key = strcspn(file, "=\r\n");
		const char *begin = file;

		if (strchr("#;", *file) || file[key] != '=') {
			file += strcspn(file, "\r\n");
			continue;
		}
		while (key && strchr(" \t", begin[key - 1]))
			key--;
		if (key != length || strncmp(begin, name, length) != 0) {
			value.size = 0;
			file = read_value(strchr(file, '=') + 1, &value);
			continue;
		}
		file = read_value(strchr(file, '=') + 1, &value);
		found = value.length - value.blanks;
		if (found < size)
			text[found] = '\0';
	}
	return found && found < size ? text : NULL;
}

/* The value of a variable, which the environment has or else a file. */
static const char *find(const char *name, char *text, size_t size)
{
	const char *set = getenv(name);

	if (set && *set) {
		snprintf(text, size, "%s", set);
		return strlen(set) < size ? text : NULL;
	}
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		size_t length;
		auto_free char *file = file_text(files[i], CONFIG_MAX, &length);

		if (file && sbd_config_parse(file, name, text, size))
			return text;
	}
	return NULL;
}

const char *sbd_config_devices(char *text, size_t size)
{
	char *comment;

	if (!find("SBD_DEVICE", text, size))
		return NULL;
	/* sbd would take it for a part of the last path. No path has one. */
	comment = strstr(text, " #");
	if (comment)
		*comment = '\0';
	return text;
}

/* How often SBD_OPTS has an option without a value, as sbd's getopt() counts: -P -vP has P twice.
 */
static int count_flag(char flag)
{
	static const char with_value[] = "Cwdnp12345tIFSsr";
	char text[1024], *rest = NULL;
	int count = 0;

	if (!find("SBD_OPTS", text, sizeof(text)))
		return 0;
	for (const char *word = strtok_r(text, " \t\n", &rest); word;
		word = strtok_r(NULL, " \t\n", &rest)) {
		size_t flags = strcspn(word, with_value);

		if (*word != '-')
			continue;
		for (size_t i = 1; i < flags; i++)
			count += word[i] == flag;
		if (word[flags] && !word[flags + 1])
			strtok_r(NULL, " \t\n", &rest);
	}
	return count;
}

bool sbd_config_heeds_pacemaker(void)
{
	char text[256];
	const char *value = find("SBD_PACEMAKER", text, sizeof(text));
	int flags = count_flag('P');
	bool heeds = !value;

	if (flags) /* -P overrides the variable, and a second one negates it */
		return flags % 2;
	/* To sbd all is a no that is not a yes. */
	if (value)
		value_bool(value, &heeds);
	return heeds;
}

long sbd_config_watchdog(void)
{
	char text[64];
	const char *value = find("SBD_WATCHDOG_TIMEOUT", text, sizeof(text));
	long ms = WATCHDOG * 1000;

	if (!value && access(files[0], R_OK) < 0 && access(files[1], R_OK) < 0)
		return 0;
	if (value)
		value_duration(value, 1000, &ms);
	return ms / 1000;
}

long sbd_config_start_delay(void)
{
	char text[64];
	const char *value = find("SBD_DELAY_START", text, sizeof(text));
	bool delays = false;
	long ms = 0;

	if (value && value_bool(value, &delays) == 0)
		return delays ? 2 * sbd_config_watchdog() : 0;
	if (value)
		value_duration(value, 1000, &ms);
	return ms / 1000;
}

/* What follows an option such as "-I" in SBD_OPTS, without blanks before it; or NULL. */
static const char *find_option(const char *option, char *text, size_t size)
{
	const char *options = find("SBD_OPTS", text, size);

	for (const char *at = options; at && (at = strstr(at, option)); at++)
		if (at == options || at[-1] == ' ')
			return at + 2 + strspn(at + 2, " ");
	return NULL;
}

long sbd_config_disk_timeout(void)
{
	char text[1024];
	const char *value = find_option("-I", text, sizeof(text));
	long seconds = DISK_TIMEOUT;

	if (value)
		sscanf(value, "%ld", &seconds);
	return seconds < 0 ? DISK_TIMEOUT : seconds;
}

void sbd_config_node(char *name, size_t size)
{
	char text[1024];
	const char *value = find_option("-n", text, sizeof(text));

	if (value)
		snprintf(name, size, "%.*s", (int)strcspn(value, " "), value);
	else if (gethostname(name, size) < 0)
		*name = '\0';
}

bool sbd_config_lacks_watchdog(void)
{
	char text[1024];
	const char *device = find("SBD_WATCHDOG_DEV", text, sizeof(text));

	return device && strcmp(device, "/dev/null") == 0;
}

const char *sbd_config_marked(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		size_t length, mark;
		auto_free char *file = file_text(files[i], CONFIG_MAX, &length);

		mark = file ? value_byte_order_mark(file, length) : 0;
		if (mark && strncmp(file + mark, "SBD_", 4) == 0)
			return files[i];
	}
	return NULL;
}
