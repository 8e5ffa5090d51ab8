/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The quorum device of `relevo join --vote=qnetd:HOST`. */
#ifndef RELEVO_JOIN_QNETD_H
#define RELEVO_JOIN_QNETD_H

#include "cli/common.h"
#include "verbs/join/join_context.h"

/* A name that no other cluster has, because qnetd tells clusters apart by name alone. */
const char *join_choose_cluster_name(const struct join *join);

/*
 * Points the quorum device in `*conf` to the host of --vote, and keeps its other settings. Sets
 * `*ret_changed` unless the device is there already.
 */
enum exit_code join_configure_qdevice(const struct join *join, char **conf, bool *ret_changed);

/*
 * Nodes with different quorum devices could form two partitions that both have quorum. So qnetd
 * moves without a node only if that restores quorum, and the absent nodes cannot gain it.
 */
enum exit_code join_check_absent_nodes(const struct join *join);

/* The steps that set up qnetd and get the cluster's certificate. */
void join_plan_qnetd(struct join *join);

/* The step that starts corosync-qdevice on all nodes. */
void join_plan_qdevice(struct join *join);

#endif
