// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_group: the group connects the ringds of all hosts. It is a closed process group of corosync
 * (libcpg), whose members get all messages in the same order. libquorum tells which nodes are in
 * the cluster, and whether this part of it is quorate. With ring=false there is no corosync, and
 * this host is the whole group.
 */
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <errno.h>
#include <poll.h>
#include <qb/qbloop.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <syslog.h>

#include "base/log.h"
#include "ring.h"
#include "ring/ring_exclusion.h"
#include "ring_group.h"
#include "ring_members.h"
#include "ring_message.h"
#include "ring_send.h"

#define RETRY_MS 500 /* between two attempts to reach corosync */

static const struct cpg_name group_name = { 11, "relevo-ring" };

struct ring_group {
	cpg_handle_t cpg;
	quorum_handle_t quorum;
	int cpg_fd, quorum_fd;
	bool open;
	bool failure_logged;
	qb_loop_timer_handle timer;
};

static void connect_corosync(void *data);

/* corosync has gone: until it is back this host knows of no other one. */
static void disconnect_corosync(struct ring *ring)
{
	struct ring_group *group = ring->group;

	qb_loop_poll_del(ring->loop, group->cpg_fd);
	qb_loop_poll_del(ring->loop, group->quorum_fd);
	cpg_finalize(group->cpg);
	quorum_finalize(group->quorum);
	group->open = false;
	ring_send_drop_queue(ring);
	ring->joined = ring->quorate = false;
	log_line(LOG_WARNING, "corosync is gone");
	ring_members_set_nodes(ring, NULL, 0);
	ring_members_set(ring, NULL, 0);
	qb_loop_timer_add(
		ring->loop, QB_LOOP_MED, RETRY_MS * RING_MS, ring, connect_corosync, &group->timer);
}

static void receive_message(cpg_handle_t handle, const struct cpg_name *name, uint32_t node,
	uint32_t pid, void *bytes, size_t size)
{
	void *context = NULL;

	(void)name, (void)pid;
	if (cpg_context_get(handle, &context) == CS_OK && context)
		ring_members_receive(context, node, bytes, size);
}

static void change_members(cpg_handle_t handle, const struct cpg_name *name,
	const struct cpg_address *members, size_t count, const struct cpg_address *left,
	size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	uint32_t ids[RING_HOSTS];
	void *context = NULL;
	struct ring *ring;
	size_t kept = 0;

	(void)name;
	if (cpg_context_get(handle, &context) != CS_OK || !context)
		return;
	ring = context;
	for (size_t i = 0; i < count && kept < RING_HOSTS; i++)
		ids[kept++] = members[i].nodeid;
	if (kept < count)
		log_line(LOG_WARNING,
			"%zu hosts run ringd, but only %d are asked: a VM on another host may be reported as off (run VMs and ringd on at most %d hosts)",
			count, RING_HOSTS, RING_HOSTS);
	for (size_t i = 0; i < left_count; i++)
		if (left[i].reason == CPG_REASON_LEAVE)
			ring_members_left_cleanly(ring, left[i].nodeid);
	for (size_t i = 0; i < joined_count; i++)
		if (joined[i].nodeid == ring->id && !ring->joined) {
			ring->joined = true;
			ring->counters.group_joins++;
		}
	ring_members_set(ring, ids, kept);
	if (joined_count > 0 && ring->joined)
		ring_announce_all(ring);
}

static void change_quorum(quorum_handle_t handle, uint32_t quorate, uint64_t number, uint32_t count,
	uint32_t *members)
{
	void *context = NULL;
	struct ring *ring;

	(void)number;
	quorum_context_get(handle, (const void **)&context);
	ring = context;
	if (!ring)
		return;
	ring_members_set_nodes(ring, members, count);
	ring->configured_nodes = ring_exclusion_update();
	if (ring->quorate == (quorate != 0))
		return;
	ring->quorate = quorate != 0;
	log_line(LOG_NOTICE, "this partition %s", quorate ? "is quorate" : "lost quorum");
}

static int32_t dispatch_cpg(int32_t fd, int32_t events, void *data)
{
	struct ring *ring = data;

	(void)fd;
	if ((events & ~POLLIN) || cpg_dispatch(ring->group->cpg, CS_DISPATCH_ALL) != CS_OK)
		disconnect_corosync(ring);
	return 0;
}

