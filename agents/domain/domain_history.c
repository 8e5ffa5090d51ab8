// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_history: the progress of a sweep is a key in the VM's state, so a stop removes it. */
#include "domain_history.h"

#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "cib/fail_count.h"
#include "cib/migration_records.h"
#include "cib/pacemaker.h"

#define KEY      "history"
#define CIB_PART 8 /* a call may take an eighth of the time that is left */

#define HISTORY_TICK_MS 1000
#define FAIL_COUNT_MS   10000

void domain_history_clear(const struct call *call, const char *node)
{
	struct deadline part = deadline_part(&call->deadline, CIB_PART);
	char why[REASON_MAX];

	if (migration_records_delete(call->instance, node, true, &part, why) < 0)
		log_line(LOG_WARNING,
			"cannot delete the record of an earlier migration to '%s': %s", node, why);
}

void domain_history_fail_migration(const struct call *call, long long began)
{
	const struct deadline reserve = deadline_reserve(&call->deadline);
	long long elapsed = deadline_now() - began;
	char why[REASON_MAX];

	if (!pacemaker_has_cib())
		return;
	if (elapsed < HISTORY_TICK_MS)
		deadline_pause(&call->deadline, (long)(HISTORY_TICK_MS - elapsed));
	else if (fail_count_add_migration(call->instance, elapsed,
			 deadline_within(&reserve, FAIL_COUNT_MS), why) < 0)
		log_line(LOG_WARNING,
			"cannot set the fail count of the migration: %s (check relevo status)",
			why);
}

static void save_progress(const struct call *call, const char *progress)
{
	struct state state;

	if (state_load(&state, call->state) == 0 && state_set(&state, KEY, progress) == 0)
		state_save_changes(&state);
}

void domain_history_sweep(const struct call *call)
{
	struct deadline part = deadline_part(&call->deadline, CIB_PART);
	const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");
	char progress[8], why[REASON_MAX];
	struct state state;

	if (!node || !pacemaker_has_cib() || state_load(&state, call->state) < 0)
		return;
	/* The first monitor is part of a transition, such as a failover, and must not delay it. */
	if (!state_get(&state, KEY, progress, sizeof(progress)))
		save_progress(call, "due");
	else if (strcmp(progress, "due") == 0 &&
		 migration_records_sweep(call->instance, node, &part, why) == 0)
		save_progress(call, "swept");
}
