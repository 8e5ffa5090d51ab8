// SPDX-License-Identifier: GPL-2.0-or-later
/* preflight: the problems that refuse a drill or a drain, or delay a failback or a move. */
#include "command/relevo/health/preflight_live.c"

#include <stdarg.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "command/relevo/cluster/votes.h"
#include "command/relevo/health/preflight.h"
#include "tap.h"

#define OPTION(name, value) "<nvpair name='" name "' value='" value "'/>"
#define WEB(state)                                                                                 \
	"<resource id='web' role='Started' active='true' " state "><node name='a'/></resource>"
#define HISTORY(records)                                                                           \
	"<lrm><lrm_resources><lrm_resource id='r1'>" records "</lrm_resource></lrm_resources></lrm>"
#define DEGRADED                                                                                   \
	"<lrm_rsc_op id='r1_last_failure_0' operation='monitor' interval='10000' rc-code='190' last-rc-change='10'/>"
#define DEMOTE "<lrm_rsc_op id='r1_last_0' operation='demote' rc-code='0' last-rc-change='20'/>"
#define MONITOR(code)                                                                                               \
	"<lrm_rsc_op id='r1_monitor_10000' operation='monitor' interval='10000' last-rc-change='30' rc-code='" code \
	"' exit-reason=\"it's so now\"/>"
#define FAILED(interval, code)                                                                     \
	"<lrm_rsc_op id='r1_last_failure_0' operation='monitor' interval='" interval               \
	"' rc-code='" code "' exit-reason=\"it's gone\"/>"
#define EVENT(status) "<fence_event target='a' status='" status "'/>"
#define ATTRIBUTE(name, value)                                                                     \
	"<transient_attributes><instance_attributes id='other'/><instance_attributes>" OPTION(     \
		name, value) "</instance_attributes></transient_attributes>"

/*
 * Whatever concerns a node concerns a. `verdicts` has the first letter of the verdict for a drill
 * of a, a drill of b, a drain of a, a drain of b, a failback to a, a move of web to a and one to b.
 * A warning is '!', and the wait for a resync 'y'.
 */
static const struct row {
	const char *verdicts, *reason;
	const char *quorum, *options, *node, *web, *state, *fencings, *verify, *level, *scores;
} rows[] = {
	{ "ppppppp", .reason = "" },
	{ "sssspss", "this partition has no quorum", .quorum = "0" },
	{ "ssssppp", "fencing is off", .options = OPTION("stonith-enabled", "false") },
	{ "ssssppp", "the cluster is in maintenance",
		.options = OPTION("maintenance-mode", "true") },
	{ "ssssppp", "all resources are to stop", .options = OPTION("stop-all-resources", "true") },
	{ "sspswwp", "node 'a' is not in the cluster", .node = "online='false'" },
	{ "sspswwp", "node 'a' is joining", .node = "online='true' pending='true'" },
	{ "sspswpp", "node 'a' is on standby", .node = "online='true' standby='true'" },
	{ "sspswpp", "node 'a' is in maintenance", .node = "online='true' maintenance='true'" },
	{ "sspsppp", "resource 'web' has failed", .web = WEB("failed='true'") },
	{ "sspsppp", "resource 'web' is blocked",
		.web = "<group id='g'>" WEB("blocked='true'") "</group>" },
	{ "sspsppp", "web: is unmanaged", .web = WEB("managed='false'") },
	{ "ssppppp", "it's gone", .state = HISTORY(FAILED("10000", "1")) },
	{ "ppppppp", "", .state = HISTORY(FAILED("0", "5")) },
	{ "sspswwp", "m1: is degraded on a: it's so now",
		.state = HISTORY(DEGRADED MONITOR("190")) },
	{ "ppppppp", "", .state = HISTORY(DEGRADED MONITOR("0")) },
	{ "ppppppp", "", .state = HISTORY(DEGRADED DEMOTE) },
	{ "ppppppp", "", .fencings = "<r>" EVENT("success") EVENT("failed") "</r>" },
	{ "sspsppp", "the last fencing of 'a' failed",
		.fencings = "<r><list>" EVENT("failed") EVENT("success") "</list></r>" },
	{ "sspswyy", "DRBD resource 'r1' is not up to date: 'a' synchronises it (40 %)",
		.state = ATTRIBUTE("mirror-r1-resync", "40 %") },
	{ "sspswpp", "'r2' is not up to date", .state = ATTRIBUTE("mirror-r2-resync", "40 %") },
	{ "sssswpw", "r1's only UpToDate replica is on 'a'",
		.state = ATTRIBUTE("mirror-r1-only-copy", "yes") },
	{ "sssswpp", "r2's only UpToDate replica is on 'a'",
		.state = ATTRIBUTE("mirror-r2-only-copy", "yes") },
	{ "sspswpp", "DRBD resource 'r1' is not up to date on 'a'",
		.state = ATTRIBUTE("master-r1", "1000") },
	{ "ppppppp", "", .state = ATTRIBUTE("master-r1", "10000") },
	{ "ppppppp", "", .state = ATTRIBUTE("master-r1", "500"), .scores = "0 10 100 500" },
	{ "sspswpp", "'r1' is not up to date on 'a'", .state = ATTRIBUTE("master-r1", "20000"),
		.scores = "0 10 20000 50000" },
	{ "ppppppp", "", .state = ATTRIBUTE("master-other", "5") },
	{ "ppppppp", "", .state = ATTRIBUTE("master-web", "5") },
	{ "ssp!p!p", "could not read its replica on a", .verify = "1 100 unreadable 0 a" },
	{ "ss!!p!!", "could not read its replica on a,b", .verify = "1 100 unreadable 0 a,b" },
	{ "ss!!p!!", "its replicas differed", .verify = "1 100 different 4" },
	{ "s!p!ppp", "node 'a' cannot be fenced",
		.level = "<fencing-level id='l' target='a' index='1' devices='gone'/>" },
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
		struct preflight found = { 0 };
		struct votes votes;
		xmlDoc *cib = read_text(
			"<cib><configuration><crm_config><cluster_property_set><nvpair "
			"name='no-quorum-policy' value='%s'/></cluster_property_set></crm_config><nodes>"
			"<node id='1' uname='a'/><node id='2' uname='b'/></nodes></configuration></cib>",
			cuts[i].policy);

		votes_read(&votes, cuts[i].votes);
		check_votes(&votes, cib, (const char *[]){ cuts[i].node, NULL }, &found);
		same(found.obstacles.count, cuts[i].problems, cuts[i].votes);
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
		const struct cluster_state cluster = { .cib = xmlDocGetRootElement(cib),
			.status = xmlDocGetRootElement(monitor) };

		ok(has_device_elsewhere(&cluster, asks[i].self, asks[i].node) == asks[i].found,
			"a device at '%s', asked on %s for %s", asks[i].place, asks[i].self,
			asks[i].node);
		xmlFreeDoc(monitor);
	}
	xmlFreeDoc(cib);
}

