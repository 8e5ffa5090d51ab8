// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_fencing: who has a head start when two nodes fence each other, and who needs a device. */
#include "command/relevo/verbs/doctor/doctor_fencing.h"
#include "base/cleanup.h"
#include "base/xml.h"
#include "command/relevo/verbs/doctor/doctor_facts.h"
#include "command/relevo/verbs/doctor/doctor_findings.h"
#include "tap.h"

#define PAIR(name, value) "<nvpair id='x' name='" name "' value='" value "'/>"
#define DEVICE(id, pairs)                                                                          \
	"<primitive id='" id "' class='stonith' type='fence_ipmi'><instance_attributes id='" id    \
	"-i'>" pairs "</instance_attributes></primitive>"
#define FOR(node, pairs) DEVICE("f-" node, PAIR("pcmk_host_list", node) pairs)
#define BOTH(pairs)      DEVICE("f", PAIR("pcmk_host_map", "db:1;db2:2") pairs)
#define GUEST(pairs)                                                                                   \
	"<primitive id='g' class='ocf' provider='relevo' type='domain'><meta_attributes id='m'>" pairs \
	"</meta_attributes></primitive>"

static const char *set = "3.16.2", *options = "", *node = "db";

static char mend[512]; /* in words */

/* What a check says first of two nodes with these resources, and what it would run; "" if nothing.
 */
static const char *says(void (*check)(struct doctor *doctor), const char *resources)
{
	static const struct doctor_check row = { .name = "test" };
	static const struct doctor_facts facts = { .node = "db", .two_node = KNOWN_YES };
	static char text[4096], what[1024];
	struct doctor doctor = { .facts = &facts, .check = &row };
	xmlDoc *cib;

	snprintf(text, sizeof(text),
		"<cib crm_feature_set='%s'><configuration><crm_config><cluster_property_set id='o'>%s"
		"</cluster_property_set></crm_config><nodes><node id='1' uname='%s'/>"
		"<node id='2' uname='db2'/><node id='far' uname='far' type='remote'/></nodes>"
		"<resources>%s</resources></configuration></cib>",
		set, options, node, resources);
	cib = xml_read(text, strlen(text));
	doctor.cib = xmlDocGetRootElement(cib);
	check(&doctor);
	snprintf(mend, sizeof(mend), "%s",
		doctor.count && doctor.findings[0].mend ? doctor.findings[0].mend : "");
	snprintf(what, sizeof(what), "%s%s%s", doctor.count ? doctor.findings[0].what : "",
		doctor.count && doctor.findings[0].command ? "; " : "",
		doctor.count && doctor.findings[0].command ? doctor.findings[0].command : "");
	xmlFreeDoc(cib);
	return what;
}

#define RUN(id, name, value)                                                                       \
	"crm_resource --resource " id " --set-parameter " name " --parameter-value " value
#define NO_DELAY "two nodes without a quorum node or device, and no fence device has a delay; "
#define SAME     "two nodes without a quorum node or device, and fencing has the same delay for both; "

