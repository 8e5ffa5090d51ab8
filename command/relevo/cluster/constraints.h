/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the CIB's constraints say of two resources, or of a resource and a node. Pure. */
#ifndef RELEVO_DOCTOR_CONSTRAINTS_H
#define RELEVO_DOCTOR_CONSTRAINTS_H

#include "cib/constraint_lookup.h"
#include "cli/common.h"

/* True if `then` must wait for `first`, also by way of resources between them. */
bool constraints_order(const xmlNode *first, const xmlNode *then);

/* True if `resource` must be where `with` is, also by way of resources between them. */
bool constraints_join(const xmlNode *resource, const xmlNode *with);

/* True if a resource starts after the other one, or where that is and not before it. */
bool constraints_need(const xmlNode *resource, const xmlNode *other);

/*
 * Both say where a resource can start now, by node_verdict(). A node that they rule out may still
 * have its definition or its data.
 */

/* False if a resource may surely not run on a node, or if a rule decides that nobody knows here. */
bool constraints_allow(const xmlNode *resource, const char *node);

/* True if a resource may surely not run on a node. */
bool constraints_forbid(const xmlNode *resource, const char *node);

/* True if a ban that a tool has set for the time being applies to the resource, on any node. */
bool constraints_ban_for_now(const xmlNode *resource);

/*
 * The one node that location constraints prefer for a resource, or for its promoted instance, by
 * their scores; NULL: none. Those with rules do not count, nor those of a move or a drain.
 */
const char *constraints_home(const xmlNode *resource);

/* The score by which they prefer that node; 0: it has no home. */
long constraints_home_score(const xmlNode *resource);

#endif
