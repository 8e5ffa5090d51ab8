// SPDX-License-Identifier: GPL-2.0-or-later
/* constraints: orders, colocations and locations, in pairs and in sets. */
#include "cluster/constraints.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "tap.h"

#define RESOURCES                                                                                  \
	"<clone id='m1'><primitive id='r1' class='ocf' provider='relevo' type='mirror'/></clone>"  \
	"<group id='site'><primitive id='vip'/><primitive id='g1'/></group>"                       \
	"<primitive id='fs'/><primitive id='other'/>"

#define NODES                                                                                                        \
	"<node id='1' uname='a'><instance_attributes><nvpair name='zone' value='dmz'/></instance_attributes></node>" \
	"<node id='2' uname='b'><instance_attributes><nvpair name='rack' value='2'/></instance_attributes></node>"

enum question { ORDERED, JOINED, ALLOWED, FORBIDDEN };

/* Asks about the mirror and the guest, or whether the guest may run on node a. */
static bool ask_with(const char *options, enum question question, const char *constraints)
{
	static char text[4096];
	const xmlNode *mirror, *guest = NULL;
	xmlDoc *document;
	bool answer;

	snprintf(text, sizeof(text),
		"<cib><configuration><crm_config><cluster_property_set>%s</cluster_property_set>"
		"</crm_config><nodes>" NODES "</nodes><resources>" RESOURCES "</resources>"
		"<constraints>%s</constraints></configuration></cib>",
		options, constraints);
	document = xml_read(text, strlen(text));
	mirror = cib_next_primitive(xmlDocGetRootElement(document), NULL);
	while ((guest = cib_next_primitive(xmlDocGetRootElement(document), guest)))
		if (xml_is(guest, "id", "g1"))
			break;
	answer = question == ORDERED   ? constraints_order(mirror, guest)
		 : question == JOINED  ? constraints_join(guest, mirror)
		 : question == ALLOWED ? constraints_allow(guest, "a")
				       : constraints_forbid(guest, "a");
	xmlFreeDoc(document);
	return answer;
}

static bool ask(enum question question, const char *constraints)
{
	return ask_with("", question, constraints);
}

#define SET(inner) "<resource_set id='s'>" inner "</resource_set>"
#define MEMBER(id) "<resource_ref id='" id "'/>"
#define RULE(inner)                                                                                \
	"<rsc_location id='l' rsc='site'><rule id='r' score='-INFINITY'>" inner                    \
	"</rule></rsc_location>"

#define IF(attribute, operation, value)                                                            \
	"<expression id='e' attribute='" attribute "' operation='" operation "' value='" value "'/>"

static void test_attributes(void)
{
	ok(ask(FORBIDDEN, RULE(IF("zone", "ne", "intranet"))), "a rule bans from another zone");
	ok(ask(ALLOWED, RULE(IF("zone", "ne", "DMZ"))), "... and not from its own, in any case");
	ok(ask(FORBIDDEN, RULE(IF("rack", "not_defined", ""))),
		"an attribute that only others have");
	ok(!ask(FORBIDDEN, RULE(IF("pingd", "not_defined", ""))),
		"one that may be transient decides nothing");
	ok(ask(FORBIDDEN, RULE(IF("zone", "eq", "x") "</rule><rule id='s' score='-INFINITY'>" IF(
				  "zone", "eq", "dmz"))),
		"a second rule counts");
	ok(ask(FORBIDDEN,
		   "<rsc_location id='m' rsc='other'><rule id='z' score='-INFINITY'>" IF("zone",
			   "eq",
			   "dmz") "</rule></rsc_location>"
				  "<rsc_location id='l' rsc='site'><rule id-ref='z'/></rsc_location>"),
		"so does one that stands elsewhere");
}

