/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of DRBD's configuration and state. */
#ifndef RELEVO_DOCTOR_DRBD_H
#define RELEVO_DOCTOR_DRBD_H

#include "verbs/doctor/doctor_findings.h"

void check_drbd_resource(struct doctor *doctor);
void check_drbd_fencing(struct doctor *doctor);
void check_drbd_handler(struct doctor *doctor);
void check_drbd_resync_handler(struct doctor *doctor);
void check_drbd_error_policy(struct doctor *doctor);
void check_drbd_risky_options(struct doctor *doctor);
void check_drbd_peer(struct doctor *doctor);
void check_drbd_primaries(struct doctor *doctor);
void check_drbd_secret(struct doctor *doctor);
void check_drbd_connection(struct doctor *doctor);
void check_drbd_generation(struct doctor *doctor);

void check_drbd_quorum(struct doctor *doctor);

#endif
