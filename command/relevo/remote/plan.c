// SPDX-License-Identifier: GPL-2.0-or-later
/* plan: builds and prints a plan. */
#include "remote/plan.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "cli/arena.h"
#include "cli/plain.h"
#include "cli/words.h"
#include "remote/script_library.h"
#include "remote/shell.h"

struct plan_step *plan_add_commands(struct plan *plan, const char *hosts, struct commands commands)
{
	struct plan_step *step = arena_alloc(sizeof(*step));

	step->hosts = hosts;
	step->run = commands;
	if (!plan->end)
		plan->end = &plan->steps;
	*plan->end = step;
	plan->end = &step->next;
	return step;
}

struct plan_step *plan_add_step(struct plan *plan, const char *hosts, const char *format, ...)
{
	struct commands command;
	va_list args;

	va_start(args, format);
	command = shell_vcommand(format, args);
	va_end(args);
	return plan_add_commands(plan, hosts, command);
}

static void print_heading(const char *hosts, FILE *to)
{
	const struct words *names = words_split(hosts);

	fputs("# on ", to);
	for (int i = 0; i < names->count; i++) {
		if (i > 0)
			fputs(i == names->count - 1 ? " and " : ", ", to);
		plain_print(to, names->word[i]);
	}
	fputc('\n', to);
}

/* A delimiter for a here-document that is not a line of the text. */
static const char *choose_delimiter(const char *text)
{
	const char *lines = arena_printf("\n%s", text), *delimiter = "END";

	for (int i = 2; strstr(lines, arena_printf("\n%s\n", delimiter)); i++)
		delimiter = arena_printf("END%d", i);
	return delimiter;
}

void plan_print(const struct plan *plan, FILE *to)
{
	struct words defined = { 0 };
	const char *hosts = "";

	for (const struct plan_step *step = plan->steps; step; step = step->next) {
		if (strcmp(step->hosts, hosts) != 0) {
			hosts = step->hosts;
			defined = (struct words){ 0 };
			print_heading(hosts, to);
		}
		fprintf(to, "%s%s", script_definitions(step->run.text, &defined), step->run.text);
		if (step->input) {
			const char *delimiter = choose_delimiter(step->input);

			fprintf(to, " <<'%s'\n%s%s", delimiter, step->input, delimiter);
		}
		fputc('\n', to);
	}
}