static void test_order(void)
{
	ok(!ask(ORDERED, ""), "nothing orders them");
	ok(ask(ORDERED, "<rsc_order id='o' first='m1' then='site'/>"), "a clone, then a group");
	ok(ask(ORDERED, "<rsc_order id='o' first='r1' then='g1'/>"), "by their own names");
	ok(!ask(ORDERED, "<rsc_order id='o' first='g1' then='m1'/>"), "the other way round");
	ok(!ask(ORDERED, "<rsc_order id='o' first='m1' then='g1' kind='Optional'/>"), "optional");
	ok(!ask(ORDERED, "<rsc_order id='o' first='m1' then='g1' score='0'/>"), "of no weight");
	ok(ask(ORDERED, "<rsc_order id='o' first='m1' then='fs'/>"
			"<rsc_order id='p' first='fs' then='g1'/>"),
		"by way of a file system");
	ok(ask(ORDERED, "<rsc_order id='o'>" SET(
				MEMBER("m1") MEMBER("fs") MEMBER("site")) "</rsc_order>"),
		"in a set");
	ok(!ask(ORDERED, "<rsc_order id='o'>" SET(MEMBER("site") MEMBER("m1")) "</rsc_order>"),
		"in a set, the other way round");
	ok(ask(ORDERED, "<rsc_order id='o'>" SET(MEMBER("m1")) SET(MEMBER("g1")) "</rsc_order>"),
		"in two sets");
	ok(!ask(ORDERED, "<rsc_order id='o' first='other' then='fs'/>"
			 "<rsc_order id='p' first='fs' then='other'/>"
			 "<rsc_order id='q' first='m1' then='fs'/>"),
		"a circle ends");
}

/* The members of a group start in their order. */
static void test_group(void)
{
	static const char text[] =
		"<cib><configuration><resources><group id='g'><primitive id='fs'/><primitive id='app'/>"
		"</group></resources></configuration></cib>";
	xmlDoc *document = xml_read(text, strlen(text));
	const xmlNode *cib = xmlDocGetRootElement(document);
	const xmlNode *first = cib_find_primitive(cib, "fs"),
		      *last = cib_find_primitive(cib, "app");

	ok(constraints_order(first, last), "a member waits for those before it");
	ok(!constraints_order(last, first), "... and not for those after it");
	ok(constraints_need(last, first) && !constraints_need(first, last), "... nor needs them");
	xmlFreeDoc(document);
}

static void test_tags(void)
{
	static const char text[] =
		"<cib><configuration><resources><template id='kind'/><primitive id='fs'/>"
		"<group id='g'><primitive id='vm'/></group><primitive id='app' template='kind'/>"
		"<primitive id='other'/></resources><constraints>"
		"<rsc_order first='fs' then='vms'/><rsc_order first='vms' then='kind'/>"
		"<rsc_colocation rsc='vms' with-rsc='fs' score='INFINITY'/></constraints>"
		"<tags><tag id='vms'><obj_ref id='vm'/></tag></tags></configuration></cib>";
	xmlDoc *document = xml_read(text, strlen(text));
	const xmlNode *cib = xmlDocGetRootElement(document);
	const xmlNode *fs = cib_find_primitive(cib, "fs"), *vm = cib_find_primitive(cib, "vm");

	ok(constraints_order(fs, vm), "an order reaches the members of a tag");
	ok(constraints_join(vm, fs), "... and so does a colocation");
	ok(constraints_order(fs, cib_find_primitive(cib, "app")), "... and goes on to a template");
	ok(!constraints_order(vm, fs) && !constraints_order(fs, cib_find_primitive(cib, "other")),
		"... but neither back nor to others");
	xmlFreeDoc(document);
}

