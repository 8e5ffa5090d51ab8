// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_config: what a balancer is started with. The configuration files that the parameters
 * name, in the order in which HAProxy is to read them; and variables and options from a file for
 * systemd's EnvironmentFile= (systemd.exec(5)), or from a process that runs.
 */
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "balancer_config.h"
#include "base/cleanup.h"
#include "base/file.h"
#include "base/log.h"
#include "base/value.h"

/* The most bytes that are read of a configuration file. */
#define CONFIG_MAX (32 * 1024 * 1024)

/* The most bytes that are read of a file. */
#define FILE_MAX (4 * 1024 * 1024)

/* What systemd.exec(5) calls white space, and what ends a line. */
#define BLANKS " \t\n\r"
#define ENDS   "\n\r"

/* The blank before the next path, or the end of the text. */
static char *find_end(char *path)
{
	for (char *c = path; *c; c++) {
		char *next = c + strspn(c, " \t");

		if (next > c && (*next == '/' || !*next))
			return c;
	}
	return path + strlen(path);
}

void balancer_files_split(const char *config, struct balancer_files *ret)
{
	char *path = ret->text;

	ret->count = 0;
	snprintf(ret->text, sizeof(ret->text), "%s", config);
	while (*path) {
		char *end = find_end(path);

		ret->paths[ret->count++] = path;
		path = end + strspn(end, " \t");
		*end = '\0';
	}
	ret->paths[ret->count] = NULL;
}

void balancer_files_find(const char *config, struct balancer_files *ret)
{
	balancer_files_split(config, ret);
	if (ret->count == 1 || access(config, F_OK) < 0)
		return;
	snprintf(ret->text, sizeof(ret->text), "%s", config);
	ret->paths[1] = NULL;
	ret->count = 1;
}

bool balancer_files_same(const char *config, const char *other)
{
	struct balancer_files ours, theirs;

	balancer_files_find(config, &ours);
	balancer_files_find(other, &theirs);
	for (int i = 0; i < ours.count && i < theirs.count; i++)
		if (!file_is_same(ours.paths[i], theirs.paths[i]))
			return false;
	return ours.count == theirs.count;
}

/* The name of the next file in the folder that HAProxy reads, or NULL. */
static const char *next_name(DIR *folder)
{
	struct dirent *entry;

	while ((entry = readdir(folder))) {
		size_t length = strlen(entry->d_name);

		if (*entry->d_name != '.' && length > 4 &&
			strcmp(entry->d_name + length - 4, ".cfg") == 0)
			return entry->d_name;
	}
	return NULL;
}

bool balancer_files_none(const char *config)
{
	struct balancer_files files;
	bool none = true;

	balancer_files_find(config, &files);
	for (int i = 0; i < files.count && none; i++) {
		DIR *folder = opendir(files.paths[i]);

		none = folder && !next_name(folder);
		if (folder)
			closedir(folder);
	}
	return none;
}

static void read_file(const char *path, void (*each)(const char *text, void *data), void *data)
{
	auto_free char *text = calloc(1, CONFIG_MAX + 1);
	ssize_t size = text ? file_read(path, text, CONFIG_MAX) : -1;

	if (size >= CONFIG_MAX - 1)
		log_line(LOG_WARNING, "only the first 32 MiB of '%s' are checked", path);
	if (size > 0)
		each(text, data);
}

/* HAProxy itself reports a file that cannot be read. */
void balancer_files_read(const char *path, void (*each)(const char *text, void *data), void *data)
{
	DIR *folder = opendir(path);
	char file[PATH_MAX + 256];
	const char *name;

	if (!folder) {
		read_file(path, each, data);
		return;
	}
	while ((name = next_name(folder))) {
		snprintf(file, sizeof(file), "%s/%s", path, name);
		read_file(file, each, data);
	}
	closedir(folder);
}

void balancer_files_read_all(const char *config, const char *const *words,
	void (*each)(const char *text, void *data), void *data)
{
	struct balancer_files files;

	for (; words && words[0] && words[1]; words++)
		if (strcmp(words[0], "-f") == 0)
			balancer_files_read(words[1], each, data);
	balancer_files_find(config, &files);
	for (int i = 0; i < files.count; i++)
		balancer_files_read(files.paths[i], each, data);
}

static bool is_word(const char *word, size_t length, const char *name)
{
	return length == strlen(name) && memcmp(word, name, length) == 0;
}

/* Which sections, out of those that concern other files, a configuration has. */
struct balancer_sections {
	bool global, defaults;
};

/* Pure: adds the sections in the text of a file. */
static void balancer_files_scan(const char *text, struct balancer_sections *sections)
{
	for (const char *line = text; *line; line += *line == '\n') {
		const char *word = line + strspn(line, " \t");
		size_t length = strcspn(word, " \t\r\n#");

		sections->global |= is_word(word, length, "global");
		sections->defaults |= is_word(word, length, "defaults");
		line = word + strcspn(word, "\n");
	}
}

