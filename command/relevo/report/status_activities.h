/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The activities (cluster/activities/activity.h) in the output of relevo status, with the commands
 * that finish, cancel or dismiss them. Only one whose command is known to have ended is a problem.
 */
#ifndef RELEVO_STATUS_ACTIVITIES_H
#define RELEVO_STATUS_ACTIVITIES_H

#include <jansson.h>
#include <stdio.h>

#include "cluster/cluster_query.h"
#include "cluster/cluster_state.h"
#include "health/problem.h"

/* The operations that have a record: their problems, their lines, and an array for json_decref().
 */
void find_unfinished_operations(struct finder *finder);
void show_operations(const struct cluster_query *query, FILE *to);
json_t *operations_json(const struct cluster_query *query);

/* The same for drains, moves, drills and rolling upgrades. */
void find_interrupted_relocations(struct finder *finder, long long now);
void status_print_relocations(const struct cluster_state *cluster, long long now, FILE *to);
json_t *status_relocations_json(const struct cluster_state *cluster, long long now);

#endif
