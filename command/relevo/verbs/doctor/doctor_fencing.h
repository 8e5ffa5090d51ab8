/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of fencing and quorum. */
#ifndef RELEVO_DOCTOR_FENCING_H
#define RELEVO_DOCTOR_FENCING_H

#include "cib/fence_forecast.h"
#include "verbs/doctor/doctor_findings.h"

/* Whether and how a node would be fenced if it failed now. */
struct fence_prospect forecast_host_failure(const struct doctor *doctor, const char *name);

void check_fencing_off(struct doctor *doctor);
void check_fence_device(struct doctor *doctor);
void check_fence_level(struct doctor *doctor);
void check_fence_target(struct doctor *doctor);
void check_fence_race(struct doctor *doctor);
void check_fence_test(struct doctor *doctor);
void check_sbd(struct doctor *doctor);
void check_pill_time(struct doctor *doctor);
void check_quorum_policy(struct doctor *doctor);

#endif
