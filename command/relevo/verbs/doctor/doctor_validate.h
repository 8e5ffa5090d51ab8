/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Runs validate-all of the agents at OCF_CHECK_LEVEL=10, as crm_resource --validate=10 does. That
 * starts and changes nothing.
 */
#ifndef RELEVO_DOCTOR_VALIDATE_H
#define RELEVO_DOCTOR_VALIDATE_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "verbs/doctor/doctor_facts.h"

/*
 * True for a resource whose agent can judge here: neither one of systemd's nor one in a bundle, the
 * storage that it needs first is on this node, and no rule decides on its parameters that only
 * pacemaker knows.
 */
bool doctor_may_ask(const xmlNode *primitive, const char *node);

/* Asks them all at once, and fills in what they say. */
void doctor_ask_agents(
	struct doctor_agent *agents, int count, const char *node, const struct deadline *deadline);

#endif
