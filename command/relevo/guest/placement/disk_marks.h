/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Proves that a new host has the same directory as a host of the VM, and not a copy of it. */
#ifndef RELEVO_DISK_MARKS_H
#define RELEVO_DISK_MARKS_H

#include "cli/words.h"
#include "remote/plan.h"

/* Has `source` mark the directories of these disks for `target`. Returns the name of the mark. */
const char *disk_marks_add(const char *source, const char *target, const struct words *disks);

/* The steps must come before relevo_admit_host, which reads what its host has seen. */
void disk_marks_plan(struct plan *plan);

#endif
