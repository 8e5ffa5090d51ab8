/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that nothing uses the VM that is being restored, and keeps it so. */
#ifndef RELEVO_RESTORE_USE_H
#define RELEVO_RESTORE_USE_H

#include "cli/common.h"
#include "verbs/restore/restore_context.h"

/* Records the VM's present definition and its cluster resource, and maps the targets to them. */
void restore_find_guest(struct restore *restore);

/*
 * Then refuses if the VM runs and may not be stopped, if libvirt has given its name or UUID to
 * another domain, or if its disks have moved.
 */
enum exit_code restore_check_use(struct restore *restore);

/*
 * Refuses targets that are another VM's volumes. Bans a stopped VM of the cluster from all nodes,
 * activates its volumes and promotes its replicas. That is undone by volume_hold_end(), or else
 * when this process ends in any way.
 */
enum exit_code restore_hold_volumes(struct restore *restore);

#endif
