/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The starts of a VM fail while its replica has no current data, until Pacemaker bans it from the
 * host. That ban must end when the data is there, and not only with the failure-timeout.
 */
#ifndef RELEVO_REFUSED_START_H
#define RELEVO_REFUSED_START_H

#include "mirror_tools.h"

/* For the VM's agent, after a failed promotion: records the VM if the data was the cause. */
void refused_start_record(const struct mirror *mirror);

/* For the replica's monitor: resets that VM's count of failed starts once the data is current. */
void refused_start_retry(const struct mirror *mirror);

#endif
