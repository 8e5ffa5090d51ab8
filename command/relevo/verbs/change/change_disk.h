/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Grows a disk. */
#ifndef RELEVO_CHANGE_DISK_H
#define RELEVO_CHANGE_DISK_H

#include "cli/message.h"
#include "remote/plan.h"
#include "verbs/change/change_context.h"

/*
 * Lines that wait until a mirror is good on both hosts, and say so if it waits for a host that is
 * lost: for a step with `waits`.
 */
const char *change_await(struct plan *plan, const char *mirror);

/* Each adds to the plan what its wishes need, or refuses. */
enum exit_code change_disk_size(struct change *change, const struct change_request *wish);

#endif
