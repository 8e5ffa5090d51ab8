// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * extra_vote: runs relevo-quorumd's decisions against a model of two nodes with qnetd, in every
 * order of faults. The model follows exec/votequorum.c of corosync 3.1.7 and the ffsplit algorithm
 * of corosync-qdevice 3.0.3, and names their functions. Watchdogs work. A message reaches all
 * members before the next event, but in some scenarios the other node may act first, or the link
 * fails before Corosync notices. A daemon may be arbitrarily slow, and reads the state and acts in
 * separate steps. With an argument the test prints the sequences that it finds.
 */
#include <limits.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "fence/daemons/relevo-quorumd/extra_vote.h"
#include "tap.h"

#define DEVICE     2 /* in place of a node's index */
#define MAX_STATES (1 << 20)
#define MAX_ROUNDS 20
#define TOKEN_MS   3000

#define BIT(promise) (1U << (promise))

enum flag { QUORATE = 1, WAITING = 2, REGISTERED = 4, CAST_VOTE = 8 };

/* What one corosync knows of a node. A node that has left keeps its votes. */
struct entry {
	uint8_t member, votes, expected, flags;
};

enum message_type { NODEINFO, SET_VOTES, SET_EXPECTED, CANCEL_WAIT };

struct message {
	uint8_t type, sender, about;
	struct entry entry;
};

struct node {
	uint8_t on;
	struct entry entry[3]; /* of a, b and the device */
	uint8_t quorum, quorate, waits_for_all;
	uint8_t qdevice;  /* corosync-qdevice runs */
	uint8_t notified; /* ... and has yet to handle a change of the expected votes */
	uint8_t pacemaker, had_quorum;
	uint8_t peer_expected_down; /* in the CIB */
	uint8_t action;             /* enum vote_action that the daemon has decided on */
	uint8_t action_is_stale;    /* a fault or a join has happened since */
	uint8_t has_settled; /* with its extra votes, and corosync-qdevice has not exited since */

	/* These outlive a power cut. */
	uint8_t last_node; /* the daemon's file */
	uint8_t ran_last;  /* it has settled with the extra vote, and has not seen the peer since */
	uint8_t qnetd_cut;
};

struct cluster {
	struct node node[2];
	uint8_t link_cut, qnetd_down;
	uint8_t active; /* a bit for each node of the partition that qnetd chose last */

	/* What one node has sent in one step, and Corosync has not delivered yet. */
	struct {
		struct message message[5];
		uint8_t count;
		uint8_t overtaken; /* the other node's daemon has acted since */
	} late;
};

enum promise {
	ONE_PARTITION,
	SURVIVES_QNETD,
	KEEPS_QUORUM,
	KEEPS_QUORUM_ALONE,
	SURVIVES_FLAP,
	NORMAL_VOTING,
	RESTARTS_ALONE,
	COMES_TO_REST,
	PROMISES,
};

static const char *const promise_texts[PROMISES] = {
	[ONE_PARTITION] = "two partitions with Pacemaker are never quorate at once",
	[SURVIVES_QNETD] = "the last node stays quorate without qnetd",
	[KEEPS_QUORUM] = "two connected nodes never lose quorum",
	[KEEPS_QUORUM_ALONE] = "no change of its votes costs a single node its quorum",
	[SURVIVES_FLAP] = "the last node keeps quorum if its returning peer drops out again",
	[NORMAL_VOTING] = "two members return to normal voting",
	[RESTARTS_ALONE] = "the last node restarts alone with qnetd",
	[COMES_TO_REST] = "the daemon does not repeat an action for ever",
};

/* A fact that is falsified, or a part of the set-up that is left out. */
enum mutant {
	MUTANT_NONE,
	MUTANT_DEVICE_VOTE,
	MUTANT_ALWAYS_LAST,
	MUTANT_NO_FILE,
	MUTANT_NO_SUSPEND,
	MUTANT_QUORUM,
	MUTANT_NO_WAIT_FOR_ALL,
	MUTANT_NO_EXPECTED_VOTES,
	MUTANT_START_LIMIT,
	MUTANT_NO_PAUSE,
	MUTANT_NO_THIRD_VOTE,
	MUTANT_TWO_VOTES,
};

static const struct scenario {
	const char *text;
	int faults;
	bool calm;    /* a fault happens only when nothing else is left to happen */
	bool reloads; /* corosync.conf may be reloaded */
	bool late;    /* messages may be overtaken */
	enum mutant mutant;
	unsigned breaks; /* a bit for each promise; with a mutant others may break, too */
} * scenario;

/* corosync */

static struct message queue[32];
static int queued;
static bool in_sync;        /* Pacemaker learns of quorum only afterwards */
static bool lost_quorum[2]; /* during this event */

static unsigned max(unsigned a, unsigned b)
{
	return a > b ? a : b;
}

/* votequorum_readconfig(): without quorum.expected_votes it counts only the node list. */
static uint8_t configured_votes(void)
{
	return scenario->mutant == MUTANT_NO_EXPECTED_VOTES ? 2 : NORMAL_VOTES;
}

static bool are_members(const struct cluster *cluster)
{
	return cluster->node[0].entry[1].member;
}

static void set_flag(struct entry *entry, enum flag flag, bool value)
{
	entry->flags = (uint8_t)(value ? entry->flags | flag : entry->flags & ~flag);
}

