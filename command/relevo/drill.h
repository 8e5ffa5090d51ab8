/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the parts of `relevo drill` share: the clients that ask, the cluster's view of its services,
 * the lease by which the cluster ends a drill itself, and the record of all that was seen.
 */
#ifndef RELEVO_DRILL_H
#define RELEVO_DRILL_H

#include <jansson.h>
#include <libxml/tree.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>
#include <time.h>

#include "base/deadline.h"
#include "base/log.h"
#include "cluster.h"
#include "look.h"
#include "net/prefix.h"
#include "verb.h"

/*
 * A client asks addresses all the time, in a process of its own, and notes when they were silent.
 * It needs no privileges: what it asks for is a TCP connection, and a page if there is HTTP.
 */

#define DRILL_TARGETS  16
#define DRILL_SILENCES 1024

/* Shorter ones are not noted: a busy host is as silent. */
#define DRILL_SILENCE_MS 100

/* Between two good answers; ms of CLOCK_MONOTONIC. */
struct drill_silence {
	long long from, to;
};

struct drill_target {
	char name[80]; /* as it is shown, "192.0.2.100:80" */
	struct prefix address;
	int port;  /* 0: none is known, and a refused connection is an answer, too */
	bool http; /* an answer is a page whose status is below 500 */

	long long answered; /* the last time, or when its rest ends; 0: never */
	long took;          /* ms, for its last answer */
	int error;          /* the status from 500 on that it has sent since, or 0 */
	struct drill_silence silences[DRILL_SILENCES];
	int count;
};

struct drill_client {
	struct drill_target *targets; /* shared with its process */
	int count;
	pid_t pid;
};

/* Room for the targets, before it starts. 0 or -errno. */
int drill_client_open(struct drill_client *client);

/* Finds out which targets speak HTTP, and which answer at all: `answered` is 0 of the others. */
void drill_client_try(struct drill_client *client);

/* Begins to ask. 0 or -errno. */
int drill_client_start(struct drill_client *client);
void drill_client_end(struct drill_client *client);

/* True if all targets that had answered before have done so for a second without a pause. */
bool drill_client_is_steady(const struct drill_client *client);

/* True if a target had answered before, and does not now. */
bool drill_client_lacks(const struct drill_target *target);

/* How long it was silent between two instants, in ms; the last silence may go on. */
long drill_silent(const struct drill_target *target, long long from, long long to);

/* How many silences it has had; the last one may go on. */
int drill_silences(const struct drill_target *target, long long now);

/* The longest of all its silences, in ms. */
long drill_longest(const struct drill_target *target, long long now);

/* The addresses by which clients reach a cluster: its resources', or such as a person names. */

/*
 * Adds the addresses of all resources that are one. `port` is what is asked there; 0: the port of a
 * balancer of the cluster, if this node has its configuration, else none.
 */
void drill_address_find(const xmlDoc *cib, long port, struct drill_client *client);

/*
 * Adds a list such as "192.0.2.150:80 [2001:db8::1]:443,192.0.2.7". 0, or -errno and in `ret_bad`
 * the word that is wrong.
 */
int drill_address_add(const char *list, struct drill_client *client, char ret_bad[80]);

/*
 * What pacemaker's scheduler says of a cluster (crm_simulate): where each service is, and what it
 * would do next. A service is a primitive resource, a clone, or the promoted part of a clone.
 */

#define DRILL_PLACE_MAX 128
#define DRILL_STAYS     24

enum drill_kind { DRILL_ALONE, DRILL_CLONE, DRILL_PROMOTED };

/* What the cluster will do to a service. */
enum drill_change { DRILL_STAYS_THERE, DRILL_LIVE, DRILL_RESTART, DRILL_STOP, DRILL_PARTLY };

/* A stay is how long a service was in one place. It ends where the next one begins. */
struct drill_stay {
	long long since;             /* ms of CLOCK_MONOTONIC */
	char place[DRILL_PLACE_MAX]; /* its nodes, as "a" or "a b"; "": none */
};

