// SPDX-License-Identifier: GPL-2.0-or-later
/* vm_needs: a definition may be hand-written, so an unknown device keeps the VM out of a pool. */
#include "guest/vm_needs.h"

#include <ctype.h>
#include <fnmatch.h>

#include "base/value.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "cluster/constraints.h"
#include "cluster/replica_state.h"
#include "guest/guest.h"
#include "guest/guest_firmware.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"
#include "guest/vm_portable.h"
#include "remote/volume.h"

#define XEN_SCRIPTS "/etc/xen/scripts"

struct collector {
	struct vm_needs needs;
	struct vm_need **end; /* of needs.list */
	const xmlNode *domain;
	const char *uri;
	const char *group, *store; /* the parameters volume_group and firmware_store */
	bool is_xen, is_xl;
	bool starts_networks; /* the parameter start_resources */
};

static const char *one_line(const char *text)
{
	char *copy = (char *)arena_printf("%s", text);

	for (char *at = copy; (at = strpbrk(at, "\r\n"));)
		*at = ' ';
	return copy;
}

static void add_once(struct words *list, const char *word)
{
	if (*word && !words_contain(list, word))
		words_add(list, one_line(word));
}

static bool is_named_by_wwn(const char *path)
{
	static const char *const patterns[] = { "/dev/disk/by-id/wwn-*", "/dev/disk/by-id/scsi-3*",
		"/dev/disk/by-id/dm-uuid-mpath-3*", "/dev/disk/by-id/nvme-eui.*" };

	for (size_t i = 0; i < ARRAY_SIZE(patterns); i++)
		if (fnmatch(patterns[i], path, 0) == 0)
			return true;
	return false;
}

static void require(struct collector *collector, unsigned classes, const char *kind,
	const char *detail, const char *name)
{
	if (!*name)
		return;
	*collector->end = arena_alloc(sizeof(**collector->end));
	**collector->end = (struct vm_need){
		.classes = classes, .kind = kind, .detail = detail, .name = one_line(name)
	};
	collector->end = &(*collector->end)->next;
}

/* A hook or a script of the user may create a device only when the VM starts, unless it is a LUN.
 */
static void require_path(struct collector *collector, unsigned classes, const char *path)
{
	if (strncmp(path, "/dev/", 5) == 0 && !is_named_by_wwn(path))
		classes |= NEED_STRICT;
	require(collector, classes, hypervisor_is_xen_grub(path) ? "grub" : "path", "-", path);
	add_once(&collector->needs.paths, path);
}

/* The agent activates the volumes of `volume_group`, so they exist only where the VM runs. */
static void require_medium(struct collector *collector, const char *path)
{
	struct volume_id volume;

	if (!volume_parse(path, &volume) || strcmp(volume.group, collector->group) != 0)
		require_path(collector, NEED_MEDIUM, path);
}

/* DRBD's devices come with their clone. */
static void add_storage(struct collector *collector, const char *path)
{
	struct vm_needs *needs = &collector->needs;
	struct volume_id volume;

	if (guest_place_of_path(path) == GUEST_ON_MIRROR) {
		needs->has_host_device = true;
	} else if (guest_place_of_path(path) != GUEST_ON_VOLUME) {
		add_once(&needs->files, path);
	} else if (volume_parse(path, &volume)) {
		add_once(&needs->groups, volume.group);
		require_medium(collector, path);
	} else {
		needs->is_bound = true;
		needs->has_host_device |= !is_named_by_wwn(path);
		require_medium(collector, path);
	}
}

/*
 * A backing file is only read, so each host may have a copy. libvirt follows <backingStore> as far
 * as that goes, and then the images' headers. An empty element ends the chain.
 */