static void set_waiting(struct node *node, int i, bool waits)
{
	node->waits_for_all = waits && scenario->mutant != MUTANT_NO_WAIT_FOR_ALL;
	set_flag(&node->entry[i], WAITING, node->waits_for_all);
}

static unsigned sum_votes(const struct node *node, bool with_device)
{
	unsigned total = with_device ? node->entry[DEVICE].votes : 0;

	for (int k = 0; k < 2; k++)
		total += node->entry[k].member ? node->entry[k].votes : 0;
	return total;
}

static unsigned count_votes(const struct node *node, int i)
{
	return sum_votes(node, node->entry[i].flags & CAST_VOTE);
}

static unsigned highest_expected(const struct node *node)
{
	return max(node->entry[0].member ? node->entry[0].expected : 0,
		node->entry[1].member ? node->entry[1].expected : 0);
}

static unsigned calculate_quorum(const struct node *node, int i, unsigned expected)
{
	return max(expected, count_votes(node, i)) / 2 + 1;
}

/* recalculate_quorum() and are_we_quorate() */
static void recalculate_quorum(struct node *node, int i, bool may_decrease)
{
	struct entry *own = &node->entry[i];
	bool was_quorate = node->quorate;

	if (sum_votes(node, true) > own->expected) {
		own->expected = (uint8_t)sum_votes(node, true);
		node->notified = node->qdevice;
	}
	node->quorum = (uint8_t)max(
		calculate_quorum(node, i, highest_expected(node)), may_decrease ? 0 : node->quorum);
	if (node->waits_for_all && count_votes(node, i) != own->expected)
		return;
	node->quorate = count_votes(node, i) >= node->quorum;
	set_flag(own, QUORATE, node->quorate);
	set_waiting(node, i, !node->quorate);
	lost_quorum[i] |= was_quorate && !node->quorate && !in_sync;
}

/* message_handler_req_exec_votequorum_nodeinfo() */
static void receive_nodeinfo(struct node *node, int i, const struct message *message)
{
	struct entry *entry = &node->entry[message->about], old = *entry;
	const struct entry *sent = &message->entry;
	bool adopts = !node->quorate && sent->flags & QUORATE;

	if (message->about == DEVICE) {
		if (!node->quorate && node->entry[message->sender].flags & QUORATE)
			entry->votes = sent->votes;
		entry->votes = (uint8_t)max(entry->votes, sent->votes);
	} else {
		if (adopts)
			node->entry[i].expected = sent->expected;
		*entry = (struct entry){ true, sent->votes,
			sent->flags & QUORATE ? sent->expected : node->entry[i].expected,
			sent->flags };
	}
	if (message->about == i || memcmp(&old, entry, sizeof(old)) != 0)
		recalculate_quorum(node, i, adopts);
	if ((entry->flags & (QUORATE | WAITING)) == QUORATE)
		set_waiting(node, i, false);
}

static void set_expected(struct node *node, unsigned expected)
{
	for (int k = 0; k < 2; k++)
		if (node->entry[k].member)
			node->entry[k].expected = (uint8_t)expected;
}

/* message_handler_req_exec_votequorum_reconfigure() */
static void receive(struct node *node, int i, const struct message *message)
{
	switch ((enum message_type)message->type) {
	case NODEINFO:
		receive_nodeinfo(node, i, message);
		return;
	case SET_VOTES:
		node->entry[message->about].votes = message->entry.votes;
		break;
	case SET_EXPECTED:
		set_expected(node, message->entry.expected);
		node->notified = node->qdevice;
		break;
	case CANCEL_WAIT:
		set_waiting(node, i, false);
		break;
	}
	recalculate_quorum(node, i, message->type != CANCEL_WAIT);
}

static void send(const struct cluster *cluster, int i, enum message_type type, int about)
{
	queue[queued++] = (struct message){ (uint8_t)type, (uint8_t)i, (uint8_t)about,
		cluster->node[i].entry[about] };
}

static void deliver(struct cluster *cluster, bool to_both)
{
	for (int at = 0; at < queued; at++)
		for (int i = 0; i < 2; i++)
			if (to_both || i == queue[at].sender)
				receive(&cluster->node[i], i, &queue[at]);
	queued = 0;
}

/* message_handler_req_lib_votequorum_setvotes() */
static void request_votes(struct cluster *cluster, int i, int about, uint8_t votes)
{
	struct node *node = &cluster->node[i];
	uint8_t saved = node->entry[about].votes;

	node->entry[about].votes = votes;
	if (calculate_quorum(node, i, highest_expected(node)) > count_votes(node, i))
		node->entry[about].votes = saved;
	else
		send(cluster, i, SET_VOTES, about);
}

/* message_handler_req_lib_votequorum_setexpected() */
static void request_expected(struct cluster *cluster, int i, unsigned expected)
{
	struct node *node = &cluster->node[i];
	unsigned total = count_votes(node, i);

	if (expected < total || (node->quorate && calculate_quorum(node, i, expected) > total))
		return;
	set_expected(node, expected);
	send(cluster, i, SET_EXPECTED, i);
}

