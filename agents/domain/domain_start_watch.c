// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_start_watch: reads the state of one replica at a time, from the kernel. */
#include "domain_start_watch.h"

#include <stdio.h>

#include "base/deadline.h"
#include "base/helper.h"
#include "drbd/fence_view.h"
#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"

/* A start that has not begun by then is blocked, and must not hold the other VMs here. */
#define WATCH_MS (30L * 60 * 1000)
#define PAUSE_MS 1000

#define END_MS         60000
#define RETRY_MS       120000
#define RETRY_PAUSE_MS 5000

static void await_start(const char *resource, const struct deadline *deadline)
{
	struct mirror mirror = { .resource = resource };
	struct mirror_record record;

	mirror_record_find(&record, resource);
	mirror_record_give_minors(&record, &mirror);
	while (deadline_left(deadline) > 0 && !fence_is_clear(resource)) {
		int r = mirror_look(&mirror, false, deadline);

		if (r == 0 || (r == 1 && mirror.drbd.role == DRBD_PRIMARY))
			return;
		deadline_pause(deadline, PAUSE_MS);
	}
}

static bool end_preference(const char *node)
{
	struct deadline deadline = deadline_in(END_MS);
	char ms[16];
	const char *const fields[] = { node, ms, "end", NULL };
	struct answer answer;

	snprintf(ms, sizeof(ms), "%d", END_MS);
	return helper_ask("starts", fields, NULL, &deadline, &answer) == 0;
}

void domain_watch_starts(char *const resources[], const char *node)
{
	struct deadline deadline = deadline_in(WATCH_MS);

	for (; *resources; resources++)
		await_start(*resources, &deadline);
	deadline = deadline_in(RETRY_MS);
	while (!end_preference(node) && deadline_left(&deadline) > 0)
		deadline_pause(&deadline, RETRY_PAUSE_MS);
}
