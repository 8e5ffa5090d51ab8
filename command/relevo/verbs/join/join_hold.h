/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keeps other commands from changing the VMs whose hosts relevo join chooses. */
#ifndef RELEVO_JOIN_HOLD_H
#define RELEVO_JOIN_HOLD_H

#include <libxml/tree.h>

#include "verbs/join/join_context.h"

void join_hold_vm(const xmlNode *vm);

/* The plan takes their locks, and is refused if a definition has changed since the survey. */
void join_plan_holds(struct join *join);

#endif