static void add_backing_chain(struct collector *collector, struct vm_reference layer)
{
	while (xml_child(layer.element, "backingStore")) {
		layer = vm_reference_of(xml_child(layer.element, "backingStore"));
		collector->needs.is_bound |= !*layer.path && layer.source;
		require_medium(collector, layer.path);
	}
	if (*layer.format && strcmp(layer.format, "raw") != 0)
		require(collector, NEED_MEDIUM | NEED_STRICT, "layers", "-", layer.path);
}

static void require_disk_secret(struct collector *collector, const xmlNode *owner)
{
	require(collector, NEED_SETUP, "secret", collector->uri,
		xml_get(xml_child(xml_child(owner, "encryption"), "secret"), "uuid"));
}

static void add_disk(struct collector *collector, struct vm_reference disk)
{
	struct vm_needs *needs = &collector->needs;
	bool is_read_only_file;

	if (xml_is(disk.element, "type", "dir") || xml_is(disk.element, "type", "vhostuser"))
		disk.path = ""; /* a directory or a socket is no image */
	is_read_only_file = !disk.is_writable && *disk.path && !disk.is_block;
	require_disk_secret(collector, disk.source);
	require_disk_secret(collector, disk.element);
	if (is_read_only_file && fnmatch("/var/lib/libvirt/images/*-seed.iso", disk.path, 0) == 0) {
		needs->seed = one_line(disk.path);
		if (!disk.is_optional)
			require(collector, NEED_MEDIUM, "path", "-", disk.path);
		return;
	}
	if (is_read_only_file && disk.is_optional)
		return;
	add_backing_chain(collector, disk);
	if (!*disk.path && xml_is(disk.element, "type", "network"))
		needs->is_bound = true;
	else if (!*disk.path)
		needs->has_host_device |= *disk.pool || disk.is_writable;
	else if (is_read_only_file)
		require_path(collector, NEED_MEDIUM, disk.path);
	else
		add_storage(collector, disk.path);
}

static void add_interface(struct collector *collector, struct vm_reference nic)
{
	const char *script =
		collector->is_xen ? xml_get(xml_child(nic.element, "script"), "path") : "";
	unsigned bridge_classes = NEED_SETUP;

	if (*script)
		require(collector, NEED_SETUP, "path", "-",
			*script == '/' ? script : arena_printf(XEN_SCRIPTS "/%s", script));
	/* Xen's script for Open vSwitch takes BRIDGE.VLAN and BRIDGE:TRUNK. xl.conf may choose it.
	 */
	if (strstr(script, "openvswitch"))
		nic.bridge = arena_printf("%.*s", (int)strcspn(nic.bridge, ".:"), nic.bridge);
	else if (collector->is_xl && !*script && strpbrk(nic.bridge, ".:"))
		nic.bridge = "";
	else if (*script && !strstr(script, "vif-bridge"))
		bridge_classes |= NEED_STRICT; /* another script may ignore or create the bridge */
	if (xml_child(nic.element,
		    "virtualport")) /* Open vSwitch may have bridges that the kernel does not see */
		bridge_classes |= NEED_STRICT;
	if (xml_is(nic.element, "type", "network"))
		require(collector, NEED_SETUP,
			collector->starts_networks ? "defined-network" : "network", collector->uri,
			nic.network);
	else if (xml_is(nic.element, "type", "bridge"))
		require(collector, bridge_classes, "interface",
			bridge_classes & NEED_STRICT ? "-" : "bridge", nic.bridge);
	else if (xml_is(nic.element, "type", "direct"))
		require(collector, NEED_SETUP, "interface", "-", nic.link);
	else if (!xml_is(nic.element, "type", "user"))
		collector->needs.has_host_device = true;
	require(collector, NEED_SETUP, "filter", collector->uri,
		xml_get(xml_child(nic.element, "filterref"), "filter"));
}

static void add_directory(struct collector *collector, struct vm_reference directory)
{
	if (*directory.path != '/')
		return;
	if (directory.is_read_only) {
		require_path(collector, NEED_FILE, directory.path);
		return;
	}
	add_once(&collector->needs.files, directory.path);
	require(collector, NEED_FILE, "path", "-", directory.path);
}

