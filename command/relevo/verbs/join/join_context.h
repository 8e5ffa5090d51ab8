/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The options of `relevo join`, its hosts, and what it does with each. */
#ifndef RELEVO_JOIN_CONTEXT_H
#define RELEVO_JOIN_CONTEXT_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "cluster/cluster_tools.h"
#include "cluster/corosync_conf.h"
#include "remote/plan.h"
#include "remote/ssh.h"
#include "remote/watchdog_plan.h"

/*
 * corosync.conf begins with one of these lines until all of its hosts are in the ring: a new one,
 * or one that hosts are added to, whose names follow.
 */
#define JOIN_FRESH "# unfinished: relevo join\n"
#define JOIN_ADDED "# unfinished: relevo join "

/* The new corosync.conf until the join has finished. */
#define JOIN_CONF COROSYNC_CONF ".new"

/* The configuration of a cluster that runs or ran here, as pacemaker keeps it. */
#define JOIN_CIB "/var/lib/pacemaker/cib/cib.xml"

/* The options, as they are typed. */
struct join_options {
	const char *vote, *overwrite;
	const char *bmc, *bmc_user, *bmc_password, *fence, *disk;
	bool is_off, watchdog, no_watchdog;
	long watchdog_timeout; /* ms; 0: not given */
};
extern struct join_options join_options;

struct join_host {
	const char *name; /* in the cluster, and by which ssh finds it */
	char *reply;      /* what it says of itself, in parts; for reply_part() */
	char uname[256], canonical[256];
	char reached[256], from[256]; /* the addresses of both ends of ssh's connection */
	struct corosync_node ring;    /* its addresses */
	bool in_ring;                 /* it is, or will be, a node of the cluster */
	bool is_new;                  /* it is not in the ring yet, or died and comes back empty */
	bool is_site;                 /* it runs guests */
	bool was_known;               /* the ring had it before */
};

struct join_watchdog {
	struct watchdog_change change;
	bool was_on;
	bool is_chosen;        /* this command sets it up or removes it; else it stays as it is */
	bool changes_corosync; /* corosync.conf changes for it */
	bool restarts;         /* Pacemaker restarts on all hosts, in maintenance mode */
};

struct join {
	struct join_host host[PLAN_HOSTS];
	int count;
	char self[CLUSTER_NAME_MAX];
	struct join_host *here, *there, *vote; /* this one, the one that comes, and c or NULL */
	bool by_qnetd;                         /* c is in no cluster */
	bool has_qnetd;                        /* the ring has such a vote already, or will */
	bool is_fresh;                         /* there is no ring yet */
	bool is_resumed;                       /* or one that an earlier call has begun */
	bool is_dead;                          /* the cluster knows the one that comes */
	bool may_run;                          /* and somebody says that it is off */
	bool lacks_files;                      /* it has not those of the mirrors and guests */
	char *old, *conf;                      /* corosync.conf here, and as it will be */
	bool changes;                          /* that is another one */
	xmlDoc *cib, *monitor;                 /* NULL if it is fresh */
	struct join_watchdog watchdog;
	struct plan plan;
};

enum join_set { JOIN_RING, JOIN_OTHERS, JOIN_NEW, JOIN_OLD, JOIN_SITES, JOIN_SBD, JOIN_ALL };

/* The names of some hosts, "a b", or "" for none. */
const char *join_names(struct join *join, enum join_set set);

/* True if this command sets up sbd on the host. */
bool join_needs_sbd(const struct join *join, const struct join_host *host);

#endif
