/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Finds, tests and configures a fence device for each host. */
#ifndef RELEVO_JOIN_FENCE_H
#define RELEVO_JOIN_FENCE_H

#include "cli/common.h"
#include "verbs/join/join_context.h"

/*
 * Finds a fence device for each host, in the options, by prompting or in the CIB, and tests it from
 * this host.
 */
enum exit_code join_check_fencing(struct join *join);
void join_describe_fencing(const struct join *join);

/*
 * Plan the password files, and the steps that test the devices from all nodes and add them to the
 * CIB.
 */
void join_plan_fencing_files(struct join *join);
void join_plan_fencing(struct join *join);
void join_remove_typed_passwords(void);

/* A copy of the planned CIB, with the fence devices that this command adds. */
xmlNode *join_fencing_cib(const struct join *join);
bool join_adds_devices(void);

/* Enables fencing in a cluster of one host, before Corosync learns of another. */
void join_plan_early_fencing(struct join *join);

#endif
