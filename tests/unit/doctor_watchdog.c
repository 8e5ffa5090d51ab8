// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_watchdog: what relevo join writes has no finding, and each deviation has its own. */
#include <stdlib.h>

#include "base/cleanup.h"
#include "command/relevo/cluster/fencing/cluster_timeouts.h"
#include "command/relevo/cluster/quorum_settings.h"
#include "command/relevo/verbs/doctor/doctor_facts.h"
#include "command/relevo/verbs/doctor/doctor_findings.h"
#include "command/relevo/verbs/doctor/doctor_watchdog.h"
#include "fencing_cib.h"
#include "tap.h"

#define POLICY  PAIR("no-quorum-policy", "suicide")
#define LIMIT   PAIR("stonith-timeout", "120s")
#define OPTIONS WAIT_20 POLICY LIMIT
#define LEVELS  LEVEL("target-pattern='.*'", "1", "watchdog")

static struct doctor_facts facts;

/* The first finding of all checks of the watchdog; "" if there is none. */
static const char *finds(const char *options, const char *levels, const char *conf)
{
	static void (*const checks[])(struct doctor * doctor) = { check_watchdog,
		check_watchdog_idle, check_watchdog_policy, check_watchdog_reset,
		check_watchdog_level, check_watchdog_margin, check_watchdog_network,
		check_softdog };
	static const struct doctor_check row = { .name = "test" };
	static char what[1024];
	auto_free char *copy = strdup(conf);
	struct doctor doctor = {
		.facts = &facts, .check = &row, .cib = make_cib(options, "", levels)
	};

	facts.corosync_conf = copy;
	for (size_t i = 0; i < ARRAY_SIZE(checks); i++)
		checks[i](&doctor);
	snprintf(what, sizeof(what), "%s", doctor.count ? doctor.findings[0].what : "");
	return what;
}

/* Sets the facts as relevo join would, and returns its corosync.conf. */
static char *join(long seconds, const char *conf)
{
	struct cluster_timeouts times = cluster_timeouts(NETWORK_WAN, seconds, conf);
	char *fitted = timeouts_write_totem(strdup(conf), &times);

	times = diskless_timeouts(seconds, fitted);
	facts = (struct doctor_facts){
		.node = "kvm-1",
		.watchdog = seconds,
		.sbd_start_delay = times.start_delay_s,
		.sbd_runs = KNOWN_YES,
		.quorumd_runs = KNOWN_YES,
		.tiebreak_runs = KNOWN_YES,
	};
	return watchdog_add_to_corosync(fitted, &times);
}

static void test_what_join_writes(const char *conf)
{
	int found = 0;

	for (long seconds = WATCHDOG_LEAST_S; seconds <= WATCHDOG_MOST_S; seconds++) {
		struct cluster_timeouts times = cluster_timeouts(NETWORK_WAN, seconds, conf);
		auto_free char *joined = join(seconds, conf);
		char options[512];

		snprintf(options, sizeof(options),
			POLICY PAIR("stonith-watchdog-timeout", "%lds")
				PAIR("stonith-timeout", "%lds"),
			times.wait_s, times.fencing_timeout_s);
		found += *finds(options, LEVELS, joined) != '\0';
	}
	same(found, 0, "no timeout that join accepts has a finding");
}

static void test_cluster(const char *conf)
{
	same_text(finds(PAIR("stonith-watchdog-timeout", "15s") POLICY, LEVELS, conf),
		"stonith-watchdog-timeout is 15 s, and sbd's watchdog needs 20 s", "a short wait");
	same_text(finds(WAIT_20, LEVELS, conf), "no-quorum-policy is stop", "the default policy");
	same_text(finds(WAIT_20 LIMIT PAIR("no-quorum-policy", "fence"), LEVELS, conf), "",
		"Pacemaker 3's policy");
	same_text(finds(OPTIONS, LEVEL("target='kvm-1'", "1", "pdu"), conf),
		"no fencing level of node 'kvm-1' has the watchdog", "a topology without it");
	same_text(finds(WAIT_20 POLICY, LEVELS, conf),
		"stonith-timeout is 60 s, and the watchdog needs 120 s after a device that hangs",
		"a fencing timeout that ends the wait");
}

