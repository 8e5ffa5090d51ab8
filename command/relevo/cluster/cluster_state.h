/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The state of the cluster: sites with their nodes, services, and the DRBD resources below the
 * services. It is built from the CIB and the scheduler's view of the CIB. All strings belong to
 * those documents. Pure.
 */
#ifndef RELEVO_CLUSTER_STATE_H
#define RELEVO_CLUSTER_STATE_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "base/key_table.h"
#include "cib/cib.h"
#include "cluster/resource_status.h"

#define SERVICE_MIRRORS 8

enum node_state {
	NODE_ONLINE,
	NODE_STANDBY,
	NODE_MAINTENANCE,
	NODE_JOINING, /* in the ring, but not yet, or no more, in the cluster */
	NODE_OFF,     /* it has left the cluster in order, or was fenced */
	NODE_LOST,    /* it may still run, and must be fenced */
};

struct cluster_node {
	const char *name, *site;
	long id;
	enum node_state state;
	bool runs;        /* a service, or a copy of one */
	long long fenced; /* when it was last fenced; 0: not known to have been */
};

struct cluster_service {
	const char *name;
	const xmlNode *resource; /* in the CIB's configuration */
	enum cib_kind kind;
	const char *agent; /* its type: "Filesystem"; of a group "" */
	int drbd;          /* its number among the DRBD resources; -1: it is none */
	bool is_below;     /* it is a DRBD resource that another service uses */
	bool clone;
	bool promotable;
	bool wanted;       /* not stopped by the administrator */
	bool managed;      /* the cluster looks after it */
	node_set on;       /* where it serves: of a promotable clone where it is promoted */
	bool lost;         /* all nodes of `on` are: it may run there, or not */
	bool starting;     /* its start there has not ended */
	node_set copies;   /* where else a copy of it runs */
	long long since;   /* when it began to serve there, in seconds of time(2); 0: not known */
	node_set degraded; /* where a monitor says so: history_degraded() */
	int mirrors, mirror[SERVICE_MIRRORS]; /* below it: numbers of the picture's */
	const char *ticket;                   /* that it or a mirror below it needs; NULL: none */
	const char *home;                     /* the node that it prefers; NULL: none */
	bool away;                            /* this cluster has not that ticket */
};

struct cluster_drbd {
	int service;          /* which of the picture's it is */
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
	long long oldest_operation; /* history_oldest() of all nodes */
	bool quorate, fencing;
	bool has_history; /* the fencer has said whom it has fenced */
};

/*
 * Makes the picture of a <cib> and a <cluster_status>, for cluster_state_free(). `fencings` is what
 * stonith_admin printed of the fencer's history, or "". 0 or -errno.
 */
int cluster_state_read(
	struct cluster_state *ret, const xmlNode *cib, const xmlNode *status, const char *fencings);
void cluster_state_free(struct cluster_state *picture);

/* Where the service's primitive of this id runs, or with `promoted` has that role. */
node_set service_part_nodes(const struct cluster_state *picture,
	const struct cluster_service *service, const char *primitive, bool promoted);

bool cluster_is_quorate(const xmlNode *cib);

/* How many connections of an address are open on a node that it has left by a planned move. */
long service_open_connections(
	const struct cluster_state *picture, const struct cluster_service *service, int node);

/* The number of its home, if a service that the cluster looks after runs elsewhere; else -1. */
int service_failback_node(
	const struct cluster_state *picture, const struct cluster_service *service);

/* The nodes of a site. */
node_set cluster_site_nodes(const struct cluster_state *picture, const char *site);

/* The number of a service by its name, or -1. */
int cluster_service_number(const struct cluster_state *picture, const char *name);

/* The number of a node by its name, or -1. */
int cluster_node_number(const struct cluster_state *picture, const char *name);

const char *service_kind_name(const struct cluster_service *service);
const char *node_state_name(enum node_state state);

#endif
