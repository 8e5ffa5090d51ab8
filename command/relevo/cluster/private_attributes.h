/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The agents' private node attributes, which only pacemaker-attrd has. Each name is a prefix and
 * the id of a primitive.
 */
#ifndef RELEVO_PRIVATE_ATTRIBUTES_H
#define RELEVO_PRIVATE_ATTRIBUTES_H

#include "cli/common.h"

/*
 * Returns the values of all nodes for the wanted primitives, for free(). A query that fails is left
 * out. NULL for a saved CIB.
 */
char *private_attributes_query(
	const xmlNode *cib, const char *prefix, bool (*is_wanted)(const xmlNode *primitive));

/* One value in that text, which may be NULL. It ends at a double quote. NULL if there is none. */
const char *private_attributes_find(
	const char *text, const char *prefix, const char *id, const char *node);

#endif
