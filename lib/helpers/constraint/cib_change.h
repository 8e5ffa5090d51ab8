/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * How the helpers change the CIB, so that a node that is cut off cannot erase a constraint later.
 *
 * When partitions meet, the CIB with the higher epoch replaces the other; between equal epochs,
 * either may. A node notices only after seconds that it is cut off, and applies its own changes
 * meanwhile. Two rules bound the damage, however many DRBD resources there are:
 *
 * 1. A host makes one change at a time. Each follows a round of Corosync's token that has found
 *    quorum, and adds one epoch at most. That is all the lead that these helpers give a host that
 *    is cut off.
 * 2. Each update of the handlers' constraints comes with changes that only add an epoch. So a
 *    partition that continues without that host is further ahead.
 */
#ifndef RELEVO_CIB_CHANGE_H
#define RELEVO_CIB_CHANGE_H

#include <stdbool.h>

#include "base/deadline.h"
#include "cib/pacemaker.h"

/* The longest that one call may take, because the handlers of all resources wait for it. */
#define CIB_TOOL_MS 25000

#define CIB_NO_QUORUM "this partition is not quorate"

/* Lets the token go round. True if the partition is quorate then. */
bool cib_confirm_quorum(const struct deadline *deadline);

/*
 * Runs a tool that makes one change. 0, or -errno with the reason in call->why. After a round
 * without quorum, all further changes of this process fail at once, with -EAGAIN.
 */
int cib_change(struct pacemaker_call *call, const struct deadline *deadline);

/* The epochs that are added for the second rule. */
struct added_epochs {
	/* Against a peer that has left. Pacemaker saves them only with the update that follows. */
	int before;
	/*
	 * Against a member, which would get earlier ones too. If it is cut off, it either has the
	 * update or lacks these epochs. Pacemaker saves them only with a later update.
	 */
	int after;
	/*
	 * A node that is joining applies all changes to a CIB of its own, and refuses a creation if
	 * that has one of the constraints. It must not gain epochs then. So only nodes on which
	 * this XPath predicate of <cib> holds add the epochs `before`. NULL for all nodes.
	 */
	const char *condition;
};

/* As cib_change(), with these epochs. */
int cib_update(struct pacemaker_call *call, const struct added_epochs *epochs,
	const struct deadline *deadline);

#endif
