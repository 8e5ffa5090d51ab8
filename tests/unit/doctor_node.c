// SPDX-License-Identifier: GPL-2.0-or-later
/* doctor_node: checks of what connects the nodes, with facts as they would come from a node. */
#include "command/relevo/verbs/doctor/doctor_links.c"

#include <errno.h>

#include "base/xml.h"
#include "command/relevo/verbs/doctor/doctor_drbd.h"
#include "command/relevo/verbs/doctor/doctor_facts.h"
#include "command/relevo/verbs/doctor/doctor_fencing.h"
#include "command/relevo/verbs/doctor/doctor_findings.h"
#include "command/relevo/verbs/doctor/doctor_mirrors.h"
#include "command/relevo/verbs/doctor/doctor_node.h"
#include "command/relevo/verbs/doctor/doctor_watchdog.h"
#include "net/connection.h"
#include "tap.h"

#define STATE(name, time)                                                                          \
	"<node_state uname='" name "'><lrm><lrm_resources><lrm_resource id='g'>"                   \
	"<lrm_rsc_op last-rc-change='" time                                                        \
	"'/></lrm_resource></lrm_resources></lrm></node_state>"
#define ONLY_COPY                                                                                  \
	"<node_state uname='a'><transient_attributes><instance_attributes id='s'>"                 \
	"<nvpair id='c' name='mirror-r1-only-copy' value='yes'/>"                                  \
	"<nvpair id='e' name='relevo-leaving-vip' value='12'/></instance_attributes>"              \
	"</transient_attributes></node_state>"
#define GUEST                                                                                        \
	"<primitive id='g' class='ocf' provider='relevo' type='domain'><instance_attributes id='i'>" \
	"<nvpair id='n' name='mirrors' value='r1'/></instance_attributes><meta_attributes id='m'>"   \
	"<nvpair id='a' name='allow-migrate' value='true'/></meta_attributes></primitive>"
#define MIRROR                                                                                        \
	"<primitive id='r1' class='ocf' provider='relevo' type='mirror'><instance_attributes id='j'>" \
	"<nvpair id='d' name='drbd_resource' value='r1'/></instance_attributes></primitive>"          \
	"<primitive id='vip' class='ocf' provider='relevo' type='vip'/>"
#define OPTIONS                                                                                    \
	"<crm_config><cluster_property_set id='o'>"                                                \
	"<nvpair id='w' name='stonith-watchdog-timeout' value='8s'/></cluster_property_set></crm_config>"
#define CIB                                                                                        \
	"<cib><configuration>" OPTIONS "<nodes><node id='1' uname='a'/><node id='2' uname='b'/>"   \
	"</nodes><resources>" GUEST MIRROR "</resources><constraints>"                             \
	"<rsc_location id='drbd-fence-by-handler-r1-data-m2' rsc='m2'/>"                           \
	"<rsc_location id='drbd-fence-by-handler-r1-m1' rsc='r1'/></constraints></configuration>"  \
	"<status>" ONLY_COPY STATE("a", "1000") STATE("b", "1600") "</status></cib>"
#define SPLIT_BRAIN_CIB                                                                            \
	"<cib><configuration><nodes><node id='1' uname='a'/></nodes><resources>" MIRROR            \
	"</resources></configuration><status><node_state uname='a'><transient_attributes>"         \
	"<instance_attributes id='s'><nvpair id='c' name='mirror-r1-only-copy' value='yes'/>"      \
	"<nvpair id='p' name='mirror-r1-state' value='1 split-brain:b'/>"                          \
	"</instance_attributes></transient_attributes></node_state></status></cib>"

static struct doctor_facts facts = { .node = "a", .now = 1600 };
static const char *monitor = "<pacemaker-result/>", *cluster = CIB;

static char command[512]; /* of that finding */

/* What a check says first; "" for nothing. */
static const char *says(void (*check)(struct doctor *doctor))
{
	static const struct doctor_check row = { .name = "test" };
	static char what[512];
	xmlDoc *cib = xml_read(cluster, strlen(cluster)),
	       *state = xml_read(monitor, strlen(monitor));
	struct doctor doctor = { .cib = xmlDocGetRootElement(cib), .facts = &facts, .check = &row };

	doctor.monitor = xmlDocGetRootElement(state);
	check(&doctor);
	snprintf(what, sizeof(what), "%s", doctor.count ? doctor.findings[0].what : "");
	snprintf(command, sizeof(command), "%s",
		doctor.count && doctor.findings[0].command ? doctor.findings[0].command : "");
	xmlFreeDoc(cib);
	xmlFreeDoc(state);
	return what;
}

static void test_clock(void)
{
	same_text(says(check_clock), "", "the same time on both nodes");
	facts.now = 1000;
	same_text(says(check_clock), "the clock of 'b' is at least 600 s ahead of that of 'a'",
		"a result from the future");
	facts.clock_is_set = KNOWN_NO;
	same_text(says(check_clock), "the clock of 'a' is not synchronised", "a free clock");
}

