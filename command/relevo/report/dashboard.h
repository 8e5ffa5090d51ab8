/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The dashboard: one HTML file that loads nothing else. It is readable without dashboard.css and
 * dashboard.js.
 */
#ifndef RELEVO_DASHBOARD_H
#define RELEVO_DASHBOARD_H

#include <jansson.h>

#include "cli/common.h"
#include "cluster/cluster_query.h"

#define DASHBOARD_MAX (16 << 20) /* bytes */

/* Prints its Content-Security-Policy: nothing is loaded, and no other script runs. */
void dashboard_print_policy(FILE *to);

/*
 * Prints the dashboard for a query made at `now`. `outage_log` may be NULL. Returns the number of
 * problems.
 */
int dashboard_print(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to);

/*
 * Prints the dashboard after a failed query. It keeps the last known state from the previous
 * dashboard `before`, which may be NULL.
 */
void dashboard_print_down(struct cluster_query *query, const char *why, const char *before,
	const struct deadline *deadline, FILE *to);

#endif
