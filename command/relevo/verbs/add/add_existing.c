// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_existing: an imported VM must see the same machine as before, so as little as possible
 * changes.
 */
#include "verbs/add/add_existing.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest_cpu.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"
#include "guest/protection/protection.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_files.h"
#include "libvirt/virt_xml.h"
#include "remote/reply.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_devices.h"
#include "verbs/add/add_networks.h"

static void set_vcpus(struct add *add, xmlNode *domain)
{
	const char *count = arena_printf("%ld", add->vcpus);

	xml_set(xml_set_child(domain, "vcpu", count), "current", NULL);
	xml_remove_all(domain, "vcpus");
	if (add_is_xen(add) && !xml_child(xml_child(domain, "cpu"), "topology"))
		return;
	guest_set_topology(domain, add->vcpus, add->vcpus);
	add_note(add, "its CPU topology becomes one socket with %s core%s", count,
		add->vcpus == 1 ? "" : "s");
}

/* Returns the document. After a refusal it returns NULL. */
static xmlDoc *apply_options(struct add *add, xmlDoc *document)
{
	xmlNode *domain = xmlDocGetRootElement(document);

	if (add_options.memory) {
		xml_set(xml_set_child(domain, "memory", arena_printf("%lld", add->memory >> 20)),
			"unit", "MiB");
		xml_remove_all(domain, "currentMemory");
		if (xml_child(xml_child(domain, "cpu"), "numa"))
			add_note(add,
				"--memory has no effect, because the NUMA cells in its definition decide");
	}
	if (add_options.vcpus)
		set_vcpus(add, domain);
	if (add_options.system)
		add_note(add, "--system has no effect, because the VM's devices are given");
	return add_move_nics(add, xml_child(domain, "devices")) == EXIT_OK ? document : NULL;
}

/* libvirt migrates a KVM VM live only if the host does not cache its disk. blkback has no cache. */
static void set_driver(struct add *add, xmlNode *driver)
{
	if (add_is_xen(add)) {
		while (driver->properties)
			xmlRemoveProp(driver->properties);
		xml_set(driver, "name", hypervisor_xen.disk_driver);
		xml_set(driver, "discard", "ignore");
	} else if (!protection_bypasses_cache(driver)) {
		add_note(add, "its disk gets cache='none'%s%s, which a live migration needs",
			*xml_get(driver, "cache") ? " in place of " : "", xml_get(driver, "cache"));
		xml_set(driver, "cache", "none");
	}
}

/* Changes where the disk is. */
static void move_disk(struct add *add, xmlNode *disk, const struct add_disk *new)
{
	xmlNode *driver = xml_child(disk, "driver") ? xml_child(disk, "driver")
						    : xml_add(disk, "driver", "name", "qemu", NULL);
	xmlNode *source = vm_reference_of(disk).source;
	const struct storage_kind *kind = add->storage.kind;
	const char *format =
		kind->is_block ? kind->format : guest_hypervisor(&add->guest)->image_format;

	if (strcmp(format, new->source.format) != 0)
		add_note(add, "its disk is converted from %s to %s", new->source.format, format);
	set_driver(add, driver);
	if (strcmp(format, "qcow2") != 0 &&
		(xml_child(driver, "metadata_cache") || *xml_get(driver, "discard_no_unref"))) {
		add_note(add, "the settings of its disk that only qcow2 has are dropped");
		xml_remove_all(driver, "metadata_cache");
		xml_set(driver, "discard_no_unref", NULL);
	}
	xml_each (part, source, NULL)
		add_note(add, "<%s> of its old disk is dropped", (const char *)part->name);
	xml_remove_all(source, NULL);
	while (source->properties)
		xmlRemoveProp(source->properties);
	xml_remove_all(disk, "backingStore");
	xml_set(disk, "type", kind->is_block ? "block" : "file");
	xml_set(driver, "type", format);
	xml_set(source, kind->is_block ? "dev" : "file", new->target.path);
}

/* The drive stays. The VM must also start on a host that lacks the medium. */
static void loosen_medium(struct add *add, xmlNode *drive)
{
	xmlNode *source = vm_reference_of(drive).source;
	const char *target = xml_get(xml_child(drive, "target"), "dev");

	if (!source || xml_is(source, "startupPolicy", "optional"))
		return;
	if (*xml_get(source, "file") &&
		guest_hypervisor(&add->guest)->lacks[FEATURE_OPTIONAL_MEDIUM])
		return;
	if (*xml_get(source, "file")) {
		xml_set(source, "startupPolicy", "optional");
		add_note(add, "its drive %s is empty on a host that lacks '%s'", target,
			xml_get(source, "file"));
	} else if (!xml_is(drive, "type", "network")) {
		xml_remove(source);
		xml_remove_all(drive, "backingStore");
		xml_set(drive, "type", "file");
		add_note(add, "its drive %s is left empty, because the medium belongs to one host",
			target);
	}
}

