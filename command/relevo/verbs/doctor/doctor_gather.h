/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gathers the facts of this node. */
#ifndef RELEVO_DOCTOR_GATHER_H
#define RELEVO_DOCTOR_GATHER_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"

/*
 * Gathers the facts that the CIB's resources need on this node. With crm_mon's output (NULL if the
 * CIB is not the live one) it also probes the other nodes' ports. `validation_obstacle` is why
 * agents must not run with this CIB's parameters, or NULL. The facts are in the arena.
 */
void doctor_gather(struct doctor_facts *ret, const xmlNode *cib, const xmlNode *monitor,
	const char *node, const char *validation_obstacle, const struct deadline *deadline);

#endif
