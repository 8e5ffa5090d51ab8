// SPDX-License-Identifier: GPL-2.0-or-later
/* path_mentions: a separator may also be part of a path, so a path is tried with several ends. */
#include "guest/path_mentions.h"

#include <fnmatch.h>

#include "cli/common.h"

#define SEPARATORS ",;=: '\"()[]{}<>|&?@"
#define LINE_ENDS  "\t\r\n"

/* The ends that are tried besides that of the line. Without a limit, a long list costs too much. */
#define ENDS_MAX 8

static void add_once(struct words *list, const char *start, size_t length)
{
	if (length > 1 && length < PATH_MAX)
		words_add_once(list, arena_printf("%.*s", (int)length, start));
}

static void add_paths_at(struct words *list, const char *start)
{
	size_t line = strcspn(start, LINE_ENDS), length = 0;

	for (int i = 0; i < ENDS_MAX && length < line; i++) {
		length += strcspn(start + length, SEPARATORS LINE_ENDS);
		add_once(list, start, length++);
	}
	add_once(list, start, line);
}

static void add_paths(struct words *list, const char *text)
{
	for (const char *slash = text; (slash = strchr(slash, '/')); slash++)
		if (slash == text || strchr(SEPARATORS LINE_ENDS, slash[-1]))
			add_paths_at(list, slash + strspn(slash, "/") - 1);
}

/* JSON and the shell escape a character with a backslash, and QEMU doubles a comma. */
static const char *unescape(const char *text)
{
	char *plain = arena_alloc(strlen(text) + 1), *to = plain;

	for (; *text; text++) {
		if ((*text == '\\' && text[1]) || (*text == ',' && text[1] == ','))
			text++;
		*to++ = *text;
	}
	return plain;
}

void path_mentions_add(struct words *list, const char *text)
{
	if (!strchr(text, '/'))
		return;
	add_paths(list, text);
	add_paths(list, unescape(text));
}

bool path_mention_may_become(const char *mention, const char *path)
{
	char *pattern;

	if (!strchr(mention, '%'))
		return false;
	pattern = (char *)arena_printf("%s", mention);
	for (char *at = pattern; (at = strchr(at, '%')); at++)
		if (at[1] == 's' || at[1] == 'd')
			at[0] = at[1] = '*';
	/* A template such as /dev/%s/%s says nothing about any one disk. */
	if (!basename(pattern)[strspn(basename(pattern), "*")])
		return false;
	return fnmatch(pattern, path, FNM_PATHNAME) == 0;
}
