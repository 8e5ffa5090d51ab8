/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Adds, keeps or removes watchdog fencing during a join. */
#ifndef RELEVO_JOIN_WATCHDOG_H
#define RELEVO_JOIN_WATCHDOG_H

#include "cli/message.h"
#include "verbs/join/join_context.h"

/* Decides on watchdog fencing: by the options, by the cluster's present state, or by a question. */
enum exit_code join_choose_watchdog(struct join *join);

/* Returns the new corosync.conf with the settings that sbd needs. Frees `conf`. */
char *join_adjust_corosync_conf(struct join *join, char *conf);

/* Refuses hosts that cannot run sbd, and finds out whether Pacemaker has to restart. */
enum exit_code join_check_watchdog(struct join *join);
void join_describe_watchdog(struct join *join);
void join_warn_of_site_loss(struct join *join);

/* The steps before the membership changes, and those after the fence devices are configured. */
void join_plan_watchdog_before(struct join *join);
enum exit_code join_plan_watchdog_after(struct join *join);

#endif
