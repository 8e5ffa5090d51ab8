/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * When the constraints of several fence-peer handlers may share one update of the CIB. Pure.
 *
 * A shared update adds no more epochs than a single one. That is enough only against a peer that
 * follows the rules of cib_change.h. An older release may have made one update for each resource
 * when it was cut off, so against such a peer each constraint gets an update of its own.
 */
#ifndef RELEVO_SHARED_UPDATE_H
#define RELEVO_SHARED_UPDATE_H

#include <libxml/tree.h>
#include <stdbool.h>

/* The permanent node attribute by which a host declares that it follows those rules. */
#define SHARED_UPDATE_ATTRIBUTE "relevo-shared-updates"
#define SHARED_UPDATE_VERSION   "1"

/* The value of that attribute on the node with this name, or NULL. */
const char *shared_update_version(const xmlNode *cib, const char *name);

bool shared_update_allows_peer(const xmlNode *cib, const char *name);

/* True if that holds for every node that is not a member. */
bool shared_update_allows_absent(const xmlNode *cib);

/* True if the node with this name is a member, which has the cluster's CIB. */
bool shared_update_has_joined(const xmlNode *cib, const char *name);

#endif
