// SPDX-License-Identifier: GPL-2.0-or-later
/* fence_forecast: the obstacle and the time for a failure of kvm-1, whose peer is kvm-2. */
#include "cib/fence_forecast.h"
#include "base/cleanup.h"
#include "cib/cib.h"
#include "fencing_cib.h"
#include "tap.h"

#define OWN            BMC("kvm-1", "")
#define NAMED(n, list) LEVEL("target='kvm-1'", n, list)
#define KDUMP(pairs)   DEVICE("kdump", "fence_kdump", pairs)
#define IP(last)       PAIR("ip", "192.0.2." last)
#define PING           DEVICE("ping", "fence_heuristics_ping", "")
#define PILL(pairs)    DEVICE("pill", "fence_sbd", pairs)
#define GLUE(host)     DEVICE("glue", "external/ipmi", PAIR("hostname", host))
#define MAP(text)      PAIR("pcmk_host_map", text)
#define FOR(node)      PAIR("pcmk_host_list", node)
#define PDU(id, pairs) DEVICE(id, "fence_apc", pairs)
#define RILOE(id, host)                                                                            \
	DEVICE(id, "external/riloe", PAIR("hostlist", host) PAIR("ilo_hostname", "ilo"))
#define DIAG           PAIR("pcmk_reboot_action", "diag")
#define SCSI           DEVICE("scsi", "fence_scsi", "")
#define DRBD           "<primitive id='disk' class='ocf' provider='linbit' type='drbd'/>"
#define SHARED         FENCE_OBSTACLE_SHARED_PLUG, 0
#define AT(subject, n) "<rsc_location id='l' " subject " node='kvm-2' score='" n "'/>"
#define BAN_IF(inner)                                                                              \
	"<rsc_location id='l' rsc='bmc-kvm-1'><rule id='r' score='-INFINITY'>" inner               \
	"</rule></rsc_location>"
#define IS(name, op, to)                                                                           \
	"<expression id='e' attribute='" name "' operation='" op "' value='" to "'/>"
#define UNTIL(year) "<date_expression id='d' operation='lt' end='" year "-01-01 00:00:00Z'/>"