/* votequorum_refresh_config() */
static void refresh_configuration(struct cluster *cluster, int i)
{
	struct entry *own = &cluster->node[i].entry[i], old = *own;

	own->votes = cluster->node[i].entry[DEVICE].votes = 1;
	own->expected = configured_votes();
	send(cluster, i, NODEINFO, i);
	send(cluster, i, NODEINFO, DEVICE);
	if (own->votes != old.votes)
		send(cluster, i, SET_VOTES, i);
	if (own->expected != old.expected)
		send(cluster, i, SET_EXPECTED, i);
}

/* qnetd_algo_ffsplit_do(): the chosen partition keeps the vote, and a is the tie-breaker. */
static void update_device_votes(struct cluster *cluster)
{
	unsigned clients = 0;

	if (cluster->late.count)
		return;
	for (int i = 0; i < 2; i++)
		if (cluster->node[i].qdevice && !cluster->node[i].qnetd_cut && !cluster->qnetd_down)
			clients |= 1U << i;
	if (clients && are_members(cluster))
		cluster->active = 3;
	else if (clients == 3)
		cluster->active = cluster->active == 2 ? 2 : 1;
	else
		cluster->active = (uint8_t)clients;
	for (int i = 0; i < 2; i++) {
		struct entry *own = &cluster->node[i].entry[i];
		bool votes = (clients & cluster->active) >> i & 1;

		if (votes == !!(own->flags & CAST_VOTE))
			continue;
		set_flag(own, CAST_VOTE, votes);
		send(cluster, i, NODEINFO, i);
		deliver(cluster, are_members(cluster));
	}
}

/* votequorum_sync_init() to votequorum_sync_activate(). Node `first` sends first. */
static void change_membership(struct cluster *cluster, int first, bool together)
{
	bool was_quorate[2];

	in_sync = true;
	for (int k = 0; k < 2; k++) {
		int i = first ^ k;

		was_quorate[i] = cluster->node[i].quorate;
		cluster->node[i].entry[!i].member = false;
		cluster->node[i].entry[!i].expected = cluster->node[i].entry[!i].flags = 0;
		if (!cluster->node[i].on)
			continue;
		send(cluster, i, NODEINFO, i);
		send(cluster, i, NODEINFO, DEVICE);
	}
	deliver(cluster, together);
	update_device_votes(cluster);
	for (int i = 0; i < 2; i++) {
		if (cluster->node[i].on)
			recalculate_quorum(&cluster->node[i], i, false);
		lost_quorum[i] |= was_quorate[i] && !cluster->node[i].quorate;
	}
	in_sync = false;
}

/* Events. Each returns false if it cannot happen. */

static bool cut_power(struct cluster *cluster, int i)
{
	struct node *node = &cluster->node[i];
	bool was_member = are_members(cluster);

	if (!node->on)
		return false;
	memset(&cluster->late, 0, sizeof(cluster->late));
	memset(node, 0, offsetof(struct node, last_node));
	if (was_member)
		change_membership(cluster, i, false);
	return true;
}

static bool boot(struct cluster *cluster, int i)
{
	struct node *node = &cluster->node[i];

	if (node->on)
		return false;
	node->on = true;
	node->entry[i] = (struct entry){ true, 1, configured_votes(), 0 };
	node->entry[DEVICE].votes = 1;
	set_waiting(node, i, true);
	recalculate_quorum(node, i, false);
	return true;
}

static bool can_join(const struct cluster *cluster)
{
	return !are_members(cluster) && !cluster->link_cut && cluster->node[0].on &&
	       cluster->node[1].on;
}

static bool join(struct cluster *cluster, int i)
{
	if (!can_join(cluster))
		return false;
	change_membership(cluster, i, true);
	cluster->node[0].ran_last = cluster->node[1].ran_last = false;
	return true;
}

static bool cut_link(struct cluster *cluster, int i)
{
	if (i || cluster->link_cut)
		return false;
	cluster->link_cut = true;
	if (are_members(cluster))
		change_membership(cluster, i, false);
	return true;
}

static bool set_to(uint8_t *value, bool wanted)
{
	bool changes = *value != wanted;

	*value = wanted;
	return changes;
}

static bool mend_link(struct cluster *cluster, int i)
{
	return !i && set_to(&cluster->link_cut, false);
}

static bool cut_qnetd(struct cluster *cluster, int i)
{
	return set_to(&cluster->node[i].qnetd_cut, true);
}

static bool mend_qnetd(struct cluster *cluster, int i)
{
	return set_to(&cluster->node[i].qnetd_cut, false);
}

static bool isolate(struct cluster *cluster, int i)
{
	return cut_qnetd(cluster, i) && cut_link(cluster, 0);
}

static bool stop_qnetd(struct cluster *cluster, int i)
{
	return !i && set_to(&cluster->qnetd_down, true);
}

static bool start_qnetd(struct cluster *cluster, int i)
{
	return !i && set_to(&cluster->qnetd_down, false);
}

static bool reload(struct cluster *cluster, int i)
{
	if (!scenario->reloads || !cluster->node[i].on)
		return false;
	refresh_configuration(cluster, i);
	if (are_members(cluster))
		refresh_configuration(cluster, !i);
	return true;
}

/* check_vqinfo_validity(), which also looks at a node that has left. */
static bool suits_ffsplit(const struct node *node)
{
	return node->entry[0].votes <= 1 && node->entry[1].votes <= 1 &&
	       node->entry[DEVICE].votes == 1;
}

