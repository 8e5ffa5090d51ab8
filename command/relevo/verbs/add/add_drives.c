// SPDX-License-Identifier: GPL-2.0-or-later
/* add_drives: each drive is on a bus for which the operating system has a driver. */
#include "verbs/add/add_drives.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest_identity.h"
#include "storage/storage.h"
#include "storage/vm_drives.h"
#include "verbs/add/add_seed.h"

/*
 * A NIC other than virtio shows that the operating system has no virtio drivers, so it gets SATA.
 */
static const char *choose_disk_bus(const xmlNode *domain)
{
	const xmlNode *nic = xml_child(xml_child(domain, "devices"), "interface");

	xml_each (disk, xml_child(domain, "devices"), "disk")
		if (xml_is(xml_child(disk, "target"), "bus", "virtio"))
			return "virtio"; /* as the model has it */
	return !nic || xml_is(xml_child(nic, "model"), "type", "virtio") ? "virtio" : "sata";
}

/*
 * io_uring costs less for each write than QEMU's threads. DRBD cannot take a request without
 * blocking, so the kernel submits it in a worker thread, and suspended I/O blocks only that one.
 */
static bool wants_io_uring(const struct add *add)
{
	for (int i = 0; i < add->guest.count; i++)
		if (!add->guest.facts[i].has_io_uring)
			return false;
	return add->storage.kind->wants_io_uring;
}

void add_write_boot_order(xmlNode *domain)
{
	xmlNode *os = xml_child(domain, "os");

	xml_each (device, xml_child(domain, "devices"), NULL)
		xml_remove_all((xmlNode *)device, "boot");
	xml_remove_all(os, "boot");
	xml_add(os, "boot", "dev", "hd", NULL);
	if (add_options.iso)
		xml_add(os, "boot", "dev", "cdrom", NULL);
}

static bool has_scsi_controller(const xmlNode *devices)
{
	xml_each (controller, devices, "controller")
		if (xml_is(controller, "type", "scsi"))
			return true;
	return false;
}

/* Adds a drive with the first free name from `first` on. Those that IDE cannot take get SATA. */
static xmlNode *append_drive(struct add *add, xmlNode *devices, const char *path, const char *bus,
	char first, bool is_cdrom)
{
	const char *prefix = strcmp(bus, "virtio") == 0 ? "vd" : "sd";

	if (strcmp(bus, "ide") != 0)
		return drives_write(devices, path, drives_find_free_target(devices, prefix, first),
			bus, is_cdrom);
	if (drives_count_ide(devices) < IDE_DRIVES)
		return drives_write(
			devices, path, drives_find_free_target(devices, "hd", 'a'), bus, is_cdrom);
	add_note(add, "it needs a driver for SATA to see more than %d of its drives", IDE_DRIVES);
	return append_drive(add, devices, path, "sata", first, is_cdrom);
}

static void write_packaged_cds(struct add *add, xmlNode *devices, const char *bus)
{
	for (int i = 0; i < add->ovf->cds; i++)
		if (add->cd[i].path)
			add_set_boot_order(
				append_drive(add, devices, add->cd[i].path, bus, 'a', true),
				add->ovf->cd[i].slot.boot);
}

static const char *choose_bus(const struct add *add, const xmlNode *domain)
{
	if (!add_options.like && add_lacks_ahci(add))
		return "ide";
	return add->ovf ? "sata" : choose_disk_bus(domain);
}

void add_write_drives(struct add *add, xmlNode *domain)
{
	xmlNode *devices = xml_child(domain, "devices");
	const char *bus = choose_bus(add, domain);
	bool is_virtio = strcmp(bus, "virtio") == 0;

	xml_remove_all(devices, "disk");
	xml_remove_all(devices, "emulator"); /* each host has its own */
	for (int i = 0; i < add->disks; i++) {
		xmlNode *disk =
			append_drive(add, devices, add->disk[i].target.path, bus, 'a', false);

		xml_set(xml_child(disk, "driver"), "io", wants_io_uring(add) ? "io_uring" : NULL);
		add_set_boot_order(disk, add->ovf ? add->ovf->disk[i].slot.boot : 0);
	}
	/* The kernels of many cloud images support neither IDE nor SATA. */
	if (add_has_seed() && is_virtio && !has_scsi_controller(devices))
		xml_add(devices, "controller", "type", "scsi", "model", "virtio-scsi", NULL);
	if (add_has_seed())
		append_drive(add, devices, guest_seed_path(add->name), is_virtio ? "scsi" : bus,
			'a', true);
	if (add_options.iso)
		append_drive(add, devices, add_options.iso, is_virtio ? "sata" : bus, 'c', true);
	if (!add->ovf) {
		add_write_boot_order(domain);
		return;
	}
	write_packaged_cds(add, devices, bus);
	xml_remove_all(xml_child(domain, "os"), "boot"); /* libvirt refuses both kinds at once */
}
