/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads a VM's definition, and writes it with another identity or other disks. Pure. */
#ifndef RELEVO_GUEST_XML_H
#define RELEVO_GUEST_XML_H

#include "cli/common.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_xml.h"

/* Begins the <serial> of a disk that relevo change has added. */
#define GUEST_SERIAL_PREFIX "relevo-"

#define GUEST_XML_DISKS 64

struct guest_xml {
	char name[256], uuid[37];
	struct domain_firmware firmware;
	/* Each has a format. The path is "" for other storage than a file or a block device. */
	struct vm_reference disks[GUEST_XML_DISKS];
	int count;
};

/* Parses a definition. CDs count as disks. Returns 0, -EBADMSG, or -E2BIG for too many. */
int guest_xml_read(const char *text, size_t size, struct guest_xml *ret);

/* Gives a disk another file or block device. The strings are not copied. */
void guest_xml_move_disk(
	struct vm_reference *disk, const char *path, const char *format, bool is_block);

/*
 * Rewrites the XML with the name, UUID, firmware and disks of `guest`. With `is_copy`, the VM will
 * run next to the original: its NICs get new MAC addresses and their links are down, because it has
 * the original's IP addresses; and libvirt chooses exclusive resources such as the console port.
 * The generation ID (genid), by which Windows detects a restore, is always renewed. The result is
 * in the arena.
 */
const char *guest_xml_write(
	const char *text, size_t size, const struct guest_xml *guest, bool is_copy);

/* Generate a random UUID, and a random MAC address with a prefix of three bytes. */
void guest_new_uuid(char ret[37]);
const char *guest_new_mac(const char *prefix);

/* True if a disk has io='io_uring'. The definition may be NULL. */
bool guest_xml_uses_io_uring(const xmlDoc *definition);

#endif
