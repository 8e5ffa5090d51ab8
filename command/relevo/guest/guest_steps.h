/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Plan steps whose commands differ from host to host. */
#ifndef RELEVO_GUEST_STEPS_H
#define RELEVO_GUEST_STEPS_H

#include <stdbool.h>

#include "guest/guest.h"
#include "remote/plan.h"
#include "remote/ssh.h"

/* A line for each host, or NULL. */
struct guest_lines {
	const char *line[PLAN_HOSTS], *undo[PLAN_HOSTS];
	const char *old[PLAN_HOSTS]; /* what `undo` reads, or NULL */
	const char *input, *done;    /* the same for all, or NULL */
};

/* The hosts that have the same line as this one, "a b"; NULL: none, or one before it has it. */
const char *guest_group(
	struct plan *plan, const struct guest *guest, const struct guest_lines *lines, int host);

/* Adds the lines to the plan, those that are the same as one step. */
void guest_type_each(struct plan *plan, const struct guest *guest, const struct guest_lines *lines,
	const char *title, bool final);

/* The same on standard output: "  a, b     LINE". */
void guest_print_each(
	struct plan *plan, const struct guest *guest, const struct guest_lines *lines);

/* Two texts with a line end between, unless one is "". */
const char *guest_join(struct plan *plan, const char *before, const char *after);

#endif
