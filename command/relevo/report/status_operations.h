/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The operations that are running or were interrupted, in the output of relevo status. */
#ifndef RELEVO_STATUS_OPERATIONS_H
#define RELEVO_STATUS_OPERATIONS_H

#include <jansson.h>
#include <stdio.h>

#include "cluster/cluster_query.h"
#include "health/problem.h"

/* An unfinished operation is a problem if its command is known to have ended. */
void find_unfinished_operations(struct finder *finder);

/* Prints the running operations, and the commands that finish, cancel or dismiss the others. */
void show_operations(const struct cluster_query *query, FILE *to);

/* The same as an array. */
json_t *operations_json(const struct cluster_query *query);

#endif
