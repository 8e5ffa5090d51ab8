// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * forecast: the picture of two sites and an arbitrator with a guest on a mirror, an address and a
 * balancer on both sites, and what becomes of them when site a is lost.
 */
#include <stdlib.h>

#include "base/xml.h"
#include "command/relevo/cluster/cluster_state.h"
#include "command/relevo/cluster/forecast.h"
#include "command/relevo/cluster/history.h"
#include "command/relevo/cluster/replica_state.h"
#include "command/relevo/cluster/votes.h"
#include "command/relevo/report/status_format.h"
#include "tap.h"

#define OP(operation, code, time, took, rest)                                                      \
	"<lrm_rsc_op operation='" operation "' rc-code='" code "' last-rc-change='" time           \
	"' exec-time='" took "' " rest "/>"
#define HISTORY(id, ops) "<lrm_resource id='" id "'>" ops "</lrm_resource>"
#define NODE_STATE(name, resources, attributes)                                                    \
	"<node_state uname='" name "'><lrm><lrm_resources>" resources "</lrm_resources></lrm>"     \
	"<transient_attributes><instance_attributes>" attributes                                   \
	"</instance_attributes></transient_attributes></node_state>"
#define PAIR(name, value) "<nvpair name='" name "' value='" value "'/>"
#define MIRROR                                                                                     \
	"<clone id='m1'><primitive id='r1' class='ocf' provider='relevo' type='mirror'>"           \
	"<instance_attributes>" PAIR("drbd_resource", "data") "</instance_attributes>"             \
							      "</primitive></clone>"
#define CIB(options, b)                                                                            \
	"<cib have-quorum='1' crm_feature_set='3.16.1'><configuration><crm_config>"                \
	"<cluster_property_set id='cib-bootstrap-options'>" options "</cluster_property_set>"      \
	"</crm_config><nodes><node id='1' uname='a'/><node id='2' uname='b'/>"                     \
	"<node id='3' uname='c'/></nodes><resources>"                                              \
	"<primitive id='guest' class='ocf' provider='relevo' type='domain'/>" MIRROR               \
	"<group id='web'><primitive id='vip' class='ocf' provider='heartbeat' type='IPaddr2'/>"    \
	"<primitive id='site' class='ocf' provider='heartbeat' type='apache'/></group>"            \
	"<primitive id='fence-a' class='stonith' type='fence_ipmi'/></resources><constraints>"     \
	"<rsc_colocation rsc='guest' with-rsc='m1' score='INFINITY'/></constraints>"               \
	"</configuration><status>" NODE_STATE("a",                                                 \
		HISTORY("guest",                                                                   \
			OP("start", "0", "1000", "4200", "") OP("monitor", "0", "1005", "3", ""))  \
			HISTORY("r1", OP("promote", "0", "990", "800", ""))                        \
				HISTORY("vip", OP("start", "0", "1100", "20", ""))                 \
					HISTORY("site", OP("start", "0", "1200", "1500", "")),     \
		PAIR("master-r1", "10000")) b "</status></cib>"
#define GOOD_B                                                                                     \
	NODE_STATE("b", HISTORY("r1", OP("start", "0", "980", "700", "")),                         \
		PAIR("master-r1", "10000"))
#define LEAF(id, role, node)                                                                       \
	"<resource id='" id "' role='" role "' active='true' failed='false' managed='true'>"       \
	"<node name='" node "'/></resource>"
#define SERVED(node)                                                                               \
	LEAF("guest", "Started", node)                                                             \
	"<group id='web'>" LEAF("vip", "Started", node) LEAF("site", "Started", node) "</group>"
#define NODES(a)                                                                                   \
	"<nodes><node name='a' id='1' " a "/><node name='b' id='2' online='true'/>"                \
	"<node name='c' id='3' online='true'/></nodes>"

static const char now[] = "<cluster_status>" NODES("online='true'") "<resources>" SERVED(
	"a") "<clone id='m1' multi_state='true'>" LEAF("r1", "Promoted", "a")
	LEAF("r1", "Unpromoted", "b") "</clone></resources></cluster_status>";

/* The mirror is promoted, then the guest starts; the address and the site wait for neither. */
#define ACTION(id, operation, resource)                                                            \
	"<rsc_op id='" id "' operation='" operation "' on_node='b'><primitive id='" resource       \
	"'/></rsc_op>"
