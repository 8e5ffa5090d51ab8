// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_xml: what a guest's XML says of its disks, and what changes in it at a restore. */
#include <errno.h>

#include "base/cleanup.h"
#include "command/relevo/guest/guest_xml.h"
#include "tap.h"

#define UUID "5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01"

static const char xml[] =
	"<domain><name>web</name><uuid>" UUID "</uuid><genid>" UUID "</genid>"
	"<os><nvram template='/t' format='raw'>/v/web_VARS.fd</nvram></os><devices>"
	"<disk type='block' device='disk'><driver name='qemu' type='raw' cache='none'/>"
	"<source dev='/dev/drbd1'/><backingStore/><target dev='vda' bus='virtio'/></disk>"
	"<disk type='network'><source protocol='rbd' name='p/i'/><target dev='vdb'/></disk>"
	"<interface type='bridge'><mac address='52:54:00:77:00:70'/></interface>"
	"<tpm><backend type='emulator'/></tpm></devices></domain>";

static bool has(const char *text, const char *words)
{
	return strstr(text, words) != NULL;
}

static void changes(struct guest_xml *guest)
{
	const char *same_guest = guest_xml_write(xml, strlen(xml), guest, false);
	const char *copy = NULL;

	ok(has(same_guest, "<source dev=\"/dev/drbd1\"/>"), "in its place, it has its disk");
	ok(has(same_guest, "52:54:00:77:00:70") && has(same_guest, "<uuid>" UUID),
		"... its address and its UUID");
	ok(!has(same_guest, "<genid>" UUID), "... but Windows sees that time has gone back");
	strcpy(guest->name, "a&b");
	guest_new_uuid(guest->uuid);
	strcpy(guest->firmware.variables, "/v/a&b_VARS.fd");
	guest_xml_move_disk(&guest->disks[0], "/srv/a'b.qcow2", "qcow2", false);
	copy = guest_xml_write(xml, strlen(xml), guest, true);
	ok(has(copy, "<name>a&amp;b</name>"), "beside it, it has another name");
	ok(!has(copy, UUID) && has(copy, guest->uuid), "... UUID");
	ok(!has(copy, "77:00:70") && has(copy, "<mac address=\"52:54:00:"), "... and address");
	ok(has(copy, "<link state=\"down\"/>") && !has(same_guest, "<link"),
		"... which is not connected");
	ok(has(copy, "template=\"/t\" format=\"raw\">/v/a&amp;b_VARS.fd</nvram>"),
		"... and variables of its own");
	ok(has(copy, "type=\"file\" device=\"disk\">") &&
			has(copy, "type=\"qcow2\" cache=\"none\"/>") &&
			has(copy, "<source file=\"/srv/a'b.qcow2\"/>") && !has(copy, "drbd"),
		"... and a file in place of the device");
}

/* Each row is refused by libvirt, or takes something from the first guest, as it was. */
static void renews(void)
{
	static const struct {
		const char *before, *after, *what;
	} rows[] = {
		{ "<sysinfo type='smbios'><system><entry name='serial'>" UUID
		  "</entry><entry name='uuid'>" UUID "</entry></system></sysinfo>",
			"<entry name=\"serial\">" UUID "</entry><entry name=\"uuid\">NEW</entry>",
			"its board shows its own UUID" },
		{ "<devices><disk type='block' device='lun' rawio='yes' sgio='filtered'><source dev='/dev/sdx'>"
		  "<reservations managed='yes'/></source><target dev='sda'/></disk></devices>",
			"<disk type=\"file\" device=\"disk\"><target dev=\"sda\"/>",
			"a file is no LUN" },
		{ "<devices><disk><driver type='qcow2' discard_no_unref='on'><metadata_cache/></driver>"
		  "<source file='/d'/><target dev='sda'/></disk></devices>",
			"<driver type=\"raw\"/>", "what only qcow2 has" },
		{ "<devices><graphics type='vnc' port='5901' autoport='no' websocket='5701'/></devices>",
			"<graphics type=\"vnc\" autoport=\"yes\" websocket=\"-1\"/>", "ports" },
		{ "<devices><channel type='unix'><source mode='bind' path='/s'/><target type='virtio'/></channel></devices>",
			"<channel type=\"unix\"><target type=\"virtio\"/>", "an agent's socket" },
		{ "<devices><interface type='bridge'><target dev='web0'/></interface></devices>",
			"<interface type=\"bridge\"><mac", "the name of a card on the host" },
		{ "<devices><tpm><backend type='emulator'><source type='dir' path='/t'/></backend></tpm></devices>",
			"<backend type=\"emulator\"/>", "a TPM in a folder" },
		{ "<devices><tpm><backend type='emulator'><source type='file' path='/t'/></backend></tpm></devices>",
			"<source type=\"file\" path=\"/t/copy\"/>", "a TPM in a file" },
	};
	static struct guest_xml guest;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char text[1024], after[512];
		const char *copy = NULL;
		const char *new;

		snprintf(text, sizeof(text),
			"<domain><name>web</name><uuid>" UUID "</uuid>%s</domain>", rows[i].before);
		same(guest_xml_read(text, strlen(text), &guest), 0, rows[i].what);
		guest_new_uuid(guest.uuid);
		guest_xml_move_disk(&guest.disks[0], "/srv/copy", "raw", false);
		if (guest.firmware.kind == DOMAIN_TPM_FILE)
			strcpy(guest.firmware.tpm, "/t/copy");
		else
			guest.firmware.kind = DOMAIN_TPM_LIBVIRTS;
		copy = guest_xml_write(text, strlen(text), &guest, true);
		new = strstr(rows[i].after, "NEW");
		snprintf(after, sizeof(after), "%.*s%s%s",
			new ? (int)(new - rows[i].after) : (int)strlen(rows[i].after),
			rows[i].after, new ? guest.uuid : "", new ? new + 3 : "");
		ok(has(copy, after), "... in %s", copy);
	}
}

int main(void)
{
	static struct guest_xml guest;
	char one[37], two[37];

	same(guest_xml_read("<pool/>", 7, &guest), -EBADMSG, "no domain is refused");
	same(guest_xml_read(xml, strlen(xml), &guest), 0, "a domain");
	same(guest.count, 2, "... with two disks");
	same_text(guest.disks[0].path, "/dev/drbd1", "... one on a device");
	ok(guest.disks[0].is_block, "... which is none of files");
	same_text(guest.disks[1].path, "", "... and one elsewhere");
	same_text(guest.firmware.variables, "/v/web_VARS.fd", "... with variables of UEFI");
	same_text(guest.firmware.tpm, "/var/lib/libvirt/swtpm/" UUID, "... and a TPM");
	guest_new_uuid(one);
	guest_new_uuid(two);
	ok(strlen(one) == 36 && one[14] == '4' && strcmp(one, two) != 0, "UUIDs differ");
	changes(&guest);
	renews();
	return done();
}