/* A bootloader may look for the kernel inside the VM, and Xen may choose a loader of its own. */
static void add_boot_files(struct collector *collector)
{
	static const char *const elements[] = { "kernel", "initrd", "dtb", "loader", "nvram" };
	bool has_bootloader = xml_child(collector->domain, "bootloader");

	for (const struct vm_reference *file = vm_references(collector->domain); file;
		file = file->next) {
		bool is_strict =
			has_bootloader || (collector->is_xen && xml_named(file->element, "loader"));

		for (size_t i = 0; file->role == VM_BOOT_FILE && i < ARRAY_SIZE(elements); i++)
			if (xml_named(file->element, elements[i]))
				require_path(collector, NEED_FILE | (is_strict ? NEED_STRICT : 0),
					file->path);
	}
}

/* Without a firmware store, the UEFI variables and the TPM's state are files of the host. */
static void add_firmware(struct collector *collector)
{
	const xmlNode *os = xml_child(collector->domain, "os");
	bool is_uefi = xml_is(os, "firmware", "efi");

	if (*collector->store == '/')
		add_storage(collector, collector->store);
	else if (xml_child(os, "nvram") || is_uefi || vm_first_device(collector->domain, "tpm"))
		collector->needs.is_bound = collector->needs.has_local_firmware = true;
	vm_each_device (tpm, collector->domain, "tpm") {
		const xmlNode *backend = xml_child(tpm.element, "backend");

		if (xml_is(backend, "type", "emulator"))
			require(collector, NEED_FIRMWARE, "program", "swtpm_setup",
				"install the package swtpm-tools");
		require(collector, NEED_FIRMWARE, "secret", collector->uri,
			xml_get(xml_child(backend, "encryption"), "secret"));
	}
	if (is_uefi && !collector->is_xen)
		require(collector, NEED_FIRMWARE, "uefi", collector->uri, "-");
}

bool vm_needs_is_generated(const char *path)
{
	const char *own = strstr(path, "/libvirt/qemu/");

	return own && (strstr(own, "/domain-") || strncmp(own, "/libvirt/qemu/channel/", 22) == 0);
}

long vm_needs_find_highest(const char *set)
{
	long highest = -1;

	for (const char *at = set; *at;) {
		char *end;
		long number = isdigit((unsigned char)*at) ? strtol(at, &end, 10) : -1;

		if (number > highest && (at == set || at[-1] != '^'))
			highest = number;
		at = number < 0 ? at + 1 : end;
	}
	return highest;
}

static void require_device(struct collector *collector, const xmlNode *element, const char *path)
{
	if (*path == '/')
		require(collector, NEED_DEVICE, "device", (const char *)element->name, path);
}

/* libvirt creates a file or a socket, but not its directory. */
static void require_directory(struct collector *collector, const xmlNode *element, const char *path)
{
	const char *slash = strrchr(path, '/');

	if (slash && slash > path && !vm_needs_is_generated(path))
		require_device(collector, element, arena_printf("%.*s", (int)(slash - path), path));
}

/* A serial port, a console or a channel. */
static void add_character_device(struct collector *collector, const xmlNode *device)
{
	for (const xmlNode *source = vm_reference_of(device).source; source;
		source = vm_next_source(source))
		if (xml_is(source, "mode", "bind") || xml_is(device, "type", "file") ||
			xml_is(device, "type", "pipe"))
			require_directory(collector, device, xml_get(source, "path"));
		else if (!xml_is(device, "type", "pty") && !xml_child(source, "reconnect"))
			require_device(collector, device, xml_get(source, "path"));
	require_directory(collector, device, xml_get(xml_child(device, "log"), "file"));
}