static void test_encryption(void)
{
	const char *none = "stats.knet.handle.tx_crypt_packets (u64) = 0\n";

	same_text(says(check_encryption), "", "it is not known whether messages are encrypted");
	facts.encrypted = doctor_is_encrypted(none, "");
	same_text(says(check_encryption),
		"corosync on 'a' sends its messages unsigned and in clear text", "no packet was");
	same_text(command, "corosync-cfgtool -R", "what ends that, when all nodes have the key");
	facts.encrypted =
		doctor_is_encrypted("stats.knet.handle.tx_crypt_packets (u64) = 1045\n", "");
	same_text(says(check_encryption), "", "they are");
	same(doctor_is_encrypted("", "totem.transport (str) = udpu\n"), KNOWN_NO, "only knet can");
	same(doctor_is_encrypted("", "totem.transport (str) = knet\n"), KNOWN_NOT, "no count");
}

static void test_saved(void)
{
	same_text(says(check_saved), "", "the saved configuration is not known");
	facts.cib_is_saved = KNOWN_YES;
	same_text(says(check_saved), "", "it is the cluster's");
	facts.cib_is_saved = KNOWN_NO;
	same_text(says(check_saved), "pacemaker on 'a' no longer saves the cluster's configuration",
		"it is an older one");
}

static void test_versions(void)
{
	monitor =
		"<pacemaker-result><nodes><node name='a' online='true' feature_set='3.16.1'/>"
		"<node name='b' online='true' feature_set='3.16.1'/><node name='c'/></nodes></pacemaker-result>";
	same_text(says(check_versions), "", "one version, and a node that says none");
	monitor = "<pacemaker-result><nodes><node name='a' online='true' feature_set='3.16.1'/>"
		  "<node name='b' online='true' feature_set='3.19.0'/></nodes></pacemaker-result>";
	same_text(says(check_versions),
		"pacemaker on 'a' and on 'b' is not the same version (feature set 3.16.1 and 3.19.0)",
		"two versions");
	monitor =
		"<pacemaker-result><nodes><node name='a' online='true' feature_set='3.20.0'/>"
		"<node name='b' online='true' feature_set='&lt;3.15.1'/></nodes></pacemaker-result>";
	cluster = "<cib crm_feature_set='3.20.0'/>";
	same_text(says(check_versions), "", "a node has lost the attribute");
	cluster = "<cib crm_feature_set='3.7.1'/>";
	ok(*says(check_versions), "a node is too old to have it");
	cluster = CIB;
}

static void test_paths(void)
{
	static struct doctor_path path = { .link = { .node = 2, .number = 2, .mtu = 1446 },
		.own_mtu = 1500 };

	facts.paths = 1;
	facts.path = &path;
	same_text(says(check_mtu), "", "headers alone make no difference");
	path.link.mtu = 469;
	same_text(says(check_mtu), "", "a link that knet has not measured yet");
	path.link.mtu = 1446;
	path.own_mtu = 9000;
	same_text(says(check_mtu),
		"'a' sends packets of up to 9000 bytes, and 'b' gets at most 1446 bytes of data in one (link 2)",
		"large packets that are lost");
	path.link.is_down = true;
	same_text(says(check_mtu), "", "a link that is cut has no size");
	monitor = "<pacemaker-result><nodes><node name='b' id='2' online='true'/></nodes>"
		  "</pacemaker-result>";
	same_text(says(check_ring), "corosync on 'a' does not reach 'b' by link 2", "but is found");
	monitor = "<pacemaker-result><nodes><node name='b' id='2' online='false'/></nodes>"
		  "</pacemaker-result>";
	same_text(says(check_ring), "", "unless the node is gone");
}

static void test_ports(void)
{
	static struct doctor_port port = { .node = "b", .port = 49152 };

	facts.ports = 1;
	facts.port = &port;
	same_text(says(check_ports), "", "a port that answers");
	port.error = ETIMEDOUT;
	same_text(says(check_ports),
		"'b' does not answer 'a' on TCP port 49152: Connection timed out", "a closed port");
	same_text(says(check_ringd), "", "nothing is known of ringd");
	facts.ringd_runs = KNOWN_NO;
	same_text(says(check_ringd), "ringd does not run on 'a'", "no ringd");
}

static struct doctor_mirror cut = { .name = "r1",
	.file = "",
	.state = { .peers = 1,
		.peer = { { .name = "peer",
			.state = "Connecting",
			.connection = DRBD_CONNECTING } } } };

static void check_cut(struct doctor *doctor)
{
	cut.resource = xml_child(xmlDocGetRootElement(facts.drbd), "resource");
	check_drbd_connection(doctor, &cut);
}

