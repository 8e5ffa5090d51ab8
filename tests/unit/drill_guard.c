// SPDX-License-Identifier: GPL-2.0-or-later
/* health_check: what crm_mon and the CIB say of a cluster that could not bear a failure. */
#include "command/relevo/relocate/health_checks.c"

#include "base/cleanup.h"
#include "base/xml.h"
#include "command/relevo/cluster/votes.h"
#include "command/relevo/relocate/health_checks.h"
#include "tap.h"

#define NODE(more) "<node name='a' online='true' " more "/>"
#define WEB(more)  "<resource id='web' managed='true' " more "/>"
#define FAILURE(code, status)                                                                      \
	"<failures><failure op_key='r1_monitor_10000' node='a' exitcode='" code                    \
	"' exitstatus='" status "' exitreason='half of it'/></failures>"
/* Its last monitor before a demotion, of which pacemaker keeps only the copy. */
#define DEMOTED                                                                                    \
	"<node_state uname='a'><lrm><lrm_resources><lrm_resource id='r1'>"                         \
	"<lrm_rsc_op id='r1_last_failure_0' operation='monitor' interval='10000' rc-code='190' "   \
	"last-rc-change='10'/><lrm_rsc_op id='r1_last_0' operation='demote' rc-code='0' "          \
	"last-rc-change='20'/></lrm_resource></lrm_resources></lrm></node_state>"
#define MONITOR(code)                                                                              \
	"<node_state uname='a'><lrm><lrm_resources><lrm_resource id='r1'><lrm_rsc_op "             \
	"id='r1_monitor_10000' rc-code='" code                                                     \
	"' exit-reason=\"it's so now\"/></lrm_resource></lrm_resources></lrm></node_state>"
#define FAILED                                                                                            \
	"<node_state uname='a'><lrm><lrm_resources><lrm_resource id='r1'><lrm_rsc_op "                    \
	"id='r1_last_failure_0' operation_key='r1_monitor_10000' rc-code='1' exit-reason=\"it's gone\"/>" \
	"</lrm_resource></lrm_resources></lrm></node_state>"
#define EVENT(status) "<fence_event target='a' status='" status "'/>"
#define ATTRIBUTE(name, value)                                                                     \
	"<node_state uname='a'><transient_attributes><instance_attributes id='other'/>"            \
	"<instance_attributes><nvpair name='" name "' value='" value                               \
	"'/></instance_attributes></transient_attributes></node_state>"

static const struct {
	const char *dc, *options, *nodes, *resources, *rest, *status;
	const char *problem; /* or "" */
	int count, back;     /* how many there are, and how many for the way back */
} rows[] = {
	{ "true", "", NODE(""), WEB(""), "", "", "", 0, 0 },
	{ "false", "", NODE(""), WEB(""), "", "", "the cluster has no quorum", 1, 0 },
	{ "true", "stonith-enabled='false'", NODE(""), WEB(""), "", "",
		"fencing is off (relevo doctor shows the command that turns it on)", 1, 0 },
	{ "true", "maintenance-mode='true'", NODE(""), WEB(""), "", "",
		"the cluster is in maintenance (maintenance-mode=false)", 1, 0 },
	{ "true", "", "<node name='b' online='false'/>", WEB(""), "", "",
		"node 'b' is missing: it is offline", 1, 1 },
	{ "true", "", NODE("standby='true'"), WEB(""), "", "", "node 'a' is on standby", 1, 1 },
	{ "true", "", NODE(""), WEB("failed='true'"), "", "", "resource 'web' has failed", 1, 0 },
	{ "true", "", NODE(""), "<group id='g'>" WEB("blocked='true'") "</group>", "", "",
		"resource 'web' is blocked", 1, 0 },
	{ "true", "", NODE(""), WEB(""), FAILURE("1", "error"), "",
		"r1_monitor_10000 on 'a' returned 'error': half of it (crm_resource --cleanup --resource NAME clears it)",
		1, 0 },
	{ "true", "", NODE(""), WEB(""), FAILURE("190", "degraded"), "",
		"'r1' is degraded on 'a': half of it", 1, 1 },
	{ "true", "", NODE(""), WEB(""), FAILURE("190", "degraded"), MONITOR("0"), "", 0, 0 },
	{ "true", "", NODE(""), WEB(""), FAILURE("190", "degraded"), DEMOTED, "", 0, 0 },
	{ "true", "", NODE(""), WEB(""), FAILURE("190", "degraded"), MONITOR("190"),
		"'r1' is degraded on 'a': it's so now", 1, 1 },
	{ "true", "", NODE(""), WEB(""), FAILURE("1", "error"), FAILED,
		"r1_monitor_10000 on 'a' returned 'error': it's gone (crm_resource --cleanup --resource NAME clears it)",
		1, 0 },
	{ "true", "", NODE(""), WEB(""),
		"<fence_history>" EVENT("success") EVENT("failed") "</fence_history>", "", "", 0,
		0 },
	{ "true", "", NODE(""), WEB(""),
		"<fence_history>" EVENT("failed") EVENT("success") "</fence_history>", "",
		"the last fencing of 'a' failed (fix it, then stonith_admin --history 'a' --cleanup)",
		1, 0 },
	{ "true", "", NODE(""), WEB(""), "", ATTRIBUTE("mirror-r1-resync", "40 %"),
		"DRBD resource 'r1' is not up to date: 'a' synchronises it (40 %)", 1, 1 },
	{ "true", "", NODE(""), WEB(""), "", ATTRIBUTE("mirror-r1-only-copy", "yes"),
		"r1's only UpToDate replica is on 'a'", 1, 1 },
	{ "true", "", NODE(""), WEB(""), "", ATTRIBUTE("master-r1", "1000"),
		"DRBD resource 'r1' is not up to date on 'a'", 1, 1 },
	{ "true", "", NODE(""), WEB(""), "", ATTRIBUTE("master-r1", "10000"), "", 0, 0 },
	{ "true", "", NODE(""), WEB(""), "", ATTRIBUTE("master-other", "5"), "", 0, 0 },
	{ "true", "", NODE(""), WEB(""), "", ATTRIBUTE("master-db", "5"), "", 0, 0 },
};

