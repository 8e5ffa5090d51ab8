/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The saved memory of a stopped VM, which does not fit the disks of a backup. */
#ifndef RELEVO_RESTORE_MEMORY_H
#define RELEVO_RESTORE_MEMORY_H

#include "cli/message.h"
#include "verbs/restore/restore_context.h"

/* Renames libvirt's managed save and the agent's snapshot, so that the next start boots the VM. */
enum exit_code restore_set_memory_aside(const struct restore *restore, long timeout_ms);

#endif
