/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Takes a member that changes its zone away from the VMs of its old zone. */
#ifndef RELEVO_JOIN_ZONE_H
#define RELEVO_JOIN_ZONE_H

#include "cli/common.h"
#include "verbs/join/join_context.h"

/* join->future has the new zones, and `before` the old ones. Refuses if a VM would stop or move. */
enum exit_code join_check_zones(struct join *join, const xmlNode *before);
void join_plan_zones(struct join *join);

#endif
