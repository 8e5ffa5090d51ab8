// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_start_watch: reads the state of one replica at a time, from the kernel. */
#include "domain_start_watch.h"

#include <unistd.h>

#include "base/deadline.h"
#include "drbd/fence_view.h"
#include "drbd/mirror_record.h"
#include "drbd/mirror_tools.h"

/* A start that has not begun by then is blocked, and must not hold the other VMs here. */
#define WATCH_MS (30 * 60 * 1000)
#define PAUSE_MS 1000
#define TIDY_MS  120000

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

void domain_watch_starts(char *const resources[], int lock, const char *any)
{
	struct deadline deadline = deadline_in(WATCH_MS);

	for (; *resources; resources++)
		await_start(*resources, &deadline);
	close(lock);
	deadline = deadline_in(TIDY_MS);
	fence_tidy(any, &deadline);
}
