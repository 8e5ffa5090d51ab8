// SPDX-License-Identifier: GPL-2.0-or-later
/* reply: a part begins with the byte 1, which cannot occur in XML. */
#include "remote/reply.h"

#include "cli/common.h"

const char *reply_part(const char *text, const char *name, size_t *ret_size)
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

const char *reply_text(const char *text, const char *name)
{
	size_t size;
	const char *part = reply_part(text, name, &size);

	return arena_printf("%.*s", (int)size, part);
}

struct words reply_lines(const char *text, const char *name)
{
	char *rest = (char *)reply_text(text, name), *line;
	struct words lines = { 0 };

	while ((line = strsep(&rest, "\n")))
		if (*line)
			words_add(&lines, line);
	return lines;
}

bool reply_next(struct reply_cursor *cursor)
{
	const char *start = strchr(cursor->rest, '\1');
	char *text, *heading;

	if (!start)
		return false;
	cursor->rest = start + 1 + strcspn(start + 1, "\1");
	text = (char *)arena_printf("%.*s", (int)(cursor->rest - start - 1), start + 1);
	heading = strsep(&text, "\n");
	cursor->name = strsep(&heading, " ");
	cursor->detail = heading ? heading : "";
	cursor->text = text ? text : "";
	return true;
}
