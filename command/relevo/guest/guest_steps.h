/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Plan steps whose commands differ from host to host. */
#ifndef RELEVO_GUEST_STEPS_H
#define RELEVO_GUEST_STEPS_H

#include <stdbool.h>

#include "guest/guest.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "remote/ssh.h"

/* Indexed like the VM's hosts. A host without `run` gets no step. */
struct guest_steps {
	struct commands run[PLAN_HOSTS], undo[PLAN_HOSTS];
	const char *undo_input[PLAN_HOSTS];
	const char *input; /* the same for all hosts, or NULL */
};

/* Adds the steps to a plan. Hosts with equal commands share one step. */
void guest_plan_steps(struct plan *plan, const struct guest *guest, const struct guest_steps *steps,
	const char *title, bool no_rollback);

/* Prints a line (or NULL) for each host, equal lines only once: "  a, b     LINE". */
void guest_print_lines(const struct guest *guest, const char *const lines[PLAN_HOSTS]);

#endif
