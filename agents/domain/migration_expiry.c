// SPDX-License-Identifier: GPL-2.0-or-later
/* migration_expiry: uses the node attributes that the controller sets after other failed actions.
 */
#include "migration_expiry.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>
#include <time.h>

#include "base/cleanup.h"
#include "base/value.h"
#include "cib/pacemaker.h"

#define POLL_MS 50

#define ATTRIBUTE_FORMAT "%s-%s#migrate_to_0"
#define ATTRIBUTE_MAX    512

#define STOP_XPATH                                                                                 \
	"/cib/status/node_state[@uname='%s']/lrm/lrm_resources/lrm_resource[@id='%s']"             \
	"/lrm_rsc_op[@operation='stop'][@rc-code!=0]"

/* As pacemaker_ask(), for a tool that prints one value. */
static int read_value(const char *const argv[], const struct deadline *deadline, char **ret_value,
	char why[REASON_MAX])
{
	int r = pacemaker_ask(argv, deadline, ret_value, why);

	if (r == 1 && ret_value)
		(*ret_value)[strcspn(*ret_value, "\n")] = '\0';
	return r;
}

static int read_attribute(
	const char *name, const struct deadline *deadline, char **ret_value, char why[REASON_MAX])
{
	const char *argv[] = { "crm_attribute", "--lifetime", "reboot", "--name", name, "--query",
		"--quiet", NULL };

	return read_value(argv, deadline, ret_value, why);
}

/* The scheduler reads the CIB, which the attribute manager writes a little later. */
static int set_attribute(const char *prefix, const char *resource, const char *value,
	const struct deadline *deadline, char why[REASON_MAX])
{
	char name[ATTRIBUTE_MAX];
	const char *argv[] = { "attrd_updater", "--name", name, "--update", value, NULL };
	int r;

	snprintf(name, sizeof(name), ATTRIBUTE_FORMAT, prefix, resource);
	r = pacemaker_ask(argv, deadline, NULL, why);
	while (r >= 0 && deadline_left(deadline) > 0) {
		auto_free char *stored = NULL;

		r = read_attribute(name, deadline, &stored, why);
		if (r == 1 && stored && strcmp(stored, value) == 0)
			return 0;
		deadline_pause(deadline, POLL_MS);
	}
	if (r < 0)
		return r;
	snprintf(why, REASON_MAX, "the CIB was not updated in time");
	return -ETIMEDOUT;
}

/* Returns 1 if half of the failure-timeout has passed, 0 if not, or -errno and `why`. */
static int may_expire(const char *resource, long long elapsed_ms, const struct deadline *deadline,
	char why[REASON_MAX])
{
	const char *argv[] = { "crm_resource", "--resource", resource, "--meta", "--get-parameter",
		"failure-timeout", NULL };
	auto_free char *timeout = NULL;
	long timeout_ms = 0;
	int r = read_value(argv, deadline, &timeout, why);

	if (r <= 0)
		return r;
	value_duration(timeout, 1000, &timeout_ms);
	/* A duration in ISO 8601, such as PT3M, is assumed to be short. */
	return timeout[0] == 'P' || (timeout_ms > 0 && elapsed_ms >= timeout_ms / 2);
}

int migration_expiry_postpone(const char *resource, long long elapsed_ms,
	const struct deadline *deadline, char why[REASON_MAX])
{
	char now[24];
	int r = may_expire(resource, elapsed_ms, deadline, why);

	if (r <= 0)
		return r;
	/* The time comes first, because a count without it never expires. */
	snprintf(now, sizeof(now), "%lld", (long long)time(NULL));
	r = set_attribute("last-failure", resource, now, deadline, why);
	return r < 0 ? r : set_attribute("fail-count", resource, "1", deadline, why);
}

/* Returns 1 if the node has a stop that is pending or has failed, 0 if not, or -errno and `why`. */
static int find_stop(const char *resource, const char *node, const struct deadline *deadline,
	char why[REASON_MAX])
{
	const struct deadline half = deadline_part(deadline, 2);
	char xpath[1024];
	const char *argv[] = { PACEMAKER_CIB, "--xpath", xpath, NULL };
	int r;

	snprintf(xpath, sizeof(xpath), STOP_XPATH, node, resource);
	while ((r = pacemaker_ask(argv, &half, NULL, why)) < 0 && deadline_left(&half) > POLL_MS)
		deadline_pause(&half, POLL_MS);
	return r;
}

int migration_expiry_probe(const char *resource, const char *target, long long elapsed_ms,
	const struct deadline *deadline, char why[REASON_MAX])
{
	const char *argv[] = { "crm_resource", "--refresh", "--force", "--resource", resource,
		"--node", target, NULL };
	char name[ATTRIBUTE_MAX];
	int r = may_expire(resource, elapsed_ms, deadline, why);

	if (r <= 0)
		return r;
	snprintf(name, sizeof(name), ATTRIBUTE_FORMAT, "fail-count", resource);
	if (read_attribute(name, deadline, NULL, why) == 1)
		return 0;
	/* In an ordinary recovery, the refresh could erase a failed stop and cancel the fencing. */
	r = find_stop(resource, target, deadline, why);
	if (r == 1)
		return 0;
	/* That is the smaller risk, because the probe would find the VM. */
	if (r < 0)
		log_line(LOG_WARNING,
			"the refresh on %s may erase a failed stop: %s (check with virsh list that the VM runs on only one host)",
			target, why);
	r = pacemaker_ask(argv, deadline, NULL, why);
	return r < 0 ? r : 0;
}
