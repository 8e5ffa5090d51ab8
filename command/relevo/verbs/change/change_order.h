/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The start order of a VM: `relevo change web after=db`. */
#ifndef RELEVO_CHANGE_ORDER_H
#define RELEVO_CHANGE_ORDER_H

#include "cli/message.h"
#include "verbs/change/change_context.h"

/* `names` is a list such as "db,dns", which replaces the present one; "-" is the empty list. */
enum exit_code change_order(struct change *change, const char *names);

#endif