/* systemd has to restart it without a limit, because it refuses to start while a vote is not 1. */
static bool start_qdevice(struct cluster *cluster, int i)
{
	struct node *node = &cluster->node[i];

	if (!node->on || node->qdevice || !suits_ffsplit(node))
		return false;
	if (scenario->mutant == MUTANT_START_LIMIT && node->pacemaker)
		return false;
	node->qdevice = true;
	set_flag(&node->entry[i], REGISTERED, true);
	send(cluster, i, NODEINFO, DEVICE);
	send(cluster, i, NODEINFO, i);
	return true;
}

/* qdevice_net_algo_ffsplit_votequorum_expected_votes_notify(): it exits if a vote is not 1. */
static bool notify_qdevice(struct cluster *cluster, int i)
{
	struct node *node = &cluster->node[i];

	if (!set_to(&node->notified, false))
		return false;
	node->has_settled = false;
	if (suits_ffsplit(node))
		return true;
	node->qdevice = false;
	set_flag(&node->entry[i], REGISTERED | CAST_VOTE, false);
	send(cluster, i, NODEINFO, i);
	return true;
}

/* corosync finds a peer that is in reach sooner than this. */
static bool start_pacemaker(struct cluster *cluster, int i)
{
	return cluster->node[i].on && !can_join(cluster) &&
	       set_to(&cluster->node[i].pacemaker, true);
}

static bool stop_pacemaker(struct cluster *cluster, int i)
{
	struct node *node = &cluster->node[i], *peer = &cluster->node[!i];

	if (!set_to(&node->pacemaker, false))
		return false;
	node->had_quorum = node->peer_expected_down = false;
	peer->peer_expected_down |= are_members(cluster) && peer->pacemaker;
	return true;
}

static bool shut_down(struct cluster *cluster, int i)
{
	return stop_pacemaker(cluster, i) && cut_power(cluster, i);
}

static bool join_pacemaker(struct cluster *cluster, int i)
{
	return are_members(cluster) && cluster->node[!i].pacemaker &&
	       set_to(&cluster->node[i].peer_expected_down, false);
}

/* A peer that has never had quorum is not reset. */
static bool fence_by_watchdog(struct cluster *cluster, int i)
{
	struct node *node = &cluster->node[i];

	return node->pacemaker && node->quorate && !are_members(cluster) &&
	       set_to(&node->peer_expected_down, true);
}

static bool fence_by_bmc(struct cluster *cluster, int i)
{
	return fence_by_watchdog(cluster, i) && cut_power(cluster, !i);
}

/* vote_session_read() and adjust_votes() */
static bool decide(struct cluster *cluster, int i)
{
	struct node *node = &cluster->node[i];
	struct vote_state state = {
		.own_votes = node->entry[i].votes,
		.peer_votes = node->entry[!i].member ? node->entry[!i].votes : 0,
		.device_votes = node->entry[DEVICE].votes,
		.expected_votes = highest_expected(node),
		.quorum = scenario->mutant == MUTANT_QUORUM ? 0 : node->quorum,
		.quorate = node->quorate,
		.has_device_vote =
			node->entry[i].flags & CAST_VOTE || scenario->mutant == MUTANT_DEVICE_VOTE,
		.device_is_alive = node->qdevice,
		.waits_for_all = node->waits_for_all,
		.is_last_node = node->last_node,
	};

	if (!node->on || node->action)
		return false;
	if (scenario->mutant == MUTANT_ALWAYS_LAST && !state.peer_votes)
		state.is_last_node = true;
	if (scenario->mutant == MUTANT_NO_FILE && state.own_votes > 1 && !state.peer_votes)
		state.is_last_node = true;
	if (scenario->mutant == MUTANT_NO_SUSPEND && state.own_votes > 1 && state.peer_votes)
		state.device_votes = state.expected_votes = state.quorum = 0;
	if (scenario->mutant == MUTANT_TWO_VOTES && state.own_votes == 2 && !state.peer_votes)
		state.own_votes = NORMAL_VOTES;
	state.peer_is_down = extra_vote_needs_peer_state(&state) && node->peer_expected_down;
	node->action = (uint8_t)extra_vote_next(&state);
	/* The pause outlasts the messages that were sent before the daemon's previous action. */
	if (node->action == VOTE_TAKE_THIRD && scenario->mutant == MUTANT_NO_THIRD_VOTE)
		node->action = VOTE_KEEP;
	if (extra_vote_delay(&state, node->action, TOKEN_MS) && cluster->late.overtaken &&
		scenario->mutant != MUTANT_NO_PAUSE)
		return false;
	if (node->action == VOTE_RETURN_THIRD && node->notified &&
		extra_vote_delay(&state, node->action, TOKEN_MS))
		return false; /* corosync-qdevice exits during that pause */
	if (!node->action && state.own_votes > 1 && !state.peer_votes && state.quorate) {
		node->ran_last = true;
		node->has_settled = node->qdevice;
	}
	return true;
}

