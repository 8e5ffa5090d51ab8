/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the parts of `relevo join` share: the hosts, and what is to become of them. */
#ifndef RELEVO_JOIN_H
#define RELEVO_JOIN_H

#include <libxml/tree.h>

#include "cluster.h"
#include "corosync_conf.h"
#include "plan.h"
#include "watchdog_plan.h"

/*
 * corosync.conf begins with one of these lines until all of its hosts are in the ring: a new one,
 * or one that hosts are added to, whose names follow.
 */
#define JOIN_FRESH "# unfinished: relevo join\n"
#define JOIN_ADDED "# unfinished: relevo join "

/* The same file on its way, and a line that succeeds where the ring runs with it. */
#define JOIN_CONF COROSYNC_CONF ".new"
#define JOIN_RUNS                                                                                  \
	"[ -s " JOIN_CONF " ] && [ \"$(grep -v '^#' " JOIN_CONF                                    \
	")\" = \"$(grep -v '^#' " COROSYNC_CONF                                                    \
	")\" ] && systemctl is-active --quiet corosync && systemctl is-active --quiet pacemaker"

/* The configuration of a cluster that runs or ran here, as pacemaker keeps it. */
#define JOIN_CIB "/var/lib/pacemaker/cib/cib.xml"

/*
 * DRBD 8.4 brings up no mirror with one host. So a half whose host has left stays in its file under
 * this name, at an address where nobody answers, until another host comes.
 */
#define JOIN_VACANT "relevo-vacant"

/* The options, as they are typed. */
struct join_wanted {
	const char *vote, *overwrite;
	const char *bmc, *bmc_user, *bmc_password, *fence, *disk;
	bool is_off, watchdog, no_watchdog;
	long watchdog_timeout; /* ms; 0: not given */
};
extern struct join_wanted join_wanted;

struct join_host {
	const char *name; /* in the cluster, and by which ssh finds it */
	char *said;       /* what it says of itself, in parts; for host_part() */
	char uname[256], canonical[256];
	char reached[256], from[256]; /* the addresses of both ends of ssh's connection */
	struct ring_host ring;        /* its addresses */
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

/* crm's ring has only addresses: its hosts get the names that pacemaker has for them. */
void join_name_ring(struct ring_host ring[], int count, const xmlDoc *cib);

/* Asks all hosts what they are. Refuses what cannot be a part of this cluster. */
enum verb_code join_read_hosts(struct join *join, const struct deadline *deadline);

/* True if the host has this address, or if that is a name. */
bool join_has_address(const struct join_host *host, const char *address);

/* The address of the one that comes, in the network of one that this host has; false: none. */
bool join_find_peer(const struct join *join, const char *own, char ret[256]);

/* Writes the new corosync.conf. */
enum verb_code join_write_ring(struct join *join);

/* Adds what makes names and addresses one on all hosts, and what makes or extends the ring. */
void join_plan_names(struct join *join);
void join_plan_ring(struct join *join);

/* Adds what a site needs to run guests and to take them from the other one. */
void join_plan_ground(struct join *join);

/* The volumes that the host lacks: checks that there is room for them, and adds what makes them. */
enum verb_code join_check_disks(struct join *join);
void join_describe_disks(const struct join *join);
void join_plan_disks(struct join *join);

/*
 * The line that gives a mirror's half (<host> in drbdadm dump-xml) to another host in DRBD's file,
 * or to nobody (NULL for host and address). `tries`: it only fails if that cannot be done.
 */
const char *join_give_half(
	struct plan *plan, const xmlNode *half, const char *host, const char *address, bool tries);

/*
 * Finds a fence device for each host, by options, questions or in the cluster, and tries it from
 * here. Adds what brings them into the cluster, and tries them from there.
 */
enum verb_code join_check_fencing(struct join *join);
void join_describe_fencing(const struct join *join);

/* True if this command sets up sbd on the host. */
bool join_needs_sbd(const struct join *join, const struct join_host *host);
void join_plan_fencing_files(struct join *join);
void join_plan_fencing(struct join *join);
void join_forget_fencing(void);

/* The fence devices that this command adds, as a <cib>. */
const char *join_write_devices(struct join *join);
bool join_adds_devices(void);

/* Decides on watchdog fencing: by the options, by the cluster's present state, or by a question. */
enum verb_code join_choose_watchdog(struct join *join);

/* Returns the new corosync.conf with the settings that sbd needs. Frees `conf`. */
char *join_fit_corosync(struct join *join, char *conf);

/* Refuses hosts that cannot run sbd, and finds out whether Pacemaker has to restart. */
enum verb_code join_check_watchdog(struct join *join);
void join_describe_watchdog(struct join *join);
void join_warn_of_site_loss(struct join *join);

/* The steps before the cluster's membership changes, and those after the fence devices are in. */
void join_plan_watchdog_before(struct join *join);
enum verb_code join_plan_watchdog_after(struct join *join);

#endif
