/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of this node's network, clock and daemons. */
#ifndef RELEVO_DOCTOR_NODE_H
#define RELEVO_DOCTOR_NODE_H

#include "verbs/doctor/doctor_findings.h"

void check_address_link(struct doctor *doctor);
void check_address_removed(struct doctor *doctor);
void check_address_left(struct doctor *doctor);
void check_ring(struct doctor *doctor);
void check_mtu(struct doctor *doctor);
void check_encryption(struct doctor *doctor);
void check_saved(struct doctor *doctor);
void check_clock(struct doctor *doctor);
void check_versions(struct doctor *doctor);
void check_ports(struct doctor *doctor);
void check_ringd(struct doctor *doctor);
void check_device_vote(struct doctor *doctor);
void check_ups_command(struct doctor *doctor);

#endif
