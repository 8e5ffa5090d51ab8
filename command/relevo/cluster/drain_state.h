/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The constraints that keep services off a drained node. */
#ifndef RELEVO_DRAIN_STATE_H
#define RELEVO_DRAIN_STATE_H

#include <libxml/tree.h>

#define DRAIN_PREFIX      "relevo-drain-"
#define DRAIN_HOME_PREFIX DRAIN_PREFIX "home-" /* where a service was */
#define DRAIN_AWAY_PREFIX DRAIN_PREFIX "away-" /* where it is meanwhile */

/*
 * The first constraint by which `relevo drain` keeps services away from a node, or the one after
 * `last`: it has an attribute "node". NULL at the end.
 */
const xmlNode *drain_next_constraint(const xmlDoc *cib, const xmlNode *last);

#endif
