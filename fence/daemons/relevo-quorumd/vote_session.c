// SPDX-License-Identifier: GPL-2.0-or-later
/* vote_session: by libvotequorum and libcmap. None of the changes outlives corosync. */
#include "vote_session.h"

#include <corosync/cpg.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/cleanup.h"

#define DEFAULT_TOKEN_MS 3000 /* corosync.conf(5) */

static void ignore_key(cmap_handle_t cmap, cmap_track_handle_t track, int32_t event,
	const char *key, struct cmap_notify_value now, struct cmap_notify_value before, void *data)
{
	(void)cmap, (void)track, (void)event, (void)key, (void)now, (void)before, (void)data;
}

/*
 * Never track quorum.cancel_wait_for_all. Corosync resets that key while it reports the change, and
 * then crashes when it notifies a client.
 */
static cs_error_t track_keys(cmap_handle_t cmap, const char *prefix)
{
	cmap_track_handle_t track;

	return cmap_track_add(cmap, prefix,
		CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY | CMAP_TRACK_PREFIX,
		ignore_key, NULL, &track);
}

cs_error_t vote_session_open(struct vote_session *ret)
{
	votequorum_callbacks_t callbacks = { 0 };
	struct vote_session session = { .fd = -1, .token = DEFAULT_TOKEN_MS };
	cs_error_t error = votequorum_initialize(&session.votequorum, &callbacks);

	if (error != CS_OK)
		return error;
	error = cmap_initialize(&session.cmap);
	if (error != CS_OK) {
		votequorum_finalize(session.votequorum);
		return error;
	}
	error = track_keys(session.cmap, "config.totemconfig_reload_in_progress");
	if (error == CS_OK)
		error = track_keys(session.cmap, "nodelist.");
	if (error == CS_OK)
		error = votequorum_trackstart(session.votequorum, 0, CS_TRACK_CHANGES);
	if (error == CS_OK)
		error = votequorum_fd_get(session.votequorum, &session.fd);
	if (error == CS_OK)
		*ret = session;
	else
		vote_session_close(&session);
	return error;
}

void vote_session_close(struct vote_session *session)
{
	cmap_finalize(session->cmap);
	votequorum_finalize(session->votequorum);
	session->fd = -1;
}

/* Reads a number that corosync.conf need not have; `value` keeps its default then. */
static cs_error_t read_optional(cmap_handle_t cmap, const char *key, uint32_t *value)
{
	cs_error_t error = cmap_get_uint32(cmap, key, value);

	return error == CS_ERR_NOT_EXIST ? CS_OK : error;
}

/* Finds the peer. `ret_is_pair`: the node list has two nodes, and every vote counts one. */
static cs_error_t read_node_list(struct vote_session *session, bool *ret_is_pair)
{
	uint32_t id[3] = { 0 }, votes[3] = { 1, 1, 0 };
	cs_error_t error = read_optional(session->cmap, "quorum.device.votes", &votes[2]);
	char key[CMAP_KEYNAME_MAXLEN];

	for (int i = 0; i < 3 && error == CS_OK; i++) {
		snprintf(key, sizeof(key), "nodelist.node.%d.nodeid", i);
		error = read_optional(session->cmap, key, &id[i]);
	}
	for (int i = 0; i < 2 && error == CS_OK; i++) {
		snprintf(key, sizeof(key), "nodelist.node.%d.quorum_votes", i);
		error = read_optional(session->cmap, key, &votes[i]);
	}
	if (error == CS_OK)
		session->peer_id = id[0] == session->own_id ? id[1] : id[0];
	*ret_is_pair = id[0] && id[1] && !id[2] && votes[0] == 1 && votes[1] == 1 && votes[2] == 1;
	return error;
}

/*
 * corosync reads wait_for_all only when it starts. The flag tells what this node's corosync does
 * now, and the key what the peer's will do after its next start.
 */
static cs_error_t check_configuration(
	struct vote_session *session, const struct votequorum_info *own, const char **ret_why)
{
	uint32_t expected = 0;
	uint8_t waits_for_all = 0;
	bool is_pair = false;
	cs_error_t error = read_node_list(session, &is_pair);

	if (error == CS_OK)
		error = read_optional(session->cmap, "quorum.expected_votes", &expected);
	if (error == CS_OK)
		error = cmap_get_uint8(session->cmap, "quorum.wait_for_all", &waits_for_all);
	*ret_why = NULL;
	if (!is_pair)
		*ret_why = "the cluster is not two nodes and a quorum device with one vote each";
	else if (!waits_for_all || !(own->flags & VOTEQUORUM_INFO_WAIT_FOR_ALL))
		*ret_why = "corosync runs without wait_for_all";
	else if (expected != NORMAL_VOTES)
		*ret_why = "corosync.conf lacks expected_votes: 3";
	return error == CS_ERR_NOT_EXIST ? CS_OK : error;
}

static cs_error_t read_votes(const struct vote_session *session, const struct votequorum_info *own,
	struct vote_state *ret)
{
	struct votequorum_info peer = { 0 };
	cs_error_t error = votequorum_getinfo(session->votequorum, session->peer_id, &peer);

