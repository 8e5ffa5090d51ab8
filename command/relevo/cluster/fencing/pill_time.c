// SPDX-License-Identifier: GPL-2.0-or-later
/* pill_time: has fence_pill print the headers of the disks, because a disk can hang. */
#include "cluster/fencing/pill_time.h"

#include "base/child.h"
#include "cib/fence_devices.h"
#include "cli/common.h"
#include "fencing/sbd_config.h"

/* A time that fence_pill prints of its disks: "Timeout (msgwait)  : 10". */
static long read_time(const char *text, const char *key)
{
	const char *at = strstr(text, key);

	at = at ? strchr(at, ':') : NULL;
	return at ? strtol(at + 1, NULL, 10) : 0;
}

static long read_disks(const xmlNode *device, const struct deadline *deadline)
{
	const char *argv[] = { "fence_pill", "dump", NULL, NULL, NULL };
	struct child child = { .argv = argv };
	const char *disks = cib_parameter(device, "devices");
	long msgwait, least;

	if (!*disks)
		disks = cib_parameter(device, "sbd_device"); /* external/sbd */
	if (*disks) {
		argv[1] = "-d";
		argv[2] = disks;
		argv[3] = "dump";
	}
	if (child_run(&child, deadline) < 0)
		return 0;
	msgwait = read_time(child.output, "(msgwait)");
	least = read_time(child.output, "(watchdog)") + read_time(child.output, "(loop)") +
		sbd_config_disk_timeout();
	return msgwait && msgwait < least ? least : msgwait;
}

long pill_time_read(const xmlNode *cib, const struct deadline *deadline)
{
	long common = 0;

	cib_each_of_agent (device, cib, pill_agents) {
		long seconds;

		if (fence_device_is_stopped(device))
			continue;
		seconds = read_disks(device, deadline);
		if (!seconds || (common && seconds != common))
			return 0;
		common = seconds;
	}
	return common;
}
