/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The steps by which join and leave add and remove watchdog fencing in a running cluster. Resources
 * keep running, in maintenance mode, while Pacemaker restarts on one host after the other.
 *
 * A change of the votes can cost quorum for a moment, which would reset all hosts. So it goes
 * between watchdog_plan_suspend() and watchdog_plan_resume(). The scripts are in lib/scripts/.
 */
#ifndef RELEVO_WATCHDOG_PLAN_H
#define RELEVO_WATCHDOG_PLAN_H

#include "cli/common.h"
#include "cluster/fencing/cluster_timeouts.h"
#include "remote/plan.h"

#define WATCHDOG_HOST RELEVO_LIBEXEC "/watchdog-host"

/* The target state of watchdog fencing. */
struct watchdog_change {
	bool wanted;
	bool can_limit; /* for watchdog_levels_write(), also in a cluster without a CIB yet */
	struct cluster_timeouts timeouts;
	const char *hosts; /* all nodes afterwards, "a b c" */
	const char *conf;  /* corosync.conf afterwards */
};

/* Begins maintenance mode, and stops sbd on the hosts that are in the cluster now. */
void watchdog_plan_suspend(
	struct plan *plan, const struct watchdog_change *change, const char *hosts);

/* Configures sbd on hosts that have not started the cluster yet. sbd then starts with Corosync. */
void watchdog_plan_prepare(
	struct plan *plan, const struct watchdog_change *change, const char *hosts);

/* Sets each host's node name in its sbd configuration. This also applies to sbd with disks. */
void watchdog_plan_names(struct plan *plan, const char *hosts);

/* Enables relevo-quorumd on these hosts if the cluster needs it. */
void watchdog_plan_quorumd(struct plan *plan, const char *conf, const char *hosts);

/*
 * Restarts the affected daemons, with sbd if it is wanted. The new corosync.conf must be in place.
 */
void watchdog_plan_resume(struct plan *plan, const struct watchdog_change *change);

/*
 * Makes Pacemaker rely on the watchdogs. `cib` must contain all fence devices, and none of the
 * levels that watchdog_levels.h writes. Refuses a fencing topology without a free level.
 */
enum exit_code watchdog_plan_arm(
	struct plan *plan, const struct watchdog_change *change, const xmlNode *cib);

/* Rewrites only the fencing levels, to include a new fence device. `cib` is as above. */
enum exit_code watchdog_plan_levels(struct plan *plan, const xmlNode *cib);

/* Ends maintenance mode. */
void watchdog_plan_end(struct plan *plan);

/* Warns that a failed plan may have left the cluster in maintenance mode. */
void watchdog_warn_unfinished(void);

#endif
