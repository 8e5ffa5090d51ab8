/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The output of `relevo status` for people. */
#ifndef RELEVO_STATUS_TABLE_H
#define RELEVO_STATUS_TABLE_H

#include <jansson.h>
#include <stdio.h>

#include "cluster/cluster_query.h"

/*
 * Prints a look that was taken at `now`, in seconds of time(2), and the outages of the ledger, or
 * NULL. The number of problems in the look.
 */
int status_print_table(
	const struct cluster_query *look, const json_t *ledger, long long now, FILE *to);

#endif
