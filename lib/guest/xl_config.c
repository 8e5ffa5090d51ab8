// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * xl_config: reads statements of an xl configuration. First it puts each on a line of its own,
 * without blanks and comments.
 */
#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "guest_claim.h"
#include "xl_config.h"

/* More vCPUs or MiB than any guest has; a larger number counts as not given. */
#define SIZE_MAX_GIVEN 1000000000LL

struct reader {
	const char *at, *end;
	char *to;
	int line;
	const char *why; /* what is wrong with the line */
};

static int peek(const struct reader *reader)
{
	return reader->at < reader->end ? (unsigned char)*reader->at : EOF;
}

static void copy_char(struct reader *reader)
{
	*reader->to++ = *reader->at++;
}

static void skip_blanks(struct reader *reader)
{
	while (peek(reader) == ' ' || peek(reader) == '\t' || peek(reader) == '\r')
		reader->at++;
}

/* Also line ends and comments. */
static void skip_lines(struct reader *reader)
{
	for (;;) {
		skip_blanks(reader);
		if (peek(reader) == '#')
			while (peek(reader) != '\n' && peek(reader) != EOF)
				reader->at++;
		if (peek(reader) != '\n')
			return;
		reader->line++;
		reader->at++;
	}
}

static bool blame_line(struct reader *reader, const char *why)
{
	reader->why = why;
	return false;
}

/* Copies a text with its quotes. A backslash escapes the next character. */
static bool read_text(struct reader *reader)
{
	int quote = peek(reader);

	copy_char(reader);
	while (peek(reader) != quote) {
		if (peek(reader) == '\\')
			copy_char(reader);
		if (peek(reader) != '\t' && (peek(reader) < ' ' || peek(reader) == 0x7f))
			return blame_line(reader, "has a text without a closing quote");
		copy_char(reader);
	}
	copy_char(reader);
	return true;
}

static bool is_of_word(int c)
{
	return c != EOF && (isalnum(c) || strchr("_.+-", c)) && c;
}

static bool read_word(struct reader *reader)
{
	if (!is_of_word(peek(reader)))
		return blame_line(reader, "has no valid value");
	while (is_of_word(peek(reader)))
		copy_char(reader);
	return true;
}

static bool read_plain(struct reader *reader)
{
	return peek(reader) == '"' || peek(reader) == '\'' ? read_text(reader) : read_word(reader);
}

/* Lists may hold lists. */
static bool read_list(struct reader *reader)
{
	int depth = 0;

	do {
		int c = peek(reader);
		bool mark = c != EOF && c && strchr("[],", c);

		depth += c == '[';
		depth -= c == ']';
		if (c == EOF)
			return blame_line(reader, "ends in a list without a ']'");
		if (mark)
			copy_char(reader);
		else if (!read_plain(reader))
			return false;
		if (depth > 0)
			skip_lines(reader);
		if (!mark && peek(reader) != EOF && peek(reader) != ',' && peek(reader) != ']')
			return blame_line(reader, "has no ',' or ']' after a value in a list");
	} while (depth > 0);
	return true;
}

static bool read_statement(struct reader *reader)
{
	if (!isalpha(peek(reader)))
		return blame_line(reader, "does not begin with a key");
	while (isalnum(peek(reader)) || peek(reader) == '_')
		copy_char(reader);
	skip_blanks(reader);
	if (peek(reader) == '+')
		copy_char(reader);
	if (peek(reader) != '=')
		return blame_line(reader, "has no '=' after the key");
	copy_char(reader);
	skip_blanks(reader);
	if (!(peek(reader) == '[' ? read_list : read_plain)(reader))
		return false;
	skip_blanks(reader);
	if (peek(reader) != EOF && !strchr("\n;#", peek(reader)))
		return blame_line(reader, "has more than a value after the '='");
	*reader->to++ = '\n';
	return true;
}

char *xl_config_statements(const char *text, size_t size, char why[XL_CONFIG_WHY])
{
	auto_free char *all = malloc(size + 2); /* the last line may have no end */
	struct reader reader = { .at = text, .end = text + size, .to = all, .line = 1 };
	char *found = all;

	if (!all)
		return NULL;
	for (skip_lines(&reader); peek(&reader) != EOF; skip_lines(&reader)) {
		if (peek(&reader) == ';') {
			reader.at++;
		} else if (!read_statement(&reader)) {
			snprintf(why, XL_CONFIG_WHY, "its line %d %s", reader.line, reader.why);
			errno = EBADMSG;
			return NULL;
		}
	}
	*reader.to = '\0';
	all = NULL;
	return found;
}

