// SPDX-License-Identifier: GPL-2.0-or-later
/* failover_marker: state files with an instant. Without them, nothing is postponed. */
#include "failover_marker.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/deadline.h"
#include "base/state.h"
#include "drbd.h"

#define NAME "failover"

static void write_instant(const char *name)
{
	struct state state;
	char now[24];

	snprintf(now, sizeof(now), "%lld", deadline_now());
	state_load(&state, name);
	if (state_set(&state, "at", now) == 0)
		state_save(&state);
}

static long long read_instant(const char *name)
{
	struct state state;
	char text[24];

	if (state_load(&state, name) < 0 || !state_get(&state, "at", text, sizeof(text)))
		return -1;
	return strtoll(text, NULL, 10);
}

static const char *name_file(const char *resource, char ret[DRBD_NAME_MAX + 16])
{
	snprintf(ret, DRBD_NAME_MAX + 16, NAME "-%.127s", resource);
	return ret;
}

void failover_marker_note(const char *resource, bool is_gone)
{
	char name[DRBD_NAME_MAX + 16];

	if (is_gone) {
		write_instant(name_file(resource, name));
		write_instant(NAME);
	} else {
		state_remove(name_file(resource, name));
	}
}

void failover_marker_end(const char *resource)
{
	char name[DRBD_NAME_MAX + 16];

	if (read_instant(name_file(resource, name)) < 0)
		return;
	state_remove(NAME);
	state_remove(name);
}

long long failover_marker_of(const char *resource)
{
	char name[DRBD_NAME_MAX + 16];

	return read_instant(name_file(resource, name));
}

void failover_marker_renew(void)
{
	if (failover_marker_is_set())
		write_instant(NAME);
}

bool failover_marker_is_set(void)
{
	long long at = read_instant(NAME);

	return at >= 0 && deadline_now() - at < FAILOVER_MARKER_MS;
}
