/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Clears failures without interrupting a service.
 *
 * A cleanup by crm_resource erases the whole history of a resource on a node, whichever operation
 * it names (clear_rsc_history). Until the probe has ended, a running resource then looks stopped,
 * and what depends on it may restart. So a resource that has recovered on a node only loses its
 * fail counts there, and gets a mark by which history.h no longer returns that failure. A degraded
 * monitor is no failure. Nothing is cleared on a node that is not a member, or while a failed stop
 * awaits fencing.
 */
#ifndef RELEVO_CLEANUP_STEPS_H
#define RELEVO_CLEANUP_STEPS_H

#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "remote/shell.h"

/* Adds the ids of the service's primitives, and those of its DRBD resources. */
void cleanup_add_service(struct words *primitives, const struct cluster_state *cluster,
	const struct cluster_service *service);

/* For a plan: clears the failures that the primitives have now on a node, or with NULL on all. */
struct commands cleanup_failures(
	const xmlNode *cib, const struct words *primitives, const char *node);

/* For a plan: lets a node retry a start or a promotion, which may fail while the plan runs. */
struct commands cleanup_retry(const char *primitive, const char *node, const char *action);

/* Both of these, for a service that has waited for its replicas. */
struct commands cleanup_service(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *node);

/* Makes a copy of the CIB look as it will after cleanup_run(). */
void cleanup_simulate(xmlNode *cib, const struct words *primitives);

/*
 * Clears the failures now, names them, and waits until the CIB shows that. Returns 1, 0 if there
 * were none, or -errno and `why`.
 */
int cleanup_run(const struct words *primitives, char why[REASON_MAX]);

#endif
