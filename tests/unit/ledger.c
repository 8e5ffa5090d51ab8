// SPDX-License-Identifier: GPL-2.0-or-later
/* ledger: what is counted between two looks when a service moves, fails, and is stopped. */
#include <stdlib.h>

#include "base/xml.h"
#include "command/relevo/cluster/cluster_state.h"
#include "command/relevo/report/outage_log.h"
#include "tap.h"

static json_t *ledger;

static bool a_is_lost; /* and waits to be fenced */

/* A service "web", as the two nodes report it, and where it runs: "a", "b", or "" for nowhere. */
static void look(long long now, const char *at, const char *role, const char *a, const char *b)
{
	char cib[2048], status[1024], place[256] = "";
	struct cluster_state picture;

	snprintf(cib, sizeof(cib),
		"<cib><configuration><nodes><node uname='a'/><node uname='b'/></nodes><resources>"
		"<primitive id='web' class='ocf' type='apache'><meta_attributes>"
		"<nvpair name='target-role' value='%s'/></meta_attributes></primitive></resources>"
		"</configuration><status><node_state uname='a'><lrm><lrm_resources>"
		"<lrm_resource id='web'>%s</lrm_resource></lrm_resources></lrm></node_state>"
		"<node_state uname='b'><lrm><lrm_resources><lrm_resource id='web'>%s"
		"</lrm_resource></lrm_resources></lrm></node_state></status></cib>",
		role, a, b);
	if (*at)
		snprintf(place, sizeof(place),
			"<resource id='web' role='Started' active='true'><node name='%s'/></resource>",
			at);
	snprintf(status, sizeof(status),
		"<cluster_status><nodes><node name='a' online='true' unclean='%s'/><node name='b' "
		"online='true'/></nodes><resources>%s</resources></cluster_status>",
		a_is_lost ? "true" : "false", place);
	cluster_state_read(&picture, xmlDocGetRootElement(xml_read(cib, strlen(cib))),
		xmlDocGetRootElement(xml_read(status, strlen(status))), "");
	outage_log_update(ledger, &picture, now);
	cluster_state_free(&picture);
}

#define OP(operation, time, took)                                                                  \
	"<lrm_rsc_op operation='" operation "' rc-code='0' last-rc-change='" time                  \
	"' exec-time='" took "'/>"
#define STARTED "Started"

static void is(
	long long now, long long outages, long long failovers, double seconds, const char *what)
{
	struct outage_totals web = outage_log_totals(ledger, "web", now);

	same(web.outages, outages, what);
	same(web.failovers, failovers, "failovers");
	same((long long)(web.seconds * 1000), (long long)(seconds * 1000),
		"milliseconds of outage");
}

static void in_month(long long now, const char *month, double seconds, const char *what)
{
	json_t *months = outage_log_months(ledger, "web", now);

	same((long long)(json_number_value(json_object_get(months, month)) * 1000),
		(long long)(seconds * 1000), what);
	json_decref(months);
}

#define HOUR 3600
#define DAY  (24LL * HOUR)
/* The begin of December and of January. */
#define DECEMBER 1796083200LL
#define JANUARY  (DECEMBER + 31 * DAY)

static void test_months(void)
{
	char name[MONTH_MAX];

	ledger = json_object();
	look(JANUARY - 60, "a", STARTED, OP("start", "1796083300", "900"), "");
	in_month(JANUARY - 60, "2026-12", 0, "December has no outage");
	look(JANUARY - 30, "", STARTED, "", "");
	in_month(JANUARY + 10, "2026-12", 60, "an outage that lasts is divided at midnight");
	in_month(JANUARY + 10, "2027-01", 10, "and so is its other part");
	look(JANUARY + 40, "b", STARTED, "", OP("start", "1798761620", "2000"));
	in_month(JANUARY + 40, "2026-12", 60, "one that is over, too");
	in_month(JANUARY + 40, "2027-01", 22, "until it served");
	is(JANUARY + 40, 1, 1, 82, "all of it");
	for (int i = 1; i < 40; i++)
		look(JANUARY + 40 + i * 31 * DAY, "b", STARTED, "",
			OP("start", "1798761620", "2000"));
	same((long long)json_object_size(json_object_get(
		     json_object_get(json_object_get(ledger, "services"), "web"), "months")),
		2 * MONTHS, "old months are forgotten");
	same_text(month_name((double)JANUARY, 12, name), "2026-01", "a year before");
	json_decref(ledger);
}

