/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Simulates the edits of the CIB that a plan commits (cib_steps.h, cib_edits.h). */
#ifndef RELEVO_PLAN_EFFECTS_H
#define RELEVO_PLAN_EFFECTS_H

#include "remote/plan.h"

/*
 * Warns of each running resource that the edits would interrupt, except the plan's subject with its
 * parts, and what the edits define or delete. plan_execute() and plan_run() call this, and only the
 * first call for a plan has an effect.
 */
void plan_warn_of_effects(struct plan *plan);

/* A copy of the <cib> with the edits of the steps so far. */
xmlNode *plan_apply_edits(const struct plan *plan, const xmlNode *cib);

#endif