bool xl_config_is(const char *text, size_t size)
{
	const char *end = text + size;

	text += value_byte_order_mark(text, size);
	while (text < end && isspace((unsigned char)*text))
		text++;
	return text < end && *text != '<';
}

/* Removes the quotes of a value. NULL for a list. */
static char *unquote(char *value)
{
	if (*value == '[')
		return NULL;
	if (*value == '"' || *value == '\'') {
		value++;
		value[strlen(value) - 1] = '\0';
	}
	return value;
}

/* These return NULL, or what is wrong with the value. An empty name counts as not given. */
static const char *store_name(struct xl_config *config, const char *value)
{
	if (!value || (*value && !domain_is_name(value)) || strchr(value, '\\'))
		return "its name is over 255 bytes long or has a '/', a '\\' or a control character";
	strcpy(config->name, value);
	return NULL;
}

static const char *store_uuid(struct xl_config *config, const char *value)
{
	return value && uuid_read(value, config->uuid) ? NULL : "its UUID is not valid";
}

static long long to_size(const char *value)
{
	long number;

	return value && value_integer(value, &number) == 0 && number > 0 && number <= SIZE_MAX_GIVEN
		       ? number
		       : 0;
}

/* The values of memory and maxmem: the latter counts, in whichever order they stand. */
struct sizes {
	long long memory, most;
};

static const char *store_value(
	struct xl_config *config, struct sizes *sizes, const char *key, char *value)
{
	if (strcmp(key, "name") == 0)
		return store_name(config, unquote(value));
	if (strcmp(key, "uuid") == 0)
		return store_uuid(config, unquote(value));
	if (strcmp(key, "vcpus") == 0)
		config->cpus = to_size(unquote(value));
	else if (strcmp(key, "memory") == 0)
		sizes->memory = to_size(unquote(value));
	else if (strcmp(key, "maxmem") == 0)
		sizes->most = to_size(unquote(value));
	return NULL;
}

int xl_config_parse(const char *text, size_t size, struct xl_config *ret, char why[XL_CONFIG_WHY])
{
	auto_free char *all = xl_config_statements(text, size, why);
	struct xl_config config = { 0 };
	struct sizes sizes = { 0 };
	char *rest = all, *line;
	const char *wrong;

	if (!all)
		return -errno;
	while ((line = strsep(&rest, "\n")) && *line) {
		const char *key = strsep(&line, "=");

		wrong = store_value(&config, &sizes, key, line);
		if (wrong) {
			snprintf(why, XL_CONFIG_WHY, "%s", wrong);
			return -EINVAL;
		}
	}
	if (!config.cpus)
		config.cpus = 1;
	config.memory = sizes.most ? sizes.most : sizes.memory;
	*ret = config;
	return 0;
}

/* Copies the lines from the last to the first. */
static void reverse_lines(const char *all, char *to)
{
	const char *end = all + strlen(all);

	while (end > all) {
		const char *begin = end - 1;

		while (begin > all && begin[-1] != '\n')
			begin--;
		to = mempcpy(to, begin, (size_t)(end - begin));
		end = begin;
	}
	*to = '\0';
}

char *xl_config_native(const char *text, size_t size, const char *name, const char *uuid)
{
	char why[XL_CONFIG_WHY];
	auto_free char *all = xl_config_statements(text, size, why);
	char quote = strchr(name, '"') ? '\'' : '"', *native;
	size_t room;

	if (!all)
		return NULL;
	if (strchr(name, quote)) {
		errno = EINVAL;
		return NULL;
	}
	room = strlen(all) + strlen(name) + strlen(uuid) + 64;
	native = malloc(room);
	if (!native)
		return NULL;
	reverse_lines(
		all, native + snprintf(native, room,
				      *uuid ? "name=%c%s%c\nuuid=\"%s\"\n" : "name=%c%s%c\n%s",
				      quote, name, quote, uuid));
	return native;
}
