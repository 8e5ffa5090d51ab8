// SPDX-License-Identifier: GPL-2.0-or-later
/* fencing_time: walks a node's fencing levels as Pacemaker's fencer would. */
#include "cluster/fencing_time.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/value.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cib/corosync_conf.h"
#include "cib/fence_devices.h"
#include "cib/fence_levels.h"
#include "cluster/cluster_timeouts.h"
#include "cluster/quorum_settings.h"

/* An assumption: a device that answers has switched a host off and on after this time. */
#define SWITCH_MS 2000

/* A node's fencing so far. */
struct attempt {
	const xmlNode *cib;
	const char *node;
	enum failure failure;
	long watchdog_ms;
	long ms;
};

static long read_ms(const char *text, long fallback)
{
	long ms = fallback;

	value_duration(text, 1000, &ms);
	return ms;
}

static long read_parameter(const xmlNode *device, const char *name, long fallback)
{
	return read_ms(cib_parameter(device, name), fallback);
}

/* The longest that the device waits on purpose. */
static long delay_ms(const xmlNode *device, const char *node)
{
	long base = 1000 * fence_device_base_delay(device, node);
	long most = read_parameter(device, "pcmk_delay_max", 0);

	return (most ? most : base) + read_parameter(device, "delay", 0);
}

/* How long one attempt takes if the device is silent. The defaults are those of the agents. */
static long silent_attempt_ms(const xmlNode *cib, const xmlNode *device)
{
	long login_ms = read_parameter(device, "login_timeout", 5000);
	long limit_ms = read_ms(cib_property(cib, fence_timeout_option(cib)), FENCE_TIMEOUT_MS);
	bool ignores_timeouts = true;

	if (fence_device_is_own(device)) {
		long ms = login_ms + read_parameter(device, "shell_timeout", 3000);
		long silent_ms = read_parameter(device, "silence_timeout", 0);

		return silent_ms && silent_ms < ms ? silent_ms : ms;
	}
	value_bool(cib_parameter(device, "disable_timeout"), &ignores_timeouts);
	if (ignores_timeouts)
		return read_parameter(device, "pcmk_reboot_timeout", limit_ms);
	return login_ms + read_parameter(device, "power_timeout", 20000);
}

static long silence_ms(const xmlNode *cib, const xmlNode *device)
{
	int retries = atoi(cib_parameter(device, "pcmk_reboot_retries"));

	return silent_attempt_ms(cib, device) * (retries > 0 ? retries : 2);
}

/* Adds the time of one device. True if the device fences the node. */
static bool try_device(struct attempt *attempt, const xmlNode *device)
{
	if (!device || fence_device_is_stopped(device) ||
		!fence_device_is_for_host(device, attempt->node))
		return false;
	attempt->ms += delay_ms(device, attempt->node);
	if (cib_is_agent(device, pill_agents)) {
		attempt->ms += 2 * attempt->watchdog_ms; /* the usual msgwait */
		return true;
	}
	if (attempt->failure == FAILURE_SITE) {
		attempt->ms += silence_ms(attempt->cib, device);
		return false;
	}
	attempt->ms += SWITCH_MS + read_parameter(device, "power_wait", 0);
	return true;
}

static bool try_watchdog(struct attempt *attempt)
{
	long wait_s = fence_watchdog_wait(attempt->cib);

	if (!fence_runs_watchdog(attempt->cib, attempt->node))
		return false;
	attempt->ms += wait_s < 0 ? 2 * attempt->watchdog_ms : 1000 * wait_s;
	return true;
}

/* A level succeeds if all its devices do. */
static bool try_level(struct attempt *attempt, const xmlNode *level)
{
	const char *list = xml_get(level, "devices");
	bool fences = true;

	while (fences && *(list += strspn(list, ", "))) {
		char id[256];

		snprintf(id, sizeof(id), "%.*s", (int)strcspn(list, ", "), list);
		list += strcspn(list, ", ");
		if (strcmp(id, FENCE_WATCHDOG) == 0)
			fences = try_watchdog(attempt);
		else
			fences = try_device(attempt, cib_find_primitive(attempt->cib, id));
	}
	return fences;
}

static bool try_all(struct attempt *attempt)
{
	const xmlNode *level = fence_level_next(attempt->cib, attempt->node, NULL), *device = NULL;

	if (level) {
		while (level && !try_level(attempt, level))
			level = fence_level_next(attempt->cib, attempt->node, level);
		return level != NULL;
	}
	while ((device = fence_device_next(attempt->cib, device)))
		if (try_device(attempt, device))
			return true;
	return try_watchdog(attempt);
}

long fencing_time(const xmlNode *cib, const char *node, enum failure failure,
	const struct fencing_context *context)
{
	struct attempt attempt = {
		.cib = cib,
		.node = node,
		.failure = failure,
		.watchdog_ms = 1000 * (context->watchdog_s ? context->watchdog_s : SBD_DEFAULT_S),
		.ms = context->conf ? failure_detection_ms(context->conf) : 0,
	};

	if (!cib_fences_nodes(cib))
		return attempt.ms;
	return try_all(&attempt) ? attempt.ms : FENCING_NEEDS_PERSON;
}

long fencing_time_of_both(long one, long other)
{
	if (one == FENCING_NEEDS_PERSON || other == FENCING_NEEDS_PERSON)
		return FENCING_NEEDS_PERSON;
	return one > other ? one : other;
}

/* Names the two nodes with the lowest IDs. */
static void find_lowest_nodes(const xmlNode *cib, const char *ret_names[2])
{
	const xmlNode *first = NULL, *second = NULL;

	cib_each_node (node, cib) {
		long id = atol(xml_get(node, "id"));

		if (!first || id < atol(xml_get(first, "id"))) {
			second = first;
			first = node;
		} else if (!second || id < atol(xml_get(second, "id"))) {
			second = node;
		}
	}
	ret_names[0] = xml_get(first, "uname");
	ret_names[1] = second ? xml_get(second, "uname") : NULL;
}

/* relevo join lists the sites first in corosync.conf, but the quorum node can have a lower ID. */
void fencing_watchdog_command(const xmlNode *cib, const char *conf, char *text, size_t size)
{
	struct corosync_node listed[2];
	const char *names[2];

	find_lowest_nodes(cib, names);
	if (conf && names[1] && corosync_conf_hosts(conf, listed, 2) == 2 && *listed[0].name &&
		*listed[1].name) {
		names[0] = listed[0].name;
		names[1] = listed[1].name;
	}
	snprintf(text, size, "on %s, run: relevo join %s%s --watchdog", names[0],
		names[1] ? names[1] : "HOST",
		!names[1] || (conf && !watchdog_suits_quorum(conf)) ? " --vote=qnetd:HOST" : "");
}