static void scan_text(const char *text, void *data)
{
	balancer_files_scan(text, data);
}

bool balancer_files_words_first(const struct balancer_files *files, const char *const *words)
{
	struct balancer_sections ours = { 0 }, theirs = { 0 };

	for (; words && words[0] && words[1]; words++)
		if (strcmp(words[0], "-f") == 0)
			balancer_files_read(words[1], scan_text, &theirs);
	if (theirs.global || !theirs.defaults)
		return theirs.global;
	for (int i = 0; i < files->count; i++)
		balancer_files_read(files->paths[i], scan_text, &ours);
	return !ours.defaults;
}

/* The files that the units of Debian and Red Hat read, and their variables with options. */
static const char *const usual[] = { "/etc/default/haproxy", "/etc/sysconfig/haproxy" };
static const char *const with_options[] = { "EXTRAOPTS", "OPTIONS", NULL };

/* What HAProxy's master process tells itself at a reload; another process must not have it. */
static const char *const internal[] = { "HAPROXY_MWORKER", "HAPROXY_MWORKER_REEXEC",
	"HAPROXY_MWORKER_WAIT_ONLY", "HAPROXY_PROCESSES", "HAPROXY_STARTUPLOGS_FD",
	"HAPROXY_LOAD_SUCCESS", NULL };

bool balancer_sets_option(const char *word)
{
	static const char *const words[] = { "-c", "-cc", "-d", "-db", "-v", "-vv", "-p", "-S",
		"-sf", "-st", "-x", "-Ws", "-h" };

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (strcmp(word, words[i]) == 0)
			return true;
	return false;
}

static bool is_one_of(char c, const char *list)
{
	return c && strchr(list, c);
}

/* Reads up to the closing quote and moves behind it. A backslash has a meaning only in "...". */
static const char *read_quoted(const char *at, char **value)
{
	char quote = *at++;

	for (; *at && *at != quote; at++) {
		if (quote == '"' && *at == '\\' && at[1]) {
			at++;
			if (is_one_of(*at, ENDS)) {
				at += *at == '\r' && at[1] == '\n';
				continue;
			}
			if (!is_one_of(*at, "\"\\`$"))
				*(*value)++ = '\\';
		}
		*(*value)++ = *at;
	}
	return *at ? at + 1 : at;
}

/* Reads up to the end of the line, without the blanks before that. */
static const char *read_bare(const char *at, char **value)
{
	char *end = *value;

	for (; *at && !is_one_of(*at, ENDS); at++) {
		bool escaped = *at == '\\' && at[1];

		if (escaped && is_one_of(*++at, ENDS)) {
			at += *at == '\r' && at[1] == '\n';
			continue; /* the value goes on in the next line */
		}
		*(*value)++ = *at;
		if (escaped || !is_one_of(*at, BLANKS))
			end = *value;
	}
	*value = end;
	return at;
}

/* Reads a value, which may have several parts in quotes, into `value`. Returns its end. */
static const char *read_value(const char *at, char *value)
{
	for (;;) {
		at += strspn(at, " \t");
		if (*at == '"' || *at == '\'') {
			at = read_quoted(at, &value);
			continue;
		}
		at = read_bare(at, &value);
		*value = '\0';
		return at;
	}
}

static bool is_name(const char *name, size_t length)
{
	if (length == 0 || isdigit((unsigned char)*name))
		return false;
	for (size_t i = 0; i < length; i++)
		if (!isalnum((unsigned char)name[i]) && name[i] != '_')
			return false;
	return true;
}

/*
 * Pure: calls `each` for every assignment in the text of a file, in its order. `name` and `value`
 * end with the call. 0 or -ENOMEM.
 */
static int balancer_environment_parse(
	const char *text, void (*each)(const char *name, const char *value, void *data), void *data)
{
	auto_free char *value = malloc(strlen(text) + 1);
	const char *at = text + value_byte_order_mark(text, strlen(text));

	if (!value)
		return -ENOMEM;
	for (at += strspn(at, BLANKS); *at; at += strspn(at, BLANKS)) {
		size_t length = strcspn(at, "=" ENDS), used = length;
		auto_free char *name = NULL;

		if (*at == '#' || *at == ';' || at[length] != '=') {
			at += strcspn(at, ENDS);
			continue;
		}
		while (used && is_one_of(at[used - 1], BLANKS))
			used--;
		name = strndup(at, used);
		if (!name)
			return -ENOMEM;
		at = read_value(at + length + 1, value);
		if (is_name(name, used))
			each(name, value, data);
	}
	return 0;
}