static void test_quorum(void)
{
	static const char slow[] =
		"the quorum device's sync_timeout is 30000 ms, and sbd's watchdog has only 10 s";

	same_text(finds(OPTIONS, LEVELS, RING("", QNETD("", "ffsplit"), "")), slow,
		"qnetd's defaults");
	same_text(
		finds("", "", RING("", QNETD("", "ffsplit"), "")), slow, "also for sbd with disks");
	same_text(finds(OPTIONS, LEVELS, RING("", QNETD("sync_timeout: 8000\n", "ffsplit"), "")),
		"qnetd drops a lost host after 12000 ms, and the survivor waits only 8000 ms for the vote",
		"only sync_timeout was shortened");
	same_text(finds(OPTIONS, LEVELS, RING("", "two_node: 1\n", "")),
		"two hosts have watchdog fencing and no quorum node or device", "two_node");
}

/* What relevo join of release 0.20 has written. */
#define OLD_TOTEM "token: 1000\ntoken_coefficient: 0\n"
#define LAN       PAIR("relevo-network", "lan")

static void test_older_clusters(void)
{
	static const char node[] = RING(OLD_TOTEM, "", RING_NODE("3"));

	ok(strstr(finds(OPTIONS, LEVELS, node), "250 ms"), "a short token timeout with a watchdog");
	same_text(finds("", "", node), "", "without a watchdog it resets nothing");
	same_text(finds(OPTIONS LAN, LEVELS, node), "", "--network=lan was a choice");
	facts.tiebreak_runs = KNOWN_NO;
	ok(strstr(finds(OPTIONS LAN, LEVELS, node), "relevo-tiebreak"), "a quorum node needs it");
}

#define POOL(timeouts, nodes) RING("token_coefficient: 0\n", QNETD(timeouts, "ffsplit"), nodes)
#define FOUR(sync)            POOL("timeout: 5000\nsync_timeout: " sync "\n", RING_NODE("3") RING_NODE("4"))
#define WAIT_27               PAIR("stonith-watchdog-timeout", "27s") PAIR("stonith-timeout", "162s") POLICY

static void test_pools(void)
{
	test_what_join_writes(POOL("", RING_NODE("3")));
	free(join(10, FOUR("8000")));
	facts.sbd_start_delay = 51;
	same_text(finds(WAIT_27, LEVELS, FOUR("8000")),
		"the quorum device's sync_timeout is 8000 ms, and a cut can delay its vote for 9540 ms",
		"what relevo join of release 0.38.7 has written");
	same_text(finds("", "", FOUR("8000")), "", "sbd with disks cannot have a longer one");
	ok(strstr(finds(WAIT_27, LEVELS, FOUR("10000")), "29 s"),
		"a longer one needs a longer wait");
}

static void test_host(const char *conf)
{
	facts.has_softdog = KNOWN_YES;
	same_text(finds(OPTIONS, LEVELS, conf), "sbd on 'kvm-1' uses softdog", "softdog");
	facts.quorumd_runs = KNOWN_NO;
	ok(strstr(finds(OPTIONS, LEVELS, conf), "without relevo-quorumd, 'kvm-1' resets itself"),
		"relevo-quorumd is stopped");
	facts.sbd_start_delay = 20;
	same_text(finds(OPTIONS, LEVELS, conf),
		"SBD_DELAY_START is 20 s, and the fencing of this host can take 44 s",
		"a quick boot");
	facts.sbd_lacks_watchdog = true;
	same_text(finds(OPTIONS, LEVELS, conf), "SBD_WATCHDOG_DEV is /dev/null on 'kvm-1'",
		"no device");
	strcpy(facts.sbd_node, "kvm-1.example.org");
	same_text(finds(OPTIONS, LEVELS, conf),
		"sbd watches node 'kvm-1.example.org', and this one is 'kvm-1'",
		"a host name with a domain");
}

int main(void)
{
	static const char qnetd[] = RING("", QNETD("", "ffsplit"), "");
	auto_free char *conf = NULL;

	test_what_join_writes(qnetd);
	test_what_join_writes(RING("token: 10000\n", "", RING_NODE("3")));
	test_pools();
	conf = join(10, qnetd);
	test_cluster(conf);
	test_quorum();
	test_older_clusters();
	test_host(conf);
	return done();
}
