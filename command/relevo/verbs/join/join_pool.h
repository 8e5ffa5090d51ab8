/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Prepares the named hosts for the VMs of their zone, and then adds them to the allow lists. */
#ifndef RELEVO_JOIN_POOL_H
#define RELEVO_JOIN_POOL_H

#include "verbs/join/join_context.h"

/* Finds what each host may run. Needs the lists and the zones in join->future. */
void join_check_pool(struct join *join);
void join_describe_pool(void);

/* The steps need hosts that are online and can be fenced. */
void join_plan_pool(struct join *join);

#endif