/* The VM of a file gets the new name. It keeps its UUID, unless a VM on the hosts has that. */
static const char *rename_definition(struct add *add)
{
	static struct guest_xml guest;
	size_t size = strlen(add->source_xml);

	if (guest_xml_read(add->source_xml, size, &guest) < 0)
		abort(); /* add_read_import() has checked it */
	snprintf(guest.name, sizeof(guest.name), "%s", add->name);
	if (*guest.uuid && !add_claim(add, guest.uuid)) {
		add_note(add, "it gets a new UUID, because another VM has %s", guest.uuid);
		*guest.uuid = '\0';
	}
	if (!*guest.uuid)
		memcpy(guest.uuid, add->uuid, sizeof(guest.uuid));
	guest.count = 0;
	return guest_xml_write(add->source_xml, size, &guest, false);
}

/* libvirt 9.1 adds this element to each q35 machine by itself, and earlier versions refuse it. */
static void drop_implied_watchdog(struct add *add, const xmlNode *devices)
{
	for (xmlNode *device = xml_child(devices, "watchdog"); device;
		device = xml_next(device, "watchdog"))
		if (xml_is(device, "model", "itco") && xml_is(device, "action", "reset")) {
			add_note(add,
				"the chipset's <watchdog> is left to libvirt, which enables it from version 9.1");
			xml_remove(device);
			return;
		}
}

/* The firmware store brings the variables to libvirt's own directory, which every host has. */
static void move_nvram(const struct add *add, xmlNode *os)
{
	xmlNode *nvram = xml_child(os, "nvram");
	const char *suffix = xml_is(nvram, "format", "qcow2") ? "qcow2" : "fd";

	if (!nvram)
		return;
	xml_set(nvram, "type", NULL);
	xml_set_child(
		os, "nvram", arena_printf(DOMAIN_NVRAM_FOLDER "/%s_VARS.%s", add->name, suffix));
}

/* Newer libvirt keeps its criteria beside the firmware that it has chosen. Version 9.0 refuses
 * that. */
static void drop_firmware_choice(xmlNode *os)
{
	if (*xml_text(xml_child(os, "loader")) != '/')
		return;
	xml_set(os, "firmware", NULL);
	xml_remove_all(os, "firmware");
}

/* These paths have the version of Xen. Without them, each host uses its own. */
static void drop_xen_paths(xmlNode *domain)
{
	xmlNode *os = xml_child(domain, "os"), *devices = xml_child(domain, "devices");
	const char *emulator = xml_text(xml_child(devices, "emulator"));

	if (strstr(xml_text(xml_child(os, "loader")), "hvmloader"))
		xml_remove_all(os, "loader");
	if (strncmp(emulator, "/usr/lib", 8) == 0 && strstr(emulator, "xen"))
		xml_remove_all(devices, "emulator");
	if (strstr(xml_text(xml_child(domain, "bootloader")), "/pygrub"))
		xml_set_child(domain, "bootloader", "pygrub");
}

xmlDoc *add_import_definition(struct add *add)
{
	const char *text = add_options.import ? rename_definition(add) : add->source_xml;
	xmlDoc *document = arena_own_xml(xml_read_bare(text, strlen(text)));
	xmlNode *domain = xmlDocGetRootElement(document), *devices = xml_child(domain, "devices");
	const char *emulator = xml_text(xml_child(devices, "emulator"));
	const struct add_disk *disk = add->disk;

	for (xmlNode *drive = xml_child(devices, "disk"); drive; drive = xml_next(drive, "disk"))
		if (add_is_disk(drive))
			move_disk(add, drive, disk++);
		else
			loosen_medium(add, drive);
	if (add_is_xen(add))
		drop_xen_paths(domain);
	drop_implied_watchdog(add, devices);
	move_nvram(add, xml_child(domain, "os"));
	drop_firmware_choice(xml_child(domain, "os"));
	xml_remove_all(xml_child(xml_child(devices, "tpm"), "backend"),
		"source"); /* as for the variables */
	/* Distributions install qemu under different paths. A wrapper of the user's stays. */
	if (strncmp(emulator, "/usr/bin/qemu-", 14) == 0 || strcmp(emulator, "/usr/bin/kvm") == 0 ||
		strcmp(emulator, "/usr/libexec/qemu-kvm") == 0) {
		xml_remove_all(devices, "emulator");
		add_note(add, "<emulator> is dropped, so that each host uses its own qemu");
	}
	return apply_options(add, document);
}

