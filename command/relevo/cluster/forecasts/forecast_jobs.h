/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decides when the simulations of failures run. A caller waits only for those that are expected to
 * be quick. One process in the background runs the others, for the next caller.
 */
#ifndef RELEVO_FORECAST_JOBS_H
#define RELEVO_FORECAST_JOBS_H

#include "cluster/forecasts/forecast_cache.h"
#include "cluster/scheduler.h"

/*
 * Sets the `graph_text` of each pending simulation, unless it stays pending or the scheduler fails.
 * `text` is the CIB as input for the scheduler. The graphs are in the arena.
 */
void forecast_jobs_run(struct forecast_site simulations[], int count, const xmlNode *cib,
	const char *text, struct forecast_cache *cache);

#endif
