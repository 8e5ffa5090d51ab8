// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_overlay: a guest before and after external snapshots, and with disks that were replaced.
 */
#include <stdio.h>
#include <string.h>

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

	ok(domain_overlay_find(running, file, "", &found) == 0, "%s", what);
}

static void one(const char *running, const char *target, const char *disk, const char *what)
{
	struct domain_overlay found;
	char sentence[128];

	snprintf(sentence, sizeof(sentence), "'%s' is in '/srv/new', and no longer in '%s'", target,
		disk);
	ok(domain_overlay_find(running, file, "", &found) == 1, "%s", what);
	same_text(found.sentence, sentence, "... names both files");
}

static void test_several(void)
{
	static const char running[] = GUEST(DISK("/srv/one", "vda",
		LAYER("/srv/a",
			"")) "<disk><source protocol='rbd' name='pool/two'/>" LAYER("/dev/drbd1",
		"") "<target dev='vdb'/></disk>");
	struct domain_overlay found;

	domain_overlay_find(running, file, "", &found);
	same_text(found.sentence,
		"'vda' is in '/srv/one', and no longer in '/srv/a'; 'vdb' is in 'pool/two', and no longer in '/dev/drbd1'",
		"two overlays, one of them on network storage");
}

static char accepted[ACCEPTED_DISKS_MAX];

/* Compares as successive monitors do. */
static int compare_next(const char *running, const char *definition)
{
	struct domain_overlay found;
	int r = domain_overlay_find(running, definition, accepted, &found);

	memcpy(accepted, found.accepted, sizeof(accepted));
	return r;
}

static void test_moved(void)
{
	static const char base[] = GUEST(DISK("/srv/a", "vda", ""));
	static const char chain[] = GUEST(DISK("/srv/new", "vda", LAYER("/srv/a", "")));
	static const char copy[] = GUEST(DISK("/srv/new", "vda", ""));

	accepted[0] = '\0';
	same(compare_next(base, base), 0, "the disk of the definition");
	same(compare_next(base, copy), 0, "a definition that was edited for the next start");
	same(compare_next(GUEST(DISK("/srv/two", "vda", LAYER("/srv/a", ""))), copy), 1,
		"... and a snapshot");
	same(compare_next(base, copy), 0, "... and its merge");
	same(compare_next(copy, base), 1, "a block copy");
	same(compare_next(copy, base), 1, "... stays diverted");
	same(compare_next(copy, copy), 0, "... until the definition names it");
	same(compare_next(chain, base), 1, "a definition that lacks an accepted overlay");
	same(compare_next(copy, base), 1, "... also after a block pull");
	same(compare_next(chain, copy), 0, "a definition that names the overlay");
	same(compare_next(base, copy), 1, "... after the merge of that overlay");
}

#define FLOPPY(source) "<disk device='floppy'>" source "<target dev='fda'/></disk>"

static void test_unrelated(void)
{
	static const char edited[] = GUEST(DISK("/srv/a", "vda", "") BLOCK("/dev/alias", "vdb")
			FLOPPY("<source file='/srv/drivers'/>")
				DISK("/srv/one.iso", "sda", "<readonly/>"));
	static const char snapshot[] =
		GUEST(DISK("/srv/new", "vda", LAYER("/srv/a", "")) BLOCK("/dev/drbd1", "vdb"));
	static const char merged[] = GUEST(DISK("/srv/a", "vda", "") BLOCK("/dev/drbd1", "vdb")
			FLOPPY("") DISK("/srv/two.iso", "sda", "<readonly/>"));

	accepted[0] = '\0';
	compare_next(file, file);
	same(compare_next(snapshot, edited), 1,
		"an overlay beside a disk that the definition renames");
	same(compare_next(merged, edited), 0,
		"... ends with its merge, also if media have changed");
	snprintf(accepted, sizeof(accepted), ACCEPTED_DISKS_NONE);
	same(compare_next(merged, edited), 1, "if no disk is accepted, each difference counts");
}

static void test_many(void)
{
	static char running[32768], edited[32768];
	char *const texts[] = { running, edited };

	for (int i = 0; i < 2; i++) {
		char *end = stpcpy(texts[i], "<domain><devices>");

		for (int disk = 0; disk < 128; disk++)
			end += snprintf(end, 128, DISK("/srv/%d-%d", "sd%d", ""), i, disk, disk);
		stpcpy(end, "</devices></domain>");
	}
	accepted[0] = '\0';
	compare_next(running, running);
	same(compare_next(running, edited), 0, "128 disks stay accepted");
}

int main(void)
{
	none(file, "no snapshot");
	none(GUEST(DISK("/srv/a", "vda", LAYER("/srv/template", ""))), "a disk on a template");
	none(GUEST(DISK("/srv/b", "vda", LAYER("/srv/template", ""))), "another disk in its place");
	none(GUEST(DISK("/srv/new", "vdc", LAYER("/srv/template", ""))), "a disk that was added");
	one(GUEST(DISK("/srv/new", "vdc", LAYER("/srv/a", ""))), "vdc", "/srv/a",
		"an overlay whose target the definition renames");
	none(GUEST(DISK("/srv/new", "vda", LAYER("/srv/a", "") "<transient/>")),
		"a transient disk");
	none(GUEST(""), "no disks");
	ok(domain_overlay_find("<domain>", file, "", &(struct domain_overlay){ 0 }) < 0,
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
	test_moved();
	test_unrelated();
	test_many();
	return done();
}
