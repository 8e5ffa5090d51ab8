/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Adds and removes disks and NICs. */
#ifndef RELEVO_CHANGE_DEVICE_H
#define RELEVO_CHANGE_DEVICE_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* Plans a request that adds or removes a NIC or a disk. */
enum exit_code change_devices(struct change *change, const struct change_request *request);

#endif
