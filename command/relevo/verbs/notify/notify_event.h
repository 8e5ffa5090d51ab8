/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decides whether a message is due, by comparing the cluster's health with that in the last
 * message. So a failed delivery needs no queue: the message stays due, on any node. Pure.
 */
#ifndef RELEVO_NOTIFY_EVENT_H
#define RELEVO_NOTIFY_EVENT_H

#include <stdbool.h>
#include <stdint.h>

#include "cluster/cluster_query.h"
#include "report/problems.h"

#define REMINDER_SECONDS 86400
#define NOTICE_MAX       320
#define KIND_WORDS       8

enum event {
	EVENT_NONE,
	EVENT_FAILOVER,
	EVENT_REDUNDANCY_LOST,
	EVENT_PROBLEM,
	EVENT_REDUNDANCY_RESTORED,
	EVENT_RESOLVED,
	EVENT_REMINDER,
	/* A node reports these for itself. */
	EVENT_QUORUM_LOST,
	EVENT_QUORUM_RESTORED,
	EVENT_TEST,
	EVENT_FURTHER_PROBLEM, /* beside one that was reported; its name is also "problem" */
};

struct health {
	long long fenced; /* when a node was last fenced, as time(2) */
	int services_down, nodes_missing;
	int diverged; /* DRBD resources with a split brain or a failed verification */
	bool lacks_redundancy, has_problems;
	uint64_t down_names; /* a bit for each service that is down, by a hash of its name */
	int problems;
	uint64_t kinds[KIND_WORDS]; /* of the problems, as a Bloom filter */

	/* A notice does not store these. */
	bool is_partial;      /* a forecast is not ready, so its problems may seem to have ended */
	bool is_fencing;      /* a node is lost, and not fenced yet */
	bool has_lost_quorum; /* this node had quorum, and Pacemaker reports that it has none */
};

/* The health that the last message described, and when. Zeroed: there was none. */
struct notice {
	long long time;
	struct health health;
};

/* What one node knows about the message that is due. Times are as time(2); 0: not yet. */
struct pending {
	enum event event;
	long long notice_time; /* of the last message, when this one became due */
	long long since;       /* when it became due */
	long long ready_since; /* when its delay was over */
};

enum notify_action {
	NOTIFY_WAIT,
	NOTIFY_SEND,
	NOTIFY_STORE, /* the notice has followed an improvement, which needs no message */
};

/* The name in a webhook's JSON and a script's argument, such as "redundancy-lost". */
const char *event_name(enum event event);

/* True if DRBD has suspended the disk I/O of the service. */
bool service_is_suspended(
	const struct cluster_state *cluster, const struct cluster_service *service);

/* True if the service should run, and is stopped, starting, suspended or on a lost node. */
bool service_is_down(const struct cluster_state *cluster, const struct cluster_service *service);

struct health health_read(const struct cluster_query *query);

/* True if `known` has no problem of this kind. Each node's problems are kinds of their own. */
bool problem_is_new(const struct health *known, const struct cluster_state *cluster,
	const struct problem *problem);

/* True for a fencing that the last message did not know. */
bool fencing_is_new(const struct notice *last, long long fenced);

enum event event_find(const struct notice *last, const struct health *health, long long now);

/*
 * Decides what this node does about `event` now. `rank` is the number of senders before this node.
 * An outage or a lost node is reported by any node, once those senders have had their time. Updates
 * `pending`, and for NOTIFY_STORE also `last`.
 */
enum notify_action pending_decide(struct pending *pending, enum event event, struct notice *last,
	const struct health *health, int rank, long long now);

/* The time for the notice that follows `last`. It is later, even if this node's clock is behind. */
long long notice_next_time(const struct notice *last, long long now);

/* Replaces `last` by a newer notice, and then returns true. A time far in the future is wrong. */
bool notice_take_newer(struct notice *last, struct notice other, long long now);

/* A notice as text, with its format's version. Other text, or NULL, reads as a zeroed notice. */
void notice_format(const struct notice *notice, char ret[NOTICE_MAX]);
struct notice notice_parse(const char *text);

#endif
