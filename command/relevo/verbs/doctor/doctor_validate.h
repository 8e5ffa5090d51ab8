/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Runs validate-all of the agents at OCF_CHECK_LEVEL=10, as crm_resource --validate=10 does. That
 * starts and changes nothing.
 */
#ifndef RELEVO_DOCTOR_VALIDATE_H
#define RELEVO_DOCTOR_VALIDATE_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"

/* Validates in parallel the resources that this node may run, and adds the results to the facts. */
void doctor_gather_agents(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline);

#endif
