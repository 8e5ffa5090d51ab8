/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Each disk is a volume of a group that the hosts share, as on a SAN, or of the only host. */
#ifndef RELEVO_STORAGE_LVM_H
#define RELEVO_STORAGE_LVM_H

#include "cli/words.h"
#include "remote/host_facts.h"
#include "remote/shell.h"
#include "storage/storage_kind.h"

extern const struct storage_kind storage_lvm;

/* The volume that an interrupted removal of this disk has left, or NULL. */
const struct host_volume *storage_lvm_find_leftover(const struct guest *guest, const char *name);

/* The `fill` of any block device. Holes are not written, because a new device has zeroes. */
struct commands storage_lvm_fill(const struct new_disk *disk, const struct words *source);

#endif
