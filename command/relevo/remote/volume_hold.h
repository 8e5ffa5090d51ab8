/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Lets a restore or a backup use the shared volumes of a stopped VM on this host. */
#ifndef RELEVO_VOLUME_HOLD_H
#define RELEVO_VOLUME_HOLD_H

#include <stdbool.h>

#include "cli/message.h"

/*
 * Bans the resource from all nodes. `group` is its parameter volume_group, or "". The caller must
 * then check that the VM is still stopped.
 */
enum exit_code volume_hold_begin(const char *resource, const char *uuid, const char *group);

/* Activates the VM's volumes in that group. `guest` is its name for messages. */
enum exit_code volume_hold_activate(const char *guest);

/* While the disks are marked as damaged, the end of the ban leaves the resource stopped. */
void volume_hold_mark_damaged(bool is_damaged);

/* Undoes the ban and the activation, if they were done. That also happens when this process ends in
 * any other way. */
void volume_hold_end(void);

#endif