static const struct {
	const char *what, *options, *resources, *levels;
	enum fence_obstacle obstacle;
	long ms;
} cases[] = {
	{ "a renamed device", "", OWN, NAMED("1", "old"), FENCE_OBSTACLE_UNKNOWN_DEVICE, 0 },
	{ "... before a good level", "", OWN, NAMED("1", "old") NAMED("2", "bmc-kvm-1"), 0, 2000 },
	{ "... in a level that the fencer rejects", "", OWN, NAMED("10", "old"), 0, 2000 },
	{ "... in a second level with the same index", "", OWN,
		NAMED("1", "bmc-kvm-1") NAMED("1", "old"), FENCE_OBSTACLE_UNKNOWN_DEVICE, 0 },
	{ "the other host's device", "", OWN BMC("kvm-2", ""), NAMED("1", "bmc-kvm-2"),
		FENCE_OBSTACLE_OTHER_TARGET, 0 },
	{ "the fencer may choose either pattern", "", OWN,
		LEVEL("target-pattern='kvm'", "1", "bmc-kvm-1")
			LEVEL("target-pattern='1'", "2", "old"),
		FENCE_OBSTACLE_UNKNOWN_DEVICE, 0 },
	{ "the watchdog before another level", WAIT_20, KDUMP(""),
		NAMED("1", "watchdog") NAMED("2", "kdump"), FENCE_OBSTACLE_EARLY_WATCHDOG, 0 },
	{ "the watchdog without a wait", "", "", NAMED("1", "watchdog"), FENCE_OBSTACLE_NO_WATCHDOG,
		0 },
	{ "only kdump", "", KDUMP(""), "", FENCE_OBSTACLE_AGENT_FAILS, 0 },
	{ "kdump is ended at the timeout", "", OWN KDUMP(PAIR("timeout", "120")),
		NAMED("1", "kdump") NAMED("2", "bmc-kvm-1"), 0, 62000 },
	{ "... which is that of off", "",
		OWN KDUMP(PAIR("timeout", "120") PAIR("pcmk_off_timeout", "150")),
		NAMED("1", "kdump") NAMED("2", "bmc-kvm-1"), 0, 122000 },
	{ "a short kdump is tried twice", "", OWN KDUMP(PAIR("timeout", "10")),
		NAMED("1", "kdump") NAMED("2", "bmc-kvm-1"), 0, 23000 },
	{ "a heuristic with a device", "", OWN PING, NAMED("1", "ping,bmc-kvm-1"), 0, 2000 },
	{ "a heuristic in a level of its own", "", OWN PING,
		NAMED("1", "ping") NAMED("2", "bmc-kvm-1"), FENCE_OBSTACLE_UNVERIFIED, 0 },
	{ "a reboot that only monitors", "", BMC("kvm-1", PAIR("pcmk_reboot_action", "monitor")),
		"", FENCE_OBSTACLE_UNVERIFIED, 0 },
	{ "the wait outlasts the fencer's timers", PAIR("stonith-watchdog-timeout", "72s"), "", "",
		FENCE_OBSTACLE_LATE_WATCHDOG, 0 },
	{ "... after kdump, too", WAIT_20, KDUMP(""), NAMED("1", "kdump") NAMED("2", "watchdog"),
		FENCE_OBSTACLE_LATE_WATCHDOG, 0 },
	{ "... unless the timeout is longer", WAIT_20 PAIR("stonith-timeout", "80s"), KDUMP(""),
		NAMED("1", "kdump") NAMED("2", "watchdog"), 0, 80000 },
	{ "a fixed delay does not extend the timeout", WAIT_20,
		KDUMP(PAIR("timeout", "45") PAIR("pcmk_delay_base", "10")),
		NAMED("1", "kdump") NAMED("2", "watchdog"), FENCE_OBSTACLE_LATE_WATCHDOG, 0 },
	{ "a level that only waits", "", DEVICE("wait", "fence_delay", ""),
		NAMED("1", "old") NAMED("2", "wait"), FENCE_OBSTACLE_UNKNOWN_DEVICE, 0 },
	{ "the longest role_delay", "", BMC("kvm-1", PAIR("role_delay", "10")), "", 0, 12000 },
	{ "one BMC for any node", "", DEVICE("bmc", "fence_ipmilan", IP("1")), "",
		FENCE_OBSTACLE_SHARED_PLUG, 0 },
	{ "... unless the levels keep them apart", "", DEVICE("bmc", "fence_ipmilan", IP("1")),
		LEVEL("target='kvm-2'", "1", "other"), 0, 2000 },
	{ "one address in two devices", "",
		BMC("kvm-1", IP("1")) BMC("kvm-2", IP("1") PAIR("delay", "5")), "",
		FENCE_OBSTACLE_SHARED_PLUG, 0 },
	{ "... with other agents and options", "",
		BMC("kvm-1", IP("1")) DEVICE("glue", "external/ipmi",
			PAIR("hostname", "kvm-2") PAIR("ipaddr", "192.0.2.1")),
		"", FENCE_OBSTACLE_SHARED_PLUG, 0 },
	{ "... with two ports", "",
		BMC("kvm-1", IP("1")) BMC("kvm-2", IP("1") PAIR("ipport", "624")), "", 0, 2000 },
	{ "one outlet for two nodes", "",
		DEVICE("pdu", "fence_apc", PAIR("plug", "1") PAIR("pcmk_host_list", "kvm-1 kvm-2")),
		"", FENCE_OBSTACLE_SHARED_PLUG, 0 },
	{ "a map with one outlet", "", PDU("p", MAP("kvm-1:1,2;kvm-2:3,2")), "", SHARED },
	{ "... unless a later entry replaces it", "", PDU("p", MAP("kvm-1:1;kvm-2:1;kvm-2:11")), "",
		0, 2000 },
	{ "one outlet under other parameter names", "",
		PDU("p", IP("1") MAP("kvm-1:1") PAIR("power_wait", "5"))
			PDU("q", PAIR("ipaddr", "192.0.2.1") PAIR("port", "1") FOR("kvm-2")),
		"", SHARED },
	{ "the same outlet of two PDUs", "",
		PDU("p", IP("1") MAP("kvm-1:1")) PDU("q", IP("2") MAP("kvm-2:1")), "", 0, 2000 },
	{ "... or of two switches at one address", "",
		PDU("p", IP("1") MAP("kvm-1:1"))
			PDU("q", IP("1") MAP("kvm-2:1") PAIR("switch", "2")),
		"", 0, 2000 },
	{ "a map with one address", "",
		DEVICE("d", "fence_ipmi", MAP("kvm-1:x;kvm-2:x") PAIR("pcmk_host_argument", "ip")),
		"", SHARED },
	{ "a plug as the address", "",
		DEVICE("d", "fence_ipmilan", PAIR("plug", "x") PAIR("port_as_ip", "1")), "",
		SHARED },
	{ "... from a map", "",
		DEVICE("d", "fence_ipmilan", MAP("kvm-1:x;kvm-2:y") PAIR("port_as_ip", "1")), "", 0,
		2000 },
	{ "two plugins for one iLO", "", RILOE("p", "kvm-1") RILOE("q", "kvm-2"), "", SHARED },
	{ "one DRAC", "", DEVICE("d", "fence_drac5", IP("1")), "", SHARED },
	{ "... of a chassis", "",
		DEVICE("d", "fence_drac5", IP("1") MAP("kvm-1:server-1;kvm-2:server-2")), "", 0,
		2000 },
	{ "a diagnostic interrupt", "", DEVICE("d", "fence_ipmilan", DIAG), "",
		FENCE_OBSTACLE_UNVERIFIED, 0 },
	{ "... after which relevo's agent switches off", "", BMC("kvm-1", DIAG), "", 0, 2000 },
	{ "storage fencing", "", SCSI, "", 0, 2000 },
	{ "... with DRBD", "", SCSI DRBD, "", FENCE_OBSTACLE_UNVERIFIED, 0 },
	{ "... and a BMC in its level", "", SCSI DRBD OWN, NAMED("1", "scsi,bmc-kvm-1"), 0, 4000 },
	{ "a plugin whose own list lacks the node", "",
		DEVICE("d", "external/libvirt", FOR("kvm-1") PAIR("hostlist", "kvm-2")), "",
		FENCE_OBSTACLE_OTHER_TARGET, 0 },
	{ "an old fencer ignores the unit of a timeout", "",
		PILL(PAIR("pcmk_reboot_timeout", "3min")), "", FENCE_OBSTACLE_TIMEOUT, 0 },
	{ "a plugin for this host", "", GLUE("KVM-1"), "", 0, 2000 },
	{ "a plugin for another", "", GLUE("kvm-10"), "", FENCE_OBSTACLE_NO_DEVICE, 0 },
	{ "msgwait exceeds the timeout", "", PILL(""), "", FENCE_OBSTACLE_TIMEOUT, 0 },
	{ "... but not the device's own", "", PILL(PAIR("pcmk_reboot_timeout", "150")), "", 0,
		120000 },
	{ "... which is not that of off", PAIR("stonith-action", "off"),
		PILL(PAIR("pcmk_reboot_timeout", "150")), "", FENCE_OBSTACLE_TIMEOUT, 0 },
};

