/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * From 2.1.5 on, Pacemaker keeps the result of a node's last migrate_from after the resource has
 * left that node. If a transition is aborted during the next migration there, the scheduler pairs
 * the new migrate_to with that old result (unpack_migrate_to_success), and concludes that the
 * resource runs nowhere. It then never stops the VM on the target, and may start it elsewhere too.
 *
 * Deleting a record aborts the transition. Pacemaker resumes a migration after that, but restarts
 * the VM if it now prefers another target. So records are best deleted while nothing migrates.
 *
 * From 2.1.7 on, it also starts an election (do_cib_updated), and all nodes write their history
 * again. That can erase the result of a running migration, whose VM then restarts. So there,
 * records are deleted only while no action is pending.
 */
#ifndef RELEVO_MIGRATION_RECORDS_H
#define RELEVO_MIGRATION_RECORDS_H

#include <stdbool.h>

#include "base/deadline.h"
#include "base/log.h"

/*
 * Deletes the results of the resource's earlier migrations to a node on which it does not run.
 * Returns 0, also without such records or without Pacemaker, or -errno and `why`. If they have to
 * stay for now, the result is -EBUSY, or 0 for a caller that `is_migrating` and cannot wait.
 */
int migration_records_delete(const char *resource, const char *node, bool is_migrating,
	const struct deadline *deadline, char why[REASON_MAX]);

/*
 * The same for all nodes but the one on which it runs, and -EBUSY while the cluster is at work.
 * An arrival that has failed stays, because relevo status reports it.
 */
int migration_records_sweep(const char *resource, const char *own_node,
	const struct deadline *deadline, char why[REASON_MAX]);

#endif