static void add_kvm_interface(struct collector *collector, const xmlNode *nic)
{
	const char *bridge = xml_is(nic, "type", "bridge") ? vm_reference_of(nic).bridge : "";

	require_device(collector, nic, xml_get(xml_child(nic, "script"), "path"));
	if (xml_is(xml_child(nic, "virtualport"), "type", "openvswitch"))
		require(collector, NEED_DEVICE, "switch", "-", bridge);
	else if (xml_child(nic, "vlan"))
		require(collector, NEED_DEVICE, "vlan", collector->uri, bridge);
}

static void add_device(struct collector *collector, const xmlNode *device)
{
	const xmlNode *source = vm_reference_of(device).source;

	if (vm_is_character_device(device))
		add_character_device(collector, device);
	else if (xml_named(device, "interface") && !collector->is_xen)
		add_kvm_interface(collector, device);
	else if (xml_named(device, "vsock"))
		require_device(collector, device, "/dev/vhost-vsock");
	else if (xml_named(device, "rng"))
		require_device(collector, device, xml_text(xml_child(device, "backend")));
	else if (xml_named(device, "input"))
		require_device(collector, device,
			xml_get(source, *xml_get(source, "evdev") ? "evdev" : "dev"));
	else if (xml_named(device, "memory"))
		require_directory(collector, device, xml_text(xml_child(source, "path")));
	xml_each (listen, device, "listen")
		require_directory(collector, device, xml_get(listen, "socket"));
	require_device(collector, device, xml_get(xml_child(device, "gl"), "rendernode"));
}

/* libvirt makes a dynamic label with whichever security drivers the host has. */
static void add_labels(struct collector *collector, const xmlNode *parent)
{
	xml_each (label, parent, NULL)
		if (!xml_named(label, "seclabel"))
			add_labels(collector, label);
		else if (!xml_is(label, "model", "none") &&
			 (!xml_is(label, "type", "dynamic") || xml_child(label, "baselabel")))
			require(collector, NEED_DEVICE, "label", collector->uri,
				xml_get(label, "model"));
}

static void add_pins(struct collector *collector, const xmlNode *setting)
{
	long cpu = vm_needs_find_highest(xml_get(setting, "cpuset"));
	long node = vm_needs_find_highest(xml_get(setting, "nodeset"));

	if (cpu > 0)
		require(collector, NEED_DEVICE, "cpu", (const char *)setting->name,
			arena_printf("%ld", cpu));
	if (node > 0)
		require_device(collector, xml_named(setting, "memory") ? setting->parent : setting,
			arena_printf("/sys/devices/system/node/node%ld", node));
	xml_each (part, setting, NULL)
		add_pins(collector, part);
}

static void add_host_settings(struct collector *collector)
{
	const xmlNode *domain = collector->domain;

	vm_each_device (device, domain, NULL)
		add_device(collector, device.element);
	add_labels(collector, domain);
	xml_each (setting, domain, NULL)
		if (!collector->is_xen &&
			(xml_named(setting, "vcpu") || xml_named(setting, "cputune") ||
				xml_named(setting, "numatune")))
			add_pins(collector, setting);
	xml_each (device, xml_child(domain, "blkiotune"), "device")
		require_device(collector, device->parent, xml_text(xml_child(device, "path")));
	if (xml_child(xml_child(domain, "memoryBacking"), "hugepages"))
		require(collector, NEED_PAGES, "pages", "-", "-");
}

static void add_xen_programs(struct collector *collector)
{
	const xmlNode *domain = collector->domain;
	const char *loader = xml_text(xml_child(domain, "bootloader"));
	bool needs_qemu = xml_has_text(xml_child(xml_child(domain, "os"), "type"), "hvm") ||
			  vm_first_device(domain, "graphics");

	if (*loader == '/' || strcmp(loader, "pygrub") == 0)
		require(collector, NEED_XEN, *loader == '/' ? "path" : "pygrub", "-", loader);
	vm_each_disk (disk, domain)
		needs_qemu |= xml_is(xml_child(disk.element, "driver"), "name", "qemu");
	if (needs_qemu)
		require(collector, NEED_XEN, "qemu", "-", "-");
}

