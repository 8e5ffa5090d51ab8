// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_params: Pacemaker logs each change of the CIB on all nodes, so passwords belong in files.
 */
#include "verbs/join/fence_params.h"

#include "base/child.h"
#include "cli/common.h"

#define METADATA_MAX (1 << 20)
#define METADATA_MS  10000

/* A name becomes part of an XML id. */
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-"

#define BLANKS " \t\r\n"

/*
 * The length of a word NAME="VALUE" or NAME='VALUE', or 0. A quote in any other place belongs to
 * the value, because passwords have them.
 */
static size_t measure_quoted_word(const char *word)
{
	const char *open = word + strspn(word, NAME_CHARACTERS);

	if (*open++ != '=' || (*open != '"' && *open != '\''))
		return 0;
	for (const char *c = open + 1; *c && *c != '\n' && *c != '\r'; c++)
		if (*c == *open && strchr(BLANKS ";", c[1]))
			return (size_t)(c + 1 - word);
	return 0;
}

size_t fence_params_length(const char *text)
{
	const char *at = text;

	while (*(at += strspn(at, BLANKS)) && *at != ';')
		at += measure_quoted_word(at) ? measure_quoted_word(at) : strcspn(at, BLANKS ";");
	return (size_t)(at - text);
}

struct words *fence_params_parse(const char *text)
{
	struct words *params = arena_alloc(sizeof(*params));

	while (*(text += strspn(text, BLANKS))) {
		size_t name = strspn(text, NAME_CHARACTERS), quoted = measure_quoted_word(text);
		size_t length = quoted ? quoted : strcspn(text, BLANKS);

		if (!name || text[name] != '=')
			return NULL;
		words_add(params, quoted ? arena_printf("%.*s=%.*s", (int)name, text,
						   (int)(length - name - 3), text + name + 2)
					 : arena_printf("%.*s", (int)length, text));
		text += length;
	}
	return params;
}

const char *fence_param_name(const char *param)
{
	return arena_printf("%.*s", (int)strcspn(param, "="), param);
}

const char *fence_param_value(const char *param)
{
	return param + strcspn(param, "=") + 1;
}

bool fence_param_is_secret(const char *param)
{
	const char *name = arena_printf("%s=", fence_param_name(param));

	return strstr(name, "passwd=") || strstr(name, "password=");
}

static int find_param(const struct words *params, const char *name)
{
	for (int i = 0; i < params->count; i++)
		if (strcmp(fence_param_name(params->word[i]), name) == 0)
			return i;
	return -1;
}

const char *fence_params_get(const struct words *params, const char *name)
{
	int index = find_param(params, name);

	return index < 0 ? "" : fence_param_value(params->word[index]);
}

static bool names_password_source(const struct words *params)
{
	return *fence_params_get(params, "password_file") ||
	       *fence_params_get(params, "password_script") ||
	       *fence_params_get(params, "passwd_script");
}

bool fence_params_have_password(const struct words *params)
{
	return find_param(params, "password") >= 0 || find_param(params, "passwd") >= 0 ||
	       names_password_source(params);
}

/* The parameter that makes the agent read its password from the file, or NULL. */
static const char *choose_file_param(const char *agent, const char *file)
{
	const char *const argv[] = { agent, NULL };
	struct child child = { .argv = argv, .input = "action=metadata\n" };
	struct deadline deadline = deadline_in(METADATA_MS);
	auto_free char *metadata = NULL;
	size_t size;

	if (child_capture(&child, &deadline, METADATA_MAX, &metadata, &size) < 0)
		return NULL;
	if (strstr(metadata, "name=\"password_file\""))
		return arena_printf("password_file=%s", file);
	if (strstr(metadata, "name=\"password_script\""))
		return arena_printf("password_script=/bin/cat %s", file);
	return NULL;
}

/* Agents remove double quotes from a value on their standard input, but not from a file. */
static const char *unquote(const char *value)
{
	size_t length = strlen(value);

	if (length < 2 || value[0] != '"' || value[length - 1] != '"')
		return value;
	return arena_printf("%.*s", (int)length - 2, value + 1);
}

const char *fence_params_move_password(struct words *params, const char *agent, const char *file)
{
	const char *password, *replacement;
	int index = find_param(params, "password");

	if (index < 0)
		index = find_param(params, "passwd");
	if (index < 0 || !*fence_param_value(params->word[index]) || names_password_source(params))
		return NULL;
	replacement = choose_file_param(agent, file);
	if (!replacement)
		return NULL;
	password = unquote(fence_param_value(params->word[index]));
	params->word[index] = replacement;
	return password;
}
