/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A host that is cut off notices that only after seconds, and its CIB can later replace the
 * cluster's if it has more changes. So the helper makes one change at a time, each after a round of
 * Corosync's token that has found quorum.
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

#endif