#define SYNAPSE(action, inputs)                                                                    \
	"<synapse><action_set>" action "</action_set><inputs>" inputs "</inputs></synapse>"
#define AFTER(id)   "<trigger><rsc_op id='" id "'/></trigger>"
#define FENCED      SYNAPSE("<crm_event id='1' operation='stonith' on_node='a'/>", "")
#define GRAPH(rest) "<transition_graph>" rest "</transition_graph>"

static const char then[] = GRAPH(FENCED SYNAPSE(ACTION("4", "start", "guest"), AFTER("3"))
		SYNAPSE(ACTION("3", "promote", "r1"), "<trigger><crm_event id='1'/></trigger>")
			SYNAPSE(ACTION("5", "start", "vip"), AFTER("1"))
				SYNAPSE(ACTION("6", "start", "site"), AFTER("5"))
					SYNAPSE(ACTION("7", "monitor", "guest"), AFTER("4")));
static const char nothing[] = GRAPH(FENCED);
static const char unclean[] = GRAPH("");
/* Only a part of the group starts. */
static const char part[] = GRAPH(FENCED SYNAPSE(ACTION("5", "start", "vip"), ""));

static xmlNode *root(const char *text)
{
	return xmlDocGetRootElement(xml_read(text, strlen(text)));
}

static struct cluster_state picture;
static struct forecast result[8];

/* What happens to the services of this cluster when a is lost. */
static void predict(const char *cib, const char *after, bool quorate)
{
	struct forecast_site site = {
		.site = "a",
		.quorate = quorate,
		.graph = root(after),
		.result = result,
	};

	cluster_state_free(&picture);
	same(cluster_state_read(&picture, root(cib), root(now), ""), 0, "a picture");
	forecast_make(&picture, &site);
}

static void ends(const char *reason, const char *what)
{
	same(result[0].kind, FORECAST_ENDS, "the guest would not start");
	same_text(result[0].reason, reason, what);
}

static void test_picture(void)
{
	const struct cluster_service *guest = &picture.service[0], *web = &picture.service[2];

	same(picture.nodes, 3, "three nodes");
	same(picture.services, 3, "three services, as a fence device is none");
	same_text(service_kind_name(guest), "guest", "a guest");
	same_text(service_kind_name(web), "group", "a group");
	same(guest->on.word[0], 1, "it runs on a");
	same(guest->since, 1000, "since it was started");
	same(web->since, 1200, "a group, since its last part was started");
	same(guest->mirrors, 1, "by the colocation it is on a mirror");
	same_text(picture.mirror[guest->mirror[0]].resource, "data", "which DRBD calls so");
	same(picture.service[1].on.word[0], 1, "that is promoted on a");
	same(picture.service[1].copies.word[0], 2, "and has a copy on b");
	ok(!picture.node[2].runs, "the arbitrator runs nothing");
}

/* A clone that runs at both sites, in the place of the guest. */
static void test_stops(void)
{
	static const char both[] = "<cluster_status>" NODES(
		"online='true'") "<resources><resource id='guest' "
				 "active='true'><node name='a'/><node "
				 "name='b'/></resource></resources></cluster_status>";
	struct forecast_site site = { .site = "a", .quorate = true, .result = result };

	cluster_state_free(&picture);
	cluster_state_read(&picture, root(CIB("", GOOD_B)), root(both), "");
	picture.service[0].clone = true;
	site.graph = root(nothing);
	forecast_make(&picture, &site);
	same(result[0].kind, FORECAST_STAYS, "what runs at the other site, too, stays");
	site.graph = root(GRAPH(FENCED SYNAPSE(ACTION("8", "stop", "guest"), "")));
	forecast_make(&picture, &site);
	same(result[0].kind, FORECAST_ENDS, "but if pacemaker stops it there");
}

/* The guest runs on a, and reads the data of b, which is lost. */
static void test_only_copy(void)
{
	struct forecast_site site = { .site = "b", .quorate = true, .result = result };

	site.graph =
		root(GRAPH(SYNAPSE("<crm_event id='1' operation='stonith' on_node='b'/>", "")));
	for (int only = 0; only < 2; only++) {
		cluster_state_free(&picture);
		cluster_state_read(&picture,
			root(only ? CIB("", NODE_STATE(
						    "b", "", PAIR("mirror-data-only-copy", "yes")))
				  : CIB("", GOOD_B)),
			root(now), "");
		forecast_make(&picture, &site);
		same(result[0].kind, only ? FORECAST_ENDS : FORECAST_STAYS,
			only ? "without the data it ends" : "with its own data it stays");
	}
	same_text(result[0].reason, "data's only UpToDate replica is on b", "... and why");
	same(result[2].kind, FORECAST_STAYS, "what is on no mirror stays");
}

