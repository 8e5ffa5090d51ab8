/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decides where a restore writes. A path in a backup may belong to another VM by now, so the VM's
 * present definition counts, and nothing that others use is written.
 */
#ifndef RELEVO_RESTORE_TARGETS_H
#define RELEVO_RESTORE_TARGETS_H

#include "cli/message.h"
#include "verbs/restore/restore_context.h"

/* Sends each disk to its match among the VM's present disks, unless the user has chosen a place. */
void restore_map_targets(struct restore *restore);

/* Refuses a target that others use, or that exists and is not proven to be this VM's. Sets
 * `proofs`. */
enum exit_code restore_check_targets(struct restore *restore);

/* Reports how the VM's disks differ from those in the backup. */
void restore_report_targets(const struct restore *restore);

/* The target names of those of the VM's present disks that will be written. */
struct words restore_list_own_disks(const struct restore *restore);

#endif
