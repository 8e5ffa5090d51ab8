/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The state of the cluster: sites with their nodes, services, and the DRBD resources below the
 * services. It is built from the CIB and the scheduler's view of the CIB. All strings belong to
 * those documents. Pure.
 */
#ifndef RELEVO_CLUSTER_STATE_H
#define RELEVO_CLUSTER_STATE_H

#include "cli/common.h"
#include "cluster/host_health/host_report.h"
#include "cluster/local_firmware.h"
#include "cluster/resource_status.h"

enum node_state {
	NODE_ONLINE,
	NODE_STANDBY,
	NODE_MAINTENANCE,
	NODE_JOINING, /* a Corosync member that is joining or leaving Pacemaker */
	NODE_OFF,     /* it was shut down cleanly, or fenced */
	NODE_LOST,    /* it may still run, and must be fenced */
};

struct cluster_node {
	const char *name, *site, *zone;
	long long memory; /* MiB for VMs; -1: not known */
	bool is_spare;
	long id;
	enum node_state state;
	bool is_host;              /* a Corosync node, as opposed to a remote or guest node */
	const char *container;     /* the resource in which a guest node runs, or "" */
	bool is_leaving;           /* Pacemaker is shutting down there */
	bool runs;                 /* it runs a service or a clone instance */
	long long fenced;          /* when it was last fenced; 0: not known to have been */
	struct host_report health; /* in the arena */
};

struct cluster_service {
	const char *name;
	const xmlNode *resource; /* in the CIB's configuration */
	enum cib_kind kind;
	const char *agent; /* its type: "Filesystem"; of a group "" */
	long long memory;  /* MiB that its members need on a node; 0: not known */
	int drbd;          /* its number among the DRBD resources, or -1 */
	bool is_below;     /* it is a DRBD resource that another service uses */
	bool clone;
	bool promotable;
	bool wanted;                  /* not stopped by the administrator */
	bool managed;                 /* Pacemaker manages it */
	node_set on;                  /* where it is active; for a promotable clone, promoted */
	bool lost;                    /* all nodes of `on` are lost, so it may or may not run */
	bool starting;                /* its start is pending */
	node_set copies;              /* where its other instances run */
	long long since;              /* when it became active, as time(2); 0: unknown */
	node_set degraded;            /* where a monitor reports it as degraded */
	int mirrors, *mirror;         /* indexes into cluster_state.mirror */
	const char *ticket;           /* needed by it or by one of its DRBD resources; or NULL */
	const char *home;             /* the node that it prefers; NULL: none */
	const char *local_host;       /* see allow_list_local_host(); NULL: it should fail over */
	enum local_firmware firmware; /* set by cluster_query_run() */
	bool away;                    /* that ticket is not granted to this cluster */
};

struct cluster_drbd {
	int service;          /* index into cluster_state.service */
	const char *resource; /* DRBD's name */
	const xmlNode *primitive;
};

struct cluster_state {
	const xmlNode *cib, *status;
	int nodes, services, mirrors, sites;
	struct cluster_node node[CLUSTER_NODES_MAX];
	const char *site[CLUSTER_NODES_MAX];
	struct cluster_service *service;
	struct cluster_drbd *mirror;
	struct key_table *services_by_name;
	long long oldest_operation;  /* history_oldest() of all nodes */
	const char *old_connections; /* set by cluster_query_run() */
	bool quorate, fencing;
	bool has_history; /* the fencing history is available */
};

/*
 * Builds the state from a <cib> and a <cluster_status>, for cluster_state_free(). `fencings` is the
 * fencing history as stonith_admin prints it, or "". Returns 0, or -E2BIG for more than
 * CLUSTER_NODES_MAX nodes.
 */
int cluster_state_read(
	struct cluster_state *ret, const xmlNode *cib, const xmlNode *status, const char *fencings);
void cluster_state_free(struct cluster_state *cluster);

/* Where the service's primitive of this id runs, or with `promoted` has that role. */
node_set service_part_nodes(const struct cluster_state *cluster,
	const struct cluster_service *service, const char *primitive, bool promoted);

/* A node on which the primitive with this id is active; "" if there is none. */
const char *cluster_primitive_host(const struct cluster_state *cluster, const char *primitive);

/* True if it was stopped on purpose, or needs a ticket that another cluster has. */
bool cluster_primitive_stays_stopped(const struct cluster_state *cluster, const char *primitive);

bool cluster_is_quorate(const xmlNode *cib);
bool cluster_ignores_quorum(const xmlNode *cib);

/* How many connections of an address are open on a node that it has left by a planned move. */
long service_open_connections(
	const struct cluster_state *cluster, const struct cluster_service *service, int node);

/* The number of the preferred node, if a managed service runs elsewhere; otherwise -1. */
int service_failback_node(
	const struct cluster_state *cluster, const struct cluster_service *service);

/* True for a VM without failover that does not run because its host is down or drained. */
bool service_waits_for_host(
	const struct cluster_state *cluster, const struct cluster_service *service);

/* True if it waits by the administrator's choice: its host is drained or in standby. */
bool service_is_drained(const struct cluster_state *cluster, const struct cluster_service *service);

/* The nodes with an instance of the service, in any role. */
node_set service_nodes(const struct cluster_service *service);

/* False if the constraints keep one of the service's DRBD resources off the node. */
bool service_may_have_replicas(
	const struct cluster_state *cluster, const struct cluster_service *service, int node);

/* The nodes on which the constraints let the service and its DRBD resources run. */
node_set service_allowed_nodes(
	const struct cluster_state *cluster, const struct cluster_service *service);

/* The Corosync nodes, without remote and guest nodes. */
node_set cluster_hosts(const struct cluster_state *cluster);

/* The nodes that are neither off nor lost. */
node_set cluster_members(const struct cluster_state *cluster);

/* The nodes on which a DRBD resource is up. */
node_set cluster_mirror_nodes(const struct cluster_state *cluster, int mirror);

/* The nodes of a site. */
node_set cluster_site_nodes(const struct cluster_state *cluster, const char *site);

/* The number of a service by its name, or -1. */
int cluster_service_number(const struct cluster_state *cluster, const char *name);

/* The number of the service that has this id or contains a resource with it, or -1. */
int cluster_service_of(const struct cluster_state *cluster, const char *id);

/* The number of a DRBD resource by DRBD's name for it, or -1. */
int cluster_mirror_number(const struct cluster_state *cluster, const char *resource);

/* The number of a node by its name, or -1. */
int cluster_node_number(const struct cluster_state *cluster, const char *name);

const char *service_kind_name(const struct cluster_service *service);
const char *node_state_name(enum node_state state);

#endif
