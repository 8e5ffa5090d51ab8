/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A look at the cluster, and what it is made of: the votes in corosync's ring, what the nodes have
 * reported, the picture of sites and services, and pacemaker's scheduler, who says what would
 * become of them if a site failed.
 */
#ifndef RELEVO_LOOK_H
#define RELEVO_LOOK_H

#include <libxml/tree.h>
#include <stdbool.h>

#include "base/deadline.h"
#include "base/log.h"
#include "cib/cib.h"
#include "cluster.h"
#include "fencing_time.h"

/* Votes: who is in corosync's ring, and whether the rest has quorum without some of them. Pure. */

#define VOTES_NODES 64

struct votes {
	int total, quorum; /* 0: not known */
	int expected;      /* with the votes of nodes that are lost already */
	long tie;          /* the node that decides if half of these are left; 0: none */
	int count;
	struct {
		long id; /* corosync's number of the node, which is pacemaker's, too */
		int votes;
		char name[64];
	} node[VOTES_NODES];
};

/* Reads the answer of the helper "votes". False if it is something else. */
bool votes_read(struct votes *ret, const char *line);

/* True if those that are left have quorum when `count` nodes are lost at once. */
bool votes_suffice(const struct votes *votes, const long *lost, int count);

/*
 * History: what a node has reported of its resources to the CIB (lrm_rsc_op), where pacemaker keeps
 * the last action of each, how it ended, and how long it took. Pure, by libxml2.
 */

/* The <node_state> of a node, or NULL. */
const xmlNode *history_node(const xmlNode *cib, const char *node);

/* A transient attribute of the node, or NULL. */
const char *history_attribute(const xmlNode *cib, const char *node, const char *name);

/*
 * Since when a resource runs there, in seconds of time(2): when it was started, promoted or taken
 * over, else when a monitor first found it so. 0: not known.
 */
long long history_since(const xmlNode *cib, const char *node, const char *resource);

/* When it was last started or promoted there; 0: not known. */
long long history_begun(const xmlNode *cib, const char *node, const char *resource);

/* The time of the oldest record that the node has, with NULL any; 0: there is none. */
long long history_oldest(const xmlNode *cib, const char *node);

/* True if it came there live, and was not started. */
bool history_came_live(const xmlNode *cib, const char *node, const char *resource);

/* When it was last stopped there; 0: its last action was another. */
long long history_stopped(const xmlNode *cib, const char *node, const char *resource);

/*
 * The milliseconds that the last such action took, on the node or, if it knows none, the most that
 * it took on another. -1: not known.
 */
long history_duration(
	const xmlNode *cib, const char *node, const char *resource, const char *action);

/*
 * The reason of a monitor that found it degraded there (exit codes 190 and 191), and since when;
 * "" if it did not say why, NULL if it is not degraded.
 */
const char *history_degraded(
	const xmlNode *cib, const char *node, const char *resource, long long *ret_since);

/* Such a reason for people, in `text`: DRBD 8.4's word 'peer' looks like the name of a host. */
const char *history_reword(const char *reason, char *text, size_t size);

/*
 * The failed action after `last` that the cluster has not forgotten, first with NULL: by a cleanup,
 * or by a failure-timeout. Its resource is the element above it.
 */
const xmlNode *history_next_failure(const xmlNode *node_state, const xmlNode *last);

/* True if the last result of a resource there is that of one that runs. */
bool history_runs(const xmlNode *cib, const char *node);

/*
 * The picture of a cluster as its administrator sees it: sites with their nodes, services, and the
 * mirrors below them. It is made of the CIB and of what pacemaker's scheduler makes of that; all
 * texts belong to these documents. Pure, by libxml2.
 */

#define PICTURE_NODES   64
#define SERVICE_MIRRORS 8

/* Some of the nodes: a bit for each. */
typedef unsigned long long node_set;

enum node_state {
	NODE_ONLINE,
	NODE_STANDBY,
	NODE_MAINTENANCE,
	NODE_JOINING, /* in the ring, but not yet, or no more, in the cluster */
	NODE_OFF,     /* it has left the cluster in order, or was fenced */
	NODE_LOST,    /* it may still run, and must be fenced */
};

struct picture_node {
	const char *name, *site;
	long id;
	enum node_state state;
	bool runs;        /* a service, or a copy of one */
	long long fenced; /* when it was last fenced; 0: not known to have been */
};

