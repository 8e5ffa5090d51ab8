/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Removes the disks on DRBD of a VM, for the proof of storage.h. */
#ifndef RELEVO_DRBD_REMOVAL_H
#define RELEVO_DRBD_REMOVAL_H

#include "cli/common.h"
#include "guest/guest.h"
#include "remote/plan.h"

enum exit_code drbd_removal_check(struct plan *plan, const struct guest *guest, bool keep);
/* Runs when the VM has stopped, and the resources of its storage have not. */
void drbd_removal_plan_check(struct plan *plan, const struct guest *guest, bool keep);
void drbd_removal_plan(struct plan *plan, const struct guest *guest);

#endif
