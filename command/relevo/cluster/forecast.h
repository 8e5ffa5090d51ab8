/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Predicts what happens to each service if a site or host fails now. The scheduler says where the
 * service would run, the operation history says how long that takes, and a replica that is not
 * UpToDate blocks the start. Pure.
 */
#ifndef RELEVO_FORECAST_H
#define RELEVO_FORECAST_H

#include "cli/common.h"
#include "cluster/cluster_state.h"
#include "cluster/fencing/fencing_time.h"
#include "cluster/resource_status.h"
#include "cluster/votes.h"

enum forecast_kind {
	FORECAST_NONE,  /* it does not run now, or the scheduler was not asked */
	FORECAST_STAYS, /* also if only one of its instances is lost */
	FORECAST_MOVES,
	FORECAST_LEAVES, /* the whole cluster is lost, and another can get the service's ticket */
	FORECAST_ENDS,   /* it would run nowhere */
};

/* Why a service would run nowhere; for CAUSE_MEMORY also why it would run badly. */
enum forecast_cause {
	CAUSE_OTHER,
	CAUSE_QUORUM,
	CAUSE_MAINTENANCE, /* of the whole cluster */
	CAUSE_FENCING,
	CAUSE_MIRROR,
	CAUSE_FIRMWARE, /* it would start, but without its UEFI variables or its TPM */
	CAUSE_STANDBY,  /* of `blamed`, as is the next one */
	CAUSE_NODE_MAINTENANCE,
	CAUSE_MEMORY,      /* it has no room; with FORECAST_MOVES, it overcommits its new host */
	CAUSE_UTILIZATION, /* it has no room by another attribute, such as cpu */
	CAUSE_SITE,  /* its several hosts are all at the lost site, and the cluster has others */
	CAUSE_LOCAL, /* it has no failover by intent, and its host is lost */
	CAUSE_HOST_FAULT, /* `blamed` would get it, and reports that it cannot work there */
};

struct forecast {
	enum forecast_kind kind;
	node_set on;        /* where it runs then */
	long ms;            /* from the end of fencing until it serves there; -1: not known */
	const char *reason; /* why it ends, "ticket NAME" or ""; in the arena */
	enum forecast_cause cause;
	int blamed;         /* the node to which the cause applies */
	long long missing;  /* MiB, for CAUSE_MEMORY */
	bool is_displaced;  /* its host survives, and needs the memory for another service */
	bool loses_replica; /* DRBD suspends its I/O until the failed node is fenced */
};

/* What is known of the failure of one site, or of one host of a site that has several. */
struct forecast_site {
	const char *site;
	const char *host;         /* the only node that fails; NULL: all of the site */
	bool quorate;             /* the others keep quorum */
	const char *graph_text;   /* from forecast_reduce_graph(), in the arena; NULL: not known */
	const xmlNode *graph;     /* the <transition_graph>; NULL: not known */
	bool unanswered;          /* the scheduler has failed */
	bool is_pending;          /* its simulation is not ready yet */
	struct forecast *result;  /* one for each service */
	long fenced_ms[FAILURES]; /* from the failure until all are fenced */
};

/* True if the CIB's <node> is in the site, and is that host unless `host` is NULL. */
bool forecast_fails(const xmlNode *node, const char *site, const char *host);

/* True if the other nodes keep quorum. If the votes are unknown, the current quorum is assumed. */
bool forecast_quorate(
	const xmlNode *cib, const struct votes *votes, const char *site, const char *host);

/* True if services cannot move after such a failure until a person has confirmed it. */
bool forecast_needs_person(const struct forecast_site *site, enum failure failure);

/* True if the service is down after such a failure until a person has confirmed it. */
bool forecast_waits_for_person(const struct forecast_site *site, int service, enum failure failure);

/*
 * Milliseconds from such a failure until a service that moves has started elsewhere. A start whose
 * duration is not known counts as none. -1: the service does not move, or not without a person.
 */
long forecast_downtime(const struct forecast_site *site, int service, enum failure failure);

/* Only the parts of a <transition_graph> that a forecast reads, for free(); NULL if it is no XML.
 */
char *forecast_reduce_graph(const char *text, size_t size);

/* Where each service runs after a <transition_graph>, in the arena. */
node_set *forecast_places(const struct cluster_state *cluster, const xmlNode *graph, node_set lost);

/* Fills `site->result`, which must have room for all services. */
void forecast_make(const struct cluster_state *cluster, struct forecast_site *site);

#endif
