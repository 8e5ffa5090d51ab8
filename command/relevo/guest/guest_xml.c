// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_xml: reads and changes a domain (libvirt.org/formatdomain.html) by libxml2. */
#include "guest/guest_xml.h"

#include <errno.h>
#include <libxml/tree.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>

#include "base/xml.h"
#include "libvirt/virt_xml.h"

#define TEXT(text) ((const xmlChar *)(text))

static void read_disk(const xmlNode *disk, struct guest_xml_disk *ret)
{
	const xmlNode *source = xml_child(disk, "source");
	const char *file = xml_get(source, "file"), *device = xml_get(source, "dev");

	snprintf(ret->name, sizeof(ret->name), "%s", xml_get(xml_child(disk, "target"), "dev"));
	snprintf(
		ret->format, sizeof(ret->format), "%s", xml_get(xml_child(disk, "driver"), "type"));
	snprintf(ret->place, sizeof(ret->place), "%s", *file ? file : device);
	ret->block = !*file && *device;
	ret->shareable = xml_child(disk, "shareable");
	if (!*ret->format)
		strcpy(ret->format, "raw");
}

int guest_xml_read(const char *text, size_t size, struct guest_xml *ret)
{
	struct domain_xml domain;
	const xmlNode *devices;
	xmlDoc *document;
	const char *why;

	if (domain_xml_parse(text, size, &domain, &why) < 0 ||
		domain_firmware_parse(text, size, &ret->firmware) < 0)
		return -EBADMSG;
	document = xml_read(text, size);
	devices = xml_child(xmlDocGetRootElement(document), "devices");
	ret->count = 0;
	for (const xmlNode *disk = xml_child(devices, "disk"); disk && ret->count < GUEST_XML_DISKS;
		disk = xml_next(disk, "disk"))
		read_disk(disk, &ret->disks[ret->count++]);
	xmlFreeDoc(document);
	memcpy(ret->name, domain.name, sizeof(ret->name));
	memcpy(ret->uuid, domain.uuid, sizeof(ret->uuid));
	return 0;
}

/* Random bytes; that they are missing cannot happen once a system has booted. */
static void make_random(unsigned char *bytes, size_t size)
{
	while (getrandom(bytes, size, 0) != (ssize_t)size)
		;
}

void guest_new_uuid(char ret[37])
{
	unsigned char bytes[16];

	make_random(bytes, sizeof(bytes));
	bytes[6] = (bytes[6] & 0x0f) | 0x40; /* version 4, RFC 9562 */
	bytes[8] = (bytes[8] & 0x3f) | 0x80;
	for (int i = 0, at = 0; i < 16; i++)
		at += sprintf(ret + at, "%s%02x", i == 4 || i == 6 || i == 8 || i == 10 ? "-" : "",
			bytes[i]);
}

static void remove_all(xmlNode *parent, const char *name)
{
	xmlNode *node;

	while ((node = xml_child(parent, name))) {
		xmlUnlinkNode(node);
		xmlFreeNode(node);
	}
}

/* Sets the text of an element, which is made if there is none. */
static void set_text(xmlNode *parent, const char *name, const char *text)
{
	remove_all(parent, name);
	xmlNewTextChild(parent, NULL, TEXT(name), TEXT(text));
}

/* Its attributes stay: newer libvirt has the format of the file there. */
static void move_variables(xmlNode *nvram, const char *path)
{
	xmlNode *source = xml_child(nvram, "source");
	xmlChar *text;

	if (source) {
		xmlSetProp(source, TEXT("file"), TEXT(path));
		return;
	}
	text = xmlEncodeSpecialChars(nvram->doc, TEXT(path));
	xmlNodeSetContent(nvram, text);
	xmlFree(text);
}

/* 52:54:00 is what libvirt and qemu begin those of their guests with. */
static void renew_card(xmlNode *card)
{
	unsigned char bytes[3];
	char address[18];
	xmlNode *mac, *link;

	make_random(bytes, sizeof(bytes));
	snprintf(address, sizeof(address), "52:54:00:%02x:%02x:%02x", bytes[0], bytes[1], bytes[2]);
	remove_all(card, "target"); /* the name of the host's end */
	remove_all(card, "mac");
	mac = xmlNewChild(card, NULL, TEXT("mac"), NULL);
	xmlSetProp(mac, TEXT("address"), TEXT(address));
	if (xml_is(card, "type", "hostdev"))
		return;
	remove_all(card, "link");
	link = xmlNewChild(card, NULL, TEXT("link"), NULL);
	xmlSetProp(link, TEXT("state"), TEXT("down"));
}

static void remove_attribute(xmlNode *node, const char *name)
{
	if (node)
		xmlUnsetProp(node, TEXT(name));
}

/* SCSI commands reach only the LUN that it was; elsewhere libvirt refuses it, or qemu does. */
static void make_disk(xmlNode *disk)
{
	if (!xml_is(disk, "device", "lun"))
		return;
	xmlSetProp(disk, TEXT("device"), TEXT("disk"));
	remove_attribute(disk, "rawio");
	remove_attribute(disk, "sgio");
}

