/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Configures and starts Corosync and Pacemaker. */
#ifndef RELEVO_JOIN_COROSYNC_H
#define RELEVO_JOIN_COROSYNC_H

#include "cli/message.h"
#include "verbs/join/join_context.h"

/* Builds the new corosync.conf. */
enum exit_code join_write_corosync_conf(struct join *join);

/* Plan the entries in /etc/hosts, and the steps that create or extend the Corosync cluster. */
void join_plan_names(struct join *join);
void join_plan_corosync(struct join *join);

#endif
