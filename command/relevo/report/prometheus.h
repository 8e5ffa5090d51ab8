/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Metrics in Prometheus' text format 0.0.4, named by its conventions
 * (prometheus.io/docs/practices/naming).
 */
#ifndef RELEVO_PROMETHEUS_H
#define RELEVO_PROMETHEUS_H

#include <jansson.h>
#include <stdio.h>

#include "cluster/cluster_query.h"

/* Prints the metrics of a look; `ledger` may be NULL: then nothing is counted. */
void prometheus_print(
	const struct cluster_query *look, const json_t *ledger, long long now, FILE *to);

/* The same without a look: the cluster does not answer. */
void prometheus_print_down(FILE *to);

#endif
