/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The plan of `relevo remove`. */
#ifndef RELEVO_REMOVE_H
#define RELEVO_REMOVE_H

#include "cli/message.h"
#include "guest/guest.h"
#include "remote/plan.h"

/* The plan that takes a guest away; or why that must not be has been told. */
enum exit_code remove_plan(struct plan *plan, const struct guest *guest);

#endif
