/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Checks that nothing uses the VM that is being restored. */
#ifndef RELEVO_RESTORE_USE_H
#define RELEVO_RESTORE_USE_H

#include "base/deadline.h"
#include "cli/message.h"
#include "verbs/restore/restore_context.h"

/*
 * Refuses a guest that runs, here or in the cluster, whose name or UUID libvirt has given to
 * another one, or whose disks are elsewhere now. Notes the cluster's resource.
 */
enum exit_code restore_check_use(struct restore *restore, const struct deadline *deadline);

#endif
