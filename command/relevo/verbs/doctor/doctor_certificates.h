/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The validity of libvirt's TLS certificates on this node. */
#ifndef RELEVO_DOCTOR_CERTIFICATES_H
#define RELEVO_DOCTOR_CERTIFICATES_H

#include "base/deadline.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* Reads the certificates that exist. Returns NULL, or why they could not be checked. */
const char *doctor_gather_certificates(struct doctor_facts *facts, const struct deadline *deadline);

void check_certificates(struct doctor *doctor);

#endif
