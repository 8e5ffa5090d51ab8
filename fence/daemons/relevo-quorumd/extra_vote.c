// SPDX-License-Identifier: GPL-2.0-or-later
/* extra_vote: the arithmetic is that of recalculate_quorum() in corosync's votequorum.c. */
#include "extra_vote.h"

bool extra_vote_needs_peer_state(const struct vote_state *state)
{
	return state->peer_votes == 0 && state->own_votes == 1 && state->quorate &&
	       state->has_device_vote;
}

/*
 * corosync raises the expected votes to four when the peer joins, and keeps them at the sum of all
 * votes. Returning the extra vote first would leave two votes of four whenever qnetd is
 * unreachable, and both nodes would reset. So the device's vote is suspended meanwhile. In this
 * order the two nodes are quorate after each step, with or without qnetd.
 */
static enum vote_action next_with_peer(const struct vote_state *state)
{
	bool expects_too_many = state->expected_votes > NORMAL_VOTES;

	if (state->is_last_node)
		return VOTE_FORGET_LAST_NODE;
	if (state->waits_for_all)
		return VOTE_CANCEL_WAIT; /* corosync would wait for the quorum device, too */
	if (state->own_votes > 1) {
		if (state->device_votes > 0)
			return VOTE_SUSPEND_DEVICE;
		return expects_too_many ? VOTE_RESTORE_EXPECTED : VOTE_RETURN_EXTRA;
	}
	if (state->peer_votes > 1)
		return VOTE_KEEP; /* the peer's daemon restores normal voting */
	if (expects_too_many)
		return VOTE_RESTORE_EXPECTED;
	return state->device_votes == 0 ? VOTE_RESTORE_DEVICE : VOTE_KEEP;
}

static enum vote_action next_alone(const struct vote_state *state)
{
	if (state->waits_for_all)
		return state->is_last_node ? VOTE_CANCEL_WAIT : VOTE_KEEP;
	if (state->device_votes == 0)
		return VOTE_RESTORE_DEVICE;
	if (state->quorate && state->expected_votes > NORMAL_VOTES)
		return VOTE_RESTORE_EXPECTED;
	if (!extra_vote_needs_peer_state(state) || !state->peer_is_down)
		return VOTE_KEEP;
	return state->is_last_node ? VOTE_TAKE_EXTRA : VOTE_RECORD_LAST_NODE;
}

enum vote_action extra_vote_next(const struct vote_state *state)
{
	return state->peer_votes > 0 ? next_with_peer(state) : next_alone(state);
}
