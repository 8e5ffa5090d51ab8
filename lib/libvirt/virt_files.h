/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The files that libvirt keeps for a VM on its host. This does not link libvirt. */
#ifndef RELEVO_VIRT_FILES_H
#define RELEVO_VIRT_FILES_H

#include <stdbool.h>
#include <stddef.h>

#include "virt_xml.h"

/* Where libvirt keeps NAME_VARS.fd, the UEFI variables of a VM whose definition names no path. */
#define DOMAIN_NVRAM_FOLDER "/var/lib/libvirt/qemu/nvram"

/*
 * True if the path is on a file system of the node's own system, which no other node has. What is
 * mounted elsewhere is taken for shared storage or a mirror.
 */
bool virt_is_on_system(const char *path);

/* True if the file exists and has this content. */
bool virt_file_has(const char *path, const char *data, size_t size);

/*
 * Writes the VM's UEFI variables or a file of its TPM, unless that has this content. `flags` are
 * those of file_put(). Returns 0 or -errno.
 */
int virt_write_firmware_file(const struct domain_firmware *firmware, const char *path,
	const char *data, size_t size, int flags);

#endif