struct picture_service {
	const char *name;
	const xmlNode *resource; /* in the CIB's configuration */
	enum cib_kind kind;
	const char *agent; /* its type: "Filesystem"; of a group "" */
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

struct picture_mirror {
	int service;          /* which of the picture's it is */
	const char *resource; /* DRBD's name */
	const xmlNode *primitive;
};

struct picture {
	const xmlNode *cib, *status;
	int nodes, services, mirrors, sites;
	struct picture_node node[PICTURE_NODES];
	const char *site[PICTURE_NODES];
	struct picture_service *service;
	struct picture_mirror *mirror;
	bool quorate, fencing;
	bool has_history; /* the fencer has said whom it has fenced */
};

/*
 * Makes the picture of a <cib> and a <cluster_status>, for picture_free(). `fencings` is what
 * stonith_admin printed of the fencer's history, or "". 0 or -errno.
 */
int picture_make(
	struct picture *ret, const xmlNode *cib, const xmlNode *status, const char *fencings);
void picture_free(struct picture *picture);

/* Where the service's primitive of this id runs, or with `promoted` has that role. */
node_set picture_places(const struct picture *picture, const struct picture_service *service,
	const char *primitive, bool promoted);

bool picture_is_quorate(const xmlNode *cib);

/* How many connections of an address are open on a node that it has left by a planned move. */
long picture_left(const struct picture *picture, const struct picture_service *service, int node);

/* The number of its home, if a service that the cluster looks after runs elsewhere; else -1. */
int picture_way_home(const struct picture *picture, const struct picture_service *service);

/* The nodes of a site. */
node_set picture_site(const struct picture *picture, const char *site);

/* The number of a node by its name, or -1. */
int picture_find(const struct picture *picture, const char *name);

/*
 * Why a node's copy of a mirror cannot take over, as words to follow "it"; "" if it can, as far as
 * is known.
 */
void picture_copy_problem(
	const struct picture *picture, int mirror, int node, char *words, size_t size);

/* The same, but "" if it lacks only a node that is lost or off, and takes over once that is sure.
 */
void picture_copy_fault(
	const struct picture *picture, int mirror, int node, char *words, size_t size);

/* How far a resync of the mirror has come, as DRBD's agent tells it ("66.7% finish 0:00:09"). */
const char *picture_resync(const struct picture *picture, int mirror);

/* The node that has the mirror's only good copy, as relevo's agent tells it, or -1. */
int picture_only_copy(const struct picture *picture, int mirror);

/* The same, but -1 if two nodes say so, as both do whose link is cut. */
int picture_sole_copy(const struct picture *picture, int mirror);

const char *picture_kind(const struct picture_service *service);
const char *picture_state(enum node_state state);

/*
 * A forecast says what becomes of a service if a site fails now. Where it would run is pacemaker's
 * own answer (crm_simulate); how long that takes is known from how long each action took last time;
 * and a mirror whose copy is not good on the other side keeps its service from starting. Pure, by
 * libxml2.
 */

enum forecast_kind {
	FORECAST_NONE,  /* it does not run now, or the scheduler was not asked */
	FORECAST_STAYS, /* also where only a copy of it is lost */
	FORECAST_MOVES,
	FORECAST_LEAVES, /* the whole cluster is lost, and another can get the service's ticket */
	FORECAST_ENDS,   /* it would run nowhere */
};

/* What a service ends by. */
enum forecast_cause {
	CAUSE_OTHER,
	CAUSE_QUORUM,
	CAUSE_MAINTENANCE, /* of the whole cluster */
	CAUSE_FENCING,
	CAUSE_MIRROR,
	CAUSE_STANDBY, /* of `blamed`, as is the next one */
	CAUSE_NODE_MAINTENANCE,
};

struct forecast {
	enum forecast_kind kind;
	node_set on;      /* where it runs then */
	long ms;          /* from the end of fencing until it serves there; -1: not known */
	char reason[256]; /* why it ends, or "ticket NAME" */
	enum forecast_cause cause;
	int blamed; /* the node that another one cannot do without */
};

/* What is known of the failure of one site, or of one host of a site that has several. */
struct forecast_site {
	const char *site;
	const char *host;         /* the only node that fails; NULL: all of the site */
	bool quorate;             /* the others keep quorum */
	const xmlNode *graph;     /* the <transition_graph>; NULL: not known */
	bool unanswered;          /* the scheduler has failed, or had no time */
	struct forecast *result;  /* for each service of the picture */
	long fenced_ms[FAILURES]; /* from the failure until all of them are fenced: fencing_time()
				   */
};

/* True if the CIB's <node> is in the site, and is that host unless `host` is NULL. */
bool forecast_fails(const xmlNode *node, const char *site, const char *host);

/* True if the other nodes have quorum without those; as now, if the votes are not known. */
bool forecast_quorate(
	const xmlNode *cib, const struct votes *votes, const char *site, const char *host);

/* True if services cannot move after such a failure until a person has confirmed it. */
bool forecast_needs_person(const struct forecast_site *site, enum failure failure);

/*
 * Milliseconds from such a failure until a service that moves has started elsewhere. A start whose
 * duration is not known counts as none. -1: the service does not move, or not without a person.
 */
long forecast_downtime(const struct forecast_site *site, int service, enum failure failure);

/* Fills the results; there must be room for each of the picture's services. 0 or -ENOMEM. */
int forecast_make(const struct picture *picture, struct forecast_site *site);

/*
 * The scheduler is pacemaker's own (crm_simulate): it says what there is, and what the cluster
 * would do if a site failed now.
 */

#define TRIAL_OPTION_MAX 320 /* bytes of an option with a node's name */
#define TRIAL_KEY_MAX    65  /* bytes of a question's name, with its end */

/* One question. All but the first three are filled by scheduler_try(). */
struct trial {
	const char *site; /* that fails; NULL: none */
	const char *host; /* the only node of it that fails; NULL: all */
	bool quorate;     /* the others keep quorum */
	char *graph;      /* text: the <transition_graph> after the failure; NULL: not known */

