/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gathers the facts of this node. */
#ifndef RELEVO_DOCTOR_GATHER_H
#define RELEVO_DOCTOR_GATHER_H

#include <libxml/tree.h>

#include "base/deadline.h"
#include "verbs/doctor/doctor_facts.h"

/*
 * Gathers all that the CIB's resources need here, on the node of this name. With crm_mon's document
 * (NULL: the CIB is not the running cluster's) it also tries the ports of the other nodes.
 * `stranger` is why no agent may run with the CIB's parameters, or NULL.
 */
void doctor_gather(struct doctor_facts *ret, const xmlNode *cib, const xmlNode *monitor,
	const char *node, const char *stranger, const struct deadline *deadline);

void doctor_release(struct doctor_facts *facts);

#endif
