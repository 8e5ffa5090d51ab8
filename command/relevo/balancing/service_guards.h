/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Refuses a plan that the cluster would not carry out, or that would stop more than it should. */
#ifndef RELEVO_SERVICE_GUARDS_H
#define RELEVO_SERVICE_GUARDS_H

#include "balancing/service_context.h"
#include "cli/message.h"
#include "cluster/cib_draft.h"

/* Refuses to start, stop or move what is in maintenance, and to move to hosts that run nothing. */
enum exit_code service_check_placement(const struct service *service);

/* Refuses to delete a resource or file that a foreign resource needs. Call it just before that. */
enum exit_code service_check_dependents(
	const struct service *service, const struct cib_draft *draft);

/* Notes each resource that the service keeps, and that the cluster is told not to run. */
void service_note_stopped(struct service *service);

#endif