struct drill_service {
	const xmlNode *element; /* in the document of the begin, which has the texts, too */
	const char *id;
	const char *top; /* whose location is also its own: its group, or itself */
	enum drill_kind kind;
	char home[DRILL_PLACE_MAX]; /* where it was before */
	enum drill_change change;
	char to[DRILL_PLACE_MAX];
	bool left; /* was seen elsewhere, or nowhere, since it was to go */
	struct drill_stay stays[DRILL_STAYS];
	int stay_count;
};

struct drill_services {
	struct drill_service *each;
	int count;
	xmlDoc *document;
};

/*
 * Asks the scheduler about the configuration in `cib`, or that of now (NULL); `failing` is a node
 * whose loss it assumes, or NULL. The document is for xmlFreeDoc(). 0 or -errno, and a line in
 * `why`.
 */
int drill_ask(xmlDoc *cib, const char *failing, const struct deadline *deadline, xmlDoc **ret,
	char why[REASON_MAX]);

/* The same of a configuration, but `ret` is that with the state when all is done: a <cib>. */
int drill_simulate(
	xmlDoc *cib, const struct deadline *deadline, xmlDoc **ret, char why[REASON_MAX]);

/* True if the cluster has nothing left to do. */
bool drill_is_idle(const xmlDoc *view);

/* The node's element, or NULL; without a name the first one's. */
const xmlNode *drill_node(const xmlDoc *view, const char *name);

/* All services but the fence devices, where they are now. Takes the document. */
void drill_list(xmlDoc *view, struct drill_services *ret);
void drill_unlist(struct drill_services *services);

/* Notes what the view of an assumed configuration says that happens to each. */
void drill_foresee(struct drill_services *services, const xmlDoc *view);

/* Notes where each is. Who has changed its place did so about `then`, in ms of CLOCK_MONOTONIC. */
void drill_follow(struct drill_services *services, const xmlDoc *view, long long then);

/* Where it was seen last. */
const char *drill_place(const struct drill_service *service);

/* True if it was to go elsewhere, or to stop, and has not yet. */
bool drill_is_expected(const struct drill_service *service);

/* The first other node than its home where it was seen to run; NULL: there was none. */
const char *drill_visited(const struct drill_service *service);

/* True if it is where it was at the begin. */
bool drill_is_home(const struct drill_service *service);

/* True if it moves or stops; a clone that only loses an instance does not. */
bool drill_leaves(const struct drill_service *service);

/* True if one of them does. */
bool drill_any_leaves(const struct drill_services *services);

/*
 * A lease is what a drill writes into the cluster's configuration: all of it has an end, and what
 * leads the services home begins by itself then. So the cluster finishes a drill whose process or
 * node has died. The scheduler looks at such times by itself (pacemaker 2.0.3 on).
 */

#define DRILL_NODES       32
#define DRILL_LIMIT_LEAST 10000 /* ms */
#define DRILL_BUSY        "not now: a drill or a move is under way, or was cut off and ends in %ld s"

struct drill_lease {
	const char *banned;             /* the resource that has to leave `nodes`; or NULL: */
	bool promoted;                  /* only its promoted instance does */
	const char *nodes[DRILL_NODES]; /* these are on standby; ends with NULL */
	time_t away;                    /* until then */
	time_t home, end;               /* in between the services move back */
};

/* Adds it to a configuration, <cib>. Only services that `leave` move back. */
void drill_lease_add(
	const struct drill_lease *lease, const struct drill_services *services, xmlDoc *cib);

/* Takes out the children whose id begins so. */
void drill_forget(xmlNode *parent, const char *prefix);

/* Takes the constraints of all leases out of a configuration. */
void drill_lease_forget(xmlDoc *cib);

/* Writes it into the cluster's configuration, in place of the one before. 0 or -errno and `why`. */
int drill_lease_write(const struct drill_lease *lease, const struct drill_services *services,
	const xmlDoc *cib, const struct deadline *deadline, char why[REASON_MAX]);

/* Removes what a drill has written, and what others had left in the configuration `cib` before. */
int drill_lease_end(const struct drill_lease *lease, const xmlDoc *cib,
	const struct deadline *deadline, char why[REASON_MAX]);

