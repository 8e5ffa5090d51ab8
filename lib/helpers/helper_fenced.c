// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * fenced: asks pacemaker's fencer when a node was last fenced successfully. The request has the
 * node's name and how many ms that may take; the answer is a time in seconds since 1970, 0 for
 * never.
 */
#include <errno.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/value.h"
#include "cib/pacemaker.h"
#include "drbd/fence_view.h"
#include "ring/ring_ask.h"

int main(void)
{
	char buffer[1024];
	const char *fields[HELPER_FIELDS];
	struct pacemaker_call call = { 0 };
	struct deadline deadline;
	auto_free char *text = NULL;
	long ms;
	int r;

	if (helper_request(buffer, sizeof(buffer), fields) < 0 || !guest_name_is_good(fields[0]) ||
		*fields[0] == '-' || value_integer(fields[1], &ms) < 0 || ms <= 0)
		return helper_answer(EPROTO, "the request is malformed");
	deadline = deadline_in(ms);
	call.argv = (const char *[]){ PACEMAKER_FENCINGS(fields[0]), NULL };
	r = pacemaker_run(&call, &deadline, &text);
	if (r == -ENOENT || r == -EACCES)
		return helper_answer(ENOENT, "there is no stonith_admin");
	if (r < 0)
		return helper_answer(-r, "pacemaker's fencer does not answer: %s", call.said);
	if (r != PACEMAKER_DONE)
		return helper_answer(EIO, "%s", call.why);
	return helper_answer(0, "%lld", fence_history_read(text, call.size, fields[0]));
}
