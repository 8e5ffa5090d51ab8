/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a plan would type on each host, for the units that look at it. */
#ifndef RELEVO_PLAN_TEXT_H
#define RELEVO_PLAN_TEXT_H

#include <stdio.h>

#include "command/relevo/remote/plan.h"

/* Frees the plan; the text is for free(). */
static inline char *print_plan(struct plan *plan)
{
	char *text;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	plan_print(plan, to);
	fclose(to);
	plan_free(plan);
	return text;
}

#endif