/* When the lease of a drill in this configuration ends; 0: there is none. */
time_t drill_lease_found(const xmlDoc *cib);

/* Runs cibadmin. 0 or -errno and a line in `why`. */
int drill_cibadmin(const char *input, const char *const argv[], const struct deadline *deadline,
	char why[REASON_MAX]);

/*
 * The first constraint by which `relevo drain` keeps services away from a node, or the one after
 * `last`: it has an attribute "node". NULL at the end.
 */
const xmlNode *drain_next(const xmlDoc *cib, const xmlNode *last);

/* A record is what a drill has seen, for its report and its picture. */

struct drill_record {
	const char *what, *name;     /* "move", "g1" */
	char from[CLUSTER_NAME_MAX]; /* the node whose view the clients are */
	time_t begun;

	/* Of CLOCK_MONOTONIC in ms; 0: it did not come to that. */
	long long asked;    /* the services have to leave */
	long long fenced;   /* the node of a cut is off */
	long long started;  /* all run elsewhere */
	long long away;     /* ... and they are served */
	long long returned; /* they have to come back */
	long long home;     /* all have */

	long reset_ms; /* how long the node's watchdog took to reset it; 0: not measured */

	char problem[REASON_MAX]; /* the first thing that went wrong; "": nothing */
	struct drill_services services;
	struct drill_client client;
};

/* Guards name what makes it unwise to move services: a cluster that would not survive a failure. */

#define DRILL_PROBLEMS 12

struct drill_problems {
	char lines[DRILL_PROBLEMS][REASON_MAX];
	int count; /* may be more than there are lines */
};

/* Pure: nodes, options and resources of crm_mon's document, and mirrors by the CIB's status. */
void drill_guard(const xmlDoc *monitor, const xmlDoc *cib, struct drill_problems *ret);

/* Pure: the part of it that services have to wait for before they come back: nodes and mirrors. */
void drill_guard_return(const xmlDoc *monitor, const xmlDoc *cib, struct drill_problems *ret);

/*
 * Whether pacemaker has a fence device for the node, and it answers; each may take `patience` ms.
 * `self` is the node that asks.
 */
void drill_guard_fencing(const xmlDoc *monitor, const xmlDoc *cib, const char *self,
	const char *node, long patience, struct drill_problems *ret);

/* The same by what corosync says now, if it answers within `patience` ms. */
void drill_guard_quorum(
	const xmlDoc *cib, const char *node, long patience, struct drill_problems *ret);

/* The report of a drill: for people, as JSON, and what became of it since the last one. */

/* How it is written: seconds with two decimals, not with seventeen. */
#define DRILL_JSON (JSON_INDENT(1) | JSON_REAL_PRECISION(8))

/* Makes sure that a report can be written to the folder. 0 or -errno. */
int drill_report_prepare(const char *folder);

/* Where reports are, unless a person names another folder. */
#define DRILL_FOLDER "/var/lib/relevo/drills"

/*
 * The newest report in the folder whose file begins so, by what its three files have in common.
 * False if there is none.
 */
bool drill_report_newest(const char *folder, const char *prefix, char ret_path[PATH_MAX]);

/*
 * The newest report of such a drill in the folder, for json_decref(). NULL: there is none, or the
 * node was empty in only one of the two, so that their times cannot be compared.
 */
json_t *drill_report_last(const char *folder, const struct drill_record *record);

json_t *drill_report_json(const struct drill_record *record);

/* For people; with the figures of the last one, if there is one. */
void drill_report_print(const json_t *report, const json_t *last, FILE *to);

/*
 * Writes NAME.json, NAME.txt and NAME.svg, or none of them. 0 or -errno, and what they have in
 * common.
 */
int drill_report_save(const char *folder, const struct drill_record *record, const json_t *report,
	const json_t *last, char ret_path[PATH_MAX]);

