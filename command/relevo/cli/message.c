// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * message: prints errors and progress messages. Names from the cluster are untrusted, so all text
 * goes through plain_print().
 */
#include "cli/message.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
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

void cli_report(const char *subject, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	vsnprintf(line, sizeof(line), format, args);
	va_end(args);
	plain_print(stderr, subject);
	fputs(": ", stderr);
	plain_print(stderr, line);
	fputc('\n', stderr);
}

void name_list_add(char list[NAME_LIST_MAX], const char *prefix, const char *name)
{
	static const char ellipsis[] = " ...";
	size_t used = strlen(list);
	const char *separator = used ? ", " : prefix;

	if (used >= strlen(ellipsis) && strcmp(list + used - strlen(ellipsis), ellipsis) == 0)
		return;
	if (used + strlen(separator) + strlen(name) + sizeof(ellipsis) <= NAME_LIST_MAX)
		snprintf(list + used, NAME_LIST_MAX - used, "%s%s", separator, name);
	else if (used)
		snprintf(list + used, NAME_LIST_MAX - used, "%s", ellipsis);
}

void cli_print_line(FILE *to, const char *format, ...)
{
	auto_free char *line = NULL;
	va_list args;
	size_t size;

	va_start(args, format);
	size = (size_t)vsnprintf(NULL, 0, format, args) + 1;
	va_end(args);
	line = malloc(size);
	if (!line)
		abort();
	va_start(args, format);
	reason_format(line, size, 0, NULL, format, args);
	va_end(args);
	plain_print(to, line);
	fputc('\n', to);
	fflush(to);
}
