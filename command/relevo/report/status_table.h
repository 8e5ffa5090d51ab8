/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The output of `relevo status` for people. */
#ifndef RELEVO_STATUS_TABLE_H
#define RELEVO_STATUS_TABLE_H

#include <jansson.h>
#include <stdio.h>

#include "report/problems.h"

/* Prints problems. Neighbours with the same advice share it, followed by their commands. */
void status_print_problems(const struct problems *problems, FILE *to);

/*
 * Prints a query made at `now`, a time(2), and the outages in `outage_log`, which may be NULL.
 * Returns the number of problems.
 */
int status_print_table(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to);

#endif