/* The guest's node a is gone, and nobody has fenced it yet: b has all that was written. */
static void test_lost_peer(void)
{
	static const char lost[] =
		"<cluster_status>" NODES("online='false' unclean='true'") "<resources>" SERVED(
			"a") "<clone id='m1'>" LEAF("r1", "Started", "a")
			LEAF("r1", "Started", "b") "</clone></resources></cluster_status>";
	struct forecast_site site = {
		.site = "a", .quorate = true, .graph = root(then), .result = result
	};

	cluster_state_free(&picture);
	cluster_state_read(&picture,
		root(CIB("",
			NODE_STATE("b",
				HISTORY("r1",
					OP("monitor", "190", "980", "700",
						"exit-reason=\"mirror 'data' has lost 'a': not connected since 12:00:01\"")),
				""))),
		root(lost), "");
	forecast_make(&picture, &site);
	ok(picture.service[0].lost, "the guest may still run");
	same(result[0].kind, FORECAST_MOVES, "and moves once its node is fenced");
}

#define DEGRADED(time, words)                                                                      \
	OP("monitor", "190", time, "7", "exit-reason=\"mirror 'data' " words "\"")

/* What is wrong with the copy on b, which has this history, while the mirror is up on both nodes.
 */
static void has_fault(const char *cib, bool a_lost, const char *wanted, const char *what)
{
	static const char lost[] = "<cluster_status>" NODES(
		"online='false' unclean='true'") "<resources><clone id='m1'>" LEAF("r1", "Started",
		"a") LEAF("r1", "Started", "b") "</clone></resources></cluster_status>";
	struct replica_state replica;

	cluster_state_free(&picture);
	cluster_state_read(&picture, root(cib), root(a_lost ? lost : now), "");
	replica = replica_state(&picture, 0, 1);
	same_text(replica.blocks_failover ? replica.problem : "", wanted, what);
}

/* Both have the mirror up, and b says that it has lost a. */
static void test_sole_copy(void)
{
#define B_ALONE                                                                                    \
	NODE_STATE("b", HISTORY("r1", DEGRADED("980", "has lost 'peer'")),                         \
		PAIR("mirror-data-only-copy", "yes"))
	static const char one[] = CIB("", B_ALONE);
	xmlNode *both = root(one);
	xmlNode *pairs = xml_child(xml_child(xml_child(xml_child(both, "status"), "node_state"),
					   "transient_attributes"),
		"instance_attributes");
	xmlNode *pair = xmlNewChild(pairs, NULL, BAD_CAST "nvpair", NULL);
	const char *cell;

	cluster_state_free(&picture);
	cluster_state_read(&picture, root(one), root(now), "");
	status_mirror(&picture, &picture.service[0], &cell);
	same_text(cell, "ONE REPLICA",
		"the only good copy is not called bad while the other is not there yet");
	xmlSetProp(pair, BAD_CAST "name", BAD_CAST "mirror-data-only-copy");
	xmlSetProp(pair, BAD_CAST "value", BAD_CAST "yes");
	cluster_state_free(&picture);
	cluster_state_read(&picture, both, root(now), "");
	same(last_good_replica_undisputed(&picture, 0), -1,
		"of two that call themselves so, none is believed");
}

#define B_DEGRADED(words, pairs)                                                                   \
	CIB("", NODE_STATE("b", HISTORY("r1", DEGRADED("980", words)),                             \
			pairs PAIR("master-r1", "10000")))
#define CODES(list)      PAIR("mirror-data-state", list)
#define RESYNC_AND_SPLIT "synchronises 'a': SyncSource; is in a split brain with 'c'"

