/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of a cluster that is being shut down, or that starts without one of its hosts. Pure. */
#ifndef RELEVO_COLD_START_H
#define RELEVO_COLD_START_H

#include "cli/common.h"
#include "cluster/cluster_state.h"

/*
 * The transient attribute of each node that `relevo shutdown` has put in standby. Its value is the
 * version "1", and after a space the nodes that reboot, if any: "1 c,d".
 */
#define SHUTDOWN_ATTRIBUTE "relevo-shutdown"

/*
 * The state (base/state.h) of a host on which `relevo shutdown` has stopped Pacemaker, with the
 * same nodes under the key "reboot". The next start of Pacemaker removes it.
 */
#define SHUTDOWN_STATE "shutdown"

/* The nodes that the unfinished shutdown reboots, "c,d" or ""; NULL if there is no shutdown. */
const char *cluster_shutdown_reboots(const struct cluster_state *cluster);

enum wait_kind {
	WAIT_NONE,
	WAIT_UNVERIFIED,  /* no replica is known to be current; `relevo recover` can accept one */
	WAIT_OUT_OF_DATE, /* only the awaited host can have the data */
};

struct replica_wait {
	enum wait_kind kind;
	int awaited;    /* the node whose replica may be newer; it may be a member */
	int holder;     /* a node with a replica that could be accepted */
	bool is_frozen; /* the service runs on that node, with its I/O suspended */
};

/* Finds whether a service waits for another host's replica of one of its DRBD resources. */
struct replica_wait service_replica_wait(
	const struct cluster_state *cluster, const struct cluster_service *service);

/*
 * The absent node to which an unfinished move of a replica to `target` restricts a VM, or -1.
 * The replicas on `target` may be incomplete.
 */
int service_lost_move_source(
	const struct cluster_state *cluster, const struct cluster_service *service, int target);

/* The members on which all replicas of the service are usable. */
node_set service_ready_hosts(
	const struct cluster_state *cluster, const struct cluster_service *service);

/* True for a stopped service whose disks each have a current replica, but not all on one host. */
bool service_has_scattered_data(
	const struct cluster_state *cluster, const struct cluster_service *service);

/* What ends a WAIT_UNVERIFIED, and the risk. The recover command completes the last sentence. */
const char *replica_wait_advice(
	const struct cluster_state *cluster, const struct replica_wait *wait);

/* True for a stopped service whose start has failed on a node where its replicas are ready now. */
bool service_needs_cleanup(
	const struct cluster_state *cluster, const struct cluster_service *service);

/* True if members run every instance of the clone, so that no absent node has a replica. */
bool mirror_has_all_replicas(const struct cluster_state *cluster, int mirror);

#endif
