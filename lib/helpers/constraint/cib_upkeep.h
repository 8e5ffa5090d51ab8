/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The helpers' changes of the CIB that concern a host and not one DRBD resource. `node` is
 * this node's name in the cluster. A change that fails is logged, and a later request repeats it.
 */
#ifndef RELEVO_CIB_UPKEEP_H
#define RELEVO_CIB_UPKEEP_H

#include <libxml/tree.h>

#include "base/deadline.h"

/* Sets the attribute of shared_update.h, unless this node has one. */
void upkeep_declare_version(const xmlNode *cib, const char *node, const struct deadline *deadline);

/* Deletes the constraint of start_preference.h for a node, if there is one. 0 or -errno. */
int upkeep_delete_preference(const char *node, const struct deadline *deadline);

/* Deletes each such constraint whose process has ended or whose node has left. */
void upkeep_end_preferences(const xmlNode *cib, const char *node, const struct deadline *deadline);

#endif
