/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks how Network UPS Tools (NUT) calls relevo shutdown on this node. */
#ifndef RELEVO_DOCTOR_UPS_H
#define RELEVO_DOCTOR_UPS_H

#include "cli/common.h"
#include "verbs/doctor/doctor_findings.h"

/* Returns false if reading fails. A file that this user may not read counts as none. */
bool doctor_gather_ups(struct doctor_facts *facts, const struct deadline *deadline);

void check_ups_command(struct doctor *doctor);

#endif
