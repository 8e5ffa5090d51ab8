/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks this host's part of each VM's snapshot. */
#ifndef RELEVO_DOCTOR_SNAPSHOTS_H
#define RELEVO_DOCTOR_SNAPSHOTS_H

#include "verbs/doctor/doctor_findings.h"

doctor_guest_check check_snapshots;

#endif
