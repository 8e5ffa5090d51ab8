/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of recovery settings and timeouts. */
#ifndef RELEVO_DOCTOR_RECOVERY_H
#define RELEVO_DOCTOR_RECOVERY_H

#include "verbs/doctor/doctor_findings.h"

void check_maintenance(struct doctor *doctor);
void check_migration_threshold(struct doctor *doctor);
void check_start_failure(struct doctor *doctor);
void check_failure_timeout(struct doctor *doctor);
void check_left_move(struct doctor *doctor);
void check_left_restore(struct doctor *doctor);
void check_guest_stop(struct doctor *doctor);
void check_timeouts(struct doctor *doctor);

#endif