static void require_unmanaged(struct collector *collector, const char *what, const char *path)
{
	if (*path == '/')
		require(collector, NEED_UNMANAGED, "path", what, path);
}

static void add_unmanaged(struct collector *collector)
{
	static const char *const files[] = { "kernel", "initrd", "dtb", "shim" };
	const xmlNode *domain = collector->domain, *os = xml_child(domain, "os");

	require_unmanaged(collector, "firmware", xml_text(xml_child(os, "loader")));
	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		require_unmanaged(collector, files[i], xml_text(xml_child(os, files[i])));
	require_unmanaged(
		collector, "ACPI table", xml_text(xml_child(xml_child(os, "acpi"), "table")));
	require_unmanaged(collector, "UEFI variables",
		xml_get(vm_reference_of(xml_child(os, "nvram")).source, "dev"));
	vm_each_disk (disk, domain) {
		const char *drive = xml_is(disk.element, "device", "cdrom") ? "CD" : "floppy";

		if (disk.is_read_only && !disk.is_optional && (disk.is_file || disk.is_block))
			require_unmanaged(collector,
				arena_printf("%s %s", disk.is_removable ? drive : "read-only disk",
					disk.target),
				disk.path);
	}
	vm_each_device (tpm, domain, "tpm")
		require_unmanaged(collector, "TPM of the host",
			xml_get(xml_child(xml_child(tpm.element, "backend"), "device"), "path"));
	vm_each_device (directory, domain, "filesystem")
		require_unmanaged(collector, "shared directory", xml_get(directory.source, "dir"));
}

static struct vm_needs collect(struct collector *collector, bool has_store)
{
	const xmlNode *domain = collector->domain;
	struct vm_needs *needs = &collector->needs;

	collector->end = &needs->list;
	collector->is_xen = hypervisor_of_domain(domain) == &hypervisor_xen;
	/* The conversion of an xl file leaves out the settings that it does not know. */
	needs->has_host_device = collector->is_xl || !vm_is_portable(domain);
	add_once(&needs->groups, collector->group);
	vm_each_disk (disk, domain)
		add_disk(collector, disk);
	vm_each_device (nic, domain, "interface")
		add_interface(collector, nic);
	vm_each_device (directory, domain, "filesystem")
		add_directory(collector, directory);
	vm_each_device (graphics, domain, "graphics")
		xml_each (listen, graphics.element, "listen")
			require(collector, NEED_SETUP, "network", collector->uri,
				xml_get(listen, "network"));
	add_boot_files(collector);
	if (has_store) /* another distribution may have the helper in another directory */
		require(collector, NEED_FIRMWARE | NEED_STRICT, "program", FIRMWARE_HELPER,
			"upgrade relevo there");
	add_firmware(collector);
	add_host_settings(collector);
	if (collector->is_xen)
		add_xen_programs(collector);
	add_unmanaged(collector);
	needs->is_bound |= needs->has_host_device;
	return *needs;
}

struct vm_needs vm_needs_of(const xmlNode *vm, const struct vm_definition *definition)
{
	struct collector collector = { .uri = hypervisor_resource_uri(vm),
		.group = guest_resource_group(vm),
		.store = cib_parameter(vm, "firmware_store") };

	if (!definition || definition->is_guessed)
		return (struct vm_needs){ .is_bound = true, .has_host_device = true };
	value_bool(cib_parameter(vm, "start_resources"), &collector.starts_networks);
	collector.domain = definition->domain;
	collector.is_xl = definition->is_xl;
	if (strpbrk(collector.uri, " \n")) /* it must be one word of a line */
		collector.uri = hypervisor_of_uri(collector.uri)->uri;
	return collect(&collector, *collector.store);
}

struct vm_needs vm_needs_read(const xmlNode *vm, const char *definition)
{
	return vm_needs_of(
		vm, vm_definition_read(definition, strlen(definition), xml_get(vm, "id")));
}

