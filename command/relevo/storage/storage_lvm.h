/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Each disk is a volume of a group that the hosts share, as on a SAN, or of the only host. */
#ifndef RELEVO_STORAGE_LVM_H
#define RELEVO_STORAGE_LVM_H

#include "cli/words.h"
#include "guest/guest_steps.h"
#include "remote/host_facts.h"
#include "remote/shell.h"
#include "storage/storage_kind.h"

extern const struct storage_kind storage_lvm;

/* The volume that an interrupted removal of this disk has left, or NULL. */
const struct host_volume *storage_lvm_find_leftover(const struct guest *guest, const char *name);

/* The `fill` of any block device. Holes are not written, because a new device has zeroes. */
struct commands storage_lvm_fill(const struct new_disk *disk, const struct words *source);

/* Makes the step of a host add a tag to these volumes, if there are any, and its undo remove it. */
void storage_lvm_add_tag(
	struct guest_steps *steps, int host, const char *tag, struct words volumes);

/* The removal of a VM's volumes, also of those below DRBD, for the proof of storage.h. */
enum exit_code storage_lvm_check_removal(const struct guest *guest, bool keep);
void storage_lvm_mark_removal(struct plan *plan, const struct guest *guest, bool keep);
void storage_lvm_plan_removal(struct plan *plan, const struct guest *guest, bool keep);

#endif
