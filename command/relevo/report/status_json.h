/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The output of `relevo status --json`. */
#ifndef RELEVO_STATUS_JSON_H
#define RELEVO_STATUS_JSON_H

#include <jansson.h>
#include <stdio.h>

#include "cluster/cluster_query.h"

/*
 * Prints the look as one JSON object on a line; the ledger may be NULL. The number of problems in
 * the look, or -ENOMEM.
 */
int status_print_json(
	const struct cluster_query *look, const json_t *ledger, long long now, FILE *to);

#endif
