// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_steps: adds commands that differ from host to host to a plan. */
#include "guest/guest_steps.h"

#include <stdio.h>
#include <string.h>

#include "cli/plain.h"
#include "guest/guest.h"
#include "remote/plan.h"

static bool is_same(const char *one, const char *other)
{
	return one == other || (one && other && strcmp(one, other) == 0);
}

const char *guest_group(
	struct plan *plan, const struct guest *guest, const struct guest_lines *lines, int host)
{
	const char *line = lines->line[host], *hosts = guest->hosts[host];

	for (int i = 0; i < guest->count && line; i++) {
		bool same = is_same(lines->line[i], line) &&
			    is_same(lines->undo[i], lines->undo[host]) &&
			    is_same(lines->old[i], lines->old[host]);

		if (same && i < host)
			return NULL;
		if (same && i > host)
			hosts = plan_text(plan, "%s %s", hosts, guest->hosts[i]);
	}
	return line ? hosts : NULL;
}

void guest_type_each(struct plan *plan, const struct guest *guest, const struct guest_lines *lines,
	const char *title, bool final)
{
	for (int i = 0; i < guest->count; i++) {
		const char *hosts = guest_group(plan, guest, lines, i);
		struct plan_step *step;

		if (!hosts)
			continue;
		step = plan_type(plan, hosts, "%s", lines->line[i]);
		step->title = title;
		step->input = lines->input;
		step->done = lines->done;
		step->undo = lines->undo[i];
		step->old = lines->old[i];
		step->final = final;
		title = NULL;
	}
}

void guest_print_each(struct plan *plan, const struct guest *guest, const struct guest_lines *lines)
{
	for (int i = 0; i < guest->count; i++) {
		const char *hosts = guest_group(plan, guest, lines, i);
		int width = 0;

		if (!hosts)
			continue;
		fputs("  ", stdout);
		for (; *hosts; hosts++)
			width += printf(*hosts == ' ' ? ", " : "%c", *hosts);
		printf("%*s", width < 8 ? 8 - width : 1, "");
		plain_print(stdout, lines->line[i]);
		putchar('\n');
	}
}

const char *guest_join(struct plan *plan, const char *before, const char *after)
{
	return plan_text(plan, "%s%s%s", before, *before && *after ? "\n" : "", after);
}
