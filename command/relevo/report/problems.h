/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the problems that an administrator must know about. Pure. */
#ifndef RELEVO_PROBLEMS_H
#define RELEVO_PROBLEMS_H

#include "cluster/cluster_query.h"
#include "health/problem.h"

/* Calls `take` for each problem. Returns their number. */
int problems_find(const struct cluster_query *query, problem_taker *take, void *data);

int problems_count(const struct cluster_query *query);

#endif
