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

/* Prints the metrics of a query. If `outage_log` is NULL, the outage counters are left out. */
void prometheus_print(
	const struct cluster_query *query, const json_t *outage_log, long long now, FILE *to);

/* Prints the metrics for a cluster that does not answer. */
void prometheus_print_down(FILE *to);

#endif
