// SPDX-License-Identifier: GPL-2.0-or-later
/* add: what a new mirror gets on two given hosts, and what the cluster's configuration gets. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "command/relevo/cli/arena.h"
#include "command/relevo/cli/message.h"
#include "command/relevo/guest/drbd/drbd_create.h"
#include "command/relevo/guest/drbd/new_drbd.h"
#include "command/relevo/guest/guest.h"
#include "command/relevo/guest/guest_parts.h"
#include "command/relevo/guest/guest_read.h"
#include "command/relevo/remote/host_facts.h"
#include "command/relevo/remote/plan.h"
#include "command/relevo/remote/plan_run.h"
#include "command/relevo/storage/drbd/drbd_new.h"
#include "command/relevo/storage/storage_drbd.h"
#include "command/relevo/verbs/add/add_cluster.h"
#include "command/relevo/verbs/add/add_context.h"
#include "command/relevo/verbs/change/change.h"
#include "command/relevo/verbs/change/change_context.h"
#include "plan_text.h"
#include "tap.h"

static const char cib_text[] =
	"<cib><configuration><nodes><node id='1' uname='a'/><node id='2' uname='b'/>"
	"<node id='3' uname='c'/></nodes><resources>"
	"<clone id='m1'><meta_attributes id='m1-meta'><nvpair id='m1-role' name='target-role' value='Stopped'/>"
	"<nvpair id='m1-max' name='clone-max' value='2'/></meta_attributes>"
	"<primitive id='r1' class='ocf' provider='relevo' type='mirror'><instance_attributes id='r1-a'>"
	"<nvpair id='r1-r' name='drbd_resource' value='r1'/></instance_attributes></primitive></clone>"
	"<primitive id='g1' class='ocf' provider='relevo' type='domain'><instance_attributes id='g1-a'>"
	"<nvpair id='g1-config' name='config' value='/etc/relevo/g1.xml'/>"
	"<nvpair id='g1-mirrors' name='mirrors' value='r1'/><nvpair id='g1-memory' name='memory' value='1G'/>"
	"</instance_attributes><utilization id='g1-u'><nvpair id='g1-h' name='host_memory' value='1024'/>"
	"</utilization></primitive><primitive id='vip' class='ocf' provider='relevo' type='vip'/></resources>"
	"<constraints><rsc_order id='g1-after-m1' first='m1' then='g1'/>"
	"<rsc_order id='g1-after-vip' first='vip' then='g1'/>"
	"<rsc_colocation id='vip-near' rsc='vip' with-rsc='g1' score='5'/>"
	"<rsc_location id='cli-prefer-g1' rsc='g1' node='a' score='INFINITY'/>"
	"</constraints></configuration></cib>";

#define MIRROR(name, minor, port)                                                                  \
	"<resource name='" name "' conf-file-line='/etc/drbd.d/common.res:1'>"                     \
	"<host name='a'><volume vnr='0'><device minor='" minor "'>/dev/drbd" minor                 \
	"</device><disk>/dev/vg/" name "</disk></volume><address family='ipv4' port='" port        \
	"'>192.0.2.1</address></host><host name='b'><volume vnr='0'><device minor='" minor         \
	"'>/dev/drbd" minor "</device><disk>/dev/vg/" name                                         \
	"</disk></volume><address family='ipv4' port='" port "'>192.0.2.2</address></host>"        \
	"<section name='net'><option name='protocol' value='C'/>"                                  \
	"<option name='shared-secret' value='others'/></section>"                                  \
	"<section name='handlers'><option name='split-brain' value='/bin/x \"$a\"'/></section></resource>"

/* What a host says that has two mirrors, these volumes, and uses TCP port 7787 (1E6B). */
static void add_facts(struct guest *guest, const char *name, const char *volumes, long long room)
{
	static const char format[] =
		"\1volumes\n  /dev/vg/r1|vg|21478375424|\n%s\1groups\n  vg|%s|%lld|4194304\n"
		"\1memory\nMemTotal: 4194304 kB\n\1states\nversion: 8.4.11 (api:1/proto:86-101)\n"
		" 6: cs:Connected ro:Secondary/Secondary\n"
		"\1name\n%s\n\1ports\n   0: 0100007F:1E6B 00000000:0000 0A\n"
		"\1drbd\n<config>" MIRROR("r1", "1", "7781") MIRROR("r6", "6", "7786") "</config>";
	auto_free char *text = NULL;
	int i = guest->count++;

	if (asprintf(&text, format, volumes, name, room, name) < 0)
		exit(1);
	guest->hosts[i] = name;
	guest->reply[i] = "";
	host_facts_parse(&guest->facts[i], name, text);
}

