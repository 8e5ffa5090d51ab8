/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The copies of a service's HAProxy file and certificate on its hosts. */
#ifndef RELEVO_SERVICE_COPIES_H
#define RELEVO_SERVICE_COPIES_H

#include "balancing/service_context.h"
#include "cli/message.h"
#include "remote/plan.h"

/* Sets the certificates of a service with TLS, from those of the queried hosts and the user's. */
enum exit_code service_choose_certificates(struct service *service);

/* Checks under the locks that each queried host still has the files that were read. */
void service_require_same_copies(const struct service *service, struct plan *plan);

/*
 * Plans to check and write the files, to reload the balancer, and to wait for the requests of
 * backends that are taken out. Refuses to overwrite what relevo did not write.
 */
enum exit_code service_plan_copies(struct service *service, struct plan *plan);

/* Plans to delete the files that are no longer wanted. A file with the user's lines is renamed. */
void service_plan_cleanup(struct service *service, struct plan *plan);

#endif
