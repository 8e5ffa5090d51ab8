// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * verb: the options of all verbs, and what they say in the same way. Texts of others are made
 * harmless character by character, by UTF-8 (RFC 3629).
 */
#include "cli/message.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/log.h"
#include "cli/plain.h"

enum exit_code cli_error(int errnum, const char *hint, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	reason_format(line, sizeof(line), errnum, hint, format, args);
	va_end(args);
	fputs("relevo: ", stderr);
	plain_print(stderr, line);
	fputc('\n', stderr);
	return EXIT_REFUSED;
}

void cli_report(const char *guest, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	plain_print(stderr, guest);
	fputs(": ", stderr);
	plain_print(stderr, line);
	fputc('\n', stderr);
}

void name_list_add(char list[NAME_LIST_MAX], const char *begin, const char *name)
{
	static const char more[] = " ...";
	size_t used = strlen(list);
	const char *before = used ? ", " : begin;

	if (used >= strlen(more) && strcmp(list + used - strlen(more), more) == 0)
		return;
	if (used + strlen(before) + strlen(name) + sizeof(more) <= NAME_LIST_MAX)
		snprintf(list + used, NAME_LIST_MAX - used, "%s%s", before, name);
	else if (used)
		strcat(list, more);
}

void cli_print_line(FILE *to, const char *format, ...)
{
	char line[1024];
	va_list args;

	va_start(args, format);
	reason_format(line, sizeof(line), 0, NULL, format, args);
	va_end(args);
	plain_print(to, line);
	fputc('\n', to);
	fflush(to);
}
