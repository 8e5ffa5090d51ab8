/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of VMs. */
#ifndef RELEVO_DOCTOR_GUESTS_H
#define RELEVO_DOCTOR_GUESTS_H

#include "verbs/doctor/doctor_findings.h"

void check_guest_file(struct doctor *doctor);
void check_guest_copies(struct doctor *doctor);
void check_service_files(struct doctor *doctor);
void check_guest_disks(struct doctor *doctor);
void check_disk_below(struct doctor *doctor);
void check_guest_twins(struct doctor *doctor);
void check_autostart(struct doctor *doctor);
void check_agents(struct doctor *doctor);

void check_guest_cpu(struct doctor *doctor);
void check_disk_mode(struct doctor *doctor);

void check_guest_firmware(struct doctor *doctor);
void check_disk_order(struct doctor *doctor);

#endif
