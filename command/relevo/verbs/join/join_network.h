/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How `relevo join` prepares a cluster for a network that pauses, or fails between two sites. */
#ifndef RELEVO_JOIN_NETWORK_H
#define RELEVO_JOIN_NETWORK_H

#include "verbs/join/join_context.h"

/* Takes corosync.conf, and returns it with the timeouts for the network, and qnetd's heuristics. */
char *join_fit_network(struct join *join, char *conf);

/* Finds the migration addresses. Refuses a VM host that is not in the chosen network. */
enum exit_code join_check_replication(struct join *join);

void join_describe_network(const struct join *join);

/* The steps for the running cluster: relevo-tiebreak, the options and the migration addresses. */
void join_plan_network(struct join *join);

#endif
