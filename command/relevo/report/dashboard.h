/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The dashboard: one HTML file that loads nothing else. It is readable without dashboard.css and
 * dashboard.js.
 */
#ifndef RELEVO_DASHBOARD_H
#define RELEVO_DASHBOARD_H

#include <jansson.h>
#include <stdio.h>

#include "base/deadline.h"
#include "cluster/cluster_query.h"

#define DASHBOARD_MAX (16 << 20) /* bytes */

/* Prints its Content-Security-Policy: nothing is loaded, and no other script runs. */
void dashboard_print_policy(FILE *to);

/*
 * Prints the page of a look that was taken at `now`; `ledger` may be NULL. The number of problems.
 */
int dashboard_print(
	const struct cluster_query *look, const json_t *ledger, long long now, FILE *to);

/*
 * The same if the look has failed, and why. What the page `before` has shown is still there; NULL:
 * there is none.
 */
void dashboard_print_down(struct cluster_query *look, const char *why, const char *before,
	const struct deadline *deadline, FILE *to);

#endif