static const struct {
	const char *what, *resources, *says;
} races[] = {
	{ "no delay", FOR("db", "") FOR("db2", ""), NO_DELAY RUN("f-db", "pcmk_delay_base", "5s") },
	{ "a delay for one", FOR("db", "") FOR("db2", PAIR("pcmk_delay_base", "5s")), "" },
	{ "as long a delay for both",
		FOR("db", PAIR("pcmk_delay_base", "5s")) FOR("db2", PAIR("pcmk_delay_base", "5")),
		SAME RUN("f-db", "pcmk_delay_base", "10s") },
	{ "the agents' own delay, the same",
		FOR("db", PAIR("delay", "3")) FOR("db2", PAIR("delay", "3")),
		SAME RUN("f-db", "pcmk_delay_base", "8s") },
	{ "the agents' own, not the same",
		FOR("db", PAIR("delay", "3")) FOR("db2", PAIR("delay", "5")), "" },
	{ "less than a second is none", FOR("db", PAIR("pcmk_delay_base", "500ms")) FOR("db2", ""),
		NO_DELAY RUN("f-db", "pcmk_delay_base", "5s") },
	{ "one device for both, with one delay", BOTH(PAIR("pcmk_delay_base", "PT5S")),
		SAME RUN("f", "pcmk_delay_max", "10s") },
	{ "a random delay", BOTH(PAIR("pcmk_delay_max", "5s")), "" },
	{ "one that is cut to what is not random",
		BOTH(PAIR("pcmk_delay_max", "5s") PAIR("pcmk_delay_base", "9s")),
		SAME RUN("f", "pcmk_delay_max", "10s") },
	{ "a random delay of one second is always 0", BOTH(PAIR("pcmk_delay_max", "1s")),
		NO_DELAY RUN("f", "pcmk_delay_max", "5s") },
	{ "a delay for each node", BOTH(PAIR("pcmk_delay_base", "DB2:5s;db:0s")), "" },
	{ "the same in a map", BOTH(PAIR("pcmk_delay_base", "db:5s db2:5s")),
		SAME RUN("f", "pcmk_delay_max", "10s") },
	{ "a map whose first name begins both", BOTH(PAIR("pcmk_delay_base", "db:5s;db2:0s")),
		SAME RUN("f", "pcmk_delay_max", "10s") },
	{ "the delay of a device that is stopped",
		FOR("db", "") FOR("db2", "") "<primitive id='s' class='stonith' type='fence_ipmi'>"
					     "<instance_attributes id='i'>" PAIR("delay",
						     "5") "</instance_attributes><meta_attributes "
							  "id='m'>" PAIR("target-role",
								  "Stopped") "</meta_attributes>"
									     "</primitive>",
		NO_DELAY RUN("f-db", "pcmk_delay_base", "5s") },
};

static void test_races(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(races); i++)
		same_text(says(check_fence_race, races[i].resources), races[i].says, races[i].what);
	set = "3.20.5";
	same_text(says(check_fence_race, BOTH(PAIR("pcmk_delay_base", "db:5s;db2:0s"))), "",
		"newer ones compare whole names");
	set = "3.16.2";
}

#define CLONE(more, pairs)                                                                         \
	"<clone id='c'><meta_attributes id='n'>" more "</meta_attributes>" GUEST(pairs) "</clone>"

static void test_priorities(void)
{
	static const char none[] =
		"two nodes without a quorum node or device, and priority-fencing-delay has no effect: no "
		"resource that runs on one of them has a priority; " RUN(
			"f", "pcmk_delay_max", "5s");

	options = PAIR("priority-fencing-delay", "60s");
	same_text(says(check_fence_race, BOTH("") GUEST("")), none, "no resource has a priority");
	same_text(says(check_fence_race, BOTH("") GUEST(PAIR("priority", "0"))), none, "one has 0");
	same_text(says(check_fence_race, BOTH("") GUEST(PAIR("priority", "10"))), "", "one has 10");
	same_text(says(check_fence_race, BOTH("") CLONE("", PAIR("priority", "10"))), none,
		"one that both nodes run");
	same_text(says(check_fence_race,
			  BOTH("") CLONE(PAIR("promotable", "true"), PAIR("priority", "1"))),
		"", "... unless one is promoted");
	same_text(says(check_fence_race, BOTH(PAIR("pcmk_delay_max", "5s"))), "",
		"without priorities the devices' delays count");
	options = PAIR("priority-fencing-delay", "0s");
	same_text(says(check_fence_race, BOTH("") GUEST(PAIR("priority", "10"))),
		NO_DELAY RUN("f", "pcmk_delay_max", "5s"), "a delay of 0 is none");
	options = "";
}

