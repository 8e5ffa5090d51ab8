/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * How the helpers change the CIB, so that a node that is cut off cannot erase a constraint later.
 *
 * When partitions meet, the CIB with the higher epoch replaces the other. A node notices only after
 * seconds that it is cut off, and applies its own changes meanwhile. Two rules bound the damage,
 * however many DRBD resources there are:
 *
 * 1. A host makes one change at a time. Each follows a round of Corosync's token that has found
 *    quorum, and adds one epoch. So a node that is cut off is at most one epoch ahead.
 * 2. Each update of the handlers' constraints is preceded by a change that only adds an epoch. So
 *    a partition that continues without that node is two epochs ahead. One would not do: between
 *    equal epochs, the number of status updates decides.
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

/*
 * The same after the added epoch, which comes first because Pacemaker saves the epoch only with a
 * change of the configuration.
 *
 * A node that is joining applies all changes to a CIB of its own, and refuses a creation if that
 * has one of the constraints. It must not gain the added epoch then. `condition` is therefore an
 * XPath predicate on <cib>, and only nodes on which it holds add the epoch; NULL for all nodes.
 */
int cib_change_twice(
	struct pacemaker_call *call, const char *condition, const struct deadline *deadline);

#endif
