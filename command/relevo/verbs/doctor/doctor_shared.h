/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that this node has what its VMs need, and reaches the storage that it shares. */
#ifndef RELEVO_DOCTOR_SHARED_H
#define RELEVO_DOCTOR_SHARED_H

#include "cli/common.h"
#include "storage/storage_access.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* Needs the guests in `facts`. Returns NULL, or a question that has got no answer. */
const struct storage_access *doctor_gather_shared(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline);

void check_guest_needs(struct doctor *doctor);
void check_shared_storage(struct doctor *doctor);
void check_shared_mounts(struct doctor *doctor);

#endif
