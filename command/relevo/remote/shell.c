// SPDX-License-Identifier: GPL-2.0-or-later
/* shell: builds quoted command lines. */
#include "remote/shell.h"

#include "cli/common.h"
#include "cli/quote.h"
#include "remote/script_library.h"

static bool skip_prefix(const char **text, const char *prefix)
{
	bool found = strncmp(*text, prefix, strlen(prefix)) == 0;

	if (found)
		*text += strlen(prefix);
	return found;
}

/* Expands the next word of a format. */
static const char *expand_word(const char **format, va_list *args)
{
	struct arena_text word;
	FILE *to = arena_text_open(&word);

	while (**format && **format != ' ') {
		if (skip_prefix(format, "%s"))
			fputs(va_arg(*args, const char *), to);
		else if (skip_prefix(format, "%d"))
			fprintf(to, "%d", va_arg(*args, int));
		else if (skip_prefix(format, "%ld"))
			fprintf(to, "%ld", va_arg(*args, long));
		else if (skip_prefix(format, "%lld"))
			fprintf(to, "%lld", va_arg(*args, long long));
		else if (**format == '%')
			abort(); /* a mistake in the program */
		else
			fputc(*(*format)++, to);
	}
	return arena_text_close(&word);
}

struct commands shell_vcommand(const char *format, va_list args)
{
	struct words line = { 0 };
	va_list rest;

	va_copy(rest, args);
	while (*(format += strspn(format, " "))) {
		if (skip_prefix(&format, "%p")) {
			const struct words *list = va_arg(rest, const struct words *);

			for (int i = 0; i < list->count; i++)
				words_add(&line, shell_word(list->word[i]));
		} else {
			words_add(&line, shell_word(expand_word(&format, &rest)));
		}
	}
	va_end(rest);
	return (struct commands){ .text = words_join(&line, " ") };
}

struct commands shell_command(const char *format, ...)
{
	struct commands command;
	va_list args;

	va_start(args, format);
	command = shell_vcommand(format, args);
	va_end(args);
	return command;
}

static const struct carried_edit *join_edits(
	const struct carried_edit *first, const struct carried_edit *rest)
{
	struct carried_edit *copy;

	if (!first || !rest)
		return first ? first : rest;
	copy = arena_alloc(sizeof(*copy));
	*copy = (struct carried_edit){ .edit = first->edit, .next = join_edits(first->next, rest) };
	return copy;
}

void shell_append(struct commands *list, struct commands more)
{
	list->edits = join_edits(list->edits, more.edits);
	if (!list->text)
		list->text = more.text;
	else if (more.text)
		list->text = arena_printf("%s\n%s", list->text, more.text);
}

void shell_add(struct commands *list, const char *format, ...)
{
	va_list args;

	va_start(args, format);
	shell_append(list, shell_vcommand(format, args));
	va_end(args);
}

const char *shell_program(struct commands commands)
{
	struct words defined = { 0 };

	if (!commands.text)
		return "";
	return arena_printf("%s%s", script_definitions(commands.text, &defined), commands.text);
}
