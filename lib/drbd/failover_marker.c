// SPDX-License-Identifier: GPL-2.0-or-later
/* failover_marker: a state file with an instant. If it cannot be written, nothing is postponed. */
#include "failover_marker.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/state.h"

#define NAME "failover"

void failover_marker_set(void)
{
	struct state state;
	char now[24];

	snprintf(now, sizeof(now), "%lld", deadline_now());
	state_load(&state, NAME);
	if (state_set(&state, "at", now) == 0)
		state_save(&state);
}

void failover_marker_renew(void)
{
	if (failover_marker_is_set())
		failover_marker_set();
}

bool failover_marker_is_set(void)
{
	struct state state;
	char text[24];
	long long age;

	if (state_load(&state, NAME) < 0 || !state_get(&state, "at", text, sizeof(text)))
		return false;
	age = deadline_now() - strtoll(text, NULL, 10);
	return age >= 0 && age < FAILOVER_MARKER_MS;
}

bool failover_is_taking_over(void)
{
	struct deadline now = deadline_in(0);
	auto_close int lock = state_lock(FAILOVER_TAKEOVER_LOCK, &now);

	return lock == -ETIMEDOUT;
}
