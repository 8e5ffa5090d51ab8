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

struct words *fence_params_parse(const char *text)
{
	struct words *params = words_split(text);

	for (int i = 0; i < params->count; i++) {
		size_t length = strspn(params->word[i], NAME_CHARACTERS);

		if (!length || params->word[i][length] != '=')
			return NULL;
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

bool fence_params_equal(const struct words *one, const struct words *other)
{
	for (int i = 0; i < one->count; i++)
		if (!words_contain(other, one->word[i]))
			return false;
	return one->count == other->count;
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
	if (index < 0 || !*fence_param_value(params->word[index]) ||
		*fence_params_get(params, "password_file") ||
		*fence_params_get(params, "password_script") ||
		*fence_params_get(params, "passwd_script"))
		return NULL;
	replacement = choose_file_param(agent, file);
	if (!replacement)
		return NULL;
	password = unquote(fence_param_value(params->word[index]));
	params->word[index] = replacement;
	return password;
}
