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
 * Has Pacemaker recover the VM exactly once after a migrate_to that began at the instant `began`.
 * A long one gets a fail count (migration_expiry.h), and a short one lasts a second. Pacemaker
 * orders the actions of two nodes by the second in which they began (pe__is_newer_op). Unless the
 * stop on the target is later, it takes the VM for active there, and restarts it again in the next
 * transition.
 */
void domain_history_fail_migration(const struct call *call, long long began);

/* A migration counts as failed until it has succeeded, or the VM is monitored here again. */
void domain_history_begin_migration(const struct call *call, const char *target);
void domain_history_end_migration(const struct call *call);

/*
 * At the end of a stop. If the failure of a migration has expired without a recovery, as after a
 * killed agent, Pacemaker would otherwise start the VM while it may run on the target.
 */
void domain_history_probe_target(const struct call *call);

/* In each recurring monitor: clears all other nodes, once in the VM's stay on this one. */
void domain_history_sweep(const struct call *call);

#endif
