/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a service competes for: its name, its addresses and the port of its peers. */
#ifndef RELEVO_SERVICE_CONFLICTS_H
#define RELEVO_SERVICE_CONFLICTS_H

#include "balancing/service_context.h"
#include "cli/common.h"
#include "cluster/cib_draft.h"
#include "remote/plan.h"

/* Refuses if the id of an entry that the service still needs is in use. */
enum exit_code service_check_ids(const struct service *service, const struct cib_draft *draft);

/* The resource, VM or service other than `except` that has a canonical address; or NULL. */
const char *service_find_address_user(const xmlNode *cib, const char *address, const char *except);

/* Refuses an address that the CIB has, and adds the checks of the hosts and their networks. */
enum exit_code service_check_addresses(const struct service *service, struct plan *plan);

/* Gives a service with a stick table a port that no other service and no queried host uses. */
void service_choose_peers_port(struct service *service);

/* Checks under the locks that no service has changed, nor with `with_vms` the number of VMs. */
void service_require_same_cib(const xmlNode *cib, struct plan *plan, bool with_vms);

#endif
