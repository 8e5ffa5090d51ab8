// SPDX-License-Identifier: GPL-2.0-or-later
/* guests: what belongs to a guest, and what is typed to take it away or to change it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "command/relevo/cli/arena.h"
#include "command/relevo/cli/message.h"
#include "command/relevo/cli/xml_edit.h"
#include "command/relevo/guest/drbd/drbd_config.h"
#include "command/relevo/guest/guest.h"
#include "command/relevo/guest/guest_parts.h"
#include "command/relevo/guest/guest_read.h"
#include "command/relevo/guest/storage_users.h"
#include "command/relevo/guest/vm_definition.h"
#include "command/relevo/remote/cib_remove.h"
#include "command/relevo/remote/host_facts.h"
#include "command/relevo/remote/plan.h"
#include "command/relevo/storage/guest_users.h"
#include "command/relevo/verbs/change/change.h"
#include "command/relevo/verbs/change/change_context.h"
#include "command/relevo/verbs/remove.h"
#include "command/relevo/verbs/subcommands.h"
#include "drbd/drbd.h"
#include "plan_text.h"
#include "tap.h"

static const char cib_text[] =
	"<cib><configuration><resources>"
	"<primitive id='g1' class='ocf' provider='relevo' type='domain'><instance_attributes id='g1-a'>"
	"<nvpair id='g1-config' name='config' value='/etc/relevo/g1.xml'/></instance_attributes></primitive>"
	"<group id='pair'><primitive id='g5' class='ocf' provider='relevo' type='domain'>"
	"<instance_attributes id='g5-a'><nvpair id='g5-config' name='config' value='/etc/relevo/g5.xml'/>"
	"<nvpair id='g5-mirrors' name='mirrors' value='r5'/></instance_attributes></primitive>"
	"<primitive id='ip5' class='ocf' provider='relevo' type='vip'/></group>"
	"<clone id='m5'><primitive id='r5' class='ocf' provider='relevo' type='mirror'>"
	"<instance_attributes id='r5-a'><nvpair id='r5-r' name='drbd_resource' value='r5'/>"
	"</instance_attributes></primitive></clone></resources><constraints>"
	"<rsc_order id='g5-after-m5' first='m5' then='g5'/>"
	"<rsc_location id='home' rsc='g1' node='a' score='1'/>"
	"<rsc_location id='not-on-c' rsc-pattern='^(m5|g1|g5|[mg][1-9])$' node='c' score='-INFINITY'/>"
	"<rsc_location id='of-g5' rsc-pattern='^g5$' node='c' score='-INFINITY'/>"
	"<rsc_order id='boot'><resource_set id='boot-0'><resource_ref id='g1'/><resource_ref id='g5'/>"
	"<resource_ref id='ip5'/></resource_set></rsc_order>"
	"<rsc_order id='two'><resource_set id='two-0'><resource_ref id='g1'/><resource_ref id='g5'/>"
	"</resource_set></rsc_order>"
	"<rsc_order id='odd'><resource_set id='odd-0'><resource_ref id='g1'/></resource_set></rsc_order>"
	"</constraints><tags><tag id='web'><obj_ref id='g5'/></tag></tags></configuration></cib>";

static const char guest_text[] =
	"<domain type='kvm'><name>g5</name><memory unit='MiB'>1024</memory><vcpu>1</vcpu><devices>"
	"<disk type='block' device='disk'><source dev='/dev/drbd5'/><target dev='vda'/></disk>"
	"</devices></domain>\n";
static const char other_text[] =
	"<domain type='kvm'><name>g1</name><memory unit='MiB'>1024</memory><devices>"
	"<disk type='block' device='disk'><source dev='/dev/drbd1'/><target dev='vda'/></disk>"
	"</devices></domain>\n";

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's name */
void __wrap_host_call_all(
	const char *self, struct host_call calls[], int count, const struct deadline *deadline);

void __real_host_call_all(
	const char *self, struct host_call calls[], int count, const struct deadline *deadline);

static bool is_this_unit; /* all units may be in one program */