/* r0 to r20 are ordered one after another, and r10 also comes before r5. */
static void test_long_chain(void)
{
	char resources[1024] = "", orders[2048] = "", text[4096];
	const xmlNode *first, *last;
	xmlDoc *document;

	for (int i = 0, r = 0, o = 0; i < 20; i++) {
		r += snprintf(
			resources + r, sizeof(resources) - (size_t)r, "<primitive id='r%d'/>", i);
		o += snprintf(orders + o, sizeof(orders) - (size_t)o,
			"<rsc_order first='r%d' then='r%d'/>", i, i + 1);
	}
	snprintf(text, sizeof(text),
		"<cib><configuration><resources>%s<primitive id='r20'/></resources><constraints>"
		"<rsc_order first='r10' then='r5'/>%s</constraints></configuration></cib>",
		resources, orders);
	document = xml_read(text, strlen(text));
	first = cib_find_primitive(xmlDocGetRootElement(document), "r0");
	last = cib_find_primitive(xmlDocGetRootElement(document), "r20");
	ok(constraints_order(first, last), "a long chain of orders is followed, also past a cycle");
	ok(!constraints_order(last, first), "... in its direction");
	xmlFreeDoc(document);
}

#define AT(id, resource, node, score)                                                              \
	"<rsc_location id='" id "' rsc='" resource "' node='" node "' score='" score "'/>"

static void has_home(const char *id, const char *constraints, const char *want, const char *what)
{
	char text[2048];
	const char *home;
	xmlDoc *document;

	snprintf(text, sizeof(text),
		"<cib><configuration><nodes><node uname='a'/><node uname='b'/><node uname='c'/></nodes>"
		"<resources>" RESOURCES
		"</resources><constraints>%s</constraints></configuration></cib>",
		constraints);
	document = xml_read(text, strlen(text));
	home = constraints_home(cib_find_primitive(xmlDocGetRootElement(document), id));
	ok(strcmp(home ? home : "", want) == 0, "%s", what);
	xmlFreeDoc(document);
}

static void test_home(void)
{
	has_home("fs", AT("l", "other", "a", "50"), "", "no home without a constraint of its own");
	has_home("fs", AT("l", "fs", "a", "50") AT("m", "fs", "b", "INFINITY"), "b",
		"the highest score");
	has_home("fs", AT("l", "fs", "a", "50") AT("m", "fs", "b", "50"), "", "none of two alike");
	has_home("fs", AT("l", "fs", "a", "50") AT("relevo-early-start-2", "fs", "b", "50000"), "a",
		"the preference of an early promotion is no home");
	has_home("fs", AT("l", "fs", "a", "5") AT("m", "fs", "b", "5") AT("n", "fs", "c", "9"), "c",
		"... but one above both");
	has_home("fs", AT("l", "fs", "a", "-50") AT("m", "fs", "c", "-INFINITY"), "",
		"a ban makes none");
	has_home("fs", AT("l", "fs", "a", "INFINITY") AT("m", "fs", "a", "-INFINITY"), "",
		"... and ends one");
	has_home("g1",
		AT("l", "site", "a", "50") AT("m", "vip", "b", "30") AT("n", "g1", "b", "30"), "b",
		"a group's scores add up");
	has_home("fs",
		AT("l", "fs", "a", "50") AT("cli-prefer-fs", "fs", "b", "INFINITY")
			AT("relevo-drain-away-fs", "fs", "c", "999999"),
		"a", "a move and a drain do not count");
	has_home(
		"fs", AT("l", "fs", "a", "50") AT("m", "fs", "far", "100"), "far", "a remote node");
	has_home("fs", AT("l", "fs", "B", "50"), "b", "in capitals");
	has_home("r1", AT("l", "m1", "a", "50"), "", "a clone has none");
}

static void test_colocation(void)
{
	ok(!ask(JOINED, ""), "nothing joins them");
	ok(ask(JOINED, "<rsc_colocation id='c' rsc='g1' with-rsc='m1' score='INFINITY'/>"),
		"joined");
	ok(ask(JOINED, "<rsc_colocation id='c' rsc='site' with-rsc='m1' score='+INFINITY'/>"),
		"by the group, with a sign");
	ok(!ask(JOINED, "<rsc_colocation id='c' rsc='g1' with-rsc='m1' score='1000'/>"), "a wish");
	ok(ask(JOINED, "<rsc_colocation id='c' rsc='g1' with-rsc='m1' score='1000000'/>"),
		"by the number that is INFINITY");
	ok(!ask(JOINED, "<rsc_colocation id='c' rsc='g1' with-rsc='m1' score='-INFINITY'/>"),
		"kept apart");
	ok(!ask(JOINED, "<rsc_colocation id='c' rsc='m1' with-rsc='g1' score='INFINITY'/>"),
		"the mirror with the guest");
	ok(ask(JOINED, "<rsc_colocation id='c' score='INFINITY'>" SET(
			       MEMBER("g1") MEMBER("m1")) "</rsc_colocation>"),
		"in a set");
}