static void make_hosts(struct guest *guest, const char *name, const char *volumes, long long room)
{
	*guest = (struct guest){
		.name = name,
		.self = "a",
		.all = "a b",
		.file = "/etc/relevo/g5.xml",
		.uri = "",
	};
	guest->cib = arena_own_xml(xml_read(cib_text, strlen(cib_text)));
	add_facts(guest, "a", "", 100LL << 30);
	add_facts(guest, "b", volumes, room);
}

static struct new_drbd new_mirror(const char *name)
{
	return (struct new_drbd){ .name = name, .size = 20LL << 30, .host = { 0, 1 } };
}

static void test_numbers(void)
{
	static const struct {
		const char *name;
		int minor, port;
	} cases[] = { { "g5", 5, 7785 }, { "web", 2, 7782 }, { "g6", 2, 7782 }, { "g7", 7, 7788 } };

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct new_drbd mirror = new_mirror(cases[i].name);
		struct guest guest;

		make_hosts(&guest, cases[i].name, "", 100LL << 30);
		same(drbd_allocate(&mirror, &guest), EXIT_OK, cases[i].name);
		same(mirror.minor, cases[i].minor, "its device is free on both hosts");
		same(mirror.port, cases[i].port, "and its port");
		same_text(mirror.address[1], "192.0.2.2", "by the address of the others");
	}
}

static enum exit_code place_as(const char *name, const char *volumes, long long room)
{
	struct new_drbd mirror = new_mirror(name);
	struct guest guest;
	enum exit_code code;

	make_hosts(&guest, name, volumes, room);
	code = drbd_allocate(&mirror, &guest);
	return code;
}

static enum exit_code place(const char *volumes, long long room)
{
	return place_as("g5", volumes, room);
}

static void test_refuses(void)
{
	same(place("", 20LL << 30), EXIT_REFUSED, "no room for DRBD's own data on b");
	same(place("", (20LL << 30) + (36 << 20)), EXIT_OK, "just enough");
	same(place("  /dev/vg/g5|vg|4194304|\n", 100LL << 30), EXIT_REFUSED,
		"a volume of a person");
	same(place("  /dev/vg/g5|vg|4194304|relevo.g5\n", 100LL << 30), EXIT_OK,
		"one of an unfinished call");
	same(place("  /dev/vg/g5|vg|21474836480|relevo.g5\n", 36 << 20), EXIT_OK,
		"whose room is free again");
	same(place_as("common", "", 100LL << 30), EXIT_REFUSED,
		"a name whose file has the mirrors of others");
}

static void test_sectors(void)
{
	static const int sectors[][3] = { { 512, 4096, EXIT_REFUSED }, { 4096, 512, EXIT_REFUSED },
		{ 4096, 4096, EXIT_OK }, { 0, 4096, EXIT_OK } };

	for (size_t i = 0; i < ARRAY_SIZE(sectors); i++) {
		struct new_drbd mirror = new_mirror("g5");
		struct guest guest;

		make_hosts(&guest, "g5", "", 100LL << 30);
		guest.facts[0].group->sector = sectors[i][0];
		guest.facts[1].group->sector = sectors[i][1];
		same(drbd_allocate(&mirror, &guest), sectors[i][2],
			"only different sector sizes are refused");
	}
}

static void test_resumes(void)
{
	static const char volumes[] = "  /dev/vg/r6|vg|4194304|relevo.r6\n";
	struct new_drbd mirror = new_mirror("r6");
	struct guest guest = { .name = "r6", .self = "a", .all = "a b" };

	add_facts(&guest, "a", volumes, 100LL << 30);
	add_facts(&guest, "b", volumes, 100LL << 30);
	same(drbd_allocate(&mirror, &guest), EXIT_OK,
		"a mirror that is half made can be made again");
	same(mirror.minor, 6, "with the same device, though it is up");
	same(mirror.port, 7786, "and the same port");
}

