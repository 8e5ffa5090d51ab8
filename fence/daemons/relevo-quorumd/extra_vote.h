/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The decisions of relevo-quorumd, for two nodes with a quorum device: when the last node takes an
 * extra vote, and how normal voting is restored. Each decision depends only on the present state,
 * so a daemon that was killed between two steps continues correctly. Pure.
 *
 * Two partitions are never quorate at once, for these reasons:
 * - The extra vote is taken only while the peer is shut down or fenced.
 * - With wait_for_all, the peer gets no quorum after a restart until it has seen this node.
 *   That needs quorum.expected_votes: 3, or else a node and the quorum device count as all.
 * - Once the peer has seen the extra vote it expects at least four votes, and can have only two.
 * tests/unit/extra_vote.c has the exceptions, which need three faults.
 *
 * With ffsplit, corosync-qdevice exits when the peer returns, and does not start until all votes
 * are 1 again. systemd must therefore restart it without a limit.
 */
#ifndef RELEVO_EXTRA_VOTE_H
#define RELEVO_EXTRA_VOTE_H

#include <stdbool.h>

/* Two nodes and the quorum device have one vote each. */
#define NORMAL_VOTES  3
#define NORMAL_QUORUM 2

struct vote_state {
	/* From corosync's votequorum. */
	unsigned own_votes;
	unsigned peer_votes;   /* 0: the peer is not a member */
	unsigned device_votes; /* what the quorum device's vote counts */
	unsigned expected_votes;
	unsigned quorum; /* votes needed; it can stay high after the expected votes have fallen */
	bool quorate;
	bool has_device_vote; /* qnetd votes for this node */
	bool device_is_alive; /* corosync-qdevice is registered here, and polls */
	bool device_is_stuck; /* corosync has lost its name, and refuses to register it */
	bool waits_for_all;   /* wait_for_all withholds quorum */

	bool peer_is_down; /* Pacemaker has shut the peer down or fenced it */
	bool is_last_node; /* on disk: this node has run alone, and has not seen the peer since */
};

enum vote_action {
	VOTE_KEEP,
	VOTE_RECORD_LAST_NODE,
	VOTE_FORGET_LAST_NODE,
	VOTE_CANCEL_WAIT, /* for all nodes */
	VOTE_TAKE_EXTRA,
	VOTE_RETURN_EXTRA,
	VOTE_TAKE_ALL,   /* the third vote, while the peer is down */
	VOTE_TAKE_THIRD, /* the same, while it is a member */
	VOTE_RETURN_THIRD,
	VOTE_SUSPEND_DEVICE, /* its vote counts 0 */
	VOTE_RESTORE_DEVICE,
	VOTE_RESTORE_EXPECTED,
	VOTE_EXPECT_FOUR, /* a step on the way, after both nodes had extra votes */
};

/* True if the next action depends on `peer_is_down`, which costs a call to Pacemaker. */
bool extra_vote_needs_peer_state(const struct vote_state *state);

/* The next action. The caller carries it out, reads the state again, and repeats. */
enum vote_action extra_vote_next(const struct vote_state *state);

/*
 * True while this node is quorate with the extra vote, and so does not wait for all. The peer may
 * join at any moment, and the next action must not wait for the end of that synchronisation.
 */
bool extra_vote_is_urgent(const struct vote_state *state);

/*
 * For how many milliseconds the action must have been the next one, with this token timeout.
 * The peer may have announced four expected votes before it heard that they are three again. If
 * that arrives after the extra vote is gone, both nodes lose quorum and reset.
 */
unsigned extra_vote_delay(const struct vote_state *state, enum vote_action action, unsigned token);

/* True if the token must also go round first, which shows that all members are still in reach. */
bool extra_vote_needs_rotation(enum vote_action action);

#endif
