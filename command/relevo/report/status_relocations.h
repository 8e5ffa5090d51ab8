/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The drains, moves, drills and rolling upgrades that `relevo status` shows, with the commands that
 * finish or cancel them. Only one whose command is known to have ended is a problem.
 */
#ifndef RELEVO_STATUS_RELOCATIONS_H
#define RELEVO_STATUS_RELOCATIONS_H

#include <jansson.h>
#include <stdio.h>

#include "cluster/cluster_state.h"
#include "health/problem.h"

/* An array with an object for each, for json_decref(). */
json_t *status_relocations_json(const struct cluster_state *cluster, long long now);

void find_interrupted_relocations(struct finder *finder, long long now);

/* Prints a line for each. */
void status_print_relocations(const struct cluster_state *cluster, long long now, FILE *to);

#endif
