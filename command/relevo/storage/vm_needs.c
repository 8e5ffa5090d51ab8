// SPDX-License-Identifier: GPL-2.0-or-later
/* vm_needs: a definition may be hand-written, so whatever is not understood binds the VM. */
#include "storage/vm_needs.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cluster/constraints.h"
#include "guest/xml_edit.h"
#include "remote/volume.h"
#include "storage/vm_portable.h"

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

/* The agent activates the volumes of `volume_group`, and DRBD's devices come with their clone. */
static void add_storage(struct vm_needs *needs, const xmlNode *vm, const char *path)
{
	struct volume_id volume;

	if (strncmp(path, "/dev/", 5) != 0) {
		add_once(&needs->files, path);
	} else if (strncmp(path, "/dev/drbd", 9) == 0) {
		needs->has_host_device = true;
	} else if (volume_parse(path, &volume)) {
		add_once(&needs->groups, volume.group);
		if (strcmp(volume.group, cib_parameter(vm, "volume_group")) != 0)
			add_once(&needs->paths, path);
	} else {
		needs->is_bound = true;
		needs->has_host_device |= !is_named_by_wwn(path);
		add_once(&needs->paths, path);
	}
}

static const char *source_path(const xmlNode *layer)
{
	const xmlNode *source = xml_child(layer, "source");

	return *xml_get(source, "file") ? xml_get(source, "file") : xml_get(source, "dev");
}

/*
 * A backing file is only read, so each host may have a copy. libvirt follows <backingStore> as far
 * as that goes, and then the images' headers. An empty element ends the chain.
 */
static void add_backing_chain(struct vm_needs *needs, const xmlNode *vm, const xmlNode *disk)
{
	const char *path = source_path(disk), *format = xml_get(xml_child(disk, "driver"), "type");
	struct volume_id volume;

	for (const xmlNode *layer = xml_child(disk, "backingStore"); layer;
		layer = xml_child(layer, "backingStore")) {
		path = source_path(layer);
		format = xml_get(xml_child(layer, "format"), "type");
		needs->is_bound |= !*path && xml_child(layer, "source");
		if (!volume_parse(path, &volume) ||
			strcmp(volume.group, cib_parameter(vm, "volume_group")) != 0)
			add_once(&needs->paths, path);
	}
	if (*format && strcmp(format, "raw") != 0)
		add_once(&needs->images, path);
}

static void add_disk(struct vm_needs *needs, const xmlNode *vm, const xmlNode *disk)
{
	const xmlNode *source = xml_child(disk, "source");
	const char *file = xml_get(source, "file"), *path = source_path(disk);
	bool is_read_only = xml_child(disk, "readonly") || xml_is(disk, "device", "cdrom");
	bool is_optional = xml_is(source, "startupPolicy", "optional");

	add_once(&needs->secrets,
		xml_get(xml_child(xml_child(source, "encryption"), "secret"), "uuid"));
	add_once(&needs->secrets,
		xml_get(xml_child(xml_child(disk, "encryption"), "secret"), "uuid"));
	if (is_read_only && fnmatch("/var/lib/libvirt/images/*-seed.iso", file, 0) == 0) {
		needs->seed = one_line(file);
		needs->is_seed_optional = is_optional;
		return;
	}
	if (is_read_only && *file && is_optional)
		return;
	add_backing_chain(needs, vm, disk);
	if (!*path && xml_is(disk, "type", "network"))
		needs->is_bound = true;
	else if (!*path)
		needs->has_host_device |= *xml_get(source, "pool") || !is_read_only;
	else if (is_read_only && *file)
		add_once(&needs->paths, file);
	else
		add_storage(needs, vm, path);
}

static void add_interface(struct vm_needs *needs, const xmlNode *interface)
{
	const xmlNode *source = xml_child(interface, "source");

	add_once(&needs->filters, xml_get(xml_child(interface, "filterref"), "filter"));
	if (xml_is(interface, "type", "network"))
		add_once(&needs->networks, xml_get(source, "network"));
	else if (xml_is(interface, "type", "bridge"))
		add_once(&needs->interfaces, xml_get(source, "bridge"));
	else if (xml_is(interface, "type", "direct"))
		add_once(&needs->interfaces, xml_get(source, "dev"));
	else if (!xml_is(interface, "type", "user"))
		needs->has_host_device = true;
}

/* Without a firmware store, the UEFI variables and the TPM's state are files of the host. */
static void add_firmware(struct vm_needs *needs, const xmlNode *vm, const xmlNode *domain)
{
	static const char *const boot_files[] = { "kernel", "initrd", "dtb", "loader" };
	const xmlNode *os = xml_child(domain, "os"), *nvram = xml_child(os, "nvram");
	const char *store = cib_parameter(vm, "firmware_store");

	for (size_t i = 0; i < ARRAY_SIZE(boot_files); i++)
		if (*xml_text(xml_child(os, boot_files[i])) == '/')
			add_once(&needs->paths, xml_text(xml_child(os, boot_files[i])));
	add_once(&needs->paths, xml_get(nvram, "template"));
	if (*store == '/')
		add_storage(needs, vm, store);
	else if (nvram || xml_is(os, "firmware", "efi") ||
		 xml_child(xml_child(domain, "devices"), "tpm"))
		needs->is_bound = needs->has_local_firmware = true;
}

/* libvirt would create the tap devices even for a trial. A printed plan shows no password. */
static const char *write_trial(xmlNode *domain)
{
	xmlNode *devices = xml_child(domain, "devices");

	xml_remove_all(devices, "interface");
	xml_each (graphics, devices, "graphics")
		xml_set((xmlNode *)graphics, "passwd", NULL);
	return xml_is(domain, "type", "xen") ? NULL : one_line(xml_dump(domain, false));
}

struct vm_needs vm_needs_read(const xmlNode *vm, const char *definition)
{
	xmlDoc *document = xml_read_bare(definition, strlen(definition));
	xmlNode *domain = document ? xmlDocGetRootElement(document) : NULL;
	const xmlNode *devices = xml_child(domain, "devices");
	struct vm_needs needs = { .is_bound = !domain,
		.has_host_device = !domain || !vm_is_portable(domain) };

	if (!domain)
		return needs;
	add_once(&needs.groups, cib_parameter(vm, "volume_group"));
	xml_each (disk, devices, "disk")
		add_disk(&needs, vm, disk);
	xml_each (interface, devices, "interface")
		add_interface(&needs, interface);
	xml_each (filesystem, devices, "filesystem")
		if (*xml_get(xml_child(filesystem, "source"), "dir") == '/')
			add_once(xml_child(filesystem, "readonly") ? &needs.paths : &needs.files,
				xml_get(xml_child(filesystem, "source"), "dir"));
	xml_each (graphics, devices, "graphics")
		xml_each (listen, graphics, "listen")
			add_once(&needs.networks, xml_get(listen, "network"));
	add_firmware(&needs, vm, domain);
	needs.is_bound |= needs.has_host_device;
	needs.trial = write_trial(domain);
	xmlFreeDoc(document);
	return needs;
}

struct words vm_needs_mirrors(const xmlNode *vm)
{
	struct words names = *words_split_list(cib_parameter(vm, "mirrors"));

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

bool vm_needs_file_provider(const xmlNode *vm)
{
	cib_each_primitive (other, xmlDocGetRootElement(vm->doc))
		if (!cib_is_agent(other, guest_agents) && !cib_is_agent(other, address_agents) &&
			!cib_is_agent(other, link_agents) && !cib_is_agent(other, mirror_agents) &&
			constraints_need(vm, other))
			return true;
	return false;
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