/* When the outages of the last day were: "FROM-UNTIL " of each, after `begin`. */
static void recent(long long now, long long begin, const char *wanted, const char *what)
{
	json_t *outages = outage_log_recent(ledger, "web", now), *one;
	char text[256] = "";
	size_t i;

	json_array_foreach (outages, i, one) {
		snprintf(text + strlen(text), sizeof(text) - strlen(text), "%.0f-%.0f ",
			json_number_value(json_array_get(one, 0)) - (double)begin,
			json_number_value(json_array_get(one, 1)) - (double)begin);
	}
	same_text(text, wanted, what);
	json_decref(outages);
}

static void test_recent(void)
{
	ledger = json_object();
	look(JANUARY, "a", STARTED, OP("start", "1796083300", "900"), "");
	recent(JANUARY, JANUARY, "", "no outage");
	look(JANUARY + 30, "", STARTED, "", "");
	recent(JANUARY + 50, JANUARY, "0-50 ", "one that lasts ends now");
	look(JANUARY + 60, "b", STARTED, "", OP("start", "1798761640", "2000"));
	recent(JANUARY + 100, JANUARY, "0-42 ", "one that is over");
	look(JANUARY + HOUR, "", STARTED, "", "");
	look(JANUARY + HOUR + 60, "", STARTED, "", "");
	recent(JANUARY + HOUR + 60, JANUARY, "0-42 3600-3660 ", "two");
	recent(JANUARY + DAY + 50, JANUARY + HOUR, "0-82850 ", "the first is a day old");
	json_decref(ledger);
}

/* The clock is wrong, and then it is set. */
static void test_clock(void)
{
	ledger = json_object();
	look(5000, "a", STARTED, OP("start", "4000", "900"), "");
	outage_log_shift(ledger, -3600);
	look(1430, "a", STARTED, OP("start", "4000", "900"), "");
	look(1460, "a", STARTED, OP("start", "4000", "900"), "");
	is(1460, 0, 0, 0, "set back, so that it was started in the future: no outage");
	look(1490, "", STARTED, "", "");
	outage_log_shift(ledger, JANUARY);
	is(JANUARY + 1500, 1, 0, 40, "set forward by years during an outage");
	look(JANUARY + 1500, "a", STARTED, OP("start", "1798763090", "1000"), "");
	is(JANUARY + 1500, 1, 0, 31, "which goes on from there");
	look(500, "a", STARTED, OP("start", "1798763090", "1000"), "");
	look(530, "a", STARTED, OP("start", "1798763090", "1000"), "");
	is(530, 1, 0, 31, "set back to the seventies at a reboot");
	json_decref(ledger);
}

#define LONG_AGO OP("start", "50", "900")

/* Nobody has looked for hours. */
static void test_gaps(void)
{
	ledger = json_object();
	look(1000, "a", STARTED, LONG_AGO, "");
	look(20000, "b", STARTED, OP("monitor", "900", "3"), OP("start", "15000", "2000"));
	is(20000, 1, 1, 2, "the cluster went on, and does not know when it was stopped: its start");
	look(40000, "a", STARTED, OP("start", "30003", "1000"), OP("stop", "30000", "900"));
	is(40000, 2, 2, 6, "it does know");
	look(60000, "a", STARTED, OP("start", "58000", "1000"), "");
	is(60000, 3, 2, 18007, "all the cluster was off");
	look(60030, "a", STARTED, OP("monitor", "60020", "3"), "");
	is(60030, 3, 2, 18007, "found again after a cleanup");
	json_decref(ledger);
}

