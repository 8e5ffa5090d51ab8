/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds the problems that an administrator must know about. Pure. */
#ifndef RELEVO_PROBLEMS_H
#define RELEVO_PROBLEMS_H

#include "cluster/cluster_query.h"
#include "health/problem.h"

/* The result is in the arena, and points into the query. */
struct problems problems_find(const struct cluster_query *query);

/* "ABOUT: TEXT", or only the text of a problem of the whole cluster. */
const char *problem_sentence(const struct problem *problem);

#endif
