/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of DRBD's configuration and state. */
#ifndef RELEVO_DOCTOR_DRBD_H
#define RELEVO_DOCTOR_DRBD_H

#include "verbs/doctor/doctor_findings.h"

void check_drbd_resource(struct doctor *doctor);
doctor_mirror_check check_drbd_fencing;
doctor_mirror_check check_drbd_handler;
doctor_mirror_check check_drbd_resync_handler;
doctor_mirror_check check_drbd_error_policy;
doctor_mirror_check check_drbd_risky_options;
doctor_mirror_check check_drbd_peer;
doctor_mirror_check check_drbd_primaries;
doctor_mirror_check check_drbd_secret;
doctor_mirror_check check_drbd_connection;
void check_drbd_generation(struct doctor *doctor);

doctor_mirror_check check_drbd_quorum;

#endif
