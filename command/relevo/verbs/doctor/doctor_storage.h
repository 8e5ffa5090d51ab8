/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Whether the host's own storage stack reads or holds the disks of VMs, and has their snapshots. */
#ifndef RELEVO_DOCTOR_STORAGE_H
#define RELEVO_DOCTOR_STORAGE_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

/* Needs DRBD's configuration in `facts`. Returns NULL, or why LVM's filter is not known. */
const char *doctor_gather_storage(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline);

void check_lvm_filter(struct doctor *doctor);
void check_lvm_activation(struct doctor *doctor);
void check_disk_holders(struct doctor *doctor);
doctor_guest_check check_snapshots;

/* Compares the backing disks with those on a peer. Returns 0, or -EIO if a host does not answer. */
int doctor_compare_sectors(
	struct doctor_facts *facts, const char *peer, const struct deadline *deadline);
void check_sector_size(struct doctor *doctor);

#endif
