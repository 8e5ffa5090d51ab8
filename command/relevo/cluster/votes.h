/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Corosync's membership and votes, and whether quorum survives the loss of some nodes. Pure. */
#ifndef RELEVO_VOTES_H
#define RELEVO_VOTES_H

#include <stdbool.h>

#define VOTES_NODES 64

struct votes {
	int total, quorum; /* 0: not known */
	int expected;      /* with the votes of nodes that are lost already */
	long tie;          /* the node that breaks a tie; 0: none */
	int count;
	struct {
		long id; /* the node id in Corosync and Pacemaker */
		int votes;
		char name[64];
	} node[VOTES_NODES];
};

/* Reads the answer of the helper "votes". False if it is something else. */
bool votes_read(struct votes *ret, const char *line);

/* True if those that are left have quorum when `count` nodes are lost at once. */
bool votes_suffice(const struct votes *votes, const long *lost, int count);

#endif
