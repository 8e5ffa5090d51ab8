/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The plan of `relevo remove`. */
#ifndef RELEVO_REMOVE_H
#define RELEVO_REMOVE_H

#include "cli/message.h"
#include "guest/guest.h"
#include "remote/plan.h"

/* Plans the removal of a VM, or reports why it must not be removed. */
enum exit_code remove_plan(struct plan *plan, const struct guest *guest);

#endif
