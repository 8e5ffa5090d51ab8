/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of watchdog fencing. */
#ifndef RELEVO_DOCTOR_WATCHDOG_H
#define RELEVO_DOCTOR_WATCHDOG_H

#include "verbs/doctor/doctor_findings.h"

void check_watchdog(struct doctor *doctor);
void check_watchdog_idle(struct doctor *doctor);
void check_watchdog_policy(struct doctor *doctor);
void check_watchdog_reset(struct doctor *doctor);
void check_watchdog_margin(struct doctor *doctor);
void check_watchdog_network(struct doctor *doctor);
void check_watchdog_level(struct doctor *doctor);
void check_softdog(struct doctor *doctor);

#endif
