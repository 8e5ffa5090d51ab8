/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Creates the backing disks that a joining host lacks. */
#ifndef RELEVO_JOIN_DISKS_H
#define RELEVO_JOIN_DISKS_H

#include "cli/message.h"
#include "verbs/join/join_context.h"

/*
 * Find the backing disks that the host lacks and check the space, describe them, and create them.
 */
enum exit_code join_check_disks(struct join *join);
void join_describe_disks(const struct join *join);
void join_plan_disks(struct join *join);

#endif
