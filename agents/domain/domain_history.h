/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps outdated migrations out of Pacemaker's history (migration_records.h). An error fails no
 * action, because that would restart the VM.
 */
#ifndef RELEVO_DOMAIN_HISTORY_H
#define RELEVO_DOMAIN_HISTORY_H

#include "ocf/agent.h"

/* Before a migration to the node, in case no monitor has done it. */
void domain_history_clear(const struct call *call, const char *node);

/*
 * Lets a failed migration last a second from the instant `began`. Pacemaker orders the actions of
 * two nodes by the second in which they began (pe__is_newer_op). Unless the stop on the target is
 * later, it takes the VM for active there, and restarts it again in the next transition.
 */
void domain_history_delay_failure(const struct call *call, long long began);

/* In each recurring monitor: clears all other nodes, once in the VM's stay on this one. */
void domain_history_sweep(const struct call *call);

#endif