/* Gives the copy files of its own, for a console or a log. */
static void rename_file(const struct add *add, xmlNode *element, const char *attribute)
{
	const char *path = xml_get(element, attribute), *name = strrchr(path, '/');
	size_t length = strlen(add_options.like);

	if (!name)
		return;
	name++;
	if (strncmp(name, add_options.like, length) == 0 && name[length] &&
		strchr(".-_", name[length]))
		xml_set(element, attribute,
			arena_printf(
				"%.*s%s%s", (int)(name - path), path, add->name, name + length));
	else
		xml_set(element, attribute,
			arena_printf("%.*s%s-%s", (int)(name - path), path, add->name, name));
}

/* Returns false for a device that only one VM can have. */
static bool separate_device(struct add *add, xmlNode *device)
{
	xmlNode *source = vm_reference_of(device).source, *id = xml_child(device, "cid");

	if (xml_named(device, "hostdev") || xml_is(device, "type", "hostdev") ||
		xml_named(device, "lease") || xml_named(device, "shmem") ||
		(xml_is(device, "type", "tcp") && xml_is(source, "mode", "bind"))) {
		add_note(add, "<%s> of '%s' is not copied", (const char *)device->name,
			add_options.like);
		return false;
	}
	if (xml_is(device, "type", "file") ||
		(xml_is(device, "type", "unix") && xml_is(source, "mode", "bind")))
		rename_file(add, source, "path");
	rename_file(add, xml_child(device, "log"), "file");
	xml_set(id, "auto", "yes");
	xml_set(id, "address", NULL);
	return true;
}

/* guest_xml_write() has unplugged all cards. Those that the model has unplugged stay so. */
static void restore_links(xmlNode *devices, const char *model, size_t size)
{
	xmlDoc *document = arena_own_xml(xml_read_bare(model, size));
	xmlNode *nic = xml_child(devices, "interface");

	xml_each (old, xml_child(xmlDocGetRootElement(document), "devices"), "interface") {
		if (!xml_is(xml_child(old, "link"), "state", "down"))
			xml_remove_all(nic, "link");
		nic = nic ? xml_next(nic, "interface") : NULL;
	}
}

xmlDoc *add_copy_definition(struct add *add)
{
	const char *file = cib_parameter(add->model, "config");
	const char *text = guest_resource_file(&add->guest, 0, add->model);
	size_t size = strlen(text);
	const char *copy;
	static struct guest_xml guest;
	xmlNode *domain, *devices, *nvram;
	xmlDoc *document;

	if (guest_xml_read(text, size, &guest) < 0) {
		cli_error(0, NULL, "cannot read '%s', the file of '%s'", file, add_options.like);
		return NULL;
	}
	snprintf(guest.name, sizeof(guest.name), "%s", add->name);
	snprintf(guest.uuid, sizeof(guest.uuid), "%s", add->uuid);
	guest.count = 0;
	guest.firmware.kind = DOMAIN_TPM_LIBVIRTS;
	copy = guest_xml_write(text, size, &guest, true);
	document = arena_own_xml(xml_read_bare(copy, strlen(copy)));
	domain = xmlDocGetRootElement(document);
	devices = xml_child(domain, "devices");
	restore_links(devices, text, size);
	xml_remove_all(domain, "title");
	xml_remove_all(domain, "description");
	xmlAddPrevSibling(xml_child(domain, NULL), xml_child(domain, "uuid"));
	xmlAddPrevSibling(xml_child(domain, NULL), xml_child(domain, "name"));
	if (xml_child(xml_child(domain, "os"), "kernel") &&
		!hypervisor_is_xen_grub(xml_text(xml_child(xml_child(domain, "os"), "kernel"))))
		add_note(add, "it boots the kernel '%s', as '%s' does",
			xml_text(xml_child(xml_child(domain, "os"), "kernel")), add_options.like);
	nvram = xml_child(xml_child(domain, "os"), "nvram");
	xmlNodeSetContent(nvram, NULL); /* libvirt creates a file for this VM */
	xml_set(nvram, "type", NULL);
	for (xmlNode *device = xml_child(devices, NULL), *next; device; device = next) {
		next = xml_next(device, NULL);
		if (!separate_device(add, device))
			xml_remove(device);
	}
	xml_set(xml_child(xml_child(devices, "interface"), "mac"), "address", add->mac);
	return apply_options(add, document);
}