/* Prints a line in which control characters of foreign names are blanks. */
void drill_say(FILE *to, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* The picture of a drill (SVG): where each service was, and when its clients had no answer. */

void drill_picture(const struct drill_record *record, FILE *to);

/* A run is the part of a drill that changes the cluster, and leads it back whatever happens. */

struct drill_run;

/* A way to make a node fail other than by its fence device. */
struct drill_fault {
	const char *warning;                            /* follows "node NAME" */
	bool empties_first;                             /* its services leave before it fails */
	enum verb_code (*check)(struct drill_run *run); /* refuses; changes nothing */
	int (*inject)(struct drill_run *run);           /* until the node is fenced; 0 or -errno */
	void (*verify)(struct drill_run *run);          /* when the node is back */
};

/* Stops sbd on an empty node, so that only the watchdog device can reset it. */
extern const struct drill_fault drill_stall;

/* Cuts a node off and makes its fence devices unreachable, as the loss of its site would. */
extern const struct drill_fault drill_blackout;

struct drill_run {
	struct drill_record *record;
	struct drill_lease lease;        /* its times are set by the run */
	const char *cut;                 /* the node that is fenced, or NULL */
	const struct drill_fault *fault; /* or NULL */
	bool was_missed;                 /* the cluster has noticed that the node failed */
	const xmlDoc *cib;               /* the configuration before */
	long limit;                      /* ms that each of its two ways may take */
	long patience;                   /* ms for an answer of the cluster */
	FILE *says;                      /* where it tells what it does */

	time_t home;             /* from when on the cluster moves everything back by itself */
	long long looked;        /* when the cluster was last asked for its state */
	pid_t fencing;           /* of `cut`, while it goes on */
	long long since;         /* when old connections were first seen; 0: none were */
	long long rest;          /* since when the cluster has had nothing to do; 0: it has */
	bool boots;              /* it has said that it waits for guests to boot */
	long long mirrors_since; /* when it began to wait for mirrors; 0: it has not */
	char waits[REASON_MAX];  /* what it waits for */
	bool has_said;           /* ... and it has said so */
};

/* Sets the times of a lease that begins now: its services may be away for `limit` ms. */
void drill_run_times(struct drill_run *run);

/* The same of one by which they go home at once. */
void drill_run_times_home(struct drill_run *run);

/* What the verbs share before they begin: each refuses by itself. */

/* Finds the nodes of the lease: the site or node that the record names. */
enum verb_code drill_choose_site(struct drill_run *run);

/* Tells all problems; VERB_REFUSED. */
enum verb_code drill_refuse(const struct drill_problems *problems);

/* Tells what will happen to a service, if anything will. */
void drill_name_service(const struct drill_service *service, FILE *to);

/*
 * The way there alone: the cluster has been told, and this waits until all have left. False, and
 * why has been told, if not all have; after a signal, too.
 */
bool drill_run_away(struct drill_run *run);

/* Notes a problem for the report, and prints it. */
void drill_run_blame(struct drill_run *run, const char *format, ...)
	__attribute__((format(printf, 2, 3)));

/* Waits until the cluster has lost the record's node and fenced it. 0, or -errno after a blame. */
int drill_run_await_fencing(struct drill_run *run);

/* Waits until nodes and mirrors are fit. 0; -EINTR and the like. */
int drill_run_fit(struct drill_run *run);

/* Signals end the process again, as before a run. False: one has come meanwhile. */
bool drill_run_release(void);

/*
 * The way home alone, for services whose home is elsewhere than they are: waits until nodes and
 * mirrors are fit, leads them home, and has `release` remove what keeps them away. 0; -EINTR and
 * the like, and nothing was changed; -EINPROGRESS, the cluster goes on by itself.
 */
int drill_run_home(struct drill_run *run, int (*release)(struct drill_run *run));

/*
 * Leads those services to their `home` that have a change, whatever that does to the others, and
 * removes the lease. A second signal leaves all that to the cluster. False, and why has been told,
 * if not all have arrived.
 */
bool drill_run_move(struct drill_run *run);

/*
 * Goes there and back. SIGINT, SIGTERM and SIGHUP end the way there; another one, while it leads
 * all back, leaves that to the cluster. What went wrong is in the record. False if it may not
 * change the cluster, and has not.
 */
bool drill_run(struct drill_run *run);

#endif
