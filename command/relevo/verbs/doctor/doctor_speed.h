/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Suggests the settings for speed that new clusters and VMs get. */
#ifndef RELEVO_DOCTOR_SPEED_H
#define RELEVO_DOCTOR_SPEED_H

#include "verbs/doctor/doctor_findings.h"

void check_load_threshold(struct doctor *doctor);
void check_migration_limit(struct doctor *doctor);
void check_migration_priority(struct doctor *doctor);
void check_transition_delay(struct doctor *doctor);
void check_resync_rate(struct doctor *doctor);
doctor_disk_check check_native_io;
void check_default_io(struct doctor *doctor);

#endif
