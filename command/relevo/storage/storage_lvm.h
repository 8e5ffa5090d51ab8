/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Each disk is a volume of a group that the hosts share, as on a SAN, or of the only host. */
#ifndef RELEVO_STORAGE_LVM_H
#define RELEVO_STORAGE_LVM_H

#include "storage/storage_kind.h"

extern const struct storage_kind storage_lvm;

/* True if an interrupted removal of this disk has left its volume. */
bool storage_lvm_has_leftover(const struct guest *guest, const char *name);

#endif
