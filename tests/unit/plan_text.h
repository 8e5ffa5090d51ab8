/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a plan would type on each host, for the units that look at it. */
#ifndef RELEVO_PLAN_TEXT_H
#define RELEVO_PLAN_TEXT_H

#include <stdio.h>
#include <string.h>

#include "command/relevo/remote/plan.h"

/* The printed plan without the definitions of shell functions, for free(). */
static inline char *print_plan(const struct plan *plan)
{
	char *text, *head;
	size_t size;
	FILE *to = open_memstream(&text, &size);

	plan_print(plan, to);
	fclose(to);
	while ((head = strstr(text, "() (\n"))) {
		const char *rest = strstr(head, "\n)\n") + strlen("\n)\n");

		while (head[-1] != '\n')
			head--;
		memmove(head, rest, strlen(rest) + 1);
	}
	return text;
}

#endif
