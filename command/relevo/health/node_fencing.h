/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Whether each node could be fenced if it failed now: as a problem, and in JSON. Pure. */
#ifndef RELEVO_NODE_FENCING_H
#define RELEVO_NODE_FENCING_H

#include <jansson.h>
#include <stdio.h>

#include "cluster/cluster_query.h"
#include "health/problem.h"

void fencing_find_problems(struct finder *finder);

/* Reports each fence_bmc whose BMC no longer has the pinned key. */
void fencing_find_changed_keys(struct finder *finder);

/* Prints a line if an answer rests on something that could not be read. */
void fencing_print_notes(const struct cluster_query *query, FILE *to);

/* A JSON null for a guest node, and if fencing is off. */
json_t *fencing_json(const struct cluster_query *query, int node);

#endif
