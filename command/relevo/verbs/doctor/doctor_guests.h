/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of VMs. */
#ifndef RELEVO_DOCTOR_GUESTS_H
#define RELEVO_DOCTOR_GUESTS_H

#include "verbs/doctor/doctor_findings.h"

doctor_guest_check check_guest_file;
void check_guest_copies(struct doctor *doctor);
void check_service_files(struct doctor *doctor);
doctor_disk_check check_guest_disks;
doctor_disk_check check_disk_below;
void check_guest_twins(struct doctor *doctor);
doctor_guest_check check_autostart;
void check_agents(struct doctor *doctor);

doctor_guest_check check_guest_cpu;
doctor_disk_check check_disk_mode;

doctor_guest_check check_guest_firmware;
doctor_guest_check check_disk_order;

#endif
