/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps other commands from changing the VMs whose hosts relevo join chooses, and waits for
 * VMs that migrate.
 */
#ifndef RELEVO_JOIN_HOLD_H
#define RELEVO_JOIN_HOLD_H

#include <libxml/tree.h>

#include "verbs/join/join_context.h"

void join_hold_vm(const xmlNode *vm);

/* The plan takes their locks, and is refused if a definition has changed since the survey. */
void join_plan_holds(struct join *join);

/*
 * Adds a step that waits for live migrations. A new member, or from Pacemaker 2.1.7 on an edit of a
 * node, starts an election. That can erase the result of a migration, whose VM then restarts.
 */
void join_plan_await_migrations(struct join *join);

#endif