/* The place may be of another kind than before, so that nothing of the old one is kept. */
static void write_disk(xmlNode *disk, const struct guest_xml_disk *now)
{
	static const char *const old[] = { "source", "backingStore", "mirror", "auth" };
	xmlNode *driver = xml_child(disk, "driver"), *source = xml_child(disk, "source");

	if (!now->block || !xml_is(source, "dev", now->place))
		make_disk(disk);
	for (size_t i = 0; i < sizeof(old) / sizeof(*old); i++)
		remove_all(disk, old[i]);
	if (!driver) {
		driver = xmlNewChild(disk, NULL, TEXT("driver"), NULL);
		xmlSetProp(driver, TEXT("name"), TEXT("qemu"));
	}
	xmlSetProp(driver, TEXT("type"), TEXT(now->format));
	if (strcmp(now->format, "qcow2") != 0) {
		remove_all(driver, "metadata_cache");
		remove_attribute(driver, "discard_no_unref");
	}
	xmlSetProp(disk, TEXT("type"), TEXT(now->block ? "block" : "file"));
	source = xmlNewChild(disk, NULL, TEXT("source"), NULL);
	xmlSetProp(source, TEXT(now->block ? "dev" : "file"), TEXT(now->place));
}

static void write_disks(xmlNode *devices, const struct guest_xml *guest)
{
	for (xmlNode *disk = xml_child(devices, "disk"); disk; disk = xml_next(disk, "disk")) {
		const char *name = xml_get(xml_child(disk, "target"), "dev");

		for (int i = 0; i < guest->count; i++)
			if (strcmp(name, guest->disks[i].name) == 0)
				write_disk(disk, &guest->disks[i]);
	}
}

/* An emulated TPM whose place the XML names; libvirt finds the others by the guest's UUID. */
static void move_tpm(xmlNode *tpm, const struct domain_firmware *firmware)
{
	xmlNode *backend = xml_child(tpm, "backend"), *source = xml_child(backend, "source");

	if (!source || !xml_is(backend, "type", "emulator"))
		return;
	if (firmware->kind == DOMAIN_TPM_LIBVIRTS)
		remove_all(backend, "source");
	else
		xmlSetProp(source, TEXT("path"), TEXT(firmware->tpm));
}

/* libvirt chooses the ports. */
static void free_ports(xmlNode *console)
{
	if (!*xml_get(console, "port") && !*xml_get(console, "tlsPort"))
		return;
	remove_attribute(console, "port");
	remove_attribute(console, "tlsPort");
	xmlSetProp(console, TEXT("autoport"), TEXT("yes"));
	if (*xml_get(console, "websocket"))
		xmlSetProp(console, TEXT("websocket"), TEXT("-1"));
}

/* libvirt chooses the socket on the host, by which the first guest's agent would be cut off. */
static void free_socket(xmlNode *channel)
{
	if (xml_is(channel, "type", "unix") &&
		xml_is(xml_child(channel, "target"), "type", "virtio") &&
		xml_is(xml_child(channel, "source"), "mode", "bind"))
		remove_all(channel, "source");
}

/* What only one of two guests can have. */
static void renew_devices(xmlNode *devices, const struct domain_firmware *firmware)
{
	for (xmlNode *device = xml_child(devices, NULL); device; device = xml_next(device, NULL))
		if (xml_named(device, "interface"))
			renew_card(device);
		else if (xml_named(device, "tpm"))
			move_tpm(device, firmware);
		else if (xml_named(device, "graphics"))
			free_ports(device);
		else if (xml_named(device, "channel"))
			free_socket(device);
}

/* libvirt refuses a guest whose board shows another UUID than its own. */
static void write_board(const xmlNode *domain, const char *uuid)
{
	const xmlNode *board = xml_child(domain, "sysinfo");

	for (; board; board = xml_next(board, "sysinfo")) {
		xmlNode *entry = xml_child(xml_child(board, "system"), "entry");

		for (; entry; entry = xml_next(entry, "entry"))
			if (xml_is(entry, "name", "uuid"))
				xmlNodeSetContent(entry, TEXT(uuid));
	}
}

char *guest_xml_write(const char *text, size_t size, const struct guest_xml *guest, bool second)
{
	xmlDoc *document = xml_read(text, size);
	xmlNode *root = xmlDocGetRootElement(document), *devices = xml_child(root, "devices");
	xmlNode *os = xml_child(root, "os");
	xmlChar *changed = NULL;
	char *ret, id[37];
	int length;

	set_text(root, "name", guest->name);
	set_text(root, "uuid", guest->uuid);
	if (xml_child(root, "genid")) {
		guest_new_uuid(id);
		set_text(root, "genid", id);
	}
	write_board(root, guest->uuid);
	if (*guest->firmware.variables && xml_child(os, "nvram"))
		move_variables(xml_child(os, "nvram"), guest->firmware.variables);
	if (second)
		renew_devices(devices, &guest->firmware);
	write_disks(devices, guest);
	xmlDocDumpMemory(document, &changed, &length);
	ret = changed ? strdup((char *)changed) : NULL;
	xmlFree(changed);
	xmlFreeDoc(document);
	return ret;
}