/* Its node is lost, and only after an hour somebody can fence it. */
static void test_lost(void)
{
	ledger = json_object();
	look(1000, "a", STARTED, LONG_AGO, "");
	a_is_lost = true;
	for (long long now = 1030; now < 4600; now += 30)
		look(now, "a", STARTED, LONG_AGO, "");
	is(4600, 0, 0, 0, "nobody knows whether it still runs");
	a_is_lost = false;
	look(4630, "b", STARTED, "", OP("start", "4610", "2000"));
	is(4630, 1, 1, 3612, "it did not, since it was last seen");
	a_is_lost = true;
	look(4660, "a", STARTED, LONG_AGO, "");
	a_is_lost = false;
	look(4690, "a", STARTED, LONG_AGO, "");
	is(4690, 1, 1, 3612, "its node was cut off for a moment: no outage");
	json_decref(ledger);
}

/* A look at node a, and when the fencer says that it was fenced last; NULL: it says nothing. */
static void look_at_fencer(long long now, const char *fenced)
{
	static const char cib[] = "<cib><configuration/></cib>";
	static const char status[] =
		"<cluster_status><nodes><node name='a'/></nodes></cluster_status>";
	struct cluster_state picture;
	char history[512] = "";

	if (fenced)
		snprintf(history, sizeof(history),
			"<pacemaker-result><list name='Fencing history'>%s%s%s</list></pacemaker-result>",
			*fenced ? "<fence_event action='reboot' target='a' status='success' completed='"
				: "",
			fenced, *fenced ? "'/>" : "");
	cluster_state_read(&picture, xmlDocGetRootElement(xml_read(cib, strlen(cib))),
		xmlDocGetRootElement(xml_read(status, strlen(status))), history);
	outage_log_update(ledger, &picture, now);
	cluster_state_free(&picture);
}

static void test_fencings(void)
{
	ledger = json_object();
	look_at_fencer(DECEMBER + 10, NULL);
	look_at_fencer(DECEMBER + 20, "2026-12-01 00:00:05Z");
	same(outage_log_fencings(ledger, "a"), 0,
		"one before the first look may have been counted");
	look_at_fencer(DECEMBER + 100, "2026-12-01 00:01:30Z");
	same(outage_log_fencings(ledger, "a"), 1, "a fencing");
	look_at_fencer(DECEMBER + 110, NULL);
	look_at_fencer(DECEMBER + 120, "2026-12-01 00:01:30Z");
	same(outage_log_fencings(ledger, "a"), 1,
		"the fencer was silent for a moment: the same one");
	look_at_fencer(DECEMBER + 130, "");
	look_at_fencer(DECEMBER + 140, "2026-12-01 00:01:30Z");
	same(outage_log_fencings(ledger, "a"), 1,
		"it had started anew, and had its history from a peer");
	look_at_fencer(DECEMBER + 150, "");
	look_at_fencer(DECEMBER + 200, "2026-12-01 00:03:10Z");
	same(outage_log_fencings(ledger, "a"), 2, "another one, after its history was cleaned up");
	json_decref(ledger);
}

static void test_cut_off(void)
{
	ledger = json_object();
	look(100, "a", STARTED, LONG_AGO, "");
	look(130, "", STARTED, "", "");
	look(900, "a", STARTED, LONG_AGO, "");
	is(900, 0, 0, 0, "a node that was cut off sees it as it was: no outage");
	json_decref(ledger);
}

static void test_stopped(void)
{
	ledger = json_object();
	look(100, "a", STARTED, LONG_AGO, "");
	look(130, "", STARTED, "", "");
	look(150, "", "Stopped", "", "");
	is(200, 1, 0, 50, "who stops what is down ends the outage, and does not undo it");
	json_decref(ledger);
}