/* carry_out() and vote_session_change() */
static bool act(struct cluster *cluster, int i)
{
	struct node *node = &cluster->node[i];
	enum vote_action action = node->action;

	node->action = VOTE_KEEP;
	node->action_is_stale = false;
	cluster->late.overtaken = cluster->late.count > 0;
	switch (action) {
	case VOTE_KEEP:
		return false;
	case VOTE_RECORD_LAST_NODE:
	case VOTE_FORGET_LAST_NODE:
		node->last_node = action == VOTE_RECORD_LAST_NODE;
		break;
	case VOTE_CANCEL_WAIT: /* corosync resets the key, and takes that for a new configuration */
		refresh_configuration(cluster, i);
		send(cluster, i, CANCEL_WAIT, i);
		break;
	case VOTE_TAKE_EXTRA:
	case VOTE_RETURN_EXTRA:
		request_votes(cluster, i, i, action == VOTE_TAKE_EXTRA ? 2 : 1);
		break;
	case VOTE_TAKE_ALL:
	case VOTE_TAKE_THIRD:
	case VOTE_RETURN_THIRD:
		request_votes(cluster, i, i, action == VOTE_RETURN_THIRD ? 2 : 3);
		break;
	case VOTE_SUSPEND_DEVICE:
	case VOTE_RESTORE_DEVICE:
		request_votes(cluster, i, DEVICE, action == VOTE_RESTORE_DEVICE);
		break;
	case VOTE_RESTORE_EXPECTED:
	case VOTE_EXPECT_FOUR:
		request_expected(cluster, i, action == VOTE_EXPECT_FOUR ? 4 : NORMAL_VOTES);
		break;
	}
	return true;
}

static bool kill_daemon(struct cluster *cluster, int i)
{
	cluster->node[i].action_is_stale = false;
	return set_to(&cluster->node[i].action, VOTE_KEEP);
}

/* Takes a step, and holds back its messages. */
static bool delay(struct cluster *cluster, int i, bool (*step)(struct cluster *cluster, int i))
{
	if (!scenario->late || !are_members(cluster) || !step(cluster, i) || !queued)
		return false;
	memcpy(cluster->late.message, queue, (size_t)queued * sizeof(*queue));
	cluster->late.count = (uint8_t)queued;
	queued = 0;
	return true;
}

static bool act_late(struct cluster *cluster, int i)
{
	return delay(cluster, i, act);
}

static bool notify_qdevice_late(struct cluster *cluster, int i)
{
	return delay(cluster, i, notify_qdevice);
}

static bool start_qdevice_late(struct cluster *cluster, int i)
{
	return delay(cluster, i, start_qdevice);
}

static bool arrive(struct cluster *cluster, int i)
{
	if (!cluster->late.count || i != cluster->late.message[0].sender)
		return false;
	queued = cluster->late.count;
	memcpy(queue, cluster->late.message, (size_t)queued * sizeof(*queue));
	memset(&cluster->late, 0, sizeof(cluster->late));
	return true;
}

/*
 * The link fails under the node with the extra vote. Until Corosync drops the peer, the daemon's
 * changes count only on its own node, and its messages wait. They are delivered there either before
 * or after the new membership. corosync-qdevice exits first, which is the worst order. The node
 * need not survive that if the peer joined while it was still taking its votes.
 */
static bool lose_link(struct cluster *cluster, int i, bool delivers_first)
{
	struct node *node = &cluster->node[i];
	struct message waiting[16];
	int count;

	if (!are_members(cluster) || !node->quorate || node->entry[i].votes < 2 ||
		node->entry[!i].votes != 1 || cluster->late.count)
		return false;
	/* Such an action would follow a rotation of the token, which no longer happens. */
	if (node->action == VOTE_RETURN_EXTRA)
		node->action = VOTE_KEEP;
	if (node->has_settled)
		notify_qdevice(cluster, i);
	for (int step = 0; step < 6; step++) {
		act(cluster, i);
		decide(cluster, i);
		if (extra_vote_needs_rotation(node->action))
			node->action = VOTE_KEEP;
	}
	if (delivers_first)
		deliver(cluster, false);
	count = queued;
	memcpy(waiting, queue, (size_t)count * sizeof(*queue));
	queued = 0;
	cut_link(cluster, 0);
	queued = count;
	memcpy(queue, waiting, (size_t)count * sizeof(*queue));
	return true;
}

static bool lose_link_early(struct cluster *cluster, int i)
{
	return lose_link(cluster, i, false);
}

static bool lose_link_in_sync(struct cluster *cluster, int i)
{
	return lose_link(cluster, i, true);
}

