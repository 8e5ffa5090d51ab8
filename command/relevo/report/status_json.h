/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The output of `relevo status --json`. */
#ifndef RELEVO_STATUS_JSON_H
#define RELEVO_STATUS_JSON_H

#include <jansson.h>
#include <stdio.h>

#include "report/problems.h"

json_t *status_names_json(const struct cluster_state *cluster, node_set set);

/* The query's result with these problems, for json_decref(). */
json_t *status_json(const struct cluster_query *query, const struct problems *problems,
	const json_t *outage_log, long long now);

/*
 * Prints the query's result as one line of JSON. `outage_log` may be NULL. Returns the number of
 * problems, or -ENOMEM.
 */
int status_print_json(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to);

#endif
