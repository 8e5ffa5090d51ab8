// SPDX-License-Identifier: GPL-2.0-or-later
/* cib_change: the helper `quorum` asks Corosync, and a lock orders the changes of this host. */
#include "cib_change.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/state.h"

/* A CIB in a file needs no Corosync. */
bool cib_confirm_quorum(const struct deadline *deadline)
{
	const char *const fields[] = { "round", NULL };
	struct answer answer;
	int r = helper_ask("quorum", fields, NULL, deadline_within(deadline, CIB_TOOL_MS), &answer);

	return r == 0 ? strcmp(answer.text, "yes") == 0 : r == -ENOTCONN && getenv("CIB_file");
}

static int refuse(struct pacemaker_call *call, int error, const char *why)
{
	snprintf(call->why, sizeof(call->why), "%s", why);
	return error;
}

int cib_change(struct pacemaker_call *call, const struct deadline *deadline)
{
	static bool is_cut_off;
	/* Without room for the lock the change is still made, because I/O may be waiting for it. */
	auto_close int lock = getenv("CIB_file") ? -1 : state_lock("cib-change", deadline);
	int r;

	if (lock == -ETIMEDOUT)
		return refuse(call, lock, "an earlier change of the CIB has not ended");
	is_cut_off = is_cut_off || !cib_confirm_quorum(deadline);
	if (is_cut_off)
		return refuse(call, -EAGAIN, CIB_NO_QUORUM);
	r = pacemaker_run(call, deadline_within(deadline, CIB_TOOL_MS), NULL);
	return r > 0 ? -EIO : r;
}