/* No host has a link or a backing file. */
void __wrap_host_call_all(
	const char *self, struct host_call calls[], int count, const struct deadline *deadline)
{
	if (!is_this_unit)
		__real_host_call_all(self, calls, count, deadline);
	for (int i = 0; i < count && is_this_unit; i++) {
		calls[i].status = 0;
		calls[i].text = strdup("");
	}
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

static void test_cut(void)
{
	static const char path[] = "/cib/configuration/constraints/";
	xmlDoc *document = xml_read(cib_text, strlen(cib_text));
	struct cib_draft draft = draft_begin(xmlDocGetRootElement(document));
	const char *patch;
	char line[512];

	same(cib_remove_resources(&draft, words_split("g5 r5 missing"), ""), EXIT_OK,
		"a VM is removed");
	patch = draft_patch(draft.base, draft.cib);
	ok(strstr(patch,
		   "\"delete\" path=\"/cib/configuration/resources/group[@id='pair']/primitive[@id='g5']\"/>"),
		"it leaves a group that has others");
	ok(strstr(patch, "resources/clone[@id='m5']\"/>"), "a clone goes with what it is of");
	snprintf(line, sizeof(line), "%srsc_order[@id='g5-after-m5']\"/>", path);
	ok(strstr(patch, line), "a constraint of two goes");
	ok(strstr(patch, "rsc-pattern=\"^(g1|[mg][1-9])$\""), "a pattern loses its name");
	ok(strstr(patch, "[@id='of-g5']\"/>"), "one that names nobody else goes");
	ok(strstr(patch, "[@id='boot-0']/resource_ref[@id='g5']\"/>"), "a set loses it");
	ok(!strstr(patch, "[@id='boot']\"/>"), "and stays, as it has two others");
	ok(strstr(patch, "[@id='two']\"/>"), "an order of one resource goes");
	ok(!strstr(patch, "home") && !strstr(patch, "odd"), "what does not name it is left alone");
	ok(strstr(patch, "tag[@id='web']\"/>"), "a tag of nobody goes");
	xmlFreeDoc(document);
}

static void test_cut_borrowed(void)
{
	static const char text[] =
		"<cib><configuration><resources><primitive id='g1'><operations id='ops'/></primitive>"
		"<primitive id='g2'><operations id-ref='ops'/></primitive></resources></configuration></cib>";
	xmlDoc *document = xml_read(text, strlen(text));
	struct cib_draft draft = draft_begin(xmlDocGetRootElement(document));

	same(cib_remove_resources(&draft, words_split("g1"), "'g1' stays"), EXIT_REFUSED,
		"what others borrow stays");
	xmlFreeDoc(document);
}

/* What host a or b says: a volume with these tags, DRBD's configuration, and its state. */
static void add_host(
	struct guest *guest, const char *name, const char *tags, long long size, const char *state)
{
	static const char format[] =
		"\1volumes\n  /dev/vg/r5|vg|%lld|%s|||U5\n  /dev/vg/r1|vg|4194304|\n"
		"\1groups\n  vg|id-%s|1073741824|4194304\n\1memory\nMemTotal: 4194304 kB\n\1states\n%s"
		"\1drbd\n<config><resource name='r5' conf-file-line='/etc/drbd.d/all.res:2'>"
		"<host name='a'><volume vnr='0'><device minor='5'>/dev/drbd5</device>"
		"<disk>/dev/vg/r5</disk><meta-disk>internal</meta-disk></volume></host>"
		"<host name='b'><volume vnr='0'><device minor='5'>/dev/drbd5</device>"
		"<disk>/dev/vg/r5</disk><meta-disk>internal</meta-disk></volume></host>"
		"</resource></config>";
	static const char reply[] =
		"\1file\n%s\1job\nJob type:  None\n\1disks\n Target   Capacity\n vda  1073741824  1\n"
		"\1bridges\nbr1 linux\n\1running\n%s\1defined\ng5\n\1other /etc/relevo/g1.xml\n%s"
		"\1/etc/drbd.d/all.res\nresource r1 { device /dev/drbd1; }\n"
		"resource r5 {\n\tdevice /dev/drbd5; # }\n\ton a { }\n}\n";
	auto_free char *text = NULL;
	int i = guest->count++;

	guest->queried = guest->count;
	guest->hosts[i] = name;
	if (asprintf(&text, format, size, tags, name, state) < 0)
		exit(1);
	guest->reply[i] = arena_printf(reply, guest_text, i ? "" : guest_text, other_text);
	host_facts_parse(&guest->facts[i], name, text);
}

static void make_guest(struct guest *guest, const char *tags, long long size, const char *state)
{
	*guest = (struct guest){
		.name = "g5",
		.id = "g5",
		.self = "a",
		.all = "a b",
		.on = "a",
		.uri = "qemu:///system",
		.file = "/etc/relevo/g5.xml",
		.domain = "g5",
		.users = arena_alloc(sizeof(*guest->users)),
	};

	guest->cib = arena_own_xml(xml_read(cib_text, strlen(cib_text)));
	guest->primitive = cib_find_primitive(xmlDocGetRootElement(guest->cib), "g5");
	guest->text = guest_text;
	guest->xml = arena_own_xml(xml_read(guest_text, strlen(guest_text)));
	add_host(guest, "a", tags, size, state);
	add_host(guest, "b", "", 1077936128, state);
	guest_find_parts(guest);
}

static const char good[] =
	"version: 8.4.11 (api:1/proto:86-101)\n"
	" 5: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----\n"
	"    ns:0 nr:0 dw:0 dr:0 al:0 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0\n";
static const char lost[] =
	"version: 8.4.11 (api:1/proto:86-101)\n"
	" 5: cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C r-----\n"
	"    ns:0 nr:0 dw:0 dr:0 al:0 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0\n";

#define PROOF "relevo_check_same_volumes /dev/vg/r5 U5\n"

static void test_remove(void)
{
	struct guest guest;
	struct plan plan = { .subject = "g5", .self = "a", .hosts = "a b" };
	auto_free char *text = NULL;

	make_guest(&guest, "", 1077936128, good);
	same(remove_plan(&plan, &guest), EXIT_OK, "a guest made by hand can go");
	text = print_plan(&plan);
	ok(strstr(text, "# on a and b\nlvchange --quiet --addtag relevo.g5.going /dev/vg/r5\n"),
		"its volumes are marked first");
	ok(strstr(text, "drbdadm down r5\nrelevo_drbd_remove_lines r5 /etc/drbd.d/all.res 2 5\n"),
		"of a file with several resources only its own goes");
	ok(strstr(text, PROOF "lvremove --quiet --yes /dev/vg/r5\n"), "its volumes go");
	ok(!strstr(text, "r1"), "those of others stay");
	ok(strstr(text, "\nrelevo_drbd_remove_state r5 r5\n"),
		"and what DRBD's handler noted of its mirror");
	ok(!strstr(text, "swtpm"), "a guest without a UUID has no TPM, and others keep theirs");
	ok(strstr(text, "relevo_remove_replaced /etc/relevo/g5.xml\n# on a\ncibadmin --patch"),
		"what names the rest goes last");
}

/* A guest that has both mirrors of the file. */
static void test_remove_two(void)
{
	struct guest guest;
	struct plan plan = { .subject = "g5", .self = "a", .hosts = "a b" };
	auto_free char *text = NULL;

	make_guest(&guest, "", 1077936128, good);
	for (int i = 0, replicas = guest.replicas; i < replicas; i++) {
		struct drbd_replica *replica = &guest.replica[guest.replicas++];

		*replica = guest.replica[i];
		replica->mirror = "r1";
		replica->line = 1;
	}
	strcpy(guest.mirror[guest.mirrors++], "r1");
	remove_plan(&plan, &guest);
	text = print_plan(&plan);
	ok(strstr(text, "all.res 2 5\ndrbdadm down r1\n"),
		"of two mirrors in one file the later one goes first, or the lines are others");
	ok(strstr(text, "r1 /etc/drbd.d/all.res 1 2\n") ||
			strstr(text, "r1 /etc/drbd.d/all.res 1 1\n"),
		"then the other one");
}

static void test_remove_running(void)
{
	struct guest guest;
	struct plan plan = { .subject = "g5", .self = "a", .hosts = "a b" };

	make_guest(&guest, "", 1077936128, good);
	guest.primitive = NULL;
	guest.reply[1] = "\1running\n<domain type='kvm' id='3'>\n</domain>\n";
	same(remove_plan(&plan, &guest), EXIT_REFUSED,
		"a guest that runs outside of the cluster keeps its disk");
}

static void test_remove_taken(void)
{
	struct guest guest;
	struct plan plan = { .subject = "g5", .self = "a", .hosts = "a b" };
	auto_free char *text = NULL;

	make_guest(&guest, "relevo.g5:taken", 1077936128, good);
	same(remove_plan(&plan, &guest), EXIT_OK, "an adoption that was cut off can go");
	text = print_plan(&plan);
	ok(strstr(text, "# on b\n" PROOF "lvremove --quiet --yes /dev/vg/r5\n"),
		"with the new half");
	ok(!strstr(text, "# on a and b\n" PROOF "lvremove"),
		"the volume that was there before stays");
	ok(!strstr(text, "undefine"), "and the old guest, which libvirt still has");
}

/* Mirrors may have DRBD's data on one volume, each at a place of its own. */
static void test_remove_meta(void)
{
	static const char text[] =
		"\1volumes\n  |vg|8388608|\n  /dev/vg/r5|vg|4194304|\n  /dev/vg/r6|vg|4194304|\n"
		"  /dev/vg/meta|vg|4194304|\n\1drbd\n<config>"
		"<resource name='r5' conf-file-line='/etc/drbd.d/all.res:2'><host name='a'><volume vnr='0'>"
		"<device minor='5'>/dev/drbd5</device><disk>/dev/vg/r5</disk>"
		"<meta-disk index='0'>/dev/vg/meta</meta-disk></volume></host></resource>"
		"<resource name='r6'><host name='a'><volume vnr='0'><device minor='6'>/dev/drbd6</device>"
		"<disk>/dev/vg/r6</disk><meta-disk index='1'>/dev/vg/meta</meta-disk></volume></host>"
		"</resource></config>";
	struct guest guest = { .name = "g5", .mirror = { "r5" }, .mirrors = 1, .count = 1 };

	guest.hosts[0] = "a";
	guest.reply[0] = "";
	host_facts_parse(&guest.facts[0], "a", text);
	guest_find_parts(&guest);
	same(guest.replicas, 1, "a mirror has its data on a volume that others use");
	ok(guest_has_volume(&guest, 0, &guest.facts[0].volume[0]), "its disk is its own");
	ok(!guest_has_volume(&guest, 0, &guest.facts[0].volume[1]), "not that of the other one");
	ok(!guest_has_volume(&guest, 0, &guest.facts[0].volume[2]), "nor what they share");
}

/* Other VMs may use a volume that this VM only reads. */
static void test_remove_read_only(void)
{
	static const char facts[] =
		"\1volumes\n  /dev/vg/g5|vg|4194304|\n  /dev/vg/iso|vg|4194304|\n";
	static const char xml[] =
		"<domain><name>g5</name><devices>"
		"<disk device='disk'><source dev='/dev/mapper/vg-g5'/></disk>"
		"<disk device='cdrom'><source dev='/dev/mapper/vg-iso'/></disk></devices></domain>";
	struct guest guest = { .name = "g5", .domain = "g5", .count = 1, .hosts = { "a" } };

	guest.xml = arena_own_xml(xml_read(xml, strlen(xml)));
	host_facts_parse(&guest.facts[0], "a", facts);
	guest_find_parts(&guest);
	ok(guest_has_volume(&guest, 0, &guest.facts[0].volume[0]), "a VM owns its disk's volume");
	ok(!guest_has_volume(&guest, 0, &guest.facts[0].volume[1]), "but not that of its CD");
}

/* What `relevo remove g5 --keep-disk` would type, for free(); NULL: it refuses. */
static char *keep(const char *tags, const char *state)
{
	const struct param *row = remove_subcommand.options;
	struct plan plan = { .subject = "g5", .self = "a", .hosts = "a b" };
	struct guest guest;
	char *text = NULL;

	while (strcmp(row->name, "keep-disk") != 0)
		row++;
	*row->flag = true;
	make_guest(&guest, tags, 1077936128, state);
	if (remove_plan(&plan, &guest) == EXIT_OK)
		text = print_plan(&plan);
	*row->flag = false;
	return text;
}

static bool is_writable(const char *disk)
{
	xmlDoc *document = arena_own_xml(xml_read_bare(disk, strlen(disk)));

	return vm_reference_of(xmlDocGetRootElement(document)).is_writable;
}

static void test_writable(void)
{
	ok(is_writable("<disk/>") && is_writable("<disk device='floppy'/>"),
		"a disk and a floppy are writable");
	ok(!is_writable("<disk><readonly/></disk>"), "unless the definition forbids it");
	ok(!is_writable("<disk device='cdrom'/>"), "a CD is read-only even without <readonly/>");
}

static void test_remove_keep(void)
{
	auto_free char *whole = keep("", good), *replica = keep("", lost);
	auto_free char *again = keep("relevo.g5.kept", ""), *used = keep("relevo.g5.kept", lost);

	ok(whole && strstr(whole, "# on b\n" PROOF "lvremove --quiet --yes /dev/vg/r5\n") &&
			!strstr(whole, "# on a\n" PROOF "lvremove"),
		"a disk can stay where its guest runs");
	ok(!replica, "but not half of a mirror that may lack data");
	ok(!again, "the check of an interrupted run does not count for a resource that is down");
	ok(!used, "nor for one that is up again");
}

static void test_remove_shared(void)
{
	struct guest guest;
	struct plan plan = { .subject = "g5", .self = "a", .hosts = "a b" };

	make_guest(&guest, "", 1077936128, good);
	guest.reply[1] = arena_printf(
		"%s\1drbd\n%s\1name\nb\n\1other /etc/libvirt/qemu/x.xml\n"
		"<domain><name>x</name><devices><disk><source dev='/dev/drbd/by-res/r5/0'/></disk>"
		"</devices></domain>",
		guest.reply[1], xml_dump(xmlDocGetRootElement(guest.facts[1].drbd), false));
	same_text(guest_find_disk_user(&guest, NULL), "x",
		"another guest on one of the hosts has its disk");
	same(remove_plan(&plan, &guest), EXIT_REFUSED, "then it stays");
	same_text(plan.steps ? "something" : "nothing", "nothing", "and nothing would be typed");
}

static void test_remove_snapshot(void)
{
	static const char text[] =
		"\1volumes\n  /dev/vg/r5|vg|4194304||\n  /dev/vg/old|vg|4194304||r5|%s\n";

	for (int thin = 0; thin < 2; thin++) {
		struct host_facts facts;
		auto_free char *reply = NULL;

		if (asprintf(&reply, text, thin ? "pool" : "") < 0)
			exit(1);
		host_facts_parse(&facts, "a", reply);
		same(host_find_snapshot(&facts, &facts.volume[0]) == &facts.volume[1], !thin,
			thin ? "a thin snapshot stays without its origin" : "another one does not");
	}
}

/* What `relevo change g5 WORD` would type, for free(); NULL: it refuses. */
static char *change(const char *word, const char *tags, long long size, const char *state)
{
	struct change change = { 0 };
	struct change_request wish;
	char *text = NULL;

	make_guest(&change.guest, tags, size, state);
	change.summary = fopen("/dev/null", "w");
	if (change_parse(word, &wish) == EXIT_OK && change_plan(&change, &wish) == EXIT_OK)
		text = print_plan(&change.plan);
	fclose(change.summary);
	return text;
}

static void test_grow(void)
{
	const long long old = 1077936128, new = 2151677952;
	auto_free char *text = change("vda=+1G", "", old, good);
	auto_free char *again =
		change("vda=+1G", "relevo.g5.vda.by-1073741824.to-2147483648", new, good);
	auto_free char *late =
		change("vda=+64M", "relevo.g5.vda.by-67108864.to-1073000000", new, good);
	auto_free char *other =
		change("vda=+2G", "relevo.g5.vda.by-1073741824.to-2147483648", new, good);
	auto_free char *full =
		change("vda=2048M", "relevo.g5.vda.by-1073741824.to-2147483648", new, good);
	auto_free char *smaller = change("vda=512M", "", old, good);
	auto_free char *large = change("vda=+3G", "", old, good);
	auto_free char *alone = change("vda=+1G", "", old, lost);

	ok(text && strstr(text,
			   "# on a and b\n" PROOF "relevo_check_volume_size /dev/vg/r5 1077936128\n"
			   "lvchange --quiet --addtag relevo.g5.vda.by-1073741824"
			   ".to-2147483648 /dev/vg/r5\n" PROOF
			   "lvextend --quiet --size 2151677952b /dev/vg/r5\n"
			   "sync --data /dev/vg/r5\n" PROOF
			   "relevo_drbd_zero_unused /dev/vg/r5 5 1077936128\n"
			   "# on a\ndrbdadm resize r5/0\n"),
		"both volumes grow and are zeroed, then the mirror grows where the guest runs");
	ok(again &&
			strstr(again,
				"# on b\n" PROOF "relevo_check_volume_size /dev/vg/r5 1077936128\n"
				"lvchange --quiet --addtag relevo.g5.vda.by-1073741824.to-2147483648 /dev/vg/r5\n" PROOF
				"lvextend --quiet --size 2151677952b") &&
			strstr(again, "relevo_drbd_await_size /dev/drbd5 2147483648"),
		"the same command again goes on with the same aim");
	ok(late && strstr(late, "drbdadm resize") && strstr(late, "--deltag"),
		"also if the guest has the new size already, and whole extents of LVM's");
	ok(!other, "another one is refused meanwhile");
	ok(full && strstr(full, "--deltag relevo.g5.vda.by-1073741824.to-2147483648 ") &&
			!strstr(full, "by-0"),
		"what it says in place of that ends the earlier one, whose tag goes");
	ok(!smaller, "a disk does not shrink");
	ok(!large, "nor grow without room on both hosts");
	ok(!alone, "nor while its mirror is not good");
}

/* Another call may have made the disk larger between the question and its answer. */
static void test_shrink(void)
{
	struct change change = { .summary = fopen("/dev/null", "w") };
	const char *undo = "";
	struct change_request wish;

	make_guest(&change.guest, "", 1077936128, good);
	change_parse("vda=+1G", &wish);
	same(change_plan(&change, &wish), EXIT_OK, "a disk can grow");
	for (const struct plan_step *step = change.plan.steps; step; step = step->next)
		undo = arena_printf("%s%s\n", undo, step->undo.text ? step->undo.text : "");
	ok(strstr(undo, "\nrelevo_shrink_unused_volume /dev/vg/r5 1077936128 5 2097152\n"),
		"its volume only gets smaller again below a mirror that has not grown");
	fclose(change.summary);
}

static void test_memory(void)
{
	auto_free char *less = change("memory=512M", "", 1077936128, good);
	auto_free char *more = change("memory=2G", "", 1077936128, good);
	auto_free char *most = change("memory=8G", "", 1077936128, good);

	ok(less && strstr(less, "# on a\nvirsh -c qemu:///system setmem g5 --live 524288"),
		"less memory counts at once");
	same_text(more, "", "more than it was started with: at its next start");
	ok(!most, "more than any site has is refused");
}

static void test_cpus(void)
{
	auto_free char *most = change("vcpus=255", "", 1077936128, good);
	auto_free char *more = change("vcpus=256", "", 1077936128, good);

	ok(most, "255 CPUs are accepted");
	ok(!more, "more are refused: the guest could not start again");
}

static void test_card(void)
{
	auto_free char *in = change("net=+br1", "", 1077936128, good);
	auto_free char *out = change("net=-52:54:00:00:00:05", "", 1077936128, good);

	ok(in && strstr(in, "'<interface type=\"bridge\">") &&
			strstr(in, "<source bridge=\"br1\"/>"),
		"a card is plugged into the running guest");
	ok(!out, "one that it has not cannot be pulled");
}

/* The guest's disk is a file, beside which another one is to come. */
static void test_add_disk(void)
{
	static const char text[] =
		"<domain type='kvm'><name>g5</name><devices><disk type='file' device='disk'>"
		"<source file='/srv/g5.raw'/><target dev='vda'/></disk></devices></domain>";
	struct change change = { .summary = fopen("/dev/null", "w") };
	struct guest *guest = &change.guest;
	const struct plan_step *look;
	struct change_request wish;

	make_guest(guest, "", 1077936128, good);
	guest->xml = arena_own_xml(xml_read(text, strlen(text)));
	guest->text = text;
	guest->disks = guest->mirrors = guest->replicas = 0;
	guest_find_parts(guest);
	change_parse("disk=+1G", &wish);
	same(change_plan(&change, &wish), EXIT_OK, "a disk that is a file can be added");
	look = change.early.steps;
	ok(look && strstr(look->run.text, "relevo_check_image_empty") && !look->undo.text,
		"what is there already under its name is looked at first, and never removed");
	same_text(
		look ? look->next->undo.text : "", "rm -f /srv/g5-vdb.raw", "only the new one is");
	fclose(change.summary);
}

static void test_files(void)
{
	static const char text[] =
		"<domain><name>debian</name><devices><disk type='file' device='cdrom'>"
		"<source file='/srv/iso/debian-12.iso'/></disk><disk type='file' device='cdrom'>"
		"<source file='/var/lib/libvirt/images/debian-seed.iso'/></disk><disk type='file'>"
		"<source file='/dev/sdb'/></disk></devices></domain>";
	struct guest guest = {
		.name = "debian", .domain = "debian", .uuid = "12-ab", .count = 2, .queried = 2
	};

	guest.reply[0] = "\1seed\n12-ab\n";
	guest.reply[1] = "\1seed\n12-ac\n";
	guest.xml = arena_own_xml(xml_read(text, strlen(text)));
	guest_find_parts(&guest);
	ok(guest.disks == 3 && !guest.disk[0].own, "the CD of an installation is anybody's");
	ok(guest_owns_image(&guest, 0, &guest.disk[1]),
		"the seed with its UUID is the guest's own");
	ok(!guest_owns_image(&guest, 1, &guest.disk[1]),
		"but not a seed with another UUID at that path");
	same(guest.disk[2].place, GUEST_ELSEWHERE, "a device is no file, whatever its guest says");
}

static void test_words(void)
{
	static const char *const wrong[] = { "vda", "=", "vda=", "vda=+", "vda=ten", "memory=+1G",
		"vcpus=0", "vcpus=two", "net=br1", "net=+", "vda=12" };
	struct change_request wish;

	for (size_t i = 0; i < sizeof(wrong) / sizeof(*wrong); i++)
		same(change_parse(wrong[i], &wish), EXIT_REFUSED, wrong[i]);
	same(change_parse("vdb=-", &wish) == EXIT_OK && wish.kind == CHANGE_REMOVE_DISK, 1,
		"vdb=-");
	same(change_parse("vda@vg2", &wish) == EXIT_OK && wish.kind == CHANGE_MOVE, 1, "vda@vg2");
}

/* A cut tag could be taken for that of another VM. */
static void test_many_tags(void)
{
	struct host_facts facts;
	char text[512];

	snprintf(text, sizeof(text), "\1volumes\n  /dev/vg/r5|vg|4194304|%0245d,relevo.g50||\n", 0);
	host_facts_parse(&facts, "a", text);
	same_text(strchr(facts.volume[0].tags, ','), ",relevo.g50", "a long list of tags is whole");
}

/* A resource of DRBD 8.4 whose last volume is Inconsistent. */
static void test_many_volumes(int count)
{
	char config[8192] = "<config><resource name='r0'><host name='a'>";
	char proc[8192] = "version: 8.4.11 (api:1/proto:86-101)\n";
	struct host_facts facts = { .host = "a", .states = proc };
	const struct drbd *drbd;

	for (int i = 0; i < count; i++) {
		snprintf(config + strlen(config), sizeof(config) - strlen(config),
			"<volume vnr='%d'><device minor='%d'/></volume>", i, i);
		snprintf(proc + strlen(proc), sizeof(proc) - strlen(proc),
			"%2d: cs:Connected ro:Secondary/Secondary ds:%s/UpToDate C r-----\n", i,
			i + 1 < count ? "UpToDate" : "Inconsistent");
	}
	strcat(config, "</host></resource></config>");
	facts.drbd = xml_read(config, strlen(config));
	drbd = drbd_host_state(&facts, "r0");
	ok(drbd && drbd->disk == DRBD_INCONSISTENT, "the last of %d volumes counts", count);
	same(drbd_has_too_many_volumes(&facts, "r0"), count > 64,
		"... and more than 64 are too many");
	xmlFreeDoc(facts.drbd);
}

int main(void)
{
	is_this_unit = true;
	test_cut();
	test_cut_borrowed();
	test_remove();
	test_remove_two();
	test_remove_running();
	test_remove_taken();
	test_remove_meta();
	test_remove_read_only();
	test_remove_keep();
	test_remove_shared();
	test_remove_snapshot();
	test_writable();
	test_files();
	test_words();
	test_grow();
	test_shrink();
	test_memory();
	test_cpus();
	test_card();
	test_add_disk();
	test_many_tags();
	test_many_volumes(64);
	test_many_volumes(65);
	return done();
}