static void test_codes(void)
{
	has_fault(B_DEGRADED(RESYNC_AND_SPLIT, ""), false, RESYNC_AND_SPLIT,
		"an old agent's split brain counts, also after another clause");
	ok(replica_state(&picture, 0, 1).is_split_brain, "and is recognized as one");
	has_fault(B_DEGRADED("has lost 'a': not connected; has lost 'b': StandAlone", ""), true,
		"has lost 'a': not connected; has lost 'b': StandAlone",
		"a dead peer does not excuse the loss of a live one");
	has_fault(B_DEGRADED("any wording", CODES("1 sync-source:a")), false, "",
		"the codes decide, and the wording does not");
	has_fault(B_DEGRADED("synchronises 'a'", CODES("1 sync-source:a split-brain:c")), false,
		"synchronises 'a'", "also if Pacemaker has truncated the reason");
	has_fault(B_DEGRADED("any wording", CODES("1 suspended peer-lost:a")), true, "",
		"a replica that waits for the fencing of its peer can take over");
	has_fault(B_DEGRADED("any wording", CODES("1 future-code")), true, "any wording",
		"an unknown code blocks a failover");
	has_fault(B_DEGRADED("any wording", CODES("2 sync-source:a")), true, "any wording",
		"and so does an unknown version");
}

static void test_reasons(void)
{
	static const char alone[] =
		CIB("", NODE_STATE("b", HISTORY("r1", DEGRADED("980", "has lost 'peer'")), ""));
	static const char frozen[] = CIB(
		"", NODE_STATE("b", HISTORY("r1", DEGRADED("980", "has its I/O suspended")), ""));
	static const char twice[] = CIB("",
		NODE_STATE("b", HISTORY("r1", DEGRADED("970", "is old") DEGRADED("980", "is new")),
			""));
	static const char told[] =
		CIB("", NODE_STATE("b", HISTORY("r1", DEGRADED("980", "has its I/O suspended")),
				PAIR("mirror-data-problem", "is in a split brain")));
	static const char starts[] =
		CIB("", NODE_STATE("b",
				HISTORY("guest", OP("monitor", "0", "900", "3", "") OP("start",
							 "193", "990", "0", "op-status='-1'")),
				""));

	has_fault(alone, true, "", "DRBD 8.4: a copy whose 'peer' is lost is good");
	has_fault(alone, false, "has lost 'peer'", "... not one whose peer lives");
	has_fault(frozen, true, "", "... and one whose I/O waits until that is fenced");
	has_fault(twice, false, "is new", "the newest reason counts");
	has_fault(told, false, "is in a split brain", "... which pacemaker may not have kept");
	same(history_since(root(starts), "b", "guest"), 0, "what starts just now has no age");
}

static void test_remote(void)
{
	static const char there[] =
		"<cluster_status><nodes><node name='a' online='true'/><node name='far' online='true' "
		"type='remote'/></nodes><resources>" LEAF(
			"guest", "Started", "far") "</resources></cluster_status>";

	cluster_state_free(&picture);
	cluster_state_read(&picture, root(CIB("", GOOD_B)), root(there), "");
	same(picture.service[0].on.word[0], 2, "a service runs on a remote node");
}

/* A cluster of one site, and another has the service when this one has not its ticket. */
#define TICKETS(constraint, granted)                                                               \
	"<cib have-quorum='1' crm_feature_set='3.16.1'><configuration><crm_config/>"               \
	"<nodes><node id='1' uname='a'/></nodes><resources>"                                       \
	"<group id='web'><primitive id='guest' class='ocf' provider='relevo' type='domain'/>"      \
	"</group></resources><constraints>" constraint "</constraints></configuration><status>"    \
	"<tickets><ticket_state id='other' granted='true'/>"                                       \
	"<ticket_state id='t' " granted "/></tickets></status></cib>"
#define NEEDS(ticket) "<rsc_ticket ticket='" ticket "' rsc='guest'/>"

static void test_ticket(const char *cib, enum forecast_kind kind, bool away, const char *what)
{
	static const char here[] = "<cluster_status><nodes><node name='a' id='1' online='true'/>"
				   "</nodes><resources><group id='web'>" LEAF("guest", "Started",
					   "a") "</group></resources></cluster_status>";
	struct forecast_site site = { .site = "a", .graph = root(nothing), .result = result };

	cluster_state_free(&picture);
	cluster_state_read(&picture, root(cib), root(here), "");
	forecast_make(&picture, &site);
	same(result[0].kind, kind, what);
	same(picture.service[0].away, away, away ? "it has no ticket" : "it may run");
}

