// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_xml: reads and edits domain XML (libvirt.org/formatdomain.html) with libxml2. */
#include "guest/guest_xml.h"

#include "base/random.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_xml.h"

void guest_xml_move_disk(
	struct vm_reference *disk, const char *path, const char *format, bool is_block)
{
	disk->path = path;
	disk->format = format;
	disk->is_block = is_block;
	disk->is_file = *path && !is_block;
}

int guest_xml_read(const char *text, size_t size, struct guest_xml *ret)
{
	struct domain_xml domain;
	const char *why;

	if (domain_xml_parse(text, size, &domain, &why) < 0 ||
		domain_firmware_parse(text, size, &ret->firmware) < 0)
		return -EBADMSG;
	ret->count = 0;
	vm_each_disk (disk, xmlDocGetRootElement(arena_own_xml(xml_read(text, size)))) {
		if (ret->count == GUEST_XML_DISKS)
			return -E2BIG;
		guest_xml_move_disk(&disk, disk.is_file || disk.is_block ? disk.path : "",
			*disk.format ? disk.format : "raw", disk.is_block);
		ret->disks[ret->count++] = disk;
	}
	memcpy(ret->name, domain.name, sizeof(ret->name));
	memcpy(ret->uuid, domain.uuid, sizeof(ret->uuid));
	return 0;
}

void guest_new_uuid(char ret[37])
{
	unsigned char bytes[16];

	random_fill(bytes, sizeof(bytes));
	bytes[6] = (bytes[6] & 0x0f) | 0x40; /* version 4, RFC 9562 */
	bytes[8] = (bytes[8] & 0x3f) | 0x80;
	for (int i = 0, at = 0; i < 16; i++)
		at += sprintf(ret + at, "%s%02x", i == 4 || i == 6 || i == 8 || i == 10 ? "-" : "",
			bytes[i]);
}

const char *guest_new_mac(const char *prefix)
{
	unsigned char bytes[3];

	random_fill(bytes, sizeof(bytes));
	return arena_printf("%s:%02x:%02x:%02x", prefix, bytes[0], bytes[1], bytes[2]);
}

/* Sets the text of a child element, which is created if it is missing. */
static void set_text(xmlNode *parent, const char *name, const char *text)
{
	xml_remove_all(parent, name);
	xml_set_child(parent, name, text);
}

/* Keeps the attributes, because newer libvirt stores the file's format there. */
static void set_nvram_path(xmlNode *nvram, const char *path)
{
	xmlNode *source = vm_reference_of(nvram).source;

	if (source)
		xml_set(source, "file", path);
	else
		xml_set_child(nvram->parent, "nvram", path);
}

/* 52:54:00 is the MAC prefix of libvirt and qemu. */
static void renew_nic(xmlNode *nic)
{
	xml_remove_all(nic, "target"); /* the name of the tap device on the host */
	xml_set(xml_child(xml_child(nic, "virtualport"), "parameters"), "interfaceid", NULL);
	xml_remove_all(nic, "mac");
	xml_add(nic, "mac", "address", guest_new_mac("52:54:00"), NULL);
	if (xml_is(nic, "type", "hostdev"))
		return;
	xml_remove_all(nic, "link");
	xml_add(nic, "link", "state", "down", NULL);
}

/* SCSI passthrough works only with the original LUN. libvirt or qemu refuses it elsewhere. */
static void convert_lun_to_disk(xmlNode *disk)
{
	if (!xml_is(disk, "device", "lun"))
		return;
	xml_set(disk, "device", "disk");
	xml_set(disk, "rawio", NULL);
	xml_set(disk, "sgio", NULL);
}

/* The new source may be of another type, so nothing of the old source is kept. */
static void write_disk(xmlNode *disk, const struct vm_reference *target)
{
	static const char *const old[] = { "source", "backingStore", "mirror", "auth" };
	xmlNode *driver = xml_child(disk, "driver"), *source = vm_reference_of(disk).source;

	if (!target->is_block || !xml_is(source, "dev", target->path))
		convert_lun_to_disk(disk);
	for (size_t i = 0; i < sizeof(old) / sizeof(*old); i++)
		xml_remove_all(disk, old[i]);
	if (!driver)
		driver = xml_add(disk, "driver", "name", "qemu", NULL);
	xml_set(driver, "type", target->format);
	if (strcmp(target->format, "qcow2") != 0) {
		xml_remove_all(driver, "metadata_cache");
		xml_set(driver, "discard_no_unref", NULL);
	}
	xml_set(disk, "type", target->is_block ? "block" : "file");
	xml_add(disk, "source", target->is_block ? "dev" : "file", target->path, NULL);
}