static const struct event {
	const char *text; /* '@' is the node */
	bool (*happen)(struct cluster *cluster, int i);
	enum kind { STEP, REPAIR, FAULT } kind;
} events[] = {
	{ "the messages of @ arrive", arrive, STEP },
	{ "the nodes form a membership", join, STEP },
	{ "corosync-qdevice on @ checks the votes", notify_qdevice, STEP },
	{ "corosync-qdevice starts on @", start_qdevice, STEP },
	{ "the daemon on @ reads the state", decide, STEP },
	{ "the daemon on @ acts", act, STEP },
	{ "Pacemaker starts on @", start_pacemaker, STEP },
	{ "Pacemaker on @ sees its peer join", join_pacemaker, STEP },
	{ "@ fences its peer by the watchdog's wait", fence_by_watchdog, STEP },
	{ "@ fences its peer by the BMC", fence_by_bmc, STEP },
	{ "the daemon on @ is killed and restarted", kill_daemon, REPAIR },
	{ "the daemon on @ acts, with late messages", act_late, REPAIR },
	{ "corosync-qdevice on @ checks the votes, with late messages", notify_qdevice_late,
		REPAIR },
	{ "corosync-qdevice starts on @, with late messages", start_qdevice_late, REPAIR },
	{ "@ boots", boot, REPAIR },
	{ "the link between the nodes is mended", mend_link, REPAIR },
	{ "@ reaches qnetd again", mend_qnetd, REPAIR },
	{ "qnetd is back", start_qnetd, REPAIR },
	{ "@ loses its power", cut_power, FAULT },
	{ "@ is shut down", shut_down, FAULT },
	{ "Pacemaker is stopped on @", stop_pacemaker, FAULT },
	{ "the link between the nodes is cut", cut_link, FAULT },
	{ "the link fails, and the messages of @ wait", lose_link_early, FAULT },
	{ "the link fails, and the messages of @ reach only itself", lose_link_in_sync, FAULT },
	{ "@ is cut off from qnetd", cut_qnetd, FAULT },
	{ "@ is cut off from its peer and from qnetd", isolate, FAULT },
	{ "qnetd fails", stop_qnetd, FAULT },
	{ "corosync.conf is reloaded on @", reload, FAULT },
};
#define EVENTS ((int)(sizeof(events) / sizeof(*events)))

/* The search */

static struct state {
	struct cluster cluster;
	uint8_t event, node, faults; /* how it was reached first */
	uint32_t parent;
} * states;
static uint32_t *slots; /* open addressing: an index into `states` plus one */
static uint32_t state_count;
static uint32_t broken_at[PROMISES]; /* the same */
static unsigned broken;              /* a bit for each promise that the last event broke */

/*
 * One fault or join may come between a daemon's read and its action. Any number may come before it
 * takes the extra vote, because it asks Pacemaker first. False if this would be one too many.
 */
static bool age_actions(struct cluster *cluster)
{
	for (int i = 0; i < 2; i++) {
		struct node *node = &cluster->node[i];

		if (node->action_is_stale)
			return false;
		node->action_is_stale = node->action && node->action != VOTE_TAKE_EXTRA;
	}
	return true;
}

/* While messages are late, only the other node's daemons take steps. */
static bool may_happen(const struct cluster *cluster, const struct event *event, int i)
{
	if (!cluster->late.count || event->happen == arrive)
		return true;
	return i != cluster->late.message[0].sender &&
	       (event->happen == decide || event->happen == act ||
		       event->happen == notify_qdevice || event->happen == start_qdevice);
}

/* Lets the event happen with its immediate effects. no-quorum-policy=suicide resets a node. */
static bool apply(struct cluster *cluster, const struct event *event, int i)
{
	struct node *node = cluster->node;
	struct cluster next = *cluster;

	lost_quorum[0] = lost_quorum[1] = false;
	if (!may_happen(cluster, event, i) ||
		((event->kind == FAULT || event->happen == join) && !age_actions(&next)) ||
		!event->happen(&next, i))
		return false;
	*cluster = next;
	deliver(cluster, are_members(cluster));
	update_device_votes(cluster);
	if ((lost_quorum[0] || lost_quorum[1]) && are_members(cluster))
		broken |= BIT(KEEPS_QUORUM);
	if (lost_quorum[i] && !are_members(cluster) &&
		(event->happen == act || event->happen == reload))
		broken |= BIT(KEEPS_QUORUM_ALONE);
	if (lost_quorum[i] &&
		(event->happen == lose_link_early || event->happen == lose_link_in_sync))
		broken |= BIT(SURVIVES_FLAP);
	for (int k = 0; k < 4; k++) /* twice, because one reset may cause the other */
		if (lost_quorum[k % 2] && node[k % 2].had_quorum)
			cut_power(cluster, k % 2);
	update_device_votes(cluster);
	for (int k = 0; k < 2; k++)
		node[k].had_quorum |= node[k].pacemaker && node[k].quorate;
	if (!are_members(cluster) && node[0].had_quorum && node[1].had_quorum)
		broken |= BIT(ONE_PARTITION);
	return true;
}

/* Runs all steps in turn, until nothing changes any more. */
static void settle(struct cluster *cluster)
{
	for (int round = 0; round < MAX_ROUNDS; round++) {
		struct cluster before = *cluster;

		for (int at = 0; events[at].kind == STEP; at++)
			for (int i = 0; i < 2; i++)
				apply(cluster, &events[at], i);
		if (memcmp(&before, cluster, sizeof(before)) == 0)
			return;
	}
}

static bool is_settled(const struct cluster *cluster)
{
	struct cluster later = *cluster;

	settle(&later);
	return memcmp(&later, cluster, sizeof(later)) == 0;
}

static bool votes_normally(const struct node *node)
{
	return suits_ffsplit(node) && highest_expected(node) == NORMAL_VOTES && node->quorum == 2 &&
	       node->quorate && node->qdevice && !node->last_node;
}