static const char *or_else(const char *text, const char *fallback)
{
	return text ? text : fallback;
}

static xmlDoc *read_cib(const struct row *row)
{
	return read_text(
		"<cib have-quorum='%s'><configuration><crm_config><cluster_property_set>%s</cluster_property_set></crm_config>"
		"<nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes><resources>"
		"<primitive id='f' class='stonith' type='fence_virsh'><instance_attributes>"
		"<nvpair name='pcmk_host_list' value='a b'/></instance_attributes></primitive>"
		"<clone id='m1'><primitive id='r1' class='ocf' provider='relevo' type='mirror'>"
		"<instance_attributes><nvpair name='drbd_resource' value='r1'/>"
		"<nvpair name='adjust_master_score' value='%s'/></instance_attributes>"
		"<meta_attributes><nvpair name='relevo-last-verify' value='%s'/></meta_attributes></primitive></clone>"
		"<primitive id='web' class='ocf' provider='relevo' type='domain'>"
		"<instance_attributes><nvpair name='mirrors' value='r1'/></instance_attributes></primitive>"
		"</resources><fencing-topology>%s</fencing-topology></configuration>"
		"<status><node_state uname='a'>%s</node_state></status></cib>",
		or_else(row->quorum, "1"), or_else(row->options, ""), or_else(row->scores, ""),
		or_else(row->verify, ""), or_else(row->level, ""), or_else(row->state, ""));
}

static void test_row(const struct row *row)
{
	static const char *const a[] = { "a", NULL }, *const b[] = { "b", NULL };
	xmlDoc *cib = read_cib(row);
	xmlDoc *status = read_text(
		"<cluster_status><nodes><node name='a' id='1' type='member' %s/>"
		"<node name='b' id='2' type='member' online='true'/></nodes><resources>%s<clone id='m1'>"
		"<resource id='r1' role='Started' active='true' managed='true'><node name='a'/></resource>"
		"<resource id='r1' role='Started' active='true' managed='true'><node name='b'/></resource>"
		"</clone></resources></cluster_status>",
		or_else(row->node, "online='true'"), or_else(row->web, WEB("managed='true'")));
	struct cluster_query query = { .fencings = (char *)row->fencings };
	struct preflight results[7] = { 0 };
	struct preflight_problems problems;
	char verdicts[ARRAY_SIZE(results) + 1] = "";

	cluster_state_read(
		&query.cluster, xmlDocGetRootElement(cib), xmlDocGetRootElement(status), "");
	problems = preflight_find_problems(&query);
	preflight_check(&problems, ACTION_DRILL, a, &results[0]);
	preflight_check(&problems, ACTION_DRILL, b, &results[1]);
	preflight_check(&problems, ACTION_DRAIN, a, &results[2]);
	preflight_check(&problems, ACTION_DRAIN, b, &results[3]);
	preflight_check(&problems, ACTION_FAILBACK, a, &results[4]);
	preflight_check_move(&problems, &query.cluster.service[1], "a", &results[5]);
	preflight_check_move(&problems, &query.cluster.service[1], "b", &results[6]);
	for (size_t i = 0; i < ARRAY_SIZE(results); i++)
		verdicts[i] = "p!wys"[results[i].verdict];
	same_text(verdicts, row->verdicts, *row->reason ? row->reason : "no problem");
	ok(strstr(or_else(results[0].reason, ""), row->reason), "... and the drill says: %s",
		or_else(results[0].reason, ""));
	cluster_state_free(&query.cluster);
	xmlFreeDoc(status);
	xmlFreeDoc(cib);
}

int main(void)
{
	test_votes();
	test_device_elsewhere();
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		test_row(&rows[i]);
	return done();
}
