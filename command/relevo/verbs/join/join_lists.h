/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Gives each VM and DRBD clone an allow list, so that a node that joins runs none of them. */
#ifndef RELEVO_JOIN_LISTS_H
#define RELEVO_JOIN_LISTS_H

#include "cli/common.h"
#include "verbs/join/join_context.h"

/* Finds the missing lists, and the VMs from which a replaced host is banned until it is ready. */
enum exit_code join_check_lists(struct join *join);
void join_describe_lists(void);

/* The step must come before any new node starts. */
void join_plan_lists(struct join *join);

/* A VM's zone is that of the other hosts in its list. */
bool join_is_in_zone(const xmlNode *list, const char *host);

#endif
