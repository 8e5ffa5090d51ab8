// SPDX-License-Identifier: GPL-2.0-or-later
/* domain_firmware: where a TPM and UEFI's variables are, and which TPM libvirt is told to keep. */
#include <errno.h>

#include "base/cleanup.h"
#include "libvirt/virt_xml.h"
#include "tap.h"

#define UUID           "5c1f3e9a-6a4b-4f0e-9a52-0d5d8c1a7b01"
#define DOMAIN(text)   "<domain><name>vm</name><uuid>" UUID "</uuid>" text "</domain>"
#define DEVICES(text)  DOMAIN("<devices>" text "</devices>")
#define TPM(text)      "<tpm model='tpm-crb'>" text "</tpm>"
#define EMULATOR(text) TPM("<backend type='emulator' version='2.0'" text)

static void finds(void)
{
	static const struct {
		const char *text, *tpm, *variables, *what;
	} rows[] = {
		{ DEVICES(EMULATOR("/>")), "/var/lib/libvirt/swtpm/" UUID, "", "a TPM" },
		{ DEVICES(EMULATOR("><source type='dir' path='/srv/tpm'/></backend>")), "/srv/tpm",
			"", "... at a place of its own" },
		{ DEVICES(TPM("<backend type='passthrough'><device path='/dev/tpm0'/></backend>")
				  EMULATOR("/>")),
			"/var/lib/libvirt/swtpm/" UUID, "", "... beside one of the host's" },
		{ DEVICES(TPM("<backend type='passthrough'><device path='/dev/tpm0'/></backend>")),
			"", "", "the host's alone" },
		{ DOMAIN("<os><nvram template='/usr/share/v'>/srv/vm_VARS.fd</nvram></os>"), "",
			"/srv/vm_VARS.fd", "variables" },
		{ DOMAIN("<os><nvram type='file'><source file='/srv/v'/></nvram></os>"), "",
			"/srv/v", "... as newer libvirt writes them" },
		{ DOMAIN("<os><nvram type='network'><source protocol='nbd' name='v'/></nvram></os>"),
			"", "", "... that are not on the host" },
		{ DOMAIN("<os><nvram template='/usr/share/v'/></os>"), "", "",
			"... that libvirt has not placed yet" },
		{ DOMAIN(""), "", "", "neither" },
	};
	struct domain_firmware firmware = {
		.tpm = "before", .kind = DOMAIN_TPM_FILE, .has_variables = true
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		same(domain_firmware_parse(rows[i].text, strlen(rows[i].text), &firmware), 0,
			rows[i].what);
		same_text(firmware.tpm, rows[i].tpm, "... the path of its TPM");
		same_text(firmware.variables, rows[i].variables, "... and of its variables");
	}
	same(domain_firmware_parse("<pool/>", 7, &firmware), -EBADMSG, "no domain is refused");
	same(domain_firmware_parse("", 0, &firmware), -EBADMSG, "nor is nothing one");
}

/* Only below libvirt's own folder is there one for the version of the TPM. */
static void finds_the_files_of_a_tpm(void)
{
	static const struct {
		const char *text, *names, *paths;
	} rows[] = {
		{ DEVICES(EMULATOR("/>")), "tpm2-00.permall tpm-00.permall ",
			"/var/lib/libvirt/swtpm/" UUID
			"/tpm2/tpm2-00.permall /var/lib/libvirt/swtpm/" UUID
			"/tpm1.2/tpm-00.permall " },
		{ DEVICES(EMULATOR("><source type='dir' path='/srv/tpm'/></backend>")),
			"tpm2-00.permall tpm-00.permall ",
			"/srv/tpm/tpm2-00.permall /srv/tpm/tpm-00.permall " },
		{ DEVICES(EMULATOR("><source type='file' path='/srv/tpm'/></backend>")),
			"tpm-state ", "/srv/tpm " },
		{ DOMAIN(""), "", "" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char names[256] = "", paths[1024] = "", path[PATH_MAX];
		struct domain_firmware firmware;
		const char *name;

		domain_firmware_parse(rows[i].text, strlen(rows[i].text), &firmware);
		for (int j = 0; domain_firmware_tpm_file(&firmware, j, &name, path); j++) {
			strcat(strcat(names, name), " ");
			strcat(strcat(paths, path), " ");
		}
		same_text(names, rows[i].names, rows[i].text);
		same_text(paths, rows[i].paths, "... and where they are");
	}
}

static void places(void)
{
	static const char *const as_they_are[] = { DOMAIN(""), DOMAIN("<os><type>hvm</type></os>"),
		DOMAIN("<os firmware='efi'><nvram>/v</nvram></os>"),
		DOMAIN("<os firmware='efi'><loader stateless='yes'/></os>"),
		DOMAIN("<os><loader type='pflash' readonly='no'>/c</loader></os>"),
		DOMAIN("<os firmware='efi'><nvram type='block'><source dev='/d'/></nvram></os>"),
		"<pool/>", "" };
	static const char efi[] = DOMAIN("<os firmware='efi'><type>hvm</type></os>");
	auto_free char *text = domain_firmware_place_variables(efi, strlen(efi), "/v/a&b");

	for (size_t i = 0; i < ARRAY_SIZE(as_they_are); i++)
		ok(!domain_firmware_place_variables(
			   as_they_are[i], strlen(as_they_are[i]), "/v/a&b"),
			"no variables are placed in %s", as_they_are[i]);
	ok(!domain_firmware_place_variables(efi, strlen(efi), ""), "nor those of no place");
	ok(text && strstr(text, "<type>hvm</type><nvram>/v/a&amp;b</nvram></os>"),
		"variables whose place libvirt chooses: %s", text);
}

static void keeps(void)
{
	static const char *const as_they_are[] = { DOMAIN(""), DEVICES(TPM("")),
		DEVICES(TPM("<backend type='passthrough'/>")),
		DEVICES(EMULATOR(" persistent_state='yes'/>")),
		DEVICES(EMULATOR(" persistent_state='no'/>")), "<pool/>", "" };
	static const char two[] = DEVICES(EMULATOR(" persistent_state='no'/>") EMULATOR("/>"));
	auto_free char *text = domain_firmware_keep_tpm(two, strlen(two));

	for (size_t i = 0; i < ARRAY_SIZE(as_they_are); i++)
		ok(!domain_firmware_keep_tpm(as_they_are[i], strlen(as_they_are[i])),
			"left as it is: %s", as_they_are[i]);
	ok(text && strstr(text, "persistent_state=\"no\"/></tpm>") &&
			strstr(text, "version=\"2.0\" persistent_state=\"yes\"/></tpm>"),
		"a TPM is kept unless the XML says otherwise: %s", text);
}

int main(void)
{
	finds();
	finds_the_files_of_a_tpm();
	places();
	keeps();
	return done();
}
