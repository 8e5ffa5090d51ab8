/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Moves a disk to another volume group. */
#ifndef RELEVO_CHANGE_MOVE_H
#define RELEVO_CHANGE_MOVE_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Plans the request, or refuses it. */
enum exit_code change_move(struct change *change, const struct change_request *request);

#endif
