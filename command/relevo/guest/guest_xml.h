/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads a VM's definition, and writes it with another identity or other disks. Pure. */
#ifndef RELEVO_GUEST_XML_H
#define RELEVO_GUEST_XML_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

#include "libvirt/virt_xml.h"

#define GUEST_XML_DISKS 64

struct guest_xml_disk {
	char name[32];        /* in the guest, "vda" */
	char place[PATH_MAX]; /* a file or a block device; "" for storage that is neither */
	char format[16];      /* "raw", "qcow2" ... */
	bool block;
	bool shareable; /* other guests may write to it, too, which libvirt allows for "raw" alone
			 */
	bool named;     /* the caller has named the place */
};

struct guest_xml {
	char name[256], uuid[37];
	struct domain_firmware firmware;
	struct guest_xml_disk disks[GUEST_XML_DISKS];
	int count;
};

/* Reads all of it, CDs among the disks. 0 or -EBADMSG. */
int guest_xml_read(const char *text, size_t size, struct guest_xml *ret);

/*
 * The same XML with what `guest` says of name, UUID, firmware and disks. If `second`, it is of a
 * guest beside the first: its network cards get new addresses, and are unplugged, as its system has
 * the IP addresses of the first; and libvirt chooses what only one of them can have, as the port of
 * its console. The ID by which Windows sees that its disks are of an earlier time (genid) is always
 * a new one. For free(); NULL: no memory.
 */
char *guest_xml_write(const char *text, size_t size, const struct guest_xml *guest, bool second);

/* A new UUID, at random. */
void guest_new_uuid(char ret[37]);

#endif