/* Adds "NAME=VALUE", which must be freed, in the place of an older value. 0 or -ENOMEM. */
static int add_variable(struct balancer_environment *environment, char *variable)
{
	size_t length = variable ? strcspn(variable, "=") + 1 : 0;
	char **larger;

	if (!variable)
		return -ENOMEM;
	for (size_t i = 0; i < environment->count; i++) {
		if (strncmp(environment->list[i], variable, length) == 0) {
			free(environment->list[i]);
			environment->list[i] = variable;
			return 0;
		}
	}
	larger = reallocarray(environment->list, environment->count + 2, sizeof(*larger));
	if (!larger) {
		free(variable);
		return -ENOMEM;
	}
	environment->list = larger;
	larger[environment->count++] = variable;
	larger[environment->count] = NULL;
	return 0;
}

struct reader {
	struct balancer_environment *environment;
	int error; /* 0 or -errno */
};

static void add_assignment(const char *name, const char *value, void *data)
{
	struct reader *reader = data;
	char *variable = NULL;

	if (reader->error == 0 && asprintf(&variable, "%s=%s", name, value) < 0)
		variable = NULL;
	if (reader->error == 0)
		reader->error = add_variable(reader->environment, variable);
}

static int read_variables(const char *path, struct balancer_environment *environment)
{
	struct reader reader = { environment, 0 };
	size_t size;
	auto_free char *text = file_text(path, FILE_MAX, &size);
	int r = text ? balancer_environment_parse(text, add_assignment, &reader) : -errno;

	return r < 0 ? r : reader.error;
}

static const char *find_value(const struct balancer_environment *environment, const char *name)
{
	size_t length = strlen(name);

	for (size_t i = 0; i < environment->count; i++)
		if (strncmp(environment->list[i], name, length) == 0 &&
			environment->list[i][length] == '=')
			return environment->list[i] + length + 1;
	return NULL;
}

/*
 * Splits the value of a variable at blanks, as systemd does for "$NAME", and adds its words to the
 * options. Those that the agent sets itself are left out, with the values that follow them.
 */
static int add_options(const char *name, struct balancer_environment *environment)
{
	const char *value = find_value(environment, name);
	char *rest = value ? strdup(value) : NULL;
	bool skipping = false;
	const char **larger;

	if (!value)
		return 0;
	if (!rest)
		return -ENOMEM;
	environment->texts[environment->text_count++] = rest;
	/* Each word but the last takes at least two bytes. */
	larger = reallocarray(environment->options,
		(size_t)environment->option_count + strlen(rest) / 2 + 2, sizeof(*larger));
	if (!larger)
		return -ENOMEM;
	environment->options = larger;
	for (char *word; (word = strsep(&rest, BLANKS));) {
		if (*word == '-')
			skipping = balancer_sets_option(word) || strcmp(word, "-q") == 0;
		if (*word && !skipping)
			environment->options[environment->option_count++] = word;
	}
	environment->options[environment->option_count] = NULL;
	return 0;
}

/* Adds the options in both variables. 0 or -ENOMEM. */
static int add_all_options(struct balancer_environment *environment)
{
	int r = 0;

	for (const char *const *name = with_options; *name && r == 0; name++)
		r = add_options(*name, environment);
	return r;
}

/* Adds "NAME=VALUE" unless its name is one of `others`. 0 or -ENOMEM. */
static int copy_variable(
	struct balancer_environment *environment, const char *variable, const char *const *others)
{
	for (; *others; others++) {
		size_t length = strlen(*others);

		if (strncmp(variable, *others, length) == 0 && variable[length] == '=')
			return 0;
	}
	return add_variable(environment, strdup(variable));
}

int balancer_environment_read(const char *path, struct balancer_environment *ret)
{
	int r = 0;

	*ret = (struct balancer_environment){ 0 };
	/* Options in a variable of this process are for another program. */
	for (char **variable = environ; *variable && r == 0; variable++)
		r = copy_variable(ret, *variable, with_options);
	if (r == 0 && path)
		r = read_variables(path, ret);
	for (size_t i = 0; i < ARRAY_SIZE(usual) && r == 0 && !path; i++) {
		r = read_variables(usual[i], ret);
		r = r == -ENOENT ? 0 : r;
	}
	return r < 0 ? r : add_all_options(ret);
}

int balancer_environment_copy(pid_t pid, struct balancer_environment *ret)
{
	auto_free char *text = NULL;
	char path[64];
	size_t size;
	int r = 0;

	*ret = (struct balancer_environment){ 0 };
	snprintf(path, sizeof(path), "/proc/%d/environ", (int)pid);
	text = file_text(path, FILE_MAX, &size);
	if (!text)
		return -errno;
	for (const char *at = text; at < text + size && r == 0; at += strlen(at) + 1)
		r = copy_variable(ret, at, internal);
	return r < 0 ? r : add_all_options(ret);
}

void balancer_environment_free(struct balancer_environment *environment)
{
	for (size_t i = 0; i < environment->count; i++)
		free(environment->list[i]);
	for (int i = 0; i < environment->text_count; i++)
		free(environment->texts[i]);
	free(environment->list);
	free(environment->options);
	*environment = (struct balancer_environment){ 0 };
}
