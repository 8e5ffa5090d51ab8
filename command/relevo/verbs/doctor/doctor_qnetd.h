/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that all nodes get the quorum device's vote from the qnetd of this node's corosync.conf.
 */
#ifndef RELEVO_DOCTOR_QNETD_H
#define RELEVO_DOCTOR_QNETD_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* Asks the online members over SSH. Needs root. */
void doctor_gather_qnetd(
	struct doctor_facts *facts, const xmlNode *monitor, const struct deadline *deadline);

void check_same_qnetd(struct doctor *doctor);

#endif
