// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * guest_firmware: the definition names no firmware file, because their paths differ between
 * distributions.
 */
#include "guest/guest_firmware.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest.h"
#include "libvirt/virt_files.h"
#include "libvirt/virt_xml.h"
#include "remote/plan.h"

void guest_set_uefi(xmlNode *domain, bool secure_boot)
{
	static const char *const old[] = { "firmware", "loader", "nvram" };
	const char *enabled = secure_boot ? "yes" : "no";
	xmlNode *os = xml_child(domain, "os"), *features = xml_child(domain, "features"), *firmware;

	for (size_t i = 0; i < ARRAY_SIZE(old); i++)
		xml_remove_all(os, old[i]);
	xml_set(os, "firmware", "efi");
	firmware = xml_add(os, "firmware", NULL);
	xml_add(firmware, "feature", "enabled", enabled, "name", "enrolled-keys", NULL);
	xml_add(firmware, "feature", "enabled", enabled, "name", "secure-boot", NULL);
	if (!features)
		features = xml_add(domain, "features", NULL);
	xml_set_child(features, "acpi", "");
	if (!secure_boot)
		return;
	xml_add(os, "loader", "secure", "yes", NULL);
	xml_remove_all(features, "smm");
	xml_add(features, "smm", "state", "on", NULL);
}

bool guest_has_small_ovmf(const xmlNode *domain)
{
	static const char prefix[] = "/usr/share/OVMF/OVMF_CODE.";

	return strncmp(xml_text(xml_child(xml_child(domain, "os"), "loader")), prefix,
		       strlen(prefix)) == 0;
}

void guest_add_tpm(xmlNode *domain)
{
	xmlNode *devices = xml_child(domain, "devices");

	if (!xml_child(devices, "tpm"))
		xml_add(xml_add(devices, "tpm", "model", "tpm-crb", NULL), "backend", "type",
			"emulator", "version", "2.0", NULL);
}

bool guest_read_firmware(const xmlNode *domain, struct domain_firmware *ret)
{
	const char *text = xml_dump(domain, false);

	*ret = (struct domain_firmware){ .has_variables = false };
	return domain_firmware_parse(text, strlen(text), ret) == 0 &&
	       (ret->has_variables || ret->has_varstore || *ret->tpm);
}

enum exit_code guest_check_firmware(const char *name, const struct domain_firmware *firmware)
{
	if (firmware->variables_are_no_file)
		return cli_error(0, "copy them to a file, and name that in <nvram> with virsh edit",
			"the UEFI variables of '%s' cannot be replicated, because they are not in a file",
			name);
	if (firmware->has_varstore)
		return cli_error(0,
			"with virsh edit, replace <varstore> and <loader> by a pflash loader, which resets the variables",
			"the UEFI variables of '%s' cannot be replicated, because they are in a <varstore>",
			name);
	if (firmware->kind == DOMAIN_TPM_FILE)
		return cli_error(0, "give it a <source type='dir'> with virsh edit",
			"the TPM of '%s' cannot be replicated, because its <source> is a single file",
			name);
	return EXIT_OK;
}

const char *guest_variables_file(const xmlNode *domain)
{
	const xmlNode *nvram = xml_child(xml_child(domain, "os"), "nvram");
	struct domain_firmware firmware;

	if (!domain || !guest_read_firmware(domain, &firmware) || !firmware.has_variables ||
		firmware.variables_are_no_file)
		return NULL;
	if (*firmware.variables)
		return arena_printf("%s", firmware.variables);
	return arena_printf(DOMAIN_NVRAM_FOLDER "/%s_VARS.%s", xml_text(xml_child(domain, "name")),
		xml_is(nvram, "format", "qcow2") ? "qcow2" : "fd");
}

const char *guest_firmware_file(const char *name, const char *disk)
{
	const char *slash = strrchr(disk, '/');

	return arena_printf(
		"%.*s%s-" FIRMWARE_SUFFIX ".raw", slash ? (int)(slash - disk + 1) : 0, disk, name);
}
