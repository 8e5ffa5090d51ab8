/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Reads a small file on another host through libvirt, which is the only connection that every
 * migration has. Any call may hang for as long as a file in the same directory does.
 */
#ifndef RELEVO_REMOTE_FILE_H
#define RELEVO_REMOTE_FILE_H

#include <libvirt/libvirt.h>
#include <stddef.h>

#include "libvirt/virt_xml.h"

enum remote_file_result {
	REMOTE_FILE_READ,
	REMOTE_FILE_UNUSABLE, /* it is certainly missing, not a regular file, or too large */
	REMOTE_FILE_UNKNOWN,
};

struct remote_file {
	char text[DOMAIN_XML_MAX + 2];
	size_t size;
	char why[512]; /* unless it was read */
};

/* `ret` comes zeroed. `uuid` is a VM's, and keeps the names of concurrent readers' pools apart. */
enum remote_file_result remote_file_read(
	virConnectPtr host, const char *path, const char *uuid, struct remote_file *ret);

#endif
