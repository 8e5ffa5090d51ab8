/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The zone, site, spare role and memory of the nodes, and the cluster's placement strategy. */
#ifndef RELEVO_JOIN_NODES_H
#define RELEVO_JOIN_NODES_H

#include "cli/message.h"
#include "verbs/join/join_context.h"

enum exit_code join_check_node_options(void);

/* Puts the attributes into join->future, and refuses a change that would stop a VM. */
enum exit_code join_check_nodes(struct join *join);
void join_describe_nodes(void);

/* The steps need the new nodes online. */
void join_plan_nodes(struct join *join);

#endif
