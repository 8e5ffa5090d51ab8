// SPDX-License-Identifier: GPL-2.0-or-later
/* extra_vote: the arithmetic is that of recalculate_quorum() in corosync's votequorum.c. */
#include "extra_vote.h"

bool extra_vote_needs_peer_state(const struct vote_state *state)
{
	return state->peer_votes == 0 && state->own_votes == 1 && state->quorate &&
	       state->has_device_vote;
}

static bool expects_too_many(const struct vote_state *state)
{
	return state->expected_votes > NORMAL_VOTES || state->quorum > NORMAL_QUORUM;
}

/*
 * corosync raises the expected votes when the peer joins, and keeps them at the sum of all
 * votes. Returning the extra vote first would leave two votes of four whenever qnetd is
 * unreachable, and both nodes would reset. So the device's vote is suspended meanwhile. In this
 * order the two nodes are quorate after each step, with or without qnetd.
 *
 * The quorum falls from three to two only when a message has reached the peer. If the link fails
 * first, this node takes its third vote back, which counts at once. The peer cannot have more than
 * two.
 */
static enum vote_action next_with_peer(const struct vote_state *state)
{
	bool lowers_quorum = state->quorate && state->own_votes == 2 && state->peer_votes == 1 &&
			     expects_too_many(state);

	/* The record must be gone before the extra vote is, but a slow disk may not delay more. */
	if (state->is_last_node && !lowers_quorum)
		return VOTE_FORGET_LAST_NODE;
	if (expects_too_many(state) && state->own_votes == 1 && state->peer_votes == 1)
		return VOTE_RESTORE_EXPECTED;
	if (!state->quorate)
		return VOTE_CANCEL_WAIT; /* corosync would wait for the quorum device, too */
	if (state->own_votes > 1) {
		if (state->peer_votes > 1)
			return VOTE_RETURN_EXTRA; /* the peer's extra vote keeps the quorum */
		if (state->device_votes > 0)
			return VOTE_SUSPEND_DEVICE;
		if (state->own_votes > 2)
			return state->quorum > NORMAL_VOTES ? VOTE_EXPECT_FOUR : VOTE_RETURN_THIRD;
		if (state->expected_votes > NORMAL_VOTES)
			return VOTE_RESTORE_EXPECTED;
		if (state->quorum > NORMAL_QUORUM)
			return VOTE_TAKE_THIRD;
		/* Only a restart of the peer repairs the device, and this node must survive it. */
		return state->device_is_stuck ? VOTE_KEEP : VOTE_RETURN_EXTRA;
	}
	if (state->peer_votes > 1)
		return VOTE_KEEP; /* the peer's daemon restores normal voting */
	return state->device_votes == 0 ? VOTE_RESTORE_DEVICE : VOTE_KEEP;
}

/*
 * corosync waits again at once unless the node is quorate. Cancelling also resets the votes to
 * those of corosync.conf, without which corosync-qdevice does not start.
 */
static bool cancelling_helps(const struct vote_state *state)
{
	return state->has_device_vote || state->own_votes > 1 || state->device_votes == 0;
}

/*
 * The last node takes all three votes. When the peer joins, corosync then expects at most five, and
 * this node has a majority without any action. With two of four it would have to act before
 * corosync-qdevice exits: that queues a message with the node's votes, which undoes later changes
 * if the link fails. The expected votes stay three, so that the node survives a reload.
 *
 * The votes come before the record. A peer that joins a node with an extra vote cannot continue
 * alone until the record is removed, so the two nodes are not both the last one.
 */
static enum vote_action next_alone_with_extra(const struct vote_state *state)
{
	if (state->device_votes > 0 && state->own_votes >= state->quorum)
		return VOTE_SUSPEND_DEVICE;
	if (expects_too_many(state))
		return VOTE_RESTORE_EXPECTED;
	if (state->own_votes < NORMAL_VOTES)
		return VOTE_TAKE_ALL;
	return state->is_last_node ? VOTE_KEEP : VOTE_RECORD_LAST_NODE;
}

static enum vote_action next_alone(const struct vote_state *state)
{
	if (state->waits_for_all)
		return state->is_last_node && cancelling_helps(state) ? VOTE_CANCEL_WAIT
								      : VOTE_KEEP;
	if (extra_vote_is_urgent(state))
		return next_alone_with_extra(state);
	if (state->device_votes == 0)
		return VOTE_RESTORE_DEVICE;
	if (state->quorate && state->expected_votes > NORMAL_VOTES)
		return VOTE_RESTORE_EXPECTED;
	return extra_vote_needs_peer_state(state) && state->peer_is_down ? VOTE_TAKE_EXTRA
									 : VOTE_KEEP;
}

enum vote_action extra_vote_next(const struct vote_state *state)
{
	return state->peer_votes > 0 ? next_with_peer(state) : next_alone(state);
}

bool extra_vote_is_urgent(const struct vote_state *state)
{
	return state->quorate && state->own_votes > 1;
}

/*
 * Corosync drops the peer after the token and consensus timeouts, so a quarter of the first leaves
 * ample time for the third vote. Before the extra vote goes, each direction gets a token timeout.
 * The third vote stays until corosync-qdevice has exited, but no longer, because a reload would
 * lose a quorum of three.
 */
unsigned extra_vote_delay(const struct vote_state *state, enum vote_action action, unsigned token)
{
	if (action == VOTE_TAKE_THIRD)
		return token / 4;
	if (action == VOTE_RETURN_THIRD)
		return state->device_is_alive ? token : 0;
	return action == VOTE_RETURN_EXTRA ? 2 * token : 0;
}

bool extra_vote_needs_rotation(enum vote_action action)
{
	return action == VOTE_RETURN_EXTRA || action == VOTE_RETURN_THIRD;
}
