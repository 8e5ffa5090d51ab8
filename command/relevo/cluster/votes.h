/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Corosync's membership and votes, and whether quorum survives the loss of some nodes. */
#ifndef RELEVO_VOTES_H
#define RELEVO_VOTES_H

#include "cli/common.h"
#include "cluster/cluster_tools.h"

/* Twice the hosts that relevo changes, so that status can still report on a larger cluster. */
#define VOTES_NODES (2 * CLUSTER_HOSTS_MAX)

struct votes {
	int total, quorum; /* as this node counts them; 0: not known */
	int device;        /* the votes of the quorum device; 0: none, or suspended */
	int expected;      /* with the votes of nodes that are lost already */
	long tie;          /* the node that breaks a tie; 0: none */
	bool lacks_quorum;
	int count;
	struct {
		long id; /* the node id in Corosync and Pacemaker */
		int votes;
		bool has_device_vote;
		char name[CLUSTER_NAME_MAX];
	} node[VOTES_NODES];
};

/* Reads the answer of the helper "votes". False if it is something else. */
bool votes_read(struct votes *ret, const char *line);

/* The call of that helper, for cluster_call_all(). It includes the names of the nodes. */
struct cluster_call votes_call(void);

/* Asks the helper. False if Corosync does not answer. The only function here that is not pure. */
bool votes_ask(struct votes *ret, const struct deadline *deadline);

/* True for a Corosync member. */
bool votes_has_member(const struct votes *votes, long id);

/* True for a member that should have the quorum device's vote, and does not. */
bool votes_lacks_device(const struct votes *votes, long id);

/*
 * True if all nodes that are left have quorum when `count` nodes are lost at once. The quorum
 * device counts only if each of them has its vote.
 */
bool votes_suffice(const struct votes *votes, const long *lost, int count);

#endif
