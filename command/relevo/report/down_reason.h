/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Why Pacemaker runs a service nowhere, if neither its replicas nor memory explain that. Pure. */
#ifndef RELEVO_DOWN_REASON_H
#define RELEVO_DOWN_REASON_H

#include "health/problem.h"

/* Returns the reason, and sets the remedy for the finder's next problem. */
const char *down_reason_find(struct finder *finder, const struct cluster_service *service);

/* The record of the service's first failure on a host, or NULL. With `action`, only of that one. */
const xmlNode *service_find_failure(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *host, const char *action);

#endif
