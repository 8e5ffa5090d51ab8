/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The fencing topology of a node, and watchdog fencing by diskless sbd, read from the CIB as
 * Pacemaker's fencer reads them. Pure, by libxml2.
 */
#ifndef RELEVO_FENCE_LEVELS_H
#define RELEVO_FENCE_LEVELS_H

#include <libxml/tree.h>
#include <stdbool.h>

/* The fencer's built-in device that waits for the target's watchdog. */
#define FENCE_WATCHDOG "watchdog"

/* Pacemaker's highest index of a fencing level. */
#define FENCE_LEVEL_MAX 9

/*
 * The first <fencing-level> of each topology that the fencer may choose for a node: the one after
 * `last`, the first with NULL. Levels with the node's exact name hide all others. Otherwise any
 * matching pattern or attribute may be chosen.
 */
const xmlNode *fence_topology_next(const xmlNode *cib, const char *node, const xmlNode *last);

/* The level of the same topology with the next higher index, or NULL. */
const xmlNode *fence_level_after(const xmlNode *level);

/* The level after `last` (NULL: the first) in the node's first topology; NULL at the end. */
const xmlNode *fence_level_next(const xmlNode *cib, const char *node, const xmlNode *last);

/* The level's devices as "a,b", with those of later levels that repeat its index; for free(). */
char *fence_level_devices(const xmlNode *level);

bool fence_level_has_device(const xmlNode *level, const char *id);

/* Pacemaker's default for the cluster option that limits a fencing. */
#define FENCE_TIMEOUT_MS 60000

/*
 * Seconds after which Pacemaker assumes that a lost node has reset itself. 0: watchdog fencing is
 * off. Negative: twice sbd's watchdog timeout, which the CIB does not have.
 */
long fence_watchdog_wait(const xmlNode *cib);

#endif
