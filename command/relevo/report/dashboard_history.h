/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The dashboard's view of past outages and drills. */
#ifndef RELEVO_DASHBOARD_HISTORY_H
#define RELEVO_DASHBOARD_HISTORY_H

#include <jansson.h>
#include <stdio.h>

#include "cluster/cluster_state.h"

/* The last day, the outages by month, and the last drill. */
void dashboard_print_history(
	const struct cluster_state *cluster, const json_t *outage_log, long long now, FILE *to);

#endif
