/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks of the resources and constraints of DRBD resources. */
#ifndef RELEVO_DOCTOR_MIRRORS_H
#define RELEVO_DOCTOR_MIRRORS_H

#include "cli/common.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"

void check_mirror_resource(struct doctor *doctor);
void check_mirror_order(struct doctor *doctor);
void check_mirror_colocation(struct doctor *doctor);
void check_mirror_influence(struct doctor *doctor);
void check_foreign_mirror(struct doctor *doctor);
void check_promoted_role(struct doctor *doctor);
void check_mirror_clone(struct doctor *doctor);
void check_live_move(struct doctor *doctor);
void check_left_fence(struct doctor *doctor);
void check_only_copy(struct doctor *doctor);

/* The VM of these agents whose parameter `mirrors` has this name, or NULL. */
const xmlNode *find_mirror_owner(
	const struct doctor *doctor, const char *const agents[], const char *name);

/* The name of the DRBD resource that a guest's disk is on, by its device; or NULL. */
const char *mirror_of_disk(const struct doctor *doctor, const struct vm_reference *disk);

/* Adds those names for all disks of a guest, unless the list has them. */
void add_mirrors_of_disks(
	struct words *names, const struct doctor *doctor, const struct doctor_guest *guest);

#endif
