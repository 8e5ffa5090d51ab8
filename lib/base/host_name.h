/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compares host names. Case never matters, as in DNS and Pacemaker. */
#ifndef RELEVO_HOST_NAME_H
#define RELEVO_HOST_NAME_H

#include <stdbool.h>

/* The most Corosync nodes in a cluster. Guest nodes and remote nodes do not count. */
#define CLUSTER_HOSTS_MAX 32

/* For two names of cluster nodes, or a node and a name that the user typed. */
bool host_name_equal(const char *one, const char *other);

/*
 * For names from different programs: "alpha" also matches "alpha.example.org", because DRBD uses
 * the output of uname and the cluster often does not.
 */
bool host_name_matches(const char *one, const char *other);

#endif
