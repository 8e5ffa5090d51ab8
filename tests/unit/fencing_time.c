// SPDX-License-Identifier: GPL-2.0-or-later
/* fencing_time: how long the fencing of kvm-1 takes when it fails, and when its site is lost. */
#include "command/relevo/cluster/fencing/fencing_time.h"
#include "base/cleanup.h"
#include "fencing_cib.h"
#include "tap.h"

#define NAMED      "target='kvm-1'"
#define ONCE       PAIR("pcmk_reboot_retries", "1")
#define TWO_LEVELS LEVEL(NAMED, "2", "watchdog") LEVEL(NAMED, "1", "bmc-kvm-1")
#define PERSON     FENCING_NEEDS_PERSON
#define PDU        DEVICE("pdu", "fence_apc", PAIR("pcmk_host_map", "kvm-1:1;kvm-2:2"))

static const struct {
	const char *what, *options, *resources, *levels;
	long host_ms, site_ms;
} cases[] = {
	{ "no fencing at all", "", "", "", PERSON, PERSON },
	{ "fencing is switched off", PAIR("stonith-enabled", "false"), "", "", 0, 0 },
	{ "a BMC", "", BMC("kvm-1", ""), "", 2000, PERSON },
	{ "the other host's BMC", "", BMC("kvm-2", ""), "", PERSON, PERSON },
	{ "a delay", "", BMC("kvm-1", PAIR("pcmk_delay_base", "5s")), "", 7000, PERSON },
	{ "a power switch is lost with its site, too", "", PDU, "", 2000, PERSON },
	{ "a poison pill", "", DEVICE("disks", "fence_pill", ""), "", 30000, 30000 },
	{ "only the watchdog", WAIT_20, "", "", 20000, 20000 },
	{ "Pacemaker 3's option", PAIR("fencing-watchdog-timeout", "1min"), "", "", 60000, 60000 },
	{ "a negative wait is twice the timeout",
		PAIR("have-watchdog", "true") PAIR("stonith-watchdog-timeout", "-1"), "", "", 20000,
		20000 },
	{ "a BMC, then the watchdog", WAIT_20, BMC("kvm-1", ONCE), TWO_LEVELS, 2000, 28000 },
	{ "a BMC that is tried twice", WAIT_20, BMC("kvm-1", ""), TWO_LEVELS, 2000, 37000 },
	{ "another project's agent hangs until no time is left for the watchdog", WAIT_20,
		DEVICE("bmc-kvm-1", "fence_ipmilan", ONCE), TWO_LEVELS, 2000, PERSON },
	{ "unless its timeouts are enabled", WAIT_20,
		DEVICE("bmc-kvm-1", "fence_ipmilan", ONCE PAIR("disable_timeout", "false")),
		TWO_LEVELS, 2000, 45000 },
	{ "which does not help with fence_redfish", WAIT_20 PAIR("stonith-timeout", "120s"),
		DEVICE("bmc-kvm-1", "fence_redfish", ONCE PAIR("disable_timeout", "false")),
		TWO_LEVELS, 2000, 140000 },
	{ "fence_bmc gives up after its silence_timeout", WAIT_20,
		DEVICE("bmc-kvm-1", "fence_bmc", ONCE PAIR("login_timeout", "30")), TWO_LEVELS,
		2000, 28000 },
	{ "without levels, a timeout ends the fencing before the watchdog", WAIT_20,
		DEVICE("bmc-kvm-1", "fence_ipmilan", ""), "", 2000, PERSON },
	{ "a level for the watchdog, and no wait", "", BMC("kvm-1", ""), TWO_LEVELS, 2000, PERSON },
	{ "a topology that leaves the watchdog out", WAIT_20, BMC("kvm-1", ""),
		LEVEL(NAMED, "1", "bmc-kvm-1"), 2000, PERSON },
	{ "a level needs all its devices", WAIT_20, BMC("kvm-1", ""),
		LEVEL(NAMED, "1", "bmc-kvm-1,watchdog"), 22000, PERSON },
	{ "levels by pattern", WAIT_20, PDU, LEVEL("target-pattern='^kvm-'", "1", "watchdog"),
		20000, 20000 },
	{ "levels by attribute", WAIT_20, PDU,
		LEVEL("target-attribute='site' target-value='north'", "1", "pdu"), 2000, PERSON },
	{ "levels by name hide those by pattern", WAIT_20, PDU,
		LEVEL(NAMED, "1", "pdu") LEVEL("target-pattern='.*'", "2", "watchdog"), 2000,
		PERSON },
	{ "fence_watchdog lists only the other host", WAIT_20,
		DEVICE("watchdog", "fence_watchdog", PAIR("pcmk_host_list", "kvm-2")), "", PERSON,
		PERSON },
};

static void test_cases(void)
{
	const struct fencing_context context = fencing_context_make(NULL, 10, 30);

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const xmlNode *cib =
			make_cib(cases[i].options, cases[i].resources, cases[i].levels);
		long host_ms = fencing_time(cib, "kvm-1", FAILURE_HOST, &context);
		long site_ms = fencing_time(cib, "kvm-1", FAILURE_SITE, &context);

		ok(host_ms == cases[i].host_ms && site_ms == cases[i].site_ms, "%s: %ld and %ld ms",
			cases[i].what, host_ms, site_ms);
	}
}

int main(void)
{
	const struct fencing_context context = { .conf = RING("", "", "") };

	test_cases();
	same(fencing_time(make_cib(WAIT_20, "", ""), "kvm-1", FAILURE_SITE, &context), 26600,
		"the detection is included");
	same(fencing_time_of_both(2000, 28000), 28000, "two nodes take as long as the slower one");
	same(fencing_time_of_both(PERSON, 28000), PERSON, "and need a person if one does");
	same_text(fencing_watchdog_command(make_cib("", "", ""), context.conf),
		"on kvm-1, run: relevo join kvm-2 --vote=qnetd:HOST --watchdog",
		"two hosts are told to add a vote");
	return done();
}
