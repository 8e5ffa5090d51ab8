/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Copies of the CIB with the changes that a join plans, and what the scheduler makes of them. */
#ifndef RELEVO_JOIN_FUTURE_H
#define RELEVO_JOIN_FUTURE_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "remote/plan.h"
#include "verbs/join/join_context.h"

/* Sets join->future: the CIB, in which the new nodes are present and off. */
void join_begin_future(struct join *join);

/* A section of the configuration, such as "nodes". It is created if it is missing. */
xmlNode *join_section(xmlDoc *cib, const char *name);

/* An empty <cib> for an update. */
xmlDoc *join_new_update(void);

/* Merges an update into join->future, frees it, and returns it as text; NULL if it is empty. */
const char *join_apply_update(struct join *join, xmlDoc *update);

/* Adds the step that makes such an update, if there is one. */
void join_plan_update(struct join *join, const char *update, const char *title);

/* A copy without the constraints of a move, a drain, a drill, a recovery or an unprepared host. */
xmlDoc *join_lasting_cib(xmlDoc *cib);

/*
 * What the change of the CIB would do to a running resource, such as "'web' would stop"; or NULL.
 * A scheduler that does not answer counts too. With `only_stops`, a move is not reported.
 */
const char *join_find_disruption(xmlDoc *before, xmlDoc *after, bool only_stops);

#endif
