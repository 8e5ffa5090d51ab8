/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Runs validate-all of the agents at OCF_CHECK_LEVEL=10, as crm_resource --validate=10 does. That
 * starts and changes nothing.
 */
#ifndef RELEVO_DOCTOR_VALIDATE_H
#define RELEVO_DOCTOR_VALIDATE_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"

/*
 * True if a resource can be validated here. That excludes systemd resources, bundles, resources
 * whose storage is not on this node, and parameters with rules that only Pacemaker can evaluate.
 */
bool doctor_may_ask(const xmlNode *primitive, const char *node);

/* Validates the resources in parallel, and fills in the results. */
void doctor_ask_agents(
	struct doctor_agent *agents, int count, const char *node, const struct deadline *deadline);

#endif
