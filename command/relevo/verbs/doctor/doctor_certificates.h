/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The validity of the TLS certificates of libvirt and of the services on this node. */
#ifndef RELEVO_DOCTOR_CERTIFICATES_H
#define RELEVO_DOCTOR_CERTIFICATES_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* These read the certificates that exist, and return NULL, or why they could not be checked. */
const char *doctor_gather_certificates(struct doctor_facts *facts, const struct deadline *deadline);
const char *doctor_gather_service_certificates(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline);

void check_certificates(struct doctor *doctor);
void check_service_certificates(struct doctor *doctor);

#endif
