// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * window: opens and closes this node's end of a migration window (window.h) for ringd, which must
 * not wait for DRBD. Requests:
 * - open or close, the window's line, how many ms that may take, for how many ms it stays open at
 *   most, and the node that asks. The answer is empty.
 * - settle: closes every window that has expired. The answer has the ms until the next one expires
 *   (0: there is none), and after a tab which one could not be closed, and why.
 */
#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/helper.h"
#include "base/log.h"
#include "base/state.h"
#include "drbd/window.h"

#define GUARD     "window.tool"
#define SETTLE_MS 20000 /* that closing one window may take */
#define RETRY_MS  5000  /* until one that could not be closed is tried again */

static const char no_right[] =
	"DRBD 9 demands CAP_SYS_ADMIN (restart ringd; its unit's CapabilityBoundingSet must have it)";

static int open_or_close(
	const char *verb, const char *line, const char *left, const char *span, const char *from)
{
	struct deadline deadline = deadline_start(atol(left));
	auto_close int locked = state_lock("windows", &deadline);
	struct window_work work = {
		.fsm.job = strcmp(verb, "open") == 0 ? DUAL_PRIMARY_JOB_RECEIVE
						     : DUAL_PRIMARY_JOB_RELEASE,
		.guard = GUARD,
		.ms = atol(span),
	};
	int r = window_parse(&work.window, line);

	if (r < 0 || !*from)
		return helper_answer(EINVAL, "that is not a dual-primary request");
	if (locked < 0)
		return helper_answer(-locked,
			"another call that begins or ends a dual-primary phase is still running");
	/* In the source's line the peer is this node: here it is the source, named by `from`. */
	work.window.target = true;
	snprintf(work.window.peer, sizeof(work.window.peer), "%s", from);
	r = window_run(&work, &deadline);
	if (r < 0 && strstr(work.why, "Operation not permitted"))
		return helper_answer(EPERM, "%s", no_right);
	return helper_answer(r < 0 ? -r : 0, "%s", r < 0 ? work.why : "");
}

static int settle_all(void)
{
	DIR *folder = opendir(STATE_DIR);
	char problem[700] = "";
	struct dirent *entry;
	long next = 0;

	while (folder && (entry = readdir(folder))) {
		const char *instance = entry->d_name + strlen(WINDOW_PREFIX);
		struct deadline deadline = deadline_start(SETTLE_MS);
		struct window_work work = { .fsm.job = DUAL_PRIMARY_JOB_SWEEP, .guard = GUARD };
		int r = 0;

		if (strncmp(entry->d_name, WINDOW_PREFIX, strlen(WINDOW_PREFIX)) == 0)
			r = window_settle(&work, instance, &deadline);
		if (r >= 0)
			continue;
		if (work.left == 0 && r != -EBUSY)
			snprintf(problem, sizeof(problem), "\t%s: %s", instance, work.why);
		if (work.left == 0)
			work.left = RETRY_MS;
		next = next == 0 || work.left < next ? work.left : next;
	}
	if (folder)
		closedir(folder);
	return helper_answer(0, "%ld%s", next, problem);
}

int main(void)
{
	const char *fields[HELPER_FIELDS];
	static char buffer[4096];
	int r = helper_request(buffer, sizeof(buffer), fields);

	log_open("window", "");
	if (r < 0)
		return helper_answer(-r, "the request is malformed");
	if (strcmp(fields[0], "settle") == 0)
		return settle_all();
	return open_or_close(fields[0], fields[1], fields[2], fields[3], fields[4]);
}