static void test_mirror(void)
{
	struct new_drbd mirror = new_mirror("g5");
	struct plan plan = { .subject = "g5", .self = "a" };
	auto_free char *text = NULL;
	struct guest guest;

	make_hosts(&guest, "g5", "", 100LL << 30);
	drbd_allocate(&mirror, &guest);
	drbd_plan_create(&plan, &guest, &mirror);
	text = print_plan(&plan);
	ok(strstr(text, "lvcreate --quiet --yes --addtag relevo.g5 --size 20G --name g5 vg\n"),
		"volumes have the tag of an unfinished guest");
	ok(strstr(text, "--size 36M --name g5.md vg\n"), "DRBD's data has a volume of its own");
	ok(strstr(text, "\t\tprotocol C;\n") && !strstr(text, "others"),
		"it has the others' options, and not their secret");
	ok(strstr(text, "split-brain \"/bin/x \\\"$a\\\"\";") && strstr(text, "g5.new <<'END'\n"),
		"the shell expands none of them");
	ok(strstr(text, "blkdiscard --zeroout /dev/vg/g5\n") && !strstr(text, "invalidate"),
		"both volumes are filled with zeroes, and need no resync");
	ok(strstr(text, "relevo_check_new_volume relevo.g5 /dev/vg/g5\nblkdiscard ") &&
			strstr(text,
				"relevo_check_new_volume relevo.g5 /dev/vg/g5.md\ndrbdadm create-md "),
		"only volumes with that tag are overwritten");
	ok(strstr(text, "\ton b { address 192.0.2.2:7785; }\n"), "and an address on each host");
	ok(strstr(text,
		   "drbdadm --config-to-test /etc/drbd.d/g5.new sh-nop\nrelevo_install_draft /etc/drbd.d/g5.new "),
		"DRBD looks at its file before it has it");
}

/* A volume that is there already becomes a half as it is, and nothing ever removes it. */
static void test_taken(void)
{
	struct new_drbd mirror = new_mirror("web");
	struct plan plan = { .subject = "web", .self = "a" };
	const char *undo = "";
	auto_free char *text = NULL;
	struct guest guest;

	make_hosts(&guest, "web", "", 100LL << 30);
	mirror.adopted = "/dev/vg/old";
	same(drbd_allocate(&mirror, &guest), EXIT_OK, "a volume becomes a mirror");
	drbd_plan_create(&plan, &guest, &mirror);
	for (const struct plan_step *step = plan.steps; step; step = step->next)
		undo = arena_printf("%s%s", undo, step->undo.text ? step->undo.text : "");
	ok(!strstr(undo, "lvremove --quiet --yes /dev/vg/old") &&
			strstr(undo, "relevo_remove_tagged_volumes relevo.web"),
		"only volumes with the tag of new ones are removed");
	text = print_plan(&plan);
	ok(strstr(text, "lvchange --quiet --addtag relevo.web:taken /dev/vg/old\n"),
		"it has another tag");
	ok(strstr(text,
		   "# on b\nlvcreate --quiet --yes --addtag relevo.web --size 20G --name web vg\n"),
		"the other host gets a new one");
	ok(strstr(text, "on a { disk /dev/vg/old; ") && strstr(text, "on b { disk /dev/vg/web; "),
		"each host has its own name for it");
	ok(strstr(text, "primary --force web") && !strstr(text, "clear-bitmap") &&
			!strstr(text, "invalidate"),
		"its data go to the other one");
	ok(strstr(text,
		   "relevo_check_new_volume relevo.web /dev/vg/web\n# on a\ndrbdadm primary --force"),
		"after a check that the other one is new");
}

/* The configuration that a guest like g1, or not, gets. For free(); NULL: it is refused. */
static char *write_cluster(const char *name, const char *like)
{
	struct add add = { .name = name,
		.home = "b",
		.zone = "",
		.storage.kind = &storage_drbd,
		.memory = 2LL << 30,
		.vcpus = 2 };
	enum exit_code code;

	add_options.like = like;
	make_hosts(&add.guest, name, "", 1);
	add.disk->target = (struct new_disk){ .name = name, .mirror = new_mirror(name) };
	plan_options.print = true;
	add.disks = 1;
	add_choose_model(&add);
	code = add_write_cluster(&add);
	return code == EXIT_OK ? strdup(add.cib_xml) : NULL;
}

