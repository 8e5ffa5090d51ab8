// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_backup: which disks a backup takes, and what libvirt is told of them. */
#include <errno.h>

#include "base/cleanup.h"
#include "libvirt/virt_xml.h"
#include "tap.h"

#define DOMAIN(disks)      "<domain><devices>" disks "</devices></domain>"
#define DISK(name, inside) "<disk><source file='/d'/><target dev='" name "'/>" inside "</disk>"

static void refuses(void)
{
	static const struct {
		const char *text;
		int error;
		const char *refused, *what;
	} rows[] = {
		{ "<pool/>", EBADMSG, "", "no domain" },
		{ "", EBADMSG, "", "no XML" },
		{ DOMAIN(""), ENOENT, "", "no disk" },
		{ DOMAIN(DISK("vda", "<readonly/>")), ENOENT, "", "one that nobody writes to" },
		{ DOMAIN("<disk device='cdrom'><source file='/d'/><target dev='hda'/></disk>"),
			ENOENT, "", "a CD" },
		{ DOMAIN("<disk><target dev='vda'/></disk>"), ENOENT, "", "one without a source" },
		{ DOMAIN(DISK("vda", "") DISK("vdb", "<encryption format='luks'/>")), ENOKEY, "vdb",
			"one that qemu encrypts" },
		{ DOMAIN(DISK("vda",
			  "") "<disk device='lun'><source dev='/d'/><target dev='sda'/></disk>"),
			EMEDIUMTYPE, "sda", "a LUN" },
	};
	struct domain_backup backup;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char *text = domain_backup_xml(rows[i].text, "/s", "/t", &backup);
		int error = errno;

		ok(!text, "%s", rows[i].what);
		same(error, rows[i].error, "... and why");
		same_text(backup.refused, rows[i].refused, "... and which");
	}
}

static void note(const struct domain_rest *rest, void *data)
{
	char *text = data;

	sprintf(text + strlen(text), "%s%s%s%s;", rest->what, *rest->path ? " " : "", rest->path,
		!rest->held     ? " of the host"
		: !rest->needed ? " or not"
				: "");
}

/* What a guest would miss, or not start without, if its disks alone were restored elsewhere. */
static void names_the_rest(void)
{
	static const struct {
		const char *text, *rest;
	} rows[] = {
		{ DOMAIN(DISK("vda", "") "<tpm><backend type='emulator'/></tpm>"), "" },
		{ DOMAIN("<disk device='cdrom'><source file='/i'/><target dev='sda'/></disk>"),
			"CD sda /i;" },
		{ DOMAIN("<disk device='cdrom'><source file='/i' startupPolicy='optional'/><target dev='sda'/></disk>"),
			"CD sda /i or not;" },
		{ DOMAIN("<disk device='cdrom'><target dev='sda'/></disk>"), "" },
		{ DOMAIN(DISK("vdb", "<readonly/>")), "read-only disk vdb /d;" },
		{ DOMAIN("<filesystem><source dir='/srv'/></filesystem>"),
			"shared directory /srv;" },
		{ DOMAIN("<memory model='nvdimm'><source><path>/m</path></source></memory>"),
			"persistent memory /m or not;" },
		{ DOMAIN("<hostdev type='scsi'/><hostdev type='pci'/>"),
			"SCSI device of the host or not;" },
		{ DOMAIN("<tpm><backend type='passthrough'><device path='/dev/tpm0'/></backend></tpm>"),
			"TPM of the host /dev/tpm0;" },
		{ DOMAIN("<tpm><backend type='emulator'><encryption secret='1-2'/></backend></tpm>"),
			"libvirt's secret for the TPM, 1-2 or not;" },
		{ "<domain><os><loader>/c</loader><kernel>/k</kernel><initrd>/i</initrd></os></domain>",
			"firmware /c of the host;kernel /k;initrd /i;" },
		{ "<domain><os><loader readonly='no'>/c</loader></os></domain>", "firmware /c;" },
		{ "<domain><os><nvram type='network'><source protocol='nbd'/></nvram></os></domain>",
			"UEFI variables or not;" },
		{ "<domain><os><nvram><source file='/v'/></nvram></os></domain>", "" },
		{ "", "" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char text[512] = "";

		domain_backup_rest(rows[i].text, strlen(rows[i].text), note, text);
		same_text(text, rows[i].rest, rows[i].text);
	}
}

int main(void)
{
	struct domain_backup backup;
	auto_free char *text = domain_backup_xml(
		DOMAIN(DISK("vda", "") DISK("vdb", "<shareable/>") DISK("vdc", "<readonly/>")),
		"/run/a&b", "/var/it's", &backup);

	ok(text != NULL, "a domain with two disks");
	same_text(backup.disks, "\tvda\tvdb", "... and their names");
	same_text(backup.shared, "\tvdb", "... and which others may write to");
	ok(strstr(text,
		   "<domainbackup mode=\"pull\"><server transport=\"unix\" socket=\"/run/a&amp;b\"/>"),
		"libvirt is told where to serve them");
	ok(strstr(text,
		   "<disk name=\"vdb\" backup=\"yes\" type=\"file\"><scratch file=\"/var/it's/relevo-vdb\"/></disk>"),
		"... and where to keep what is overwritten");
	ok(!strstr(text, "vdc"), "... and nothing of one that is read-only");
	refuses();
	names_the_rest();
	return done();
}
