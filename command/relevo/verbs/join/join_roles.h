/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Directors: nodes with the attribute role=balancer, which run the services of `relevo serve`. */
#ifndef RELEVO_JOIN_ROLES_H
#define RELEVO_JOIN_ROLES_H

#include "cli/message.h"
#include "verbs/join/join_context.h"

#define JOIN_ROLE_BALANCER "balancer"

/* Refuses a bad value of --role, and the options that contradict it or --alone. */
enum exit_code join_check_role_options(char *const operands[]);

/* Marks the directors among the hosts, and refuses to change the role of a member. */
enum exit_code join_assign_roles(struct join *join);

/* Keeps a replaced host from running a service before it has the service's files again. */
void join_plan_service_lists(struct join *join);

void join_describe_votes(const struct join *join);
void join_describe_services(const struct join *join);

#endif
