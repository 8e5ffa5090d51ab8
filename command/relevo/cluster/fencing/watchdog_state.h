/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of watchdog fencing in the CIB. */
#ifndef RELEVO_WATCHDOG_STATE_H
#define RELEVO_WATCHDOG_STATE_H

#include "cli/common.h"
#include "cluster/fencing/cluster_timeouts.h"

/* The cluster property with the last value of relevo join --network. */
#define NETWORK_PROPERTY "relevo-network"

/*
 * The watchdog timeout that an interrupted change was to set: 0 if it was to remove watchdog
 * fencing, -1 if no change was interrupted.
 */
long watchdog_pending(const xmlNode *cib);

/* The timeout that a cluster with watchdog fencing keeps across a change. */
long watchdog_kept_timeout(const xmlNode *cib);

/* The timeouts that watchdog fencing needs: those for a WAN, unless --network=lan was chosen. */
enum network watchdog_kept_network(const xmlNode *cib);

/* True if the reset of an excluded node relies on relevo-tiebreak. `conf` may be NULL. */
bool watchdog_needs_tiebreak(const xmlNode *cib, const char *conf);

/* Pacemaker's wait in seconds if it is shorter than that of `right`, and otherwise 0. */
long watchdog_find_short_wait(const xmlNode *cib, const struct cluster_timeouts *right);

/* Refuses if the administrator has set maintenance mode, because the change would clear it. */
enum exit_code watchdog_check_maintenance(const xmlNode *cib);

#endif
