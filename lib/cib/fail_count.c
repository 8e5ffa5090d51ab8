// SPDX-License-Identifier: GPL-2.0-or-later
/* fail_count: sets the node attributes that the controller sets after other failed actions. */
#include "cib/fail_count.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "cib/pacemaker.h"

#define POLL_MS 50

/* Returns 1 and the first line of the output, 0 if there is no such value, or -errno and `why`. */
static int run_tool(const char *const argv[], const struct deadline *deadline, char **ret_line,
	char why[REASON_MAX])
{
	struct pacemaker_call call = { .argv = argv };
	int r = pacemaker_run(&call, deadline, ret_line);

	memcpy(why, call.why, REASON_MAX);
	if (r == PACEMAKER_NO_SUCH)
		return 0;
	if (r != PACEMAKER_DONE)
		return r < 0 ? r : -EIO;
	if (ret_line)
		(*ret_line)[strcspn(*ret_line, "\n")] = '\0';
	return 1;
}

/* The scheduler reads the CIB, which the attribute manager writes a little later. */
static int set_attribute(const char *prefix, const char *resource, const char *value,
	const struct deadline *deadline, char why[REASON_MAX])
{
	char name[512];
	const char *update[] = { "attrd_updater", "--name", name, "--update", value, NULL };
	const char *query[] = { "crm_attribute", "--lifetime", "reboot", "--name", name, "--query",
		"--quiet", NULL };
	int r;

	snprintf(name, sizeof(name), "%s-%s#migrate_to_0", prefix, resource);
	r = run_tool(update, deadline, NULL, why);
	while (r >= 0 && deadline_left(deadline) > 0) {
		auto_free char *stored = NULL;

		r = run_tool(query, deadline, &stored, why);
		if (r == 1 && strcmp(stored, value) == 0)
			return 0;
		deadline_pause(deadline, POLL_MS);
	}
	if (r < 0)
		return r;
	snprintf(why, REASON_MAX, "the CIB was not updated in time");
	return -ETIMEDOUT;
}

int fail_count_add_migration(const char *resource, long long elapsed_ms,
	const struct deadline *deadline, char why[REASON_MAX])
{
	const char *argv[] = { "crm_resource", "--resource", resource, "--meta", "--get-parameter",
		"failure-timeout", NULL };
	auto_free char *timeout = NULL;
	long timeout_ms = 0;
	char now[24];
	int r = run_tool(argv, deadline, &timeout, why);

	if (r <= 0)
		return r;
	value_duration(timeout, 1000, &timeout_ms);
	/* A duration in ISO 8601, such as PT3M, is assumed to be short. */
	if (timeout[0] != 'P' && (timeout_ms <= 0 || elapsed_ms < timeout_ms / 2))
		return 0;
	/* The time comes first, because a count without it never expires. */
	snprintf(now, sizeof(now), "%lld", (long long)time(NULL));
	r = set_attribute("last-failure", resource, now, deadline, why);
	return r < 0 ? r : set_attribute("fail-count", resource, "1", deadline, why);
}
