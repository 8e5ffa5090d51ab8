/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Whether a relocation still has to wait for the clients of its services. */
#ifndef RELEVO_RELOCATION_CLIENTS_H
#define RELEVO_RELOCATION_CLIENTS_H

#include <stdbool.h>

#include "relocate/relocation.h"

/*
 * Checks the clients once the cluster is idle. Returns 1 if all are served, 0 if not yet, and
 * -ENOTCONN if an address has been down for too long.
 */
int relocate_check_clients(struct relocation *relocation);

/*
 * True while connections from before the move of an address still have time to finish. The failback
 * may preserve the remaining connections, but not if the service on that node has stopped.
 */
bool relocate_awaits_old_connections(struct relocation *relocation);

#endif
