/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The output of `relevo status` for people. */
#ifndef RELEVO_STATUS_TABLE_H
#define RELEVO_STATUS_TABLE_H

#include <jansson.h>
#include <stdio.h>

#include "health/problem.h"

/* Prints problems. Neighbours with the same advice share it, followed by their commands. */
struct problem_printer {
	FILE *to;
	const char *advice; /* of the last problem; NULL: there was none */
	struct words commands;
};
problem_taker problem_printer_add;
void problem_printer_finish(struct problem_printer *printer);

/*
 * Prints a query made at `now`, a time(2), and the outages in `outage_log`, which may be NULL.
 * Returns the number of problems.
 */
int status_print_table(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to);

#endif
