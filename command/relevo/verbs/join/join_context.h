/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of `relevo join`, its hosts, and what it does with each. */
#ifndef RELEVO_JOIN_CONTEXT_H
#define RELEVO_JOIN_CONTEXT_H

#include "cib/corosync_conf.h"
#include "cli/common.h"
#include "cluster/activities/operation_state.h"
#include "cluster/cib_draft.h"
#include "cluster/cluster_tools.h"
#include "net/prefix.h"
#include "remote/plan.h"
#include "remote/ssh.h"
#include "remote/watchdog_plan.h"

/* This marker stays until all nodes run with new timeouts, if nothing else changes. */
#define JOIN_MARKER_NETWORK JOIN_MARKER_ADDED "--network\n"

/* The new corosync.conf until the join has finished. */
#define JOIN_CONF COROSYNC_CONF ".new"

/* Pacemaker's CIB on disk, if a cluster runs or has run on the host. */
#define JOIN_CIB "/var/lib/pacemaker/cib/cib.xml"

/* The permanent attribute that keeps a later join from setting a quorum node up for VMs. */
#define JOIN_QUORUM_ATTRIBUTE "relevo-quorum-node"

#define JOIN_HOSTS (CLUSTER_HOSTS_MAX + 1) /* the nodes, and the host of qnetd */

struct join_options {
	const char *vote, *overwrite;
	const char *network; /* "wan", "lan" or NULL */
	const char *replication;
	const char *bmc, *bmc_user, *bmc_password, *fence, *disk;
	const char *zone, *site, *host_memory, *role;
	bool alone, is_off, watchdog, no_watchdog, spare, no_spare;
	long watchdog_timeout; /* ms; 0: not given */
};
extern struct join_options join_options;

/* A permanent address of a host. */
struct join_address {
	char text[64], interface[64];
	struct prefix network;
};

struct join_host {
	const char *name;  /* the node name, by which ssh finds the host */
	const char *reply; /* the reply to relevo_join_facts */
	const char *uname, *canonical;
	/* The host's own address in the ssh connection, and the address from which we connected. */
	char ssh_address[256], ssh_source[256];
	struct join_address *address;
	int addresses;
	struct corosync_node corosync; /* its entry in corosync.conf */
	bool is_node;                  /* it is, or will be, a node of the cluster */
	bool is_new;                   /* it is not a member yet, or replaces a dead host */
	bool is_named;                 /* it is an operand of the command */
	bool runs_guests;
	bool is_director; /* it runs addresses and load balancers, and no VMs */
	bool was_member;  /* the old corosync.conf lists it */
};

struct join_watchdog {
	struct watchdog_change change;
	bool was_on;
	bool is_chosen;        /* this command sets it up or removes it; else it stays as it is */
	bool changes_corosync; /* corosync.conf changes for it */
	bool restarts;         /* Pacemaker restarts on all hosts, in maintenance mode */
};

struct join {
	struct join_host host[JOIN_HOSTS];
	int count;
	const char *self;
	/* This host, the first of the named hosts (this one with --alone), and that of --vote or
	 * NULL. */
	struct join_host *local, *joining, *quorum_host;
	bool by_qnetd;       /* the host of --vote runs qnetd, and is no node */
	bool has_qnetd;      /* the cluster has a quorum device, or will have one */
	bool is_new_cluster; /* there is no cluster yet */
	bool is_resumed;     /* an interrupted run has begun the change */
	bool is_replacement; /* the cluster already knows the joining host */
	/* The old host was not fenced: only --is-off says that it is off. */
	bool needs_confirmation;
	struct corosync_node member[PLAN_HOSTS]; /* the cluster's nodes before the join */
	int members;
	struct prefix *network; /* the networks that all nodes share */
	int networks;
	struct words added;          /* what the marker names: the hosts that are being added */
	bool lacks_files;            /* the joining host lacks the files of DRBD and the VMs */
	const char *old_conf, *conf; /* this host's corosync.conf, and the new one */
	bool changes_votes;          /* the new one adds a node or a quorum device */
	bool changes_network;        /* it has other timeouts or heuristics */
	xmlDoc *document;            /* of the CIB; NULL for a new cluster, like the next two */
	const xmlNode *cib, *status; /* <cib>, and the status of crm_mon */
	struct cib_draft future;     /* the CIB with the changes that are planned so far */
	const struct survey *survey; /* of its nodes; see join_survey.h */
	struct words replicas;       /* the DRBD resources that this host shares with `joining` */
	struct words foreign_files;  /* the definitions of VMs outside the zone of `joining` */
	struct commands addresses;   /* set the migration addresses of the VM hosts */
	struct words new_addresses;  /* the same for people */
	struct join_watchdog watchdog;
	struct plan plan;
};

enum join_set {
	JOIN_NAMED,
	JOIN_NEW_NAMED,
	JOIN_NODES,
	JOIN_OTHERS,
	JOIN_NEW,
	JOIN_EXISTING,
	JOIN_SITES,   /* the VM hosts */
	JOIN_WORKERS, /* the VM hosts and the directors */
	JOIN_SBD,
	JOIN_ALL
};

/* The names of a set of hosts, such as "a b", or "". */
const char *join_names(const struct join *join, enum join_set set);

/* The host with this name, or NULL. */
struct join_host *join_find_host(const struct join *join, const char *name);

/* The number of nodes after the join. */
int join_count_nodes(const struct join *join);

/* The first line of a part of a host's reply. */
const char *join_host_fact(const struct join_host *host, const char *name);

/* True if a <node>, which may be NULL, has joined as a quorum node. */
bool join_is_quorum_node(const xmlNode *node);

/* True if two nodes of a <cib> are in the same zone. */
bool join_share_zone(const xmlNode *cib, const char *one, const char *other);

/* True if this command sets up sbd on the host. */
bool join_needs_sbd(const struct join *join, const struct join_host *host);

#endif
