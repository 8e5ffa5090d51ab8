/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The promotion score: how well this node is suited to be the primary, by its data. Pure. */
#ifndef RELEVO_MIRROR_SCORE_H
#define RELEVO_MIRROR_SCORE_H

#include <stdbool.h>

#include "drbd/drbd.h"

/* remove_master_score_if_peer_primary: false, true, and unexpected. */
enum mirror_if_primary { MIRROR_SCORE, MIRROR_NO_SCORE, MIRROR_UNLESS_EXPECTED };

struct mirror_scores {
	long consistent, remote, alone, best; /* the four of adjust_master_score */
	enum mirror_if_primary if_primary;
	bool tiebreaker; /* a node without a disk gets none */
};

/* Instead of a score: the one that pacemaker has must stay. */
#define MIRROR_SCORE_KEEP (-1)

/* Reads adjust_master_score. False if it is not four numbers, or one is lower than the last. */
bool mirror_scores_parse(const char *text, struct mirror_scores *ret);

/*
 * The score for a state: 0 is none; a state that passes by itself, such as Negotiating, keeps the
 * score. `expected`: pacemaker knows that a peer is primary.
 */
long mirror_score(const struct drbd *drbd, const struct mirror_scores *scores, bool expected);

/*
 * True of a primary with good data whose I/O waits for DRBD's quorum. Its guest may not end: so it
 * keeps its score, the best one, until another node can take the guest over.
 */
bool mirror_is_stranded(const struct drbd *drbd);

enum mirror_claim { MIRROR_STAYS, MIRROR_YIELDS, MIRROR_LOOKS_AGAIN };

/*
 * What a stranded primary does about the best score of the other nodes, `rival` (0: none). Until it
 * is `late` that may be older than the loss of the quorum.
 */
enum mirror_claim mirror_claim(const struct mirror_scores *scores, long rival, bool late);

#endif
