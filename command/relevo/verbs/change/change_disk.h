/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Grows a disk. */
#ifndef RELEVO_CHANGE_DISK_H
#define RELEVO_CHANGE_DISK_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Each adds to the plan what its wishes need, or refuses. */
enum exit_code change_disk_size(struct change *change, const struct change_request *wish);

#endif