static const struct {
	const char *what, *constraints;
	bool is_banned;
} locations[] = {
	{ "any negative score bans", AT("rsc='bmc-kvm-1'", "-1"), true },
	{ "scores add up", AT("rsc='bmc-kvm-1'", "-1") AT("rsc-pattern='^bmc'", "1"), false },
	{ "-INFINITY beats INFINITY",
		AT("rsc='bmc-kvm-1'", "INFINITY") AT("rsc-pattern='^bmc'", "-INFINITY"), true },
	{ "an inverted pattern", AT("rsc-pattern='!^vm'", "-INFINITY"), true },
	{ "a rule on an attribute", BAN_IF(IS("site", "eq", "South")), true },
	{ "... that holds only on the target", BAN_IF(IS("site", "ne", "south")), false },
	{ "numbers are compared as such", BAN_IF(IS("#id", "lt", "10")), true },
	{ "a ban that lasts", BAN_IF(UNTIL("2999")), true },
	{ "... until a plain date",
		BAN_IF("<date_expression id='d' operation='lt' end='2999-01-01'/>"), true },
	{ "a ban that has ended", BAN_IF(UNTIL("2001")), false },
	{ "a rule that is not understood", BAN_IF(IS("#is_dc", "eq", "true")), false },
};

static void add_xml(xmlNode *parent, const char *name, const char *inner)
{
	char text[1024];
	xmlDoc *document;

	snprintf(text, sizeof(text), "<%s>%s</%s>", name, inner, name);
	document = xml_read(text, strlen(text));
	xmlAddChild(parent, xmlDocCopyNode(xmlDocGetRootElement(document), parent->doc, 1));
	xmlFreeDoc(document);
}

