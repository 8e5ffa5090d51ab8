// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_history: its keys are in the VM's state, so a stop removes them. */
#include "domain_history.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "base/deadline.h"
#include "base/log.h"
#include "base/state.h"
#include "cib/migration_records.h"
#include "cib/pacemaker.h"
#include "migration_expiry.h"

#define SWEEP_KEY     "history"
#define MIGRATION_KEY "migration" /* the instant of its start, and its target */
#define CIB_PART      8           /* a call may take an eighth of the time that is left */

#define HISTORY_TICK_MS 1000
#define EXPIRY_MS       10000

void domain_history_clear(const struct call *call, const char *node)
{
	struct deadline part = deadline_part(&call->deadline, CIB_PART);
	char why[REASON_MAX];

	if (migration_records_delete(call->instance, node, true, &part, why) < 0)
		log_line(LOG_WARNING,
			"cannot delete the record of an earlier migration to '%s': %s", node, why);
}

static void save_key(const struct call *call, const char *key, const char *value)
{
	struct state state;

	if (state_load(&state, call->state) == 0 && state_set(&state, key, value) == 0)
		state_save_changes(&state);
}

void domain_history_begin_migration(const struct call *call, const char *target)
{
	char value[STATE_MAX];

	snprintf(value, sizeof(value), "%lld %s", deadline_now(), target);
	save_key(call, MIGRATION_KEY, value);
}

void domain_history_end_migration(const struct call *call)
{
	save_key(call, MIGRATION_KEY, NULL);
}

static void warn_of_expiry(const struct call *call, const char *why)
{
	log_line(LOG_WARNING,
		"Pacemaker may ignore the failed migration: %s (run crm_resource --refresh --resource %s)",
		why, call->instance);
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
	else if (migration_expiry_postpone(
			 call->instance, elapsed, deadline_within(&reserve, EXPIRY_MS), why) < 0)
		warn_of_expiry(call, why);
}

void domain_history_probe_target(const struct call *call)
{
	const struct deadline reserve = deadline_reserve(&call->deadline);
	const struct deadline half = deadline_part(&reserve, 2);
	char value[STATE_MAX], why[REASON_MAX], *end;
	struct state state;
	long long elapsed;

	if (!pacemaker_has_cib() || state_load(&state, call->state) < 0 ||
		!state_get(&state, MIGRATION_KEY, value, sizeof(value)))
		return;
	elapsed = deadline_now() - strtoll(value, &end, 10);
	if (*end == ' ' && migration_expiry_probe(call->instance, end + 1, elapsed,
				   deadline_within(&half, EXPIRY_MS), why) < 0)
		warn_of_expiry(call, why);
}

void domain_history_sweep(const struct call *call)
{
	struct deadline part = deadline_part(&call->deadline, CIB_PART);
	const char *node = getenv("OCF_RESKEY_CRM_meta_on_node");
	char progress[8], why[REASON_MAX];
	struct state state;

	if (!node || !pacemaker_has_cib() || state_load(&state, call->state) < 0)
		return;
	if (state_set(&state, MIGRATION_KEY, NULL) == 0)
		state_save_changes(&state);
	/* The first monitor is part of a transition, such as a failover, and must not delay it. */
	if (!state_get(&state, SWEEP_KEY, progress, sizeof(progress)))
		save_key(call, SWEEP_KEY, "due");
	else if (strcmp(progress, "due") == 0 &&
		 migration_records_sweep(call->instance, node, &part, why) == 0)
		save_key(call, SWEEP_KEY, "swept");
}