struct vm_needs vm_needs_of_domain(const xmlNode *domain, const char *uri)
{
	struct collector collector = { .domain = domain, .uri = uri, .group = "", .store = "" };

	return collect(&collector, true);
}

struct words vm_needs_select(const struct vm_needs *needs, unsigned classes)
{
	struct words lines = { 0 };

	for (const struct vm_need *need = needs->list; need; need = need->next)
		if (!(need->classes & ~classes))
			add_once(&lines,
				arena_printf("%s %s %s", need->kind, need->detail, need->name));
	return lines;
}

/*
 * For KVM, libvirt creates the tap device of a NIC even for a trial, and runs its script. So that
 * trial has no NICs.
 */
const char *vm_needs_trial(const char *definition, bool is_printed)
{
	xmlNode *domain =
		xmlDocGetRootElement(arena_own_xml(xml_read_bare(definition, strlen(definition))));

	if (!domain)
		return NULL;
	if (hypervisor_of_domain(domain) != &hypervisor_xen)
		xml_remove_all(xml_child(domain, "devices"), "interface");
	if (!is_printed)
		return xml_dump(domain, false);
	vm_each_device (graphics, domain, "graphics")
		xml_set(graphics.element, "passwd", NULL);
	return one_line(xml_dump(domain, false));
}

struct words vm_needs_mirrors(const xmlNode *vm)
{
	struct words names = replica_list_mirrors(vm);

	cib_each_of_agent (mirror, xmlDocGetRootElement(vm->doc), mirror_agents)
		if (constraints_join(vm, mirror))
			add_once(&names, cib_parameter(mirror, "drbd_resource"));
	return names;
}

static void collect_name(const char *name, void *names)
{
	add_once(names, name);
}

const char *vm_needs_missing_utilization(const xmlNode *vm, const xmlNode *node)
{
	struct words names = { 0 }, missing = { 0 };

	cib_each_option(vm, "utilization", collect_name, &names);
	for (int i = 0; i < names.count; i++) {
		const char *need = cib_option(vm, "utilization", names.word[i]);

		if (need && strtol(need, NULL, 10) > 0 &&
			!cib_option(node, "utilization", names.word[i]))
			words_add(&missing, names.word[i]);
	}
	return missing.count ? words_join(&missing, ", ") : NULL;
}

bool vm_needs_are_checkable(const xmlNode *vm)
{
	cib_each_part (part, cib_top(vm))
		if (part != vm && (cib_kind(part) == KIND_GUEST || cib_kind(part) == KIND_MIRROR))
			return false;
	return !vm_needs_mirrors(vm).count && !vm_needs_other_resources(vm);
}

/* True if the VM needs a resource that is no VM, address or DRBD resource, and not of these agents.
 */
static bool needs_unknown_resource(const xmlNode *vm, const char *const *const known[])
{
	cib_each_primitive (other, xmlDocGetRootElement(vm->doc)) {
		bool is_known = cib_is_agent(other, guest_agents) ||
				cib_is_agent(other, address_agents) ||
				cib_is_agent(other, mirror_agents);

		for (int i = 0; known[i] && !is_known; i++)
			is_known = cib_is_agent(other, known[i]);
		if (!is_known && constraints_need(vm, other))
			return true;
	}
	return false;
}

bool vm_needs_file_provider(const xmlNode *vm)
{
	return needs_unknown_resource(vm, (const char *const *const[]){ link_agents, NULL });
}

bool vm_needs_network_provider(const xmlNode *vm)
{
	return needs_unknown_resource(
		vm, (const char *const *const[]){ mount_agents, storage_agents, NULL });
}

bool vm_needs_other_resources(const xmlNode *vm)
{
	const char *const *const kinds[] = { mount_agents, storage_agents, link_agents };

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		cib_each_of_agent (other, xmlDocGetRootElement(vm->doc), kinds[i])
			if (constraints_need(vm, other))
				return true;
	return false;
}