/* Another cluster's picture: the service is gone. */
static void look_without(long long now)
{
	static const char cib[] = "<cib><configuration><resources/></configuration></cib>";
	struct cluster_state picture;

	cluster_state_read(&picture, xmlDocGetRootElement(xml_read(cib, strlen(cib))), NULL, "");
	outage_log_update(ledger, &picture, now);
	cluster_state_free(&picture);
}

static void test_removed(void)
{
	ledger = json_object();
	look(DECEMBER + 100, "a", STARTED, LONG_AGO, "");
	look(DECEMBER + 130, "", STARTED, "", "");
	look_without(DECEMBER + 150);
	look_without(JANUARY + DAY);
	in_month(JANUARY + DAY, "2026-12", 50, "a removed service is in last month's figures");
	look_without(JANUARY + 32 * DAY);
	same((long long)json_object_size(json_object_get(ledger, "services")), 0,
		"and then it is forgotten");
	json_decref(ledger);
}

/* relevo 0.12 counted since the boot, and had no months. */
static void test_old(void)
{
	static const char text[] =
		"{\"services\": {\"web\": {\"node\": \"a\", \"seen\": 1796170000.0, \"outages\": 2.0,"
		"\"failovers\": 1.0, \"seconds\": 7.5, \"last\": 3.0}}, \"nodes\": {}}";

	ledger = json_loads(text, 0, NULL);
	outage_log_migrate(ledger, DECEMBER + 10, DECEMBER + DAY);
	is(DECEMBER + DAY, 2, 1, 7.5, "the counters go on");
	in_month(DECEMBER + DAY, "2026-12", 7.5, "it was booted this month");
	json_decref(ledger);
	ledger = json_loads(text, 0, NULL);
	outage_log_migrate(ledger, DECEMBER - 10, DECEMBER + DAY);
	is(DECEMBER + DAY, 2, 1, 7.5, "the counters go on, too");
	in_month(DECEMBER + DAY, "2026-12", 0, "it was booted before: nobody knows which month");
	json_decref(ledger);
}

int main(void)
{
	setenv("TZ", "UTC", 1);
	test_months();
	test_recent();
	test_clock();
	test_gaps();
	test_lost();
	test_fencings();
	test_cut_off();
	test_stopped();
	test_removed();
	test_old();
	ledger = json_object();
	look(100, "a", STARTED, OP("start", "50", "900"), "");
	is(100, 0, 0, 0, "it runs");
	look(110, "a", STARTED, OP("start", "50", "900"), "");
	is(110, 0, 0, 0, "it goes on");
	look(130, "b", STARTED, OP("stop", "115", "200"), OP("start", "118", "1500"));
	is(130, 1, 1, 4.5, "it was stopped on a, and started on b");
	same((long long)outage_log_totals(ledger, "web", 130).last, 4, "the last outage");
	look(140, "a", STARTED, OP("migrate_from", "135", "300"), OP("stop", "136", "10"));
	is(140, 1, 1, 4.5, "a live move is no outage");
	look(150, "", STARTED, "", "");
	is(155, 2, 1, 19.5, "it is lost with its node: it counts from when it was last seen");
	look(160, "", STARTED, "", "");
	is(160, 2, 1, 24.5, "and goes on counting");
	look(170, "b", STARTED, "", OP("start", "161", "1000"));
	is(170, 2, 2, 26.5, "until it runs on b");
	look(180, "b", STARTED, "", OP("start", "175", "500"));
	is(180, 3, 2, 32, "a restart where it was is no failover");
	look(190, "", "Stopped", "", OP("stop", "185", "500"));
	look(200, "b", STARTED, "", OP("start", "195", "500"));
	is(200, 3, 2, 32, "an administrator has stopped and started it");
	json_decref(ledger);
	return done();
}