/* The promises about what holds once the daemons have had their turn. */
static unsigned judge_settled(struct cluster cluster)
{
	unsigned found = 0;

	settle(&cluster);
	for (int i = 0; i < 2; i++) {
		const struct node *node = &cluster.node[i];
		bool reaches_qnetd = !node->qnetd_cut && !cluster.qnetd_down;

		if (decide(&cluster, i) && node->action)
			found |= BIT(COMES_TO_REST);
		if (are_members(&cluster) && !votes_normally(node))
			found |= BIT(NORMAL_VOTING);
		if (!are_members(&cluster) && node->quorate &&
			sum_votes(node, false) < node->quorum)
			found |= BIT(SURVIVES_QNETD);
		if (node->on && node->ran_last && reaches_qnetd && !cluster.node[!i].on &&
			!node->quorate)
			found |= BIT(RESTARTS_ALONE);
	}
	return found;
}

static uint32_t *find_slot(const struct cluster *cluster)
{
	uint64_t words[(sizeof(*cluster) + 7) / 8] = { 0 }, hash = 0;
	uint32_t at;

	memcpy(words, cluster, sizeof(*cluster));
	for (size_t k = 0; k < sizeof(words) / sizeof(*words); k++) {
		hash = (hash ^ words[k]) * 0x9e3779b97f4a7c15;
		hash ^= hash >> 32;
	}
	for (at = hash % (2 * MAX_STATES); slots[at]; at = (at + 1) % (2 * MAX_STATES))
		if (memcmp(&states[slots[at] - 1].cluster, cluster, sizeof(*cluster)) == 0)
			break;
	return &slots[at];
}

/* A state that breaks a promise is kept for its sequence, even if it is a known one. */
static void add_state(const struct state *state, unsigned breaks)
{
	uint32_t *slot = find_slot(&state->cluster);
	bool is_wanted = !*slot;

	if (state_count == MAX_STATES)
		abort();
	if (!*slot) {
		*slot = state_count + 1;
		breaks |= judge_settled(state->cluster);
	}
	for (int promise = 0; promise < PROMISES; promise++)
		if (breaks >> promise & 1 && !broken_at[promise]) {
			broken_at[promise] = state_count + 1;
			is_wanted = true;
		}
	if (is_wanted)
		states[state_count++] = *state;
}

static void expand(uint32_t parent, bool by_faults)
{
	if (by_faults && scenario->calm && !is_settled(&states[parent].cluster))
		return;
	for (int at = 0; at < EVENTS; at++)
		for (int i = 0; i < 2 && (events[at].kind == FAULT) == by_faults; i++) {
			struct state next = { states[parent].cluster, (uint8_t)at, (uint8_t)i,
				(uint8_t)(states[parent].faults + by_faults), parent };

			broken = 0;
			if (apply(&next.cluster, &events[at], i))
				add_state(&next, broken);
		}
}

static unsigned broken_promises(void)
{
	unsigned found = 0;

	for (int promise = 0; promise < PROMISES; promise++)
		found |= broken_at[promise] ? BIT(promise) : 0;
	return found;
}

/* A mutant only has to break certain promises, so its search ends there. */
static bool is_mutant_caught(void)
{
	return scenario->mutant && (broken_promises() & scenario->breaks) == scenario->breaks;
}

/* Finds the states with no fault, then those with one more, and so on. */
static void search(void)
{
	struct state start = { 0 };
	uint32_t level = 0;

	memset(slots, 0, 2 * MAX_STATES * sizeof(*slots));
	memset(broken_at, 0, sizeof(broken_at));
	state_count = 0;
	boot(&start.cluster, 0);
	boot(&start.cluster, 1);
	settle(&start.cluster);
	add_state(&start, 0);
	for (int count = 0; level < state_count; count++) {
		uint32_t end;

		for (uint32_t at = level; at < state_count; at++) {
			if (is_mutant_caught())
				return;
			expand(at, false);
		}
		for (end = state_count; level < end; level++)
			if (count < scenario->faults)
				expand(level, true);
	}
}

static void print_sequence(uint32_t at)
{
	const struct state *state = &states[at];

	if (!at)
		return;
	print_sequence(state->parent);
	printf("#   %c ", "-+!"[events[state->event].kind]);
	for (const char *text = events[state->event].text; *text; text++)
		putchar(*text == '@' ? 'a' + state->node : *text);
	for (int i = 0; i < 2; i++) {
		const struct node *node = &state->cluster.node[i];

		printf("; %c: %u+%u of %u%s%s", 'a' + i, node->entry[i].votes,
			node->entry[DEVICE].votes, highest_expected(node),
			node->quorate ? ", quorate" : "", node->last_node ? ", last" : "");
	}
	putchar('\n');
}