__attribute__((format(printf, 1, 2))) static xmlDoc *read_text(const char *format, ...)
{
	char text[4096];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	return xml_read(text, strlen(text));
}

/* Whether a node may be cut, by corosync's votes. */
static void test_votes(void)
{
	static const struct {
		const char *votes, *policy, *node;
		int problems;
	} cuts[] = {
		{ "ok 3 2 1:1:a 2:1:b 3:1:c\n", "stop", "b", 0 },
		{ "ok 2 1 1:1:a 2:1:b\n", "stop", "b", 0 }, /* two_node */
		{ "ok 2 2 1:1:a 2:1:b\n", "stop", "b", 1 },
		{ "ok 2 2 1:1:a 2:1:b\n", "ignore", "b", 0 },
		{ "ok 3 2 1:1:a 2:1:b\n", "stop", "b", 0 }, /* an arbitrator of qnetd's */
		{ "ok 4 3 1:1:a 2:2:b 3:1:c\n", "stop", "b", 1 },
		{ "ok 2 2 1:1:a 2:1:b tie:1\n", "stop", "b", 0 },
		{ "ok 2 2 1:1:a 2:1:b tie:1\n", "stop", "a", 1 },
		{ "ok 2 2 1:1:a 2:1:b tie:2\n", "stop", "a", 0 },
		{ "ok 4 3 1:1:a 2:3:b tie:1\n", "stop", "b", 1 },
		{ "ok 3 2 1:1:a 2:1:b device:1 cast:1,2\n", "stop", "a", 0 },
		{ "ok 3 2 1:1:a 2:1:b device:1 cast:1\n", "stop", "a", 1 },
		{ "ok 2 2 1:1:a 2:1:b device:1 cast:1\n", "stop", "b", 0 },
		{ "ok 2 2 1:1:a 2:1:b device:1 cast:\n", "stop", "b", 1 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cuts); i++) {
		struct health_problems found = { .count = 0 };
		struct votes votes;
		xmlDoc *cib = read_text(
			"<cib><configuration><crm_config><cluster_property_set><nvpair "
			"name='no-quorum-policy' value='%s'/></cluster_property_set></crm_config><nodes>"
			"<node id='1' uname='a'/><node id='2' uname='b'/></nodes></configuration></cib>",
			cuts[i].policy);

		votes_read(&votes, cuts[i].votes);
		health_check_votes(&votes, cib, (const char *[]){ cuts[i].node, NULL }, &found);
		same(found.count, cuts[i].problems, cuts[i].votes);
		xmlFreeDoc(cib);
	}
}

/* As relevo join sets it up: a's device is kept off a. */
static void test_device_elsewhere(void)
{
	static const struct {
		const char *place, *self, *node;
		bool found;
	} asks[] = {
		{ "<node name='b'/>", "a", "a", true }, { "", "a", "a", false },
		{ "<node name='a'/>", "a", "a", false }, { "<node name='b'/>", "a", "b", false },
		{ "<node name='b'/>", "c", "a", false }, /* its own fencer would know */
	};
	xmlDoc *cib = read_text(
		"<cib><configuration><resources><primitive id='f' class='stonith' type='fence_ipmi'>"
		"<instance_attributes><nvpair name='pcmk_host_list' value='a'/></instance_attributes>"
		"</primitive></resources><constraints><rsc_location id='l' rsc='f' node='a' "
		"score='-INFINITY'/></constraints></configuration></cib>");

	for (size_t i = 0; i < ARRAY_SIZE(asks); i++) {
		xmlDoc *monitor = read_text(
			"<result><resources><resource id='f'>%s</resource></resources></result>",
			asks[i].place);

		ok(has_device_elsewhere(monitor, cib, asks[i].self, asks[i].node) == asks[i].found,
			"a device at '%s', asked on %s for %s", asks[i].place, asks[i].self,
			asks[i].node);
		xmlFreeDoc(monitor);
	}
	xmlFreeDoc(cib);
}

int main(void)
{
	test_votes();
	test_device_elsewhere();
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct health_problems found = { .count = 0 }, back = { .count = 0 };
		xmlDoc *monitor = read_text(
			"<pacemaker-result><summary><current_dc with_quorum='%s'/>"
			"<cluster_options %s/></summary><nodes>%s</nodes><resources>%s</resources>"
			"%s</pacemaker-result>",
			rows[i].dc, rows[i].options, rows[i].nodes, rows[i].resources,
			rows[i].rest);
		xmlDoc *cib = read_text(
			"<cib><configuration><resources><clone id='m1'><primitive id='r1' "
			"type='mirror'/></clone><primitive id='db' type='pgsql'/></resources></configuration><status>%s</status></cib>",
			rows[i].status);

		health_check(monitor, cib, &found);
		health_check_failback(monitor, cib, &back);
		same_text(found.count ? found.lines[0] : "", rows[i].problem, "what is said");
		same(found.count, rows[i].count, "... and no more");
		same(back.count, rows[i].back, "... and for the way back");
		xmlFreeDoc(monitor);
		xmlFreeDoc(cib);
	}
	return done();
}
