/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The failed live migrations that the cluster still records. Like any failed action, each is a
 * problem until a cleanup or the resource's failure-timeout, and afterwards if no recovery
 * followed.
 */
#ifndef RELEVO_FAILED_MIGRATIONS_H
#define RELEVO_FAILED_MIGRATIONS_H

#include <stdio.h>

#include "cluster/cluster_state.h"
#include "health/problem.h"

void find_failed_migrations(struct finder *finder, long long now);

/* Prints a line for each whose failure-timeout has passed. */
void show_past_migrations(const struct cluster_state *cluster, long long now, FILE *to);

#endif
