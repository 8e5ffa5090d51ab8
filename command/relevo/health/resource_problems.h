/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The problems that Pacemaker, the agents and `relevo verify` have recorded of resources. Pure. */
#ifndef RELEVO_RESOURCE_PROBLEMS_H
#define RELEVO_RESOURCE_PROBLEMS_H

#include "cluster/cluster_state.h"
#include "health/problem.h"

/* Finds out whether the service is unmanaged or degraded. */
void find_service_problems(struct finder *finder, const struct cluster_service *service);

void find_failed_verifications(struct finder *finder);
void find_failed_actions(struct finder *finder);

/* Sets the remedy for a problem that ends with the resync of a replica on the host. */
void advise_resync(struct finder *finder, const char *host);

/* The exit reason of a failed action, or the meaning of its exit code. */
const char *explain_failure(const xmlNode *record);

/* Sets the command that clears the failures of this primitive as the remedy. */
void advise_cleanup(struct finder *finder, const char *advice, const char *id);

#endif
