/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Queries the cluster's state, and on request a forecast for each site that runs something. */
#ifndef RELEVO_CLUSTER_QUERY_H
#define RELEVO_CLUSTER_QUERY_H

#include "cli/common.h"
#include "cluster/activities/operation_state.h"
#include "cluster/cluster_state.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/forecast.h"
#include "cluster/votes.h"

struct cluster_query {
	struct cluster_state cluster;
	struct votes votes;                /* total is 0 if Corosync did not answer */
	struct forecast_site *site, *host; /* `host`: the hosts of sites that have several */
	int sites, hosts;
	int pending_forecasts; /* how many of them are not ready yet */
	struct fencing_context fencing;
	char *corosync_conf;          /* NULL: it cannot be read, or the CIB is from a file */
	char *ring;                   /* ringd's status in JSON; NULL: it does not run here */
	xmlDoc *cib_document, *reply; /* the second is the scheduler's; see xml_freeze() */
	char *fencings;
	/* What attrd_updater prints of the balancers' reports; NULL: it was not asked. */
	const char *backend_reports;
	const char *health_rounds; /* the same of the health checks' heartbeats, in the arena */
	/* Corosync's process groups, if fencing needs relevo-tiebreak; else, or without answer,
	 * NULL. */
	char *process_groups;
	long local_id; /* of this node, if there are process groups; 0: not known */
	struct operations operations;
	bool fencer_hangs, corosync_hangs; /* they did not answer in time */
	bool lacks_dc; /* Corosync runs, and Pacemaker's election has not ended */
};

/*
 * Runs the query; the result is for cluster_query_free(). Returns 0, or -errno as cluster_parse()
 * and a reason in `why`. `votes` and `ring` may be valid even after an error.
 */
int cluster_query_run(struct cluster_query *ret, char why[REASON_MAX]);

/* The same with the forecasts that are ready, or can be made quickly. */
int cluster_query_with_forecasts(struct cluster_query *ret, char why[REASON_MAX]);

/* Without forecasts and operations, which saves several runs of Pacemaker's tools. */
int cluster_query_state(struct cluster_query *ret, char why[REASON_MAX]);

/*
 * For a caller that polls the scheduler: reads only the CIB. `status` is a <cluster_status>, and
 * must outlive the result.
 */
int cluster_query_with_status(struct cluster_query *ret, const xmlNode *status);

void cluster_query_free(struct cluster_query *query);

/* The forecast for the loss of a site, or NULL. */
const struct forecast_site *cluster_query_site(const struct cluster_query *query, const char *site);

/* The forecast for this kind of failure of a node, or NULL. */
const struct forecast_site *cluster_query_forecast(
	const struct cluster_query *query, int node, enum failure failure);

#endif
