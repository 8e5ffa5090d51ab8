/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What watchdog fencing adds to the CIB: each node's fence devices as the first fencing levels, the
 * watchdog as the last one, and options by which a silent device delays nothing twice. Every
 * element has an id that begins with "relevo-watchdog-". Pure, by libxml2.
 */
#ifndef RELEVO_WATCHDOG_LEVELS_H
#define RELEVO_WATCHDOG_LEVELS_H

#include "cli/common.h"

/* The silence_timeout that watchdog fencing gives to a BMC. */
#define WATCHDOG_SILENCE_S 3

/* True if the CIB has such levels. */
bool watchdog_levels_exist(const xmlNode *cib);

/* True if only stonith-timeout ends the wait of the device's agent for a lost site. */
bool watchdog_levels_need_limit(const xmlNode *device);

/* Removes those elements from a CIB, as `watchdog-cluster disarm` does in the cluster. */
void watchdog_levels_remove(xmlDoc *cib);

/*
 * The input of `cibadmin --modify --allow-create` that adds them for these nodes ("a b c"), in
 * the arena. The CIB must not have them. NULL if a node has no free level. `can_limit` shortens the
 * timeouts of devices. Before 2.1.6, Pacemaker derives the time for all levels from these, and the
 * wait for the watchdog would no longer fit.
 */
const char *watchdog_levels_write(const xmlNode *cib, const char *nodes, bool can_limit);

#endif
