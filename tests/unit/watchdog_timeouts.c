// SPDX-License-Identifier: GPL-2.0-or-later
/* watchdog_timeouts: the relations that sbd, qnetd and Pacemaker need, and corosync.conf. */
#include <stdlib.h>

#include "base/cleanup.h"
#include "command/relevo/cluster/watchdog_timeouts.h"
#include "fencing_cib.h"
#include "tap.h"

static const char two[] = RING("", "two_node: 1\n", ""), three[] = RING("", "", RING_NODE("3"));
static const char ffsplit[] = RING("token: 1000\n", QNETD("", "ffsplit"), "");
static const char lms[] = RING("", QNETD("", "lms"), "");

static bool is_safe(long seconds, const char *conf)
{
	struct watchdog_timeouts times = watchdog_timeouts(seconds, conf);

	return times.qdevice_sync_ms / 1000 <= seconds &&
	       times.qdevice_ms * 12 / 10 < times.qdevice_sync_ms &&
	       times.wait_s * 1000 > times.qdevice_sync_ms + seconds * 1000 &&
	       times.fencing_timeout_s * 12 / 10 > times.fencing_timeout_s + times.wait_s &&
	       times.start_delay_s * 1000 >
		       corosync_membership_ms(conf) + (times.wait_s + 8) * 1000;
}

static void test_relations(void)
{
	static const char *const confs[] = { three, ffsplit,
		RING("token: 30000\n", "", RING_NODE("3")) };
	int unsafe = 0;

	for (long seconds = SBD_DEFAULT_S; seconds <= WATCHDOG_MOST_S; seconds++)
		for (size_t i = 0; i < ARRAY_SIZE(confs); i++)
			unsafe += !is_safe(seconds, confs[i]);
	same(unsafe, 0, "the relations hold for every watchdog timeout");
	same(watchdog_timeouts(10, ffsplit).wait_s, 20, "Pacemaker waits twice the timeout");
}

static void test_detection(void)
{
	same(corosync_membership_ms(two), 6600, "corosync's default token and consensus");
	same(corosync_membership_ms(three), 8030, "a third node adds token_coefficient");
	same(corosync_membership_ms(RING("token: 1000\nconsensus: 5000\n", "", "")), 6000,
		"consensus is set");
	same(failure_detection_ms(ffsplit), 12000, "qnetd's default timeout is the slower one");
	same(failure_detection_ms(RING("", QNETD("timeout: 5000\n", "ffsplit"), "")), 6600,
		"the token is the slower one");
}

static void test_quorum(void)
{
	ok(!watchdog_suits_quorum(two), "two hosts alone cannot have watchdog fencing");
	ok(watchdog_suits_quorum(three) && watchdog_suits_quorum(ffsplit),
		"with a third vote they can");
	ok(watchdog_needs_quorumd(ffsplit), "two hosts with ffsplit need relevo-quorumd");
	ok(!watchdog_needs_quorumd(three) && !watchdog_needs_quorumd(lms), "others do not");
}

static void test_changes(void)
{
	struct watchdog_timeouts times = watchdog_timeouts(10, ffsplit);
	auto_free char *added = watchdog_add_to_corosync(strdup(ffsplit), &times);
	auto_free char *again = watchdog_add_to_corosync(strdup(added), &times);
	auto_free char *removed = watchdog_remove_from_corosync(strdup(added));
	auto_free char *nodes = watchdog_add_to_corosync(strdup(three), &times);
	auto_free char *other = watchdog_add_to_corosync(strdup(lms), &times);
	long timeout_ms = 0, sync_ms = 0;

	watchdog_read_qdevice(added, &timeout_ms, &sync_ms);
	ok(timeout_ms == 5000 && sync_ms == 8000 && watchdog_waits_for_all(added),
		"qnetd gets its timeouts and wait_for_all");
	same_text(again, added, "a second call changes nothing");
	watchdog_read_qdevice(removed, &timeout_ms, &sync_ms);
	ok(timeout_ms == 10000 && sync_ms == 30000 && !watchdog_waits_for_all(removed),
		"the removal restores the defaults");
	same_text(nodes, three, "a quorum node needs no change");
	ok(!watchdog_waits_for_all(other) && strstr(other, "sync_timeout: 8000"),
		"lms gets the timeouts, and no wait_for_all");
}

int main(void)
{
	test_relations();
	test_detection();
	test_quorum();
	test_changes();
	return done();
}
