// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_steps: groups the hosts that get the same commands or text. */
#include "guest/guest_steps.h"

#include "cli/common.h"
#include "cli/plain.h"
#include "guest/guest.h"
#include "remote/plan.h"
#include "remote/ssh.h"

/* The hosts whose key equals that of `host`, as a list; NULL if an earlier host has that key. */
static const char *group_hosts(const struct guest *guest, const char *const keys[PLAN_HOSTS],
	int host, const char *separator)
{
	const char *hosts = guest->hosts[host];

	if (!keys[host])
		return NULL;
	for (int i = 0; i < guest->count; i++) {
		if (i == host || !keys[i] || strcmp(keys[i], keys[host]) != 0)
			continue;
		if (i < host)
			return NULL;
		hosts = arena_printf("%s%s%s", hosts, separator, guest->hosts[i]);
	}
	return hosts;
}

static const char *or_empty(const char *text)
{
	return text ? text : "";
}

void guest_plan_steps(struct plan *plan, const struct guest *guest, const struct guest_steps *steps,
	const char *title, bool no_rollback)
{
	const char *keys[PLAN_HOSTS] = { NULL };

	for (int i = 0; i < guest->count; i++)
		if (steps->run[i].text)
			keys[i] = arena_printf("%s\1%s\1%s", steps->run[i].text,
				or_empty(steps->undo[i].text), or_empty(steps->undo_input[i]));
	for (int i = 0; i < guest->count; i++) {
		const char *hosts = group_hosts(guest, keys, i, " ");
		struct plan_step *step;

		if (!hosts)
			continue;
		step = plan_add_commands(plan, hosts, steps->run[i]);
		step->title = title;
		step->input = steps->input;
		step->undo = steps->undo[i];
		step->undo_input = steps->undo_input[i];
		step->no_rollback = no_rollback;
		title = NULL;
	}
}

void guest_print_lines(const struct guest *guest, const char *const lines[PLAN_HOSTS])
{
	for (int i = 0; i < guest->count; i++) {
		const char *hosts = group_hosts(guest, lines, i, ", ");

		if (hosts)
			printf("  %-7s %s\n", hosts, plain_text(lines[i]));
	}
}