static const struct scenario scenarios[] = {
	{ "two faults at any moment keep all promises", .faults = 2, .late = true },
	{ "any number of faults, one at a time, keep all promises", .faults = INT_MAX,
		.calm = true },
	{ "known limit: three faults, one of them while normal voting is being restored",
		.faults = 3, .breaks = BIT(ONE_PARTITION) | BIT(KEEPS_QUORUM) },
	{ "known limit: a reload drops the extra vote, also while qnetd is unreachable",
		.faults = 3, .calm = true, .reloads = true, .breaks = BIT(KEEPS_QUORUM_ALONE) },

	{ "without the check for qnetd's vote", .faults = 2, .mutant = MUTANT_DEVICE_VOTE,
		.breaks = BIT(COMES_TO_REST) },
	{ "if every node cancels wait_for_all", .faults = 2, .mutant = MUTANT_ALWAYS_LAST,
		.breaks = BIT(ONE_PARTITION) },
	{ "without the file of the last node", .faults = 2, .mutant = MUTANT_NO_FILE,
		.breaks = BIT(RESTARTS_ALONE) },
	{ "if the extra vote is returned first", .faults = 2, .mutant = MUTANT_NO_SUSPEND,
		.breaks = BIT(KEEPS_QUORUM) },
	{ "without the check of the quorum threshold", .faults = 3, .mutant = MUTANT_QUORUM,
		.breaks = BIT(NORMAL_VOTING) },
	{ "without wait_for_all", .faults = 2, .mutant = MUTANT_NO_WAIT_FOR_ALL,
		.breaks = BIT(ONE_PARTITION) },
	{ "without quorum.expected_votes", .faults = 2, .calm = true,
		.mutant = MUTANT_NO_EXPECTED_VOTES, .breaks = BIT(ONE_PARTITION) },
	{ "if systemd gives up restarting corosync-qdevice", .faults = 1,
		.mutant = MUTANT_START_LIMIT, .breaks = BIT(NORMAL_VOTING) },
	{ "if the extra vote is returned without a pause", .faults = 1, .late = true,
		.mutant = MUTANT_NO_PAUSE, .breaks = BIT(KEEPS_QUORUM) },
	{ "without the third vote", .faults = 2, .mutant = MUTANT_NO_THIRD_VOTE,
		.breaks = BIT(SURVIVES_FLAP) },
	{ "if the last node has only two votes", .faults = 2, .mutant = MUTANT_TWO_VOTES,
		.breaks = BIT(SURVIVES_FLAP) },
	{ 0 },
};

static void try_scenario(bool prints)
{
	bool as_expected;

	search();
	as_expected = scenario->mutant ? is_mutant_caught() : broken_promises() == scenario->breaks;
	ok(as_expected, "%s%s", scenario->mutant ? "a promise breaks " : "", scenario->text);
	printf("# %u states\n", state_count);
	for (int promise = 0; promise < PROMISES; promise++) {
		if (!broken_at[promise])
			continue;
		printf("# broken: %s\n", promise_texts[promise]);
		if (prints || !as_expected)
			print_sequence(broken_at[promise] - 1);
	}
}

/* In the model wait_for_all makes these checks redundant, but a stalled peer can evade it. */
static void check_extra_vote_conditions(void)
{
	const struct vote_state alone = { .own_votes = 1,
		.device_votes = 1,
		.expected_votes = NORMAL_VOTES,
		.quorum = NORMAL_QUORUM,
		.quorate = true,
		.has_device_vote = true,
		.peer_is_down = true };
	struct vote_state state = alone;

	same(extra_vote_next(&state), VOTE_TAKE_EXTRA, "the last node takes the extra vote");
	state.peer_is_down = false;
	same(extra_vote_next(&state), VOTE_KEEP, "... not before its peer is fenced");
	state = alone;
	state.quorate = state.has_device_vote = false;
	same(extra_vote_next(&state), VOTE_KEEP, "... not without quorum");
}

/* The model has neither time nor the device's name, and does not need corosync-qdevice to last. */
static void check_steps(void)
{
	struct vote_state state = { .own_votes = 2,
		.device_votes = 1,
		.expected_votes = NORMAL_VOTES,
		.quorum = NORMAL_QUORUM,
		.quorate = true };

	same(extra_vote_next(&state), VOTE_SUSPEND_DEVICE, "a single node never has four votes");
	state.quorum = 3;
	ok(extra_vote_next(&state) != VOTE_SUSPEND_DEVICE, "... but keeps a device that it needs");
	state.quorum = NORMAL_QUORUM;
	state.device_votes = 0;
	same(extra_vote_next(&state), VOTE_TAKE_ALL, "... and takes the third before it writes");
	state.peer_votes = 1;
	same(extra_vote_next(&state), VOTE_RETURN_EXTRA, "with its peer it returns the extra vote");
	state.device_is_stuck = true;
	same(extra_vote_next(&state), VOTE_KEEP, "... unless the device cannot register");

	state = (struct vote_state){ .own_votes = 3,
		.expected_votes = 5,
		.quorum = 3,
		.quorate = true,
		.is_last_node = true };
	same(extra_vote_next(&state), VOTE_RESTORE_EXPECTED, "after a flap it expects three again");
	state.peer_votes = 1;
	same(extra_vote_next(&state), VOTE_FORGET_LAST_NODE, "after a join the record goes first");
	same(extra_vote_delay(&state, VOTE_RETURN_THIRD, TOKEN_MS), 0,
		"the third vote goes at once");
	state.device_is_alive = true;
	same(extra_vote_delay(&state, VOTE_RETURN_THIRD, TOKEN_MS), TOKEN_MS,
		"... unless corosync-qdevice has yet to exit");
}

int main(int argc, char **argv)
{
	(void)argv;
	states = calloc(MAX_STATES, sizeof(*states));
	slots = calloc(2 * MAX_STATES, sizeof(*slots));
	if (!states || !slots)
		abort();
	check_extra_vote_conditions();
	check_steps();
	for (scenario = scenarios; scenario->text; scenario++)
		try_scenario(argc > 1);
	free(states);
	free(slots);
	return done();
}
