// SPDX-License-Identifier: GPL-2.0-or-later
/* quorum_guard: the keys are those of votequorum(5) and corosync-qdevice(8). */
#include "quorum_guard.h"

#include <stdlib.h>
#include <string.h>

#include "corosync_conf.h"

#define END_OF_SYNC_MS 1000 /* after Corosync has stopped waiting for the device */
#define TIE_BREAKER_MS 8000

bool guard_can_be_contested(const char *conf)
{
	int nodes = corosync_conf_count(conf);
	char algorithm[256];

	if (nodes <= 2)
		return false;
	if (!corosync_conf_has_qdevice(conf))
		return corosync_conf_number(conf, "quorum.auto_tie_breaker", 0) != 0;
	if (corosync_conf_get(conf, "quorum.device.net.algorithm", algorithm) &&
		strcmp(algorithm, "ffsplit") != 0)
		return true;
	return nodes % 2 == 0;
}

long guard_contested_ms(const char *conf, long sync_ms)
{
	return corosync_conf_has_qdevice(conf) ? sync_ms + END_OF_SYNC_MS : TIE_BREAKER_MS;
}

enum device_vote guard_parse_device_vote(const char *status)
{
	if (!strstr(status, "\nAlgorithm:\t\tFifty-Fifty split\n"))
		return DEVICE_VOTE_UNKNOWN;
	if (strstr(status, "\nPoll timer running:\tYes\n"))
		return DEVICE_VOTE_REFUSED;
	if (strstr(status, "\nPoll timer running:\tYes (cast vote)\n") &&
		strstr(status, "\nState:\t\t\tConnected\n"))
		return DEVICE_VOTE_HELD;
	return DEVICE_VOTE_UNKNOWN;
}

bool guard_runs_on(const char *groups, long node_id)
{
	static const char start[] = "\n" GUARD_GROUP ",";

	for (const char *line = groups; (line = strstr(line, start));) {
		line += strlen(start);
		line += strspn(line, "0123456789"); /* the pid */
		if (*line == ',' && strtol(line + 1, NULL, 10) == node_id)
			return true;
	}
	return false;
}