#define CONNECTION(pairs)                                                                          \
	"<primitive id='far' class='ocf' provider='pacemaker' type='remote'>"                      \
	"<meta_attributes id='r'>" pairs "</meta_attributes></primitive>"

static void test_remote(void)
{
	same_text(says(check_fence_device, BOTH("") CONNECTION("")),
		"there is no fence device for node 'far'", "a remote node needs a device, too");
	same_text(
		says(check_fence_device, BOTH("") CONNECTION("") FOR("FAR", "")), "", "it has one");
	same_text(says(check_fence_device,
			  BOTH("") CONNECTION("") "<primitive id='r' "
						  "class='stonith' type='fence_ring'/>"),
		"", "fence_ring, if it is a guest");
	same_text(says(check_fence_device, BOTH("") CONNECTION(PAIR("target-role", "Stopped"))), "",
		"one that is not in use");
	same_text(says(check_fence_device, BOTH("") GUEST(PAIR("remote-node", "far"))), "",
		"a guest that is a node is fenced by its resource");
	same_text(says(check_fence_device, "<primitive id='r' class='stonith' type='fence_ring'/>"),
		"there is no fence device for node 'db'", "fence_ring fences no host");
}

static void test_comma(void)
{
	says(check_fence_device, DEVICE("f", PAIR("pcmk_host_map", "db:1,DB2:2")));
	ok(strstr(mend, "write ';' between the nodes in pcmk_host_map of 'f'"),
		"a comma between two nodes is named as the cause");
	says(check_fence_device, DEVICE("f", PAIR("pcmk_host_map", "db:1,2")));
	ok(strstr(mend, "add one: "), "... but not one between two ports");
}

#define GLUE(id, host)                                                                             \
	"<primitive id='" id "' class='stonith' type='external/ipmi'><instance_attributes id='" id \
	"-i'>" PAIR("hostname", host) "</instance_attributes></primitive>"

static void test_other_targets(void)
{
	same_text(says(check_fence_device, GLUE("f", "db") GLUE("g", "db2")), "",
		"each plugin names its host");
	says(check_fence_device, GLUE("f", "db") GLUE("g", "db"));
	ok(strstr(mend, "'f' and 'g' both have hostname=db"), "a copied line is named: %s", mend);
	says(check_fence_device, BOTH(PAIR("pcmk_host_check", "dynamic-list")));
	ok(strstr(mend, "remove pcmk_host_check=dynamic-list from 'f'"),
		"a check that hides the list is named: %s", mend);
}

static void test_domain(void)
{
	says(check_fence_device, DEVICE("f", PAIR("pcmk_host_list", "db2, DB.example.org")));
	ok(strstr(mend,
		   "write 'db' in pcmk_host_list of 'f', as the cluster calls it, not 'DB.example.org'"),
		"a node that the device has with its domain is named: %s", mend);
	says(check_fence_device, DEVICE("f", PAIR("pcmk_host_map", "db2:db.test,3;db.test:4")));
	ok(strstr(mend,
		   "write 'db' in pcmk_host_map of 'f', as the cluster calls it, not 'db.test'"),
		"... in a map, too: %s", mend);
	says(check_fence_device, DEVICE("f", PAIR("pcmk_host_map", "db2:db.test,db.test")));
	ok(strstr(mend, "add one: "), "... but no port");
	node = "db.example.org";
	says(check_fence_device, DEVICE("f", PAIR("pcmk_host_list", "db2 db")));
	ok(strstr(mend, "write 'db.example.org' in pcmk_host_list of 'f'"),
		"... and one that it has without: %s", mend);
	says(check_fence_device, DEVICE("f", PAIR("pcmk_host_list", "db2 db.test d")));
	ok(strstr(mend, "add one: "), "... but none of another domain");
	node = "db";
}

int main(void)
{
	test_races();
	test_priorities();
	test_remote();
	test_comma();
	test_other_targets();
	test_domain();
	return done();
}
