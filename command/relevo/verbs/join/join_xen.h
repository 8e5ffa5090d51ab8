/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What `relevo join` checks and sets up on a Xen host, beyond what each VM host gets. */
#ifndef RELEVO_JOIN_XEN_H
#define RELEVO_JOIN_XEN_H

#include "cli/common.h"
#include "verbs/join/join_context.h"
#include "verbs/join/join_survey.h"

/* Refuses a host that should have booted Xen, and warns of other differences between the hosts. */
enum exit_code join_check_hypervisors(const struct join *join);

/* Why a node has the wrong hypervisor for a VM, or NULL. */
const char *join_find_wrong_hypervisor(const struct survey_node *node, const xmlNode *vm);

void join_describe_xen(const struct survey *survey);
void join_plan_xen(struct join *join);

#endif
