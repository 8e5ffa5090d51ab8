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

/* -EIO if the condition does not hold here, or the epoch is above 1,000,000, where sums end. */
static int add_epoch_where(
	struct pacemaker_call *call, const char *condition, const struct deadline *deadline)
{
	const char *argv[] = { "cibadmin", "--modify", "--xpath", NULL, "--xml-text",
		"<cib epoch='epoch++'/>", NULL };
	auto_free char *path = NULL;
	int r;

	if (asprintf(&path, "/cib[%s]", condition) < 0) {
		path = NULL;
		return refuse(call, -ENOMEM, strerror(ENOMEM));
	}
	argv[3] = path;
	call->argv = argv;
	r = cib_change(call, deadline);
	call->argv = NULL;
	return r;
}

int cib_change_twice(
	struct pacemaker_call *call, const char *condition, const struct deadline *deadline)
{
	static const char *const bump[] = { "cibadmin", "--bump", NULL };
	struct pacemaker_call first = { 0 };
	int r = condition ? add_epoch_where(&first, condition, deadline) : 0;

	if (!condition || r == -EIO) {
		first.argv = bump;
		r = cib_change(&first, deadline);
	}
	return r < 0 ? refuse(call, r, first.why) : cib_change(call, deadline);
}
