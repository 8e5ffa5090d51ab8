// SPDX-License-Identifier: GPL-2.0-or-later
/* change_context: helpers for all parts of `relevo change`. */
#include "verbs/change/change_context.h"

#include "cli/common.h"
#include "cli/plain.h"
#include "guest/guest.h"

struct disk_change *change_disks(struct change *change)
{
	change->disks.guest = &change->guest;
	change->disks.early = &change->early;
	change->disks.plan = &change->plan;
	return &change->disks;
}

void change_describe(struct change *change, const char *what, const char *format, ...)
{
	const char *line;
	va_list args;

	va_start(args, format);
	line = arena_vprintf(format, args);
	va_end(args);
	fprintf(change->summary, "  %-7s ", what);
	plain_print(change->summary, line);
	fputc('\n', change->summary);
}

const char *change_format_transition(const char *old, const char *new)
{
	const char *unit = strchr(old, ' '), *other = strchr(new, ' ');

	return unit && other && strcmp(unit, other) == 0
		       ? arena_printf("%.*s -> %s", (int)(unit - old), old, new)
		       : arena_printf("%s -> %s", old, new);
}
