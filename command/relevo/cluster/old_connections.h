/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The connections that stay open on a node after a virtual IP has migrated away from it. */
#ifndef RELEVO_OLD_CONNECTIONS_H
#define RELEVO_OLD_CONNECTIONS_H

#include <libxml/tree.h>

/*
 * Asks pacemaker-attrd for the agents' reports, and returns them in the arena. A query that fails
 * is left out. NULL for a saved CIB.
 */
const char *old_connections_query(const xmlNode *cib);

/* Their number for one address and node, as connection_left() returns it. `reports` may be NULL. */
long old_connections_count(
	const char *reports, const xmlNode *cib, const char *address, const char *node);

#endif
