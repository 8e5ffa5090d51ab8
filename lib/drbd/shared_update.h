/* SPDX-License-Identifier: GPL-2.0-or-later */
/* When the constraints of several fence-peer handlers may share one update of the CIB. Pure. */
#ifndef RELEVO_SHARED_UPDATE_H
#define RELEVO_SHARED_UPDATE_H

#include <libxml/tree.h>
#include <stdbool.h>

/*
 * False if some node could apply only a part of a shared update, so that each constraint needs an
 * update of its own. Pure.
 * - A node that is joining still has its own CIB. If that has one of the constraints, it takes the
 *   higher epoch and refuses all of them.
 * - A node that is cut off just after the sum of epochs has them without the constraints. If more
 *   than two nodes are in the ring, the others may keep their quorum and write on.
 * - From Pacemaker 2.1.8 on (feature set 3.19.5), a node ignores the sum of an older node.
 */
bool constraint_may_share(const xmlNode *cib);

#endif
