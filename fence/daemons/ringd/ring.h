/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The state of one ringd, which all its modules share: the hosts of the cluster, their guests, and
 * the requests in progress. There is one thread and one loop (libqb), so nothing that the loop
 * calls may block.
 */
#ifndef RELEVO_RING_H
#define RELEVO_RING_H

#include <qb/qbloop.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "ring/ring_ask.h"
#include "ring_message.h"
#include "ring_settings.h"
#include "ring_start.h"
#include "ring_table.h"
#include "xvm.h"

#define RING_MS 1000000ULL /* a millisecond in ns, as qb_loop_timer_add() counts */

#define RING_NODES 384 /* the most members that Corosync has: PROCESSOR_COUNT_MAX */

/* What was received, and what was dropped of it, since ringd started. */
struct ring_counters {
	unsigned long packets, malformed, unsigned_packets, forged, misplaced, repeated, crowded;
	unsigned long reflected;
	unsigned long served, denied, unproven;
	unsigned long messages, bad_messages, repeated_messages, expired_messages;
	unsigned long watch_starts, group_joins;
};

/* When pacemaker last fenced a host, by its history. */
struct ring_proof {
	char host[RING_NAME_MAX];
	long long fenced;   /* s of the clock; 0: never */
	long long before;   /* a fencing that was in the future when the host joined: no proof */
	long long asked;    /* instant of the last question */
	bool asking;        /* the helper has not answered yet */
	bool asked_on_join; /* this question is about a host that has just joined */
};

/* Hands one message to corosync: 0, or -EAGAIN while corosync is busy. */
struct ring;
typedef int ring_transmit(struct ring *ring, const uint8_t *bytes, size_t size);

/* Messages that corosync has not taken yet. */
struct ring_queue {
	struct ring_packet *first, *last;
	int count;
	bool scheduled; /* the timer will empty the queue */
	bool torn;      /* a message was lost: the other hosts may not know all guests */
	qb_loop_timer_handle timer;
	ring_transmit *transmit;
};

struct ring {
	qb_loop_t *loop;
	const struct ring_settings *settings;
	struct xvm_key key;
	struct ring_table table;
	struct ring_counters counters;
	char name[RING_NAME_MAX];
	uint32_t id;         /* corosync's node ID of this host; 0: not in the group */
	uint64_t life;       /* random; another one after each start of ringd */
	uint64_t sequence;   /* of the last message sent */
	uint64_t request_id; /* of the last request */
	bool joined, quorate;
	bool guests_known;          /* libvirt has listed all guests of this host */
	bool crowded;               /* the table has no room for all hosts of the group */
	uint32_t nodes[RING_NODES]; /* corosync's members, with or without a ringd */
	size_t node_count;
	size_t configured_nodes; /* 0: not known */
	struct ring_queue queue;
	struct ring_group *group;
	struct ring_watch *watch;
	struct ring_request *requests;
	struct ring_starts starts;
	struct ring_proof proofs[RING_HOSTS];
	struct ring_window *windows;
	struct ring_addresses *addresses; /* NULL: they are not announced again */
	qb_loop_timer_handle sweep;       /* when expired windows are closed next; 0: no timer */
	long long sweep_at;               /* instant */
	struct ring_client *clients;
	int client_count;
	struct xvm_server *xvm_server;
	struct xvm_memory *xvm_memory;
	struct xvm_client *xvm_clients;
	struct xvm_service *xvm_services;
};

/* This host's own row of the table; NULL before it has joined the group. */
struct ring_host *ring_self(struct ring *ring);

/* The host of this name that is in the group, or NULL. */
struct ring_host *ring_member(struct ring *ring, const char *name);

/* True if this node is in the cluster, whether its ringd runs or not. */
bool ring_node_is_up(const struct ring *ring, uint32_t id);

/* Seconds of the clock, as pacemaker's history counts. */
long long ring_clock(void);

#endif
