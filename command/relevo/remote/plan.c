// SPDX-License-Identifier: GPL-2.0-or-later
/* plan: builds and prints a plan. */
#include "remote/plan.h"

#include <ctype.h>

#include "cli/common.h"
#include "cli/plain.h"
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

void plan_waive_quorum(struct plan *plan)
{
	for (struct plan_step *step = plan->steps; step; step = step->next)
		step->waives_quorum = true;
}

struct plan_check *plan_add_check(
	struct plan *plan, const char *hosts, const char *refusal, struct commands run)
{
	struct plan_check **end = &plan->checks;

	while (*end)
		end = &(*end)->next;
	*end = arena_alloc(sizeof(**end));
	**end = (struct plan_check){ .hosts = hosts, .refusal = refusal, .run = run };
	return *end;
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

/* Longer than libvirt allows for VNC, so that it cannot become the password by accident. */
#define HIDDEN "PUT-THE-PASSWORD-HERE"

/* Replaces the console passwords in domain XML. Returns the text itself if there are none. */
static const char *hide_passwords(const char *text)
{
	const char *at = text;

	while ((at = strstr(at, "passwd"))) {
		const char *quote =
			at + strlen("passwd") + strspn(at + strlen("passwd"), " \t\r\n=");
		const char *end =
			*quote == '"' || *quote == '\'' ? strchr(quote + 1, *quote) : NULL;
		int kept = (int)(quote - text) + 1;

		if (!end || at == text || !isspace((unsigned char)at[-1]) ||
			!strstr(text, "<graphics")) {
			at = quote;
			continue;
		}
		text = arena_printf("%.*s" HIDDEN "%s", kept, text, end);
		at = text + kept;
	}
	return text;
}

void plan_print(const struct plan *plan, FILE *to)
{
	struct words defined = { 0 };
	const char *hosts = "";

	for (const struct plan_step *step = plan->steps; step; step = step->next) {
		const char *input = step->input ? hide_passwords(step->input) : NULL;

		if (strcmp(step->hosts, hosts) != 0) {
			hosts = step->hosts;
			defined = (struct words){ 0 };
			print_heading(hosts, to);
		}
		if (input != step->input)
			fputs("# The console's password is hidden: replace " HIDDEN " with it.\n",
				to);
		fprintf(to, "%s%s", script_definitions(step->run.text, &defined), step->run.text);
		if (input) {
			bool is_open = *input && input[strlen(input) - 1] != '\n';
			const char *lines = is_open ? arena_printf("%s\n", input) : input;
			const char *delimiter = choose_delimiter(lines);

			fprintf(to, " <<'%s'\n%s%s", delimiter, lines, delimiter);
		}
		fputc('\n', to);
	}
}

struct plan_lock *plan_add_lock(
	struct plan *plan, const char *name, const char *what, const char *hosts)
{
	struct plan_lock **end = &plan->locks;

	while (*end && strcmp((*end)->name, name) != 0)
		end = &(*end)->next;
	if (!*end) {
		*end = arena_alloc(sizeof(**end));
		**end = (struct plan_lock){ .name = name, .what = what, .hosts = hosts };
	}
	return *end;
}
