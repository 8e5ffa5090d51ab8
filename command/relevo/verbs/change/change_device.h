/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Adds and removes disks and network cards. */
#ifndef RELEVO_CHANGE_DEVICE_H
#define RELEVO_CHANGE_DEVICE_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Each adds to the plan what its wishes need, or refuses. */
enum exit_code change_disks(struct change *change, const struct change_request *wish);
enum exit_code change_card(struct change *change, const struct change_request *wish);

#endif
