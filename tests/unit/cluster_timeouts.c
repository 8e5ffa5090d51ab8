// SPDX-License-Identifier: GPL-2.0-or-later
/* cluster_timeouts: the relations that sbd, qnetd and Pacemaker need, and corosync.conf. */
#include <stdlib.h>

#include "base/cleanup.h"
#include "cib/corosync_conf.h"
#include "command/relevo/cluster/fencing/cluster_timeouts.h"
#include "command/relevo/cluster/quorum_settings.h"
#include "fencing_cib.h"
#include "tap.h"

static const char two[] = RING("", "two_node: 1\n", ""), three[] = RING("", "", RING_NODE("3"));
static const char ffsplit[] = RING("token: 1000\n", QNETD("", "ffsplit"), "");
static const char lms[] = RING("", QNETD("", "lms"), "");

static bool is_safe(long seconds, const char *conf)
{
	struct cluster_timeouts times = diskless_timeouts(seconds, conf);

	return times.qdevice_sync_ms / 1000 <= seconds &&
	       times.qdevice_ms * 12 / 10 < times.qdevice_sync_ms &&
	       /* With an odd number of nodes, relevo-tiebreak does not wait for the device. */
	       ((corosync_conf_count(conf) % 2 && corosync_conf_has_qdevice(conf)) ||
		       times.wait_s * 1000 > times.qdevice_sync_ms + seconds * 1000) &&
	       (corosync_conf_count(conf) == 2 ||
		       times.wait_s * 1000 > times.totem.consensus_ms + 5000 + seconds * 1000) &&
	       times.fencing_timeout_s * 12 / 10 > times.fencing_timeout_s + times.wait_s &&
	       times.start_delay_s * 1000 >
		       corosync_membership_ms(conf) + (times.wait_s + 8) * 1000;
}

#define POOL(nodes) RING("token_coefficient: 0\n", QNETD("", "ffsplit"), nodes)

static void test_relations(void)
{
	static const char *const confs[] = { three, ffsplit, POOL(RING_NODE("3")),
		POOL(RING_NODE("3") RING_NODE("4")), RING("token: 30000\n", "", RING_NODE("3")) };
	int unsafe = 0;

	for (long seconds = SBD_DEFAULT_S; seconds <= WATCHDOG_MOST_S; seconds++)
		for (size_t i = 0; i < ARRAY_SIZE(confs); i++)
			unsafe += !is_safe(seconds, confs[i]);
	same(unsafe, 0, "the relations hold for every watchdog timeout");
	same(cluster_timeouts(NETWORK_UNCHANGED, 10, ffsplit).wait_s, 20,
		"Pacemaker waits twice the timeout");
	same(diskless_timeouts(10, POOL(RING_NODE("3"))).wait_s, 20,
		"also for three nodes with qnetd");
	same(diskless_timeouts(10, POOL(RING_NODE("3") RING_NODE("4"))).wait_s, 29,
		"a half first waits for the device");
}

static long sync_ms(long seconds, const char *conf)
{
	return diskless_timeouts(seconds, conf).qdevice_sync_ms;
}

static long configured_wait_s(const char *conf, long ms)
{
	auto_free char *changed =
		corosync_conf_set_number(strdup(conf), "quorum.device.sync_timeout", ms);

	return configured_timeouts(10, changed).wait_s;
}