static int32_t dispatch_quorum(int32_t fd, int32_t events, void *data)
{
	struct ring *ring = data;

	(void)fd;
	if ((events & ~POLLIN) || quorum_dispatch(ring->group->quorum, CS_DISPATCH_ALL) != CS_OK)
		disconnect_corosync(ring);
	return 0;
}

static cs_error_t open_quorum(struct ring *ring)
{
	static quorum_callbacks_t callbacks = { change_quorum };
	struct ring_group *group = ring->group;
	uint32_t type = 0;
	cs_error_t error = quorum_initialize(&group->quorum, &callbacks, &type);

	if (error != CS_OK)
		return error;
	if (type == QUORUM_SET) {
		quorum_context_set(group->quorum, ring);
		error = quorum_fd_get(group->quorum, &group->quorum_fd);
		if (error == CS_OK)
			error = quorum_trackstart(
				group->quorum, CS_TRACK_CHANGES | CS_TRACK_CURRENT);
	} else {
		error = CS_ERR_NOT_EXIST;
	}
	if (error != CS_OK)
		quorum_finalize(group->quorum);
	return error;
}

static cs_error_t open_cpg(struct ring *ring)
{
	static cpg_callbacks_t callbacks = { receive_message, change_members };
	struct ring_group *group = ring->group;
	cs_error_t error = cpg_initialize(&group->cpg, &callbacks);

	if (error != CS_OK)
		return error;
	cpg_context_set(group->cpg, ring);
	error = cpg_local_get(group->cpg, &ring->id);
	if (error == CS_OK)
		error = cpg_fd_get(group->cpg, &group->cpg_fd);
	if (error == CS_OK)
		error = cpg_join(group->cpg, &group_name);
	if (error != CS_OK)
		cpg_finalize(group->cpg);
	return error;
}

static void connect_corosync(void *data)
{
	struct ring *ring = data;
	struct ring_group *group = ring->group;
	cs_error_t error = open_quorum(ring);

	if (error == CS_OK) {
		error = open_cpg(ring);
		if (error != CS_OK)
			quorum_finalize(group->quorum);
	}
	if (error != CS_OK) {
		if (!group->failure_logged)
			log_line(LOG_WARNING, "cannot join corosync's group, and keeps trying");
		group->failure_logged = true;
		qb_loop_timer_add(ring->loop, QB_LOOP_MED, RETRY_MS * RING_MS, ring,
			connect_corosync, &group->timer);
		return;
	}
	group->open = true;
	group->failure_logged = false;
	qb_loop_poll_add(ring->loop, QB_LOOP_MED, group->cpg_fd, POLLIN, ring, dispatch_cpg);
	qb_loop_poll_add(ring->loop, QB_LOOP_MED, group->quorum_fd, POLLIN, ring, dispatch_quorum);
}

static int transmit_by_cpg(struct ring *ring, const uint8_t *bytes, size_t size)
{
	struct iovec part = { (void *)bytes, size };

	return cpg_mcast_joined(ring->group->cpg, CPG_TYPE_AGREED, &part, 1) == CS_ERR_TRY_AGAIN
		       ? -EAGAIN
		       : 0;
}

static int transmit_to_self(struct ring *ring, const uint8_t *bytes, size_t size)
{
	ring_members_receive(ring, ring->id, bytes, size);
	return 0;
}

/* With ring=false this host is a group of one: it is quorate and gets its own messages. */
static void join_alone(void *data)
{
	struct ring *ring = data;

	ring->id = 1;
	ring->joined = ring->quorate = true;
	ring_members_set(ring, &ring->id, 1);
	ring_announce_all(ring);
}

int ring_group_open(struct ring *ring)
{
	ring->group = calloc(1, sizeof(*ring->group));
	if (!ring->group)
		return -ENOMEM;
	ring->queue.transmit = ring->settings->ring ? transmit_by_cpg : transmit_to_self;
	if (!ring->settings->ring)
		return qb_loop_job_add(ring->loop, QB_LOOP_MED, ring, join_alone);
	connect_corosync(ring);
	return 0;
}

void ring_group_leave(struct ring *ring)
{
	bool all_sent = !ring->queue.torn && !ring->queue.first;

	if (ring->group->open && ring->joined && all_sent && ring->guests_known)
		cpg_leave(ring->group->cpg, &group_name);
}
