// SPDX-License-Identifier: GPL-2.0-or-later
/* watchdog_timeouts: each relation comes from the source of the program that depends on it. */
#include "cluster/watchdog_timeouts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster/corosync_conf.h"

#define QDEVICE_TIMEOUT "quorum.device.timeout"
#define QDEVICE_SYNC    "quorum.device.sync_timeout"
#define WAIT_FOR_ALL    "quorum.wait_for_all"
#define EXPECTED_VOTES  "quorum.expected_votes"

/* fence_ipmi gives up on a silent BMC after login_timeout and shell_timeout. */
#define SILENT_BMC_S 8

static long read_number(const char *conf, const char *key, long fallback)
{
	char value[256];

	return corosync_conf_get(conf, key, value) ? atol(value) : fallback;
}

/* The defaults are those of corosync.conf(5). */
long corosync_membership_ms(const char *conf)
{
	long token = read_number(conf, "totem.token", 3000);
	int nodes = corosync_conf_count(conf);

	if (nodes > 2)
		token += (nodes - 2) * read_number(conf, "totem.token_coefficient", 650);
	return token + read_number(conf, "totem.consensus", token * 12 / 10);
}

struct watchdog_timeouts watchdog_timeouts(long watchdog_s, const char *conf)
{
	struct watchdog_timeouts timeouts = { .watchdog_s = watchdog_s };

	/* sbd stops feeding the watchdog while sync_timeout is longer than the watchdog timeout. */
	timeouts.qdevice_sync_ms = watchdog_s * 800;
	/* qnetd drops a silent host after 1.2 times this, and the survivor waits sync_timeout. */
	timeouts.qdevice_ms = watchdog_s * 500;
	/* A host learns that it has lost quorum up to sync_timeout late. Then its watchdog runs. */
	timeouts.wait_s = 2 * watchdog_s;
	/*
	 * Before 2.1.6, Pacemaker allows all levels together 1.2 times the timeout of the device.
	 * If the device hangs for all of its time, the wait must fit into the remaining fifth.
	 */
	timeouts.fencing_timeout_s = 6 * timeouts.wait_s;
	/* A host that rejoins before the wait has ended is told that it was fenced, and stops. */
	timeouts.start_delay_s =
		(corosync_membership_ms(conf) + timeouts.qdevice_sync_ms + 999) / 1000 +
		SILENT_BMC_S + timeouts.wait_s + 1;
	return timeouts;
}

bool watchdog_read_qdevice(const char *conf, long *ret_timeout_ms, long *ret_sync_ms)
{
	if (!corosync_conf_has_qdevice(conf))
		return false;
	*ret_timeout_ms = read_number(conf, QDEVICE_TIMEOUT, 10000);
	*ret_sync_ms = read_number(conf, QDEVICE_SYNC, 30000);
	return true;
}

long failure_detection_ms(const char *conf)
{
	long timeout_ms = 0, sync_ms, ms = corosync_membership_ms(conf);

	watchdog_read_qdevice(conf, &timeout_ms, &sync_ms);
	return timeout_ms * 12 / 10 > ms ? timeout_ms * 12 / 10 : ms;
}

/* Without the expected votes, one node and the quorum device would count as all. */
bool watchdog_waits_for_all(const char *conf)
{
	return read_number(conf, WAIT_FOR_ALL, 0) != 0 && read_number(conf, EXPECTED_VOTES, 0) == 3;
}

bool watchdog_suits_quorum(const char *conf)
{
	return corosync_conf_count(conf) != 2 || corosync_conf_has_qdevice(conf);
}

/* With the algorithm lms, wait_for_all would let a host that is cut off keep the vote. */
bool watchdog_needs_quorumd(const char *conf)
{
	char algorithm[256];

	corosync_conf_get(conf, "quorum.device.net.algorithm", algorithm);
	return corosync_conf_count(conf) == 2 && corosync_conf_has_qdevice(conf) &&
	       (!*algorithm || strcmp(algorithm, "ffsplit") == 0);
}

/* Leaves the line where it is if it has the value already. */
static char *set_number(char *conf, const char *key, long number)
{
	char value[24];

	if (read_number(conf, key, -1) == number)
		return conf;
	snprintf(value, sizeof(value), "%ld", number);
	return corosync_conf_set(conf, key, value);
}

char *watchdog_fit_qdevice(char *conf, const struct watchdog_timeouts *timeouts)
{
	if (!corosync_conf_has_qdevice(conf))
		return conf;
	conf = set_number(conf, QDEVICE_TIMEOUT, timeouts->qdevice_ms);
	return set_number(conf, QDEVICE_SYNC, timeouts->qdevice_sync_ms);
}

char *watchdog_add_to_corosync(char *conf, const struct watchdog_timeouts *timeouts)
{
	conf = watchdog_fit_qdevice(conf, timeouts);
	if (!watchdog_needs_quorumd(conf))
		return conf;
	/* relevo-quorumd reads this key. It is what ffsplit has by default. */
	conf = set_number(conf, "quorum.device.votes", 1);
	conf = set_number(conf, EXPECTED_VOTES, 3);
	return set_number(conf, WAIT_FOR_ALL, 1);
}

char *watchdog_remove_from_corosync(char *conf)
{
	if (watchdog_needs_quorumd(conf)) {
		conf = corosync_conf_set(conf, WAIT_FOR_ALL, NULL);
		conf = corosync_conf_set(conf, EXPECTED_VOTES, NULL);
	}
	conf = corosync_conf_set(conf, QDEVICE_TIMEOUT, NULL);
	return corosync_conf_set(conf, QDEVICE_SYNC, NULL);
}