static void test_cuts(void)
{
	static const char config[] =
		"<config><resource name='r1'><host name='a'><address port='7781'/></host>"
		"<host name='b.example.org'><address port='7781'/></host></resource></config>";
	static const char two_names[] =
		"<config><resource name='r1'><host name='a'/><host name='old b'/></resource></config>";

	facts.drbd = xml_read(config, strlen(config));
	monitor =
		"<pacemaker-result><nodes><node name='b' online='false'/></nodes></pacemaker-result>";
	same_text(says(check_cut), "", "a peer that is gone");
	monitor = "<pacemaker-result><nodes><node name='a' online='true'/><node name='b' "
		  "online='true'/></nodes></pacemaker-result>";
	same_text(says(check_cut),
		"DRBD resource 'r1' has no connection with 'b.example.org': Connecting",
		"a peer that is online");
	strcpy(cut.state.peer[0].state, "StandAlone");
	says(check_cut);
	same_text(command, "drbdadm connect r1", "the command that mends it");
	cut.file = "/etc/drbd vm.conf";
	says(check_cut);
	same_text(command, "drbdadm -c '/etc/drbd vm.conf' connect r1",
		"... for a mirror with a configuration of its own");
	cluster = SPLIT_BRAIN_CIB;
	same_text(says(check_cut), "DRBD resource 'r1' is in a split brain with 'b.example.org'",
		"a split brain is named");
	same_text(command, "relevo recover r1", "... because drbdadm connect would not resolve it");
	same_text(says(check_only_copy), "the replicas of r1 have diverged in a split brain",
		"... and neither replica is called the only one");
	cluster = CIB;
	xmlFreeDoc(facts.drbd);
	facts.drbd = xml_read(two_names, strlen(two_names));
	same_text(says(check_cut), "DRBD resource 'r1' has no connection with 'old b': StandAlone",
		"a peer whose section has two names");
	xmlFreeDoc(facts.drbd);
	facts.drbd = NULL;
}

static void test_generation(void)
{
	static struct doctor_mirror half = { .name = "r1", .file = "" };

	facts.mirror = &half;
	facts.mirrors = 1;
	same_text(says(check_drbd_generation), "", "halves that have a generation");
	half.is_new = true;
	same_text(says(check_drbd_generation),
		"DRBD resource 'r1' has the UUID of a new disk on 'a'", "one that has none");
	same_text(command, "drbdadm disconnect r1 && drbdadm connect r1", "... connects anew");
	half.state.role = DRBD_PRIMARY;
	says(check_drbd_generation);
	same_text(command, "", "... but not as a primary, which would split the brain");
	facts.mirrors = 0;
}

static void test_newcomer(void)
{
	monitor = "<pacemaker-result/>";
	cluster =
		"<cib><configuration><nodes><node id='1' uname='a'/><node id='2' uname='b'/>"
		"</nodes><resources>"
		"<primitive id='f' class='stonith' type='fence_ipmi'/></resources></configuration>"
		"<status>" STATE("a", "1590") STATE("b", "1000") "</status></cib>";
	same_text(
		says(check_fence_test), "", "a node that has just joined knows of no fencing yet");
	facts.now = 1660;
	ok(*says(check_fence_test), "... but a minute later");
	cluster = CIB;
}

static void test_fencing(void)
{
	monitor = "<pacemaker-result/>";
	same_text(says(check_fence_test), "", "without a device nobody can try");
	same_text(says(check_watchdog), "", "a cluster without sbd");
	facts.watchdog = 4;
	same_text(says(check_watchdog), "", "twice the watchdog's time is enough");
	facts.watchdog = 5;
	same_text(says(check_watchdog),
		"stonith-watchdog-timeout is 8 s, and sbd's watchdog needs 10 s", "less is not");
	same_text(says(check_left_fence), "", "who knows which nodes are online");
	monitor = "<pacemaker-result><nodes><node name='a' online='true'/>"
		  "<node name='b' online='false'/></nodes></pacemaker-result>";
	same_text(says(check_left_fence), "", "the handler keeps a lost node's mirror back");
	monitor =
		"<pacemaker-result><nodes><node name='a' online='true'/></nodes></pacemaker-result>";
	same_text(says(check_left_fence),
		"DRBD resource 'r1' may not be promoted everywhere (drbd-fence-by-handler-r1-m1)",
		"and still does when all are back");
	same_text(says(check_only_copy), "r1's only UpToDate replica is on 'a'",
		"whom not to switch off");
	same_text(says(check_address_left), "12 connections to 'vip' are still open on 'a'",
		"nor this one");
	same(connection_left("12 1000", 1000), 12, "connections that still have time");
	same(connection_left("12 1000", 1001), -1, "their process has died");
	same(connection_left(NULL, 0), 0, "there are none");
}

int main(void)
{
	test_clock();
	test_encryption();
	test_saved();
	test_versions();
	test_paths();
	test_ports();
	test_cuts();
	test_generation();
	test_newcomer();
	test_fencing();
	return done();
}
