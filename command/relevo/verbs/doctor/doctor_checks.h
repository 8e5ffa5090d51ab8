/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The table of all checks. */
#ifndef RELEVO_DOCTOR_CHECKS_H
#define RELEVO_DOCTOR_CHECKS_H

#include "verbs/doctor/doctor_findings.h"

/* Ends with an empty row. */
extern const struct doctor_check doctor_checks[];

/* Runs all checks except those in `skip`, a list that is separated by commas or spaces. */
void doctor_run(struct doctor *doctor, const char *skip);

/* The first word of such a list that is no check, or NULL. */
const char *doctor_unknown(const char *list);

#endif