static void test_sync_timeout(void)
{
	static const char odd[] = POOL(RING_NODE("3"));
	static const char even[] = POOL(RING_NODE("3") RING_NODE("4"));

	same(sync_ms(10, odd), 10000, "two of three nodes keep the vote through an interruption");
	same(sync_ms(12, odd), 9600, "a longer watchdog timeout covers the interruption anyway");
	same(cluster_timeouts(NETWORK_UNCHANGED, 5, odd).qdevice_sync_ms, 4000,
		"sbd with disks keeps the margin of msgwait");
	same(least_watchdog_s(RING("token: 90000\n", QNETD("", "ffsplit"), RING_NODE("3"))),
		WATCHDOG_MOST_S, "the watchdog timeout has a limit");
	same(sync_ms(10, POOL("")), 8000, "two nodes have relevo-quorumd");
	same(sync_ms(10, even), 10000, "the winning half of four nodes needs the vote too");
	same(least_watchdog_s(odd), 10, "the default watchdog timeout suits a pool");
	same(least_watchdog_s(RING("", QNETD("", "ffsplit"), RING_NODE("3"))), 12,
		"Corosync's token_coefficient needs a longer one");
	same(configured_wait_s(even, 8000), 27,
		"the wait of release 0.38.7 suits its sync_timeout");
	same(configured_wait_s(even, 10900), 30, "a longer sync_timeout needs a longer wait");
	same(configured_wait_s(even, 30000), 27, "sbd distrusts this one, whatever the wait is");
	same(configured_wait_s(odd, 10900), 20, "a minority does not wait for the device");
	same(sync_ms(10, three), 8000, "without a device, SBD_DELAY_START stays as it is");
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

static char *fit(enum network network, const char *conf)
{
	struct cluster_timeouts times = cluster_timeouts(network, 10, conf);

	return timeouts_write_totem(strdup(conf), &times);
}

static long pause_ms(const char *conf)
{
	return cluster_timeouts(NETWORK_UNCHANGED, 10, conf).pause_ms;
}

#define LINK(number, keys) "interface {\nlinknumber: " number "\n" keys "}\n"
#define TWO_LINKS          "node {\nnodeid: 3\nring0_addr: 192.0.2.3\nring2_addr: 198.51.100.3\n}\n"

static void test_networks(void)
{
	static const char *const confs[] = {
		two,
		three,
		ffsplit,
		RING("token: 300\nconsensus: 360\n" LINK("0", "knet_ping_interval: 200\n"), "", ""),
		RING("token: 1000\ntransport: udpu\n", "", RING_NODE("3")),
		RING(LINK("2", "knet_pong_count: 20\nknet_link_priority: 5\n"), "", TWO_LINKS),
		RING("token: 30000\n", "", ""),
	};

	for (size_t i = 0; i < ARRAY_SIZE(confs); i++) {
		auto_free char *wan = fit(NETWORK_WAN, confs[i]);
		auto_free char *lan = fit(NETWORK_LAN, wan);
		auto_free char *back = fit(NETWORK_WAN, lan);

		ok(pause_ms(wan) >= WAN_PAUSE_MS && pause_ms(back) >= WAN_PAUSE_MS,
			"file %zu tolerates the pause of a WAN", i);
		same(corosync_membership_ms(lan), 2200, "a LAN has the short timeouts");
		ok(!cluster_timeouts(NETWORK_WAN, 10, wan).changes_totem &&
				!cluster_timeouts(NETWORK_LAN, 10, lan).changes_totem,
			"a second call changes nothing");
		same(cluster_timeouts(NETWORK_WAN, 10, confs[i]).start_delay_s,
			cluster_timeouts(NETWORK_UNCHANGED, 10, wan).start_delay_s,
			"sbd's delay follows the new timeouts");
	}
}

static void test_written_timeouts(void)
{
	static const char slow[] = RING("token: 5000\n", "", "");
	auto_free char *plain = fit(NETWORK_WAN, ffsplit), *kept = fit(NETWORK_WAN, slow);
	auto_free char *udp = fit(NETWORK_WAN, RING("token: 1000\ntransport: udpu\n", "", ""));
	auto_free char *links =
		fit(NETWORK_WAN, RING(LINK("2", "knet_link_priority: 5\n"), "", TWO_LINKS));
	char value[256];

	same(pause_ms(ffsplit), 250, "a token timeout of 1 s tolerates hardly any pause");
	ok(pause_ms(RING(
		   "token: 10000\n" LINK("0",
			   "knet_ping_interval: 1000\nknet_ping_timeout: 2000\nknet_pong_count: 20\n"),
		   "", "")) < WAN_PAUSE_MS,
		"a long token timeout does not help a link that fails early and recovers late");
	ok(pause_ms(three) < WAN_PAUSE_MS, "with Corosync's defaults, knet recovers too slowly");
	same(corosync_membership_ms(plain), 6600, "a WAN has Corosync's default token timeout");
	same_text(kept, slow, "a longer token timeout is left alone");
	ok(!strstr(udp, "knet"), "another transport gets no keys of knet");
	for (int link = 0; link < 3; link++) {
		corosync_conf_get_link(links, link, "knet_ping_interval", value);
		same_text(value, link == 1 ? "" : "200", "only the links that exist get keys");
	}
	corosync_conf_get_link(links, 2, "knet_link_priority", value);
	same_text(value, "5", "a link keeps its other keys");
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
	struct cluster_timeouts times = cluster_timeouts(NETWORK_UNCHANGED, 10, ffsplit);
	auto_free char *added = watchdog_add_to_corosync(strdup(ffsplit), &times);
	auto_free char *again = watchdog_add_to_corosync(strdup(added), &times);
	auto_free char *removed = watchdog_remove_from_corosync(strdup(added));
	auto_free char *nodes = watchdog_add_to_corosync(strdup(three), &times);
	auto_free char *other = watchdog_add_to_corosync(strdup(lms), &times);
	long timeout_ms = 0, sync_ms = 0;

	timeouts_read_qdevice(added, &timeout_ms, &sync_ms);
	ok(timeout_ms == 5000 && sync_ms == 8000 && watchdog_waits_for_all(added),
		"qnetd gets its timeouts and wait_for_all");
	same_text(again, added, "a second call changes nothing");
	timeouts_read_qdevice(removed, &timeout_ms, &sync_ms);
	ok(timeout_ms == 10000 && sync_ms == 30000 && !strstr(removed, "wait_for_all") &&
			!strstr(removed, "expected_votes"),
		"the removal restores the defaults");
	same_text(nodes, three, "a quorum node needs no change");
	ok(!watchdog_waits_for_all(other) && strstr(other, "sync_timeout: 8000"),
		"lms gets the timeouts, and no wait_for_all");
}

static void test_heuristics(void)
{
	static const char own[] = RING(
		"", QNETD("heuristics {\nexec_ping: /bin/ping -c1 192.0.2.254\n}\n", "lms"), "");
	auto_free char *added = quorum_prefer_active_site(strdup(ffsplit));
	auto_free char *kept = quorum_prefer_active_site(strdup(own));
	auto_free char *nodes = quorum_prefer_active_site(strdup(three));

	ok(strstr(added, "mode: sync\n") && strstr(added, "/relevo-tiebreak --is-active\n"),
		"qnetd learns which site is active");
	same_text(kept, own, "an administrator's heuristics stay");
	same_text(nodes, three, "a quorum node has none");
}

int main(void)
{
	test_relations();
	test_sync_timeout();
	test_detection();
	test_networks();
	test_written_timeouts();
	test_quorum();
	test_changes();
	test_heuristics();
	return done();
}
