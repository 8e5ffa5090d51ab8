/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that this node runs the hypervisor of its VMs, and that Xen leaves them to the cluster. */
#ifndef RELEVO_DOCTOR_HYPERVISOR_H
#define RELEVO_DOCTOR_HYPERVISOR_H

#include "cli/common.h"
#include "verbs/doctor/doctor_findings.h"

/* Returns false if the hypervisor does not answer. Only root can ask Xen. */
bool doctor_gather_hypervisor(struct doctor_facts *facts, const struct deadline *deadline);

void check_hypervisor(struct doctor *doctor);
doctor_guest_check check_io_uring;
void check_xendomains(struct doctor *doctor);

#endif