static struct fence_prospect ask(const xmlNode *cib, struct fence_facts facts)
{
	return fence_forecast(
		&(struct fence_scenario){ .cib = cib, .node = "kvm-1", .facts = facts });
}

static void test_cases(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct fence_prospect answer =
			ask(make_cib(cases[i].options, cases[i].resources, cases[i].levels),
				(struct fence_facts){ .pill_s = 120 });

		ok(answer.obstacle == cases[i].obstacle &&
				(answer.obstacle || answer.ms == cases[i].ms),
			"%s: %ld ms %s", cases[i].what, answer.ms, answer.reason);
	}
	ok(ask(make_cib("", PILL(""), ""), (struct fence_facts){ 0 }).ms > 59000,
		"an unknown msgwait counts as the timeout");
}

static void test_newer_fencer(void)
{
	xmlNode *cib = make_cib(WAIT_20, KDUMP(PAIR("pcmk_off_timeout", "1min")),
		NAMED("1", "kdump") NAMED("2", "watchdog"));

	xmlSetProp(cib, BAD_CAST "crm_feature_set", BAD_CAST "3.19.5");
	same(ask(cib, (struct fence_facts){ 0 }).ms, 80000,
		"a newer fencer reads units, and allows for the wait");
	cib = make_cib("", PDU("p", MAP("kvm-1:fd00::1")), "");
	same(ask(cib, (struct fence_facts){ 0 }).obstacle, FENCE_OBSTACLE_NO_DEVICE,
		"a port with colons");
	xmlSetProp(cib, BAD_CAST "crm_feature_set", BAD_CAST "3.20.5");
	same(ask(cib, (struct fence_facts){ 0 }).obstacle, 0, "... works from 3.0.2");
}

static void test_locations(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(locations); i++) {
		xmlNode *cib = make_cib("", OWN, "");

		add_xml(xml_child(cib, "configuration"), "constraints", locations[i].constraints);
		same(ask(cib, (struct fence_facts){ 0 }).obstacle,
			locations[i].is_banned ? FENCE_OBSTACLE_BANNED : FENCE_OBSTACLE_NONE,
			locations[i].what);
	}
}