	/* For a node that corosync has not seen yet, its answer is uninitialized. */
	if (error == CS_ERR_NOT_EXIST)
		peer = (struct votequorum_info){ 0 };
	else if (error != CS_OK)
		return error;
	*ret = (struct vote_state){
		.own_votes = own->node_votes,
		.peer_votes = peer.node_state == VOTEQUORUM_NODESTATE_MEMBER ? peer.node_votes : 0,
		.device_votes = own->qdevice_votes,
		.expected_votes = own->highest_expected,
		.quorum = own->quorum,
		.quorate = own->flags & VOTEQUORUM_INFO_QUORATE,
		.has_device_vote = own->flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE,
		.device_is_alive = own->flags & VOTEQUORUM_INFO_QDEVICE_ALIVE,
		.device_is_stuck =
			own->flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED && !own->qdevice_name[0],
	};
	return CS_OK;
}

/*
 * While Corosync synchronises a membership, votequorum answers but a call of cmap blocks
 * (cs_ipcs_check_for_flow_control()). If the link fails then, that lasts until the peer is dropped.
 * So an urgent action relies on the configuration that was read before, unless that has changed.
 */
cs_error_t vote_session_read(
	struct vote_session *session, struct vote_state *ret, const char **ret_unsupported)
{
	struct votequorum_info own;
	uint8_t waits_for_all = 0;
	cs_error_t error = votequorum_dispatch(session->votequorum, CS_DISPATCH_ALL);

	*ret_unsupported = NULL;
	if (error == CS_OK)
		error = votequorum_getinfo(session->votequorum, 0, &own); /* 0: this node */
	if (error != CS_OK)
		return error;
	while (cmap_dispatch(session->cmap, CS_DISPATCH_ONE_NONBLOCKING) == CS_OK)
		session->is_supported = false;
	if (session->is_supported && read_votes(session, &own, ret) == CS_OK &&
		extra_vote_is_urgent(ret))
		return CS_OK;
	session->own_id = own.node_id;
	error = check_configuration(session, &own, ret_unsupported);
	if (error != CS_OK)
		return error;
	session->is_supported = !*ret_unsupported;
	if (!session->is_supported)
		return CS_OK;
	error = read_optional(session->cmap, "runtime.config.totem.token", &session->token);
	if (error == CS_OK)
		error = cmap_get_uint8(
			session->cmap, "runtime.votequorum.wait_for_all_status", &waits_for_all);
	if (error == CS_OK) /* again, because cmap may have waited for a new membership */
		error = votequorum_getinfo(session->votequorum, 0, &own);
	if (error == CS_OK)
		error = read_votes(session, &own, ret);
	ret->waits_for_all = waits_for_all;
	return error;
}

cs_error_t vote_session_change(struct vote_session *session, enum vote_action action)
{
	votequorum_handle_t handle = session->votequorum;

	switch (action) {
	case VOTE_CANCEL_WAIT:
		return cmap_set_uint8(session->cmap, "quorum.cancel_wait_for_all", 1);
	case VOTE_TAKE_ALL:
	case VOTE_TAKE_THIRD:
		return votequorum_setvotes(handle, session->own_id, 3);
	case VOTE_TAKE_EXTRA:
	case VOTE_RETURN_THIRD:
		return votequorum_setvotes(handle, session->own_id, 2);
	case VOTE_RETURN_EXTRA:
		return votequorum_setvotes(handle, session->own_id, 1);
	case VOTE_SUSPEND_DEVICE:
		return votequorum_setvotes(handle, VOTEQUORUM_QDEVICE_NODEID, 0);
	case VOTE_RESTORE_DEVICE:
		return votequorum_setvotes(handle, VOTEQUORUM_QDEVICE_NODEID, 1);
	case VOTE_RESTORE_EXPECTED:
		return votequorum_setexpected(handle, NORMAL_VOTES);
	case VOTE_EXPECT_FOUR:
		return votequorum_setexpected(handle, 4);
	case VOTE_KEEP:
	case VOTE_RECORD_LAST_NODE:
	case VOTE_FORGET_LAST_NODE:
		break;
	}
	return CS_ERR_INVALID_PARAM;
}

static void ignore_members(cpg_handle_t handle, const struct cpg_name *group,
	const struct cpg_address *members, size_t count, const struct cpg_address *left,
	size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	(void)handle, (void)group, (void)members, (void)count;
	(void)left, (void)left_count, (void)joined, (void)joined_count;
}

/* Joining a group takes a rotation of the token, or else a new membership. */
bool vote_session_await_rotation(const struct vote_session *session)
{
	static const struct cpg_name group = { sizeof("relevo-quorumd"), "relevo-quorumd" };
	cpg_callbacks_t callbacks = { .cpg_confchg_fn = ignore_members };
	struct pollfd joined = { .events = POLLIN };
	cpg_handle_t handle;
	bool has_rotated;

	if (cpg_initialize(&handle, &callbacks) != CS_OK)
		return false;
	has_rotated = cpg_fd_get(handle, &joined.fd) == CS_OK &&
		      cpg_join(handle, &group) == CS_OK &&
		      poll(&joined, 1, (int)session->token / 4) > 0 &&
		      cpg_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING) == CS_OK;
	cpg_finalize(handle);
	return has_rotated;
}
