// SPDX-License-Identifier: GPL-2.0-or-later
/* vm_drives: the type of a drive follows from its path. */
#include "storage/vm_drives.h"

#include "cli/xml_edit.h"
#include "storage/storage.h"

const char *drives_find_free_target(const xmlNode *devices, const char *prefix, char first)
{
	const char *name = arena_printf("%s%c", prefix, first);

	xml_each (disk, devices, "disk")
		if (xml_is(xml_child(disk, "target"), "dev", name) && first < 'z')
			return drives_find_free_target(devices, prefix, (char)(first + 1));
	return name;
}

/*
 * Adds a <disk> for a block device, an image or an ISO. Two of virt-install's defaults are left
 * out: io='native' blocks qemu's main loop while DRBD suspends I/O, and after discard='unmap' the
 * replicas may differ.
 */
xmlNode *drives_write(
	xmlNode *devices, const char *path, const char *name, const char *bus, bool is_cdrom)
{
	bool file = !storage_is_device(path);
	xmlNode *disk = xml_add(devices, "disk", "type", file ? "file" : "block", "device",
		is_cdrom ? "cdrom" : "disk", NULL);

	xml_add(disk, "driver", "name", "qemu", "type", file && !is_cdrom ? "qcow2" : "raw",
		"cache", is_cdrom ? NULL : "none", NULL);
	/* The VM also starts on a host that lacks the ISO. */
	xml_add(disk, "source", file ? "file" : "dev", path, "startupPolicy",
		is_cdrom && file ? "optional" : NULL, NULL);
	xml_add(disk, "target", "dev", name, "bus", bus, NULL);
	if (is_cdrom)
		xml_add(disk, "readonly", NULL);
	return disk;
}

int drives_count_ide(const xmlNode *devices)
{
	int count = 0;

	xml_each (disk, devices, "disk")
		count += xml_is(xml_child(disk, "target"), "bus", "ide");
	return count;
}

xmlNode *drives_add_cd(xmlNode *devices, const char *path)
{
	int count = drives_count_ide(devices);
	bool is_ide = count > 0 && count < IDE_DRIVES;

	return drives_write(devices, path,
		is_ide ? drives_find_free_target(devices, "hd", 'a')
		       : drives_find_free_target(devices, "sd", 'd'),
		is_ide ? "ide" : "sata", true);
}
