/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decides whether this node may be promoted for a DRBD resource. If it may, DRBD is asked without
 * force, and can still refuse.
 */
#ifndef RELEVO_PROMOTE_CHECK_H
#define RELEVO_PROMOTE_CHECK_H

#include <stdbool.h>

#include "base/deadline.h"
#include "drbd.h"

struct mirror_facts {
	bool pacemaker;    /* it promotes: it has demoted or fenced an older primary before */
	bool cluster;      /* pacemaker calls, or corosync runs here */
	int quorate;       /* as mirror_quorum() returns it */
	bool two_wanted;   /* the cluster wants two primaries */
	unsigned split;    /* a bit for each peer with a split brain, as in mirror_record.h */
	bool quorum;       /* DRBD's own quorum is on: it keeps every other part from writing */
	bool tiebreaker;   /* a node without a disk only votes (diskless=tiebreaker) */
	bool dont_care;    /* DRBD's fencing policy is dont-care */
	bool two_allowed;  /* DRBD allows two primaries: it would not ask about the other one */
	bool need_fencing; /* refuse then */
	bool peers_off;    /* without a cluster: every peer is proven off */
	bool alone;        /* without pacemaker: the administrator answers for the peer */
};

enum promote_verdict {
	PROMOTE_ALLOWED,
	PROMOTE_PEER_PRIMARY, /* a peer is primary, or has just failed and DRBD has not noticed */
	PROMOTE_FORBIDDEN,
};

/*
 * Unless the promotion is allowed, `ret_why` gives the reason and names the peer concerned; it is
 * valid until the next call. `ret_hint` says what the operator can do, or is NULL.
 */
enum promote_verdict promote_check(const struct drbd *drbd, const struct mirror_facts *facts,
	const char **ret_why, const char **ret_hint);

/* During a dual-primary phase: true if the other primary is no longer connected. */
bool mirror_has_lost_end(const struct drbd *drbd);

/*
 * Asks corosync, by the helper `quorum`, whether this node's partition of the cluster is quorate.
 * 1, 0, -ENOTCONN if no corosync runs here, or another -errno if it does not answer.
 */
int mirror_quorum(const char *guard, const struct deadline *deadline);

#endif
