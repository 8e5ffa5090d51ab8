/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Private node attributes, which only pacemaker-attrd has. Those of the agents are named by a
 * prefix and the id of a primitive.
 */
#ifndef RELEVO_PRIVATE_ATTRIBUTES_H
#define RELEVO_PRIVATE_ATTRIBUTES_H

#include "cli/common.h"

/*
 * Returns the values of all nodes for the wanted primitives, in the arena. A query that fails is
 * left out. NULL for a saved CIB.
 */
const char *private_attributes_query(
	const xmlNode *cib, const char *prefix, bool (*is_wanted)(const xmlNode *primitive));

/* One value in that text, which may be NULL. It ends at a double quote. NULL if there is none. */
const char *private_attributes_find(
	const char *text, const char *prefix, const char *id, const char *node);

/* The values of a private attribute on all nodes, for peers_find_value(); "" after an error. */
const char *peers_query(const char *name);

/* The node's value, or "". Pure. */
const char *peers_find_value(const char *values, const char *node);

#endif
