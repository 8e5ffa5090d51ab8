/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A service's entries in the CIB. What the user has added to its resources stays. */
#ifndef RELEVO_SERVICE_RESOURCES_H
#define RELEVO_SERVICE_RESOURCES_H

#include "balancing/service_context.h"
#include "cli/common.h"
#include "cluster/cib_draft.h"
#include "remote/plan.h"

/* Sets a key of the service's property set in the draft, or deletes it for NULL or "". */
void service_store(
	const struct service *service, struct cib_draft *draft, const char *key, const char *value);

/* The primitive that the service has for an item of its addresses, or NULL. */
const xmlNode *service_find_address(const struct served *service, const char *item);

/* True if the settings still ask for this address or balancer. */
bool service_keeps(const struct service *service, const xmlNode *member);

/* The agent's parameters as words "NAME=VALUE". */
struct words service_parameters(const xmlNode *primitive);

/* Plans to create or adjust the balancer, the addresses, their constraints and the tag. */
void service_plan_resources(
	const struct service *service, struct cib_draft *draft, struct plan *plan);

/* Plans to stop and delete the members that the settings lack. The deletion is not rolled back. */
enum exit_code service_plan_deletion(
	const struct service *service, struct cib_draft *draft, struct plan *plan);

#endif
