/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Copies of the CIB with the changes that a join plans, and what the scheduler makes of them. */
#ifndef RELEVO_JOIN_FUTURE_H
#define RELEVO_JOIN_FUTURE_H

#include "cli/common.h"
#include "verbs/join/join_context.h"

/* Sets join->future: the CIB, in which the new nodes are present and off. */
void join_begin_future(struct join *join);

/* A copy without the constraints of a move, a drain, a drill, a recovery or an unprepared host. */
xmlNode *join_lasting_cib(const xmlNode *cib);

/*
 * What the change of the CIB would do to a running resource, such as "'web' would stop"; or NULL.
 * A scheduler that does not answer counts too. With `only_stops`, a move is not reported.
 */
const char *join_find_disruption(const xmlNode *before, const xmlNode *after, bool only_stops);

#endif
