/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gives an existing VM a firmware store. */
#ifndef RELEVO_CHANGE_FIRMWARE_H
#define RELEVO_CHANGE_FIRMWARE_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

enum exit_code change_firmware(struct change *change);

#endif
