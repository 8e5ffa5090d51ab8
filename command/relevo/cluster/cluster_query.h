/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Queries the cluster's state, and a forecast for each site that runs something. The tools run in
 * parallel, so a query takes as long as the slowest tool.
 */
#ifndef RELEVO_CLUSTER_QUERY_H
#define RELEVO_CLUSTER_QUERY_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "base/log.h"
#include "cluster/cluster_state.h"
#include "cluster/fencing_time.h"
#include "cluster/forecast.h"
#include "cluster/votes.h"

#define QUERY_SITES_MAX       16 /* that are tried, and as many hosts of sites that have several */
#define QUERY_SIMULATIONS_MAX (2 * QUERY_SITES_MAX)

struct cluster_query {
	struct cluster_state picture;
	struct votes votes; /* total is 0 if corosync did not say */
	struct forecast_site site[QUERY_SITES_MAX], host[QUERY_SITES_MAX];
	int sites, hosts;
	char *corosync_conf; /* NULL: it cannot be read, or the CIB is from a file */
	char *ring;          /* what ringd says of itself, in JSON; NULL: none runs here */
	xmlDoc *documents[2 + 2 * QUERY_SIMULATIONS_MAX]; /* frozen: see xml_freeze() */
	int document_count;
	char *fencings;
	bool fencer_hangs, corosync_hangs; /* they did not answer in time */
};

/*
 * Looks, for cluster_query_free(). 0 or -errno as cluster_read(), and a line in `why`; then `votes`
 * and `ring` may be known all the same.
 */
int cluster_query_run(
	struct cluster_query *ret, const struct deadline *deadline, char why[REASON_MAX]);
void cluster_query_free(struct cluster_query *look);

/* The forecast for such a failure of a node of the picture; NULL if there is none. */
const struct forecast_site *cluster_query_forecast(
	const struct cluster_query *look, int node, enum failure failure);

/* Gives the nodes in `votes` their names, which pacemaker has told if it answers. */
void cluster_query_name_members(struct cluster_query *look, const struct deadline *deadline);

#endif
