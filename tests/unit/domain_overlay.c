// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_overlay: a guest before and after external snapshots, and with disks that were replaced.
 */
#include "libvirt/virt_xml.h"
#include "tap.h"

#define GUEST(disks) "<domain type='kvm'><devices>" disks "</devices></domain>"
#define LAYER(file, below)                                                                         \
	"<backingStore type='file'><source file='" file "'/>" below "</backingStore>"
#define DISK(file, target, below)                                                                  \
	"<disk type='file'><source file='" file "'/>" below "<target dev='" target "'/></disk>"
#define BLOCK(path, target) "<disk><source dev='" path "'/><target dev='" target "'/></disk>"

static const char file[] = GUEST(DISK("/srv/a", "vda", "")
		BLOCK("/dev/drbd1", "vdb") "<disk device='cdrom'><target dev='sda'/></disk>");

static void none(const char *running, const char *what)
{
	struct domain_overlay found;

	ok(domain_overlay_find(running, file, false, 0, &found) == 0, "%s", what);
}

static void one(const char *running, const char *target, const char *disk, const char *what)
{
	struct domain_overlay found = { "", "", "" };

	ok(domain_overlay_find(running, file, false, 0, &found) == 1, "%s", what);
	same_text(found.target, target, "... the disk");
	same_text(found.disk, disk, "... what the file names");
	same_text(found.overlay, "/srv/new", "... where the guest writes");
}

static void test_several(void)
{
	static const char running[] = GUEST(DISK("/srv/one", "vda", LAYER("/srv/a", ""))
			DISK("/srv/two", "vdb", LAYER("/dev/drbd1", "")));
	struct domain_overlay found = { "", "", "" };

	same(domain_overlay_find(running, file, false, 1, &found), 1,
		"a second disk with an overlay");
	same_text(found.overlay, "/srv/two", "... is named");
	same(domain_overlay_find(running, file, false, 2, &found), 0, "... and is the last");
}

static void test_replaced(void)
{
	static const char pulled[] = GUEST(DISK("/srv/new", "vda", ""));
	static const char medium[] = GUEST(DISK("/srv/new", "vda", "<readonly/>"));
	struct domain_overlay found;

	same(domain_overlay_find(pulled, file, true, 0, &found), 1, "an overlay without its chain");
	same(domain_overlay_find(medium, file, true, 0, &found), 0, "another read-only medium");
	same(domain_overlay_find(file, file, true, 0, &found), 0, "the disks of the definition");
}

int main(void)
{
	none(file, "no snapshot");
	none(GUEST(DISK("/srv/a", "vda", LAYER("/srv/template", ""))), "a disk on a template");
	none(GUEST(DISK("/srv/b", "vda", LAYER("/srv/template", ""))), "another disk in its place");
	none(GUEST(DISK("/srv/new", "vdc", LAYER("/srv/a", ""))), "a disk that was added");
	none(GUEST(DISK("/srv/new", "vda", LAYER("/srv/a", "") "<transient/>")),
		"a transient disk");
	none(GUEST(""), "no disks");
	ok(domain_overlay_find("<domain>", file, false, 0, &(struct domain_overlay){ 0 }) < 0,
		"half an XML proves nothing");
	one(GUEST(DISK("/srv/new", "vda", LAYER("/srv/a", ""))), "vda", "/srv/a", "one snapshot");
	one(GUEST(DISK("/srv/new", "vda", LAYER("/srv/one", LAYER("/srv/a", LAYER("/srv/t", ""))))),
		"vda", "/srv/a", "two snapshots, on a template");
	one(GUEST(DISK("/srv/a", "vda", "") DISK(
		    "/srv/new", "vdb", "<backingStore><source dev='/dev/drbd1'/></backingStore>")),
		"vdb", "/dev/drbd1", "of a disk on a mirror");
	one("<domstatus><monitor/>" GUEST(
		    DISK("/srv/new", "vda", LAYER("/srv/a", ""))) "</domstatus>",
		"vda", "/srv/a", "in libvirt's status file");
	test_several();
	test_replaced();
	return done();
}