static void test_cluster(void)
{
	auto_free char *plain = write_cluster("g5", NULL), *like = write_cluster("g5", "g1");

	ok(strstr(plain, "name=\"config\" value=\"/etc/relevo/g5.xml\""),
		"it has a file of its own");
	ok(strstr(plain, "name=\"drbd_resource\" value=\"g5\""), "and a mirror");
	ok(strstr(plain, "first=\"g5-mirrors\" then=\"g5\""), "which starts before it");
	ok(strstr(plain, "rsc=\"g5\" node=\"b\" score=\"100\""), "it is at home on b");
	ok(strstr(plain, "g5-mirrors.allows.b") && !strstr(plain, "value=\"c\""),
		"nothing of it is on c");
	ok(strstr(plain, "name=\"host_memory\" value=\"2048\"") &&
			!strstr(plain, "name=\"memory\""),
		"its memory is its own");
	ok(!strstr(plain, "target-role") && !strstr(plain, "cli-"),
		"what a person did to g1 is not copied");
	ok(!strstr(plain, "vip") && strstr(like, "first=\"vip\" then=\"g5\""),
		"only --like has it wait for what g1 waits for");
	ok(!strstr(like, "rsc=\"vip\""), "what follows g1 does not follow it");
	ok(strstr(like, "name=\"memory\" value=\"1G\""), "and has the other one's memory");
	ok(strstr(like, "name=\"host_memory\" value=\"2048\""),
		"which is counted by the definition, if the other one still runs with less");
	ok(!write_cluster("vip", NULL), "an id that exists is refused");
}

/* What gives g1, which runs on a, another disk; NULL: it is refused. `fixed`: as pacemaker notes
 * it. */
static char *add_disk(const char *fixed)
{
	static const char file[] =
		"<domain><name>g1</name><devices><disk type='block' device='disk'>"
		"<source dev='/dev/drbd1'/><target dev='vda'/></disk></devices></domain>";
	struct change change = { .summary = fopen("/dev/null", "w") };
	struct guest *guest = &change.guest;
	auto_free char *text = NULL;
	struct change_request wish;
	enum exit_code code;

	make_hosts(guest, "g1", "", 100LL << 30);
	if (asprintf(&text,
		    "%.*s<status><node_state uname='a'><lrm><lrm_resources><lrm_resource id='g1'>"
		    "<lrm_rsc_op interval='0' rc-code='0' op-force-restart='%s'/>"
		    "</lrm_resource></lrm_resources></lrm></node_state></status></cib>",
		    (int)strlen(cib_text) - 6, cib_text, fixed) < 0)
		exit(1);
	guest->cib = arena_own_xml(xml_read(text, strlen(text)));
	guest->primitive = cib_find_primitive(xmlDocGetRootElement(guest->cib), "g1");
	guest->id = "g1";
	strcpy(guest->domain, "g1");
	strcpy(guest->on, "a");
	guest->xml = arena_own_xml(xml_read(file, strlen(file)));
	guest->text = file;
	guest->queried = guest->count;
	guest_find_parts(guest);
	change.early.self = guest->self;
	change_parse("disk=+1G", &wish);
	code = change_plan(&change, &wish);
	fclose(change.summary);
	if (code == EXIT_OK)
		return print_plan(&change.early);
	return NULL;
}

static void test_add_disk(void)
{
	auto_free char *refreshed = add_disk(" config '/><lrm_rsc_op interval='0' rc-code='0");
	auto_free char *text = add_disk(" config  hypervisor "),
		       *old = add_disk(" config  mirrors ");

	ok(text && strstr(text, "--addtag relevo.g1.vdb.comes --size 1G --name g1-vdb vg\n"),
		"another disk gets a mirror of its own");
	ok(text && strstr(text, "blkdiscard --zeroout /dev/vg/g1-vdb\n"),
		"which has nothing of what was there before");
	ok(text && strstr(text, "<clone id=\"g1-vdb-mirrors\">") && !strstr(text, "target-role") &&
			strstr(text, "value=\"g1-vdb\""),
		"the cluster gets a clone for it");
	ok(text && strstr(text, "g1-vdb-mirrors.allows.b") && !strstr(text, "allows.c"),
		"on the hosts that have it");
	ok(text && strstr(text, "--set-parameter mirrors --parameter-value 'r1 g1-vdb'\n"),
		"and then the guest's agent");
	ok(!old, "not if the cluster would start the guest anew for that");
	ok(!refreshed, "nor if it has a record, as after a refresh, that does not say so");
}

int main(void)
{
	setenv("DRBD_DRIVER_VERSION_OVERRIDE", "8.4.11", 1); /* as the hosts here say */
	test_numbers();
	test_refuses();
	test_sectors();
	test_resumes();
	test_mirror();
	test_taken();
	test_cluster();
	test_add_disk();
	return done();
}
