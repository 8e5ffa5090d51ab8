/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What relevo status knows about load balancers and the services of relevo serve: their addresses,
 * and which backends are up. Each node that runs a balancer has its own view of the backends.
 */
#ifndef RELEVO_STATUS_BACKENDS_H
#define RELEVO_STATUS_BACKENDS_H

#include <jansson.h>

#include "balancing/served.h"
#include "cli/common.h"
#include "cluster/cluster_query.h"
#include "cluster/node_set.h"
#include "health/problem.h"
#include "net/backend_report.h"

/* A service of relevo serve, or a balancer that was configured by hand. */
struct balanced {
	const char *name;
	bool is_served;
	struct served served;
	const xmlNode *balancer; /* the primitive; NULL for a service that is only an address */
	node_set nodes;          /* where the balancer runs, without lost nodes */
	node_set known;          /* those of them that have a current report */
	int worst;               /* the one of these with the worst report, or -1 */
	struct backend_report report; /* of that node */
	bool views_differ;            /* the nodes do not agree on what is down */
};

/* Advances to the next one, from a zeroed `one` to the first. False at the end. */
bool balanced_next(const struct cluster_query *query, struct balanced *one);

/* Reads the report of one node. False if it has none, or one that nothing keeps current. */
bool balanced_read_report(const struct cluster_query *query, const struct balanced *one, int node,
	struct backend_report *ret);

/* True if the balancer runs, and each of its nodes has a current report. */
bool balanced_is_known(const struct balanced *one);

/* True if the balancer runs, and some node can pass a request to no backend. */
bool balanced_has_no_backend_up(const struct balanced *one);

/* When the certificate that must be renewed first expires; 0 if that is unknown. */
time_t balanced_certificate_end(const struct balanced *one);

/* Texts in the arena, or "": "192.0.2.100"; "23 of 24" or "unknown"; "w11, w12". */
const char *balanced_format_addresses(const struct balanced *one);
const char *balanced_format_count(const struct balanced *one);
const char *balanced_format_down(const struct balanced *one);

/* "up", "down", "maintenance" or "unchecked". */
const char *backend_state_name(enum backend_state state);

json_t *balanced_json(const struct cluster_query *query);

void find_backend_problems(struct finder *finder);

#endif
