/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that this node has what its VMs need, and reaches the storage that it shares. */
#ifndef RELEVO_DOCTOR_SHARED_H
#define RELEVO_DOCTOR_SHARED_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* Needs the guests in `facts`. */
void doctor_gather_shared(struct doctor_facts *facts, const struct deadline *deadline);

void check_guest_needs(struct doctor *doctor);
void check_shared_storage(struct doctor *doctor);
void check_shared_mounts(struct doctor *doctor);

#endif