static void test_status(void)
{
	xmlNode *cib = make_cib("", OWN, "");
	xmlNode *third = xmlNewChild(
		xml_child(cib_configuration(cib), "nodes"), NULL, BAD_CAST "node", NULL);

	xmlSetProp(third, BAD_CAST "id", BAD_CAST "3");
	xmlSetProp(third, BAD_CAST "uname", BAD_CAST "kvm-3");
	add_xml(xml_child(cib, "configuration"), "constraints", BAN_IF(IS("pingd", "ne", "1")));
	add_xml(cib, "status",
		"<node_state id='3' in_ccm='true' crmd='online'/>"
		"<node_state id='2' in_ccm='false' crmd='offline'><transient_attributes>"
		"<instance_attributes>" PAIR("pingd", "1") "</instance_attributes>"
							   "</transient_attributes></node_state>");
	same(ask(cib, (struct fence_facts){ 0 }).obstacle, FENCE_OBSTACLE_NONE,
		"a transient attribute lets the scheduler start the device");
	same(ask(cib, (struct fence_facts){ .members_only = true }).obstacle, FENCE_OBSTACLE_BANNED,
		"... but that node is not in the cluster");
}

static enum fence_obstacle ask_with_dc(const char *dc, const char *has_sbd, const char *resources)
{
	xmlNode *cib = make_cib(has_sbd, resources, "");

	xmlSetProp(cib, BAD_CAST "dc-uuid", BAD_CAST dc);
	return ask(cib, (struct fence_facts){ .pill_s = 10, .uses_state = true }).obstacle;
}

static void test_sbd(void)
{
	const char *no = PAIR("have-watchdog", "false");

	same(ask_with_dc("1", no, PILL("")), FENCE_OBSTACLE_NO_SBD, "a pill for a DC without sbd");
	same(ask_with_dc("2", no, PILL("")), FENCE_OBSTACLE_NO_SBD, "... and for its peer");
	same(ask_with_dc("2", no, PILL(FOR("kvm-1"))), 0, "the DC needs no sbd");
	same(ask_with_dc("2", no, PILL("") BMC("kvm-2", "")), 0, "... or has a BMC");
	same(ask_with_dc("1", PAIR("have-watchdog", "true"), PILL("")), 0, "sbd runs");
}

/* The start has failed on kvm-2, and this operation has succeeded afterwards. */
static enum fence_obstacle ask_after(const char *operation)
{
	xmlNode *cib = make_cib("", OWN, "");
	char state[512];

	snprintf(state, sizeof(state),
		"<node_state id='2'><lrm><lrm_resources><lrm_resource id='bmc-kvm-1'>"
		"<lrm_rsc_op operation='%s' call-id='10' rc-code='0'/>"
		"<lrm_rsc_op operation='start' call-id='9' rc-code='1'/>"
		"</lrm_resource></lrm_resources></lrm></node_state>",
		operation);
	add_xml(cib, "status", state);
	return ask(cib, (struct fence_facts){ .uses_state = true }).obstacle;
}

static void test_failed_monitor(void)
{
	xmlNode *cib = make_cib(WAIT_20, BMC("kvm-1", PAIR("pcmk_reboot_retries", "1")),
		LEVEL("target='kvm-1'", "1", "bmc-kvm-1") LEVEL("target='kvm-1'", "2", "watchdog"));

	add_xml(cib, "status",
		"<node_state id='2'><lrm><lrm_resources><lrm_resource id='bmc-kvm-1'>"
		"<lrm_rsc_op operation='monitor' call-id='9' rc-code='0' last-rc-change='100'/>"
		"<lrm_rsc_op operation='monitor' call-id='9' rc-code='1' last-rc-change='160'/>"
		"</lrm_resource></lrm_resources></lrm></node_state>");
	same(ask(cib, (struct fence_facts){ .uses_state = true }).ms, 28000,
		"a device whose monitor keeps failing delays the watchdog");
}

int main(void)
{
	test_failed_monitor();
	test_cases();
	test_newer_fencer();
	test_locations();
	test_status();
	test_sbd();
	same(ask_after("stop"), FENCE_OBSTACLE_DEVICE_FAILED, "the device has failed on the peer");
	same(ask_after("start"), FENCE_OBSTACLE_NONE, "... until a start succeeds");
	return done();
}
