/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Adds and removes disks and NICs. */
#ifndef RELEVO_CHANGE_DEVICE_H
#define RELEVO_CHANGE_DEVICE_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Each plans a request, or refuses it. */
enum exit_code change_disks(struct change *change, const struct change_request *request);
enum exit_code change_nic(struct change *change, const struct change_request *request);

#endif
