/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Grows a disk. */
#ifndef RELEVO_CHANGE_DISK_H
#define RELEVO_CHANGE_DISK_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Plans the request, or refuses it. */
enum exit_code change_disk_size(struct change *change, const struct change_request *request);

/* Plans DISK@GROUP. */
enum exit_code change_move(struct change *change, const struct change_request *request);

#endif