static void test_tickets(void)
{
	test_ticket(
		TICKETS("", ""), FORECAST_ENDS, false, "without a ticket it ends with the site");
	test_ticket(TICKETS(NEEDS("t"), "granted='true'"), FORECAST_LEAVES, false,
		"with one another cluster can have it");
	same_text(result[0].reason, "ticket t", "and the ticket is named");
	test_ticket(TICKETS(NEEDS("t"), "granted='false'"), FORECAST_LEAVES, true, "not granted");
	test_ticket(TICKETS(NEEDS("t"), "granted='true' standby='true'"), FORECAST_LEAVES, true,
		"in standby");
	test_ticket(TICKETS(NEEDS("unknown"), ""), FORECAST_LEAVES, true, "never granted");
	test_ticket(TICKETS("<rsc_ticket ticket='t'><resource_set><resource_ref id='web'/>"
			    "</resource_set></rsc_ticket>",
			    ""),
		FORECAST_LEAVES, true, "as one of a set");
	test_ticket(TICKETS(NEEDS("t") NEEDS("other"), ""), FORECAST_LEAVES, true, "one of two");
}

static void test_votes(void)
{
	const xmlNode *cib = root(CIB("", GOOD_B));
	struct votes votes = { .total = 3,
		.quorum = 2,
		.count = 3,
		.node = { { .id = 1, .votes = 1 }, { .id = 2, .votes = 1 },
			{ .id = 3, .votes = 1 } } };

	ok(forecast_quorate(cib, &votes, "a", NULL), "two of three votes are enough");
	votes.total = votes.expected = votes.count = 2;
	ok(!forecast_quorate(cib, &votes, "a", NULL), "without the arbitrator they are not");
	votes.tie = 2;
	ok(forecast_quorate(cib, &votes, "a", NULL),
		"half of them are, with the node that breaks ties");
	votes.tie = 1;
	ok(!forecast_quorate(cib, &votes, "a", NULL), "... and only with that one");
	votes = (struct votes){ 0 };
	ok(forecast_quorate(cib, &votes, "a", NULL),
		"if corosync does not tell, it stays as it is");
}

int main(void)
{
	predict(CIB("", GOOD_B), then, true);
	test_picture();
	same(result[0].kind, FORECAST_MOVES, "the guest moves");
	same(result[0].on.word[0], 2, "to b");
	same(result[0].ms, 5000, "when the mirror was promoted and it was started, as last time");
	same(result[2].ms, 1520, "the group at the same time");
	same(result[1].on.word[0], 2, "the mirror is promoted there");
	predict(CIB("", GOOD_B), part, true);
	same(result[2].kind, FORECAST_ENDS, "a group of which only a part starts does not serve");
	predict(CIB("", GOOD_B), nothing, false);
	ends("no quorum without a", "without quorum");
	predict(CIB("", GOOD_B), unclean, true);
	ends("nothing can fence a", "without a fence device");
	predict(CIB(PAIR("maintenance-mode", "true"), GOOD_B), nothing, true);
	ends("the cluster is in maintenance mode", "in maintenance");
	predict(CIB("", GOOD_B), nothing, true);
	ends("no other node may run it now", "by a constraint");
	predict(CIB("", NODE_STATE("b", HISTORY("r1", OP("start", "0", "980", "700", "")),
				PAIR("master-r1", "5"))),
		then, true);
	ends("the replica of data on b is not up to date", "by the promotion score of the mirror");
	predict(CIB("", NODE_STATE("b",
				HISTORY("r1",
					OP("monitor", "190", "980", "700",
						"exit-reason=\"mirror 'data' is being synchronised: Inconsistent since "
						"12:00:01\"")),
				PAIR("mirror-data-resync", "40.2% finish 0:00:09"))),
		then, true);
	ends("the replica of data on b is 40.2% synchronised", "while it is synchronised");
	predict(CIB("", NODE_STATE("b",
				HISTORY("r1",
					OP("monitor", "190", "980", "700",
						"exit-reason=\"mirror 'data' has lost 'a': not connected since 12:00:01\"")),
				PAIR("master-r1", "1000"))),
		then, true);
	ends("the replica of data on b has lost 'a': not connected", "while it is cut off");
	same(result[0].cause, CAUSE_MIRROR, "by its mirror");
	same(result[0].blamed, 1, "on b");
	test_stops();
	test_only_copy();
	test_lost_peer();
	test_reasons();
	test_codes();
	test_sole_copy();
	test_remote();
	test_tickets();
	test_votes();
	return done();
}