static void write_disks(const xmlNode *domain, const struct guest_xml *guest)
{
	vm_each_disk (disk, domain)
		for (int i = 0; i < guest->count; i++)
			if (strcmp(disk.target, guest->disks[i].target) == 0)
				write_disk(disk.element, &guest->disks[i]);
}

/* Only for an emulated TPM with an explicit path. libvirt finds the others by the VM's UUID. */
static void set_tpm_path(xmlNode *tpm, const struct domain_firmware *firmware)
{
	xmlNode *backend = xml_child(tpm, "backend"), *source = vm_reference_of(backend).source;

	if (!source || !xml_is(backend, "type", "emulator"))
		return;
	if (firmware->kind == DOMAIN_TPM_LIBVIRTS)
		xml_remove_all(backend, "source");
	else
		xml_set(source, "path", firmware->tpm);
}

static void use_automatic_ports(xmlNode *graphics)
{
	if (!*xml_get(graphics, "port") && !*xml_get(graphics, "tlsPort"))
		return;
	xml_set(graphics, "port", NULL);
	xml_set(graphics, "tlsPort", NULL);
	xml_set(graphics, "autoport", "yes");
	if (*xml_get(graphics, "websocket"))
		xml_set(graphics, "websocket", "-1");
}

/* libvirt chooses the socket, because reusing it would disconnect the original's guest agent. */
static void use_automatic_socket(xmlNode *channel)
{
	if (xml_is(channel, "type", "unix") &&
		xml_is(xml_child(channel, "target"), "type", "virtio") &&
		xml_is(vm_reference_of(channel).source, "mode", "bind"))
		xml_remove_all(channel, "source");
}

/* Changes the device settings that two VMs cannot share. */
static void renew_devices(xmlNode *devices, const struct domain_firmware *firmware)
{
	for (xmlNode *device = xml_child(devices, NULL); device; device = xml_next(device, NULL))
		if (xml_named(device, "interface"))
			renew_nic(device);
		else if (xml_named(device, "tpm"))
			set_tpm_path(device, firmware);
		else if (xml_named(device, "graphics"))
			use_automatic_ports(device);
		else if (xml_named(device, "channel"))
			use_automatic_socket(device);
}

/* libvirt refuses a domain whose SMBIOS UUID differs from its own. */
static void write_sysinfo_uuid(const xmlNode *domain, const char *uuid)
{
	xml_each (sysinfo, domain, "sysinfo")
		xml_each (entry, xml_child(sysinfo, "system"), "entry")
			if (xml_is(entry, "name", "uuid"))
				xmlNodeSetContent((xmlNode *)entry, (const xmlChar *)uuid);
}

const char *guest_xml_write(
	const char *text, size_t size, const struct guest_xml *guest, bool is_copy)
{
	xmlDoc *document = arena_own_xml(xml_read(text, size));
	xmlNode *root = xmlDocGetRootElement(document), *devices = xml_child(root, "devices");
	xmlNode *os = xml_child(root, "os");
	char id[37];

	set_text(root, "name", guest->name);
	set_text(root, "uuid", guest->uuid);
	if (xml_child(root, "genid")) {
		guest_new_uuid(id);
		set_text(root, "genid", id);
	}
	write_sysinfo_uuid(root, guest->uuid);
	if (*guest->firmware.variables && xml_child(os, "nvram"))
		set_nvram_path(xml_child(os, "nvram"), guest->firmware.variables);
	if (is_copy)
		renew_devices(devices, &guest->firmware);
	write_disks(root, guest);
	return arena_own(xml_write(document));
}

bool guest_xml_uses_io_uring(const xmlDoc *definition)
{
	vm_each_disk (disk, xmlDocGetRootElement(definition))
		if (xml_is(xml_child(disk.element, "driver"), "io", "io_uring"))
			return true;
	return false;
}