static void test_location(void)
{
	ok(ask(ALLOWED, ""), "anywhere");
	ok(!ask(ALLOWED, "<rsc_location id='l' rsc='site' node='a' score='-INFINITY'/>"), "banned");
	ok(!ask(ALLOWED, "<rsc_location id='l' rsc='site' node='A' score='-INFINITY'/>"),
		"banned in capitals, which pacemaker does not mind");
	ok(ask(ALLOWED, "<rsc_location id='l' rsc='site' node='b' score='-INFINITY'/>"),
		"banned elsewhere");
	ok(ask(FORBIDDEN, AT("l", "site", "a", "-100")), "any negative score rules a node out");
	ok(ask(ALLOWED, AT("l", "site", "a", "-100") AT("m", "site", "a", "100")),
		"... unless another makes up for it");
	ok(!ask(ALLOWED, "<rsc_location id='l' rsc='site' node='a' score='-1000000'/>"),
		"banned by the number that is -INFINITY");
	ok(!ask(ALLOWED, "<rsc_location id='l' rsc-pattern='^si' node='a' score='-INFINITY'/>"),
		"banned by a pattern");
	ok(ask(ALLOWED, "<rsc_location id='l' rsc-pattern='^g1$' node='a' score='-INFINITY'/>"),
		"a pattern selects no member of a group");
	ok(!ask(ALLOWED, "<rsc_location id='l' rsc-pattern='!^fs$' node='a' score='-INFINITY'/>"),
		"banned by an inverted pattern");
	ok(!ask(ALLOWED, RULE("<expression id='e' attribute='#uname' operation='eq' value='a'/>")),
		"banned by a rule");
	ok(ask(ALLOWED, RULE("<expression id='e' attribute='#uname' operation='eq' value='b'/>")),
		"a rule for another node");
	ok(!ask(ALLOWED, RULE("<expression id='e' attribute='#uname' operation='ne' value='b'/>")),
		"a rule for all others");
	ok(!ask(ALLOWED, RULE("<expression id='e' attribute='room' operation='not_defined'/>")),
		"a rule that nobody knows here");
	ok(!ask(FORBIDDEN, RULE("<expression id='e' attribute='room' operation='not_defined'/>")),
		"... forbids nothing for sure");
	ok(ask(FORBIDDEN, RULE("<expression id='e' attribute='#uname' operation='eq' value='a'/>")),
		"a rule with the node's name does");
	ok(ask(ALLOWED,
		   RULE("<expression id='e' attribute='#uname' operation='eq' value='b'/>"
			"<date_expression id='d' operation='lt' end='2036-01-01 00:00:00Z'/>")),
		"banned elsewhere, for some time");
	ok(ask(ALLOWED, "<rsc_location id='l' rsc='site'><rule id='r' role='Promoted' "
			"score='-INFINITY'><expression id='e' attribute='#uname' operation='ne' "
			"value='b'/></rule></rsc_location>"),
		"not to be promoted, as DRBD's handler has it");
}

static void test_opt_in(void)
{
	static const char off[] = "<nvpair id='s' name='symmetric-cluster' value='false'/>";

	ok(!ask_with(off, ALLOWED, ""), "nowhere, in an opt-in cluster");
	ok(ask_with(off, ALLOWED, "<rsc_location id='l' rsc='site' node='a' score='0'/>"),
		"... unless a constraint names the node, also with the score 0");
}

int main(void)
{
	test_attributes();
	test_order();
	test_group();
	test_tags();
	test_long_chain();
	test_home();
	test_colocation();
	test_location();
	test_opt_in();
	return done();
}