	char key[TRIAL_KEY_MAX];
	char fail[PICTURE_NODES][TRIAL_OPTION_MAX];
	const char *argv[PICTURE_NODES + 8];
	struct trial_file {
		char option[64]; /* that names it to the scheduler */
		int fd;          /* -1: none */
	} cib, saved;            /* in memory: its copy of the CIB, and the graph */
};

/*
 * Asks all questions at once, about a CIB and the same as text. Each call has what it said of the
 * present, for cluster_parse(), and its text is the caller's. Then trial_free().
 */
void scheduler_try(struct trial trials[], struct cluster_call calls[], int count,
	const xmlNode *cib, const char *text, const struct deadline *deadline);
void trial_free(struct trial *trial);

/*
 * The CIB's text, but not to be validated: pacemaker did that when it took it, and that is half of
 * the scheduler's work. NULL if this one must be: pacemaker 3 (feature set 3.20) validates always,
 * and configurations of schemas before 3 must be converted; or no memory.
 */
char *scheduler_skip_validation(const char *text, const xmlNode *cib);

/*
 * A look at the cluster: the picture of it, and for each site that runs something what would happen
 * if it failed now. Several programs are asked at once, so that it takes no longer than the
 * slowest.
 */

#define LOOK_SITES  16 /* that are tried, and as many hosts of sites that have several */
#define LOOK_TRIALS (2 * LOOK_SITES)

struct look {
	struct picture picture;
	struct votes votes; /* total is 0 if corosync did not say */
	struct forecast_site site[LOOK_SITES], host[LOOK_SITES];
	int sites, hosts;
	char *corosync_conf; /* NULL: it cannot be read, or the CIB is from a file */
	char *ring;          /* what ringd says of itself, in JSON; NULL: none runs here */
	xmlDoc *documents[2 + 2 * LOOK_TRIALS];
	int document_count;
	char *fencings;
	bool fencer_hangs, corosync_hangs; /* they did not answer in time */
};

/*
 * Looks, for look_free(). 0 or -errno as cluster_read(), and a line in `why`; then `votes` and
 * `ring` may be known all the same.
 */
int look_take(struct look *ret, const struct deadline *deadline, char why[REASON_MAX]);
void look_free(struct look *look);

/* The forecast for such a failure of a node of the picture; NULL if there is none. */
const struct forecast_site *look_forecast(const struct look *look, int node, enum failure failure);

/* Gives the nodes in `votes` their names, which pacemaker has told if it answers. */
void look_name_ring(struct look *look, const struct deadline *deadline);

#endif
