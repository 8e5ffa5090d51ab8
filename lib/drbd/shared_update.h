/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * When the constraints of several fence-peer handlers may share one update of the CIB. Pure.
 *
 * A shared update adds fewer epochs than its constraints would one by one. That is enough only if
 * the hosts that are cut off follow the rules of cib_change.h. An older release, or the stock
 * handler, may have made one update for each resource.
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

/*
 * True if that holds for every node that is not a member, no DRBD resource is in a promotable
 * clone, where it could have the stock handler, and sums agree.
 */
bool shared_update_is_allowed(const xmlNode *cib);

/* False in an upgrade of Pacemaker: from 2.1.8 on, it refuses the "epoch++" of an older node. */
bool shared_update_sums_agree(const xmlNode *cib);

/*
 * The epochs to add to the update's own. Each host of a minority can add one, and one more comes
 * when the minority elects a DC with another version of Pacemaker.
 */
int shared_update_margin(const xmlNode *cib);

/* True if the node with this name is a member, which has the cluster's CIB. */
bool shared_update_has_joined(const xmlNode *cib, const char *name);

#endif
