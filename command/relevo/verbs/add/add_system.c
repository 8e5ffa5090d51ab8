// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_system: builds the domain XML. virt-install chooses the devices for an operating system, and
 * only prints them. It gets no disk, because it would create storage pools for one. The disk is
 * added afterwards, with a machine type and a CPU that both hosts support, for live migration.
 */
#include "verbs/add/add_system.h"

#include <libxml/tree.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/message.h"
#include "guest/guest.h"
#include "guest/guest_check.h"
#include "guest/guest_cpu.h"
#include "guest/guest_parts.h"
#include "guest/guest_xml.h"
#include "guest/xml_edit.h"
#include "libvirt/virt_xml.h"
#include "remote/reply.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_existing.h"
#include "verbs/add/add_seed.h"

/* Selects the devices that any current Linux supports. */
#define DEFAULT_OSINFO "linux2022"

#define TOOL_TIMEOUT_MS 120000
#define OUTPUT_MAX      (1 << 20)

/* The bridge of the model's first NIC. */
static void find_model_bridge(const struct add *add, char ret[64])
{
	const char *file = add->model ? cib_parameter(add->model, "config") : "";
	auto_free char *part = NULL;
	size_t size;
	const char *text;
	xmlDoc *document;

	*ret = '\0';
	if (asprintf(&part, "other %s", file) < 0)
		abort();
	text = reply_part(add->guest.reply[0], part, &size);
	document = xml_read(text, size);
	if (!document)
		return;
	snprintf(ret, 64, "%s",
		xml_get(xml_child(xml_child(xml_child(xmlDocGetRootElement(document), "devices"),
					  "interface"),
				"source"),
			"bridge"));
	xmlFreeDoc(document);
}

/* Chooses --bridge, or else the model's bridge, or else the first bridge that both hosts have. */
static enum exit_code choose_bridge(struct add *add)
{
	const struct guest *guest = &add->guest;
	size_t size;
	const char *list = reply_part(guest->reply[0], "bridges", &size);

	if (add_options.bridge)
		snprintf(add->bridge, sizeof(add->bridge), "%s", add_options.bridge);
	else
		find_model_bridge(add, add->bridge);
	while (!*add->bridge &&
		sscanf(list, " /sys/class/net/%63[^/\1]/bridge", add->bridge) == 1) {
		list += strcspn(list, "\n");
		if (!guest_has_bridge(guest, 1, add->bridge))
			*add->bridge = '\0';
	}
	for (int i = 0; i < 2; i++)
		if (!*add->bridge || !guest_has_bridge(guest, i, add->bridge))
			return cli_error(0, "--bridge=NAME names one that both hosts have",
				"there is no bridge '%s' on '%s'",
				*add->bridge ? add->bridge : "for guests", guest->hosts[i]);
	return EXIT_OK;
}

/* Chooses a random MAC address that no VM on the two hosts has. */
static void choose_mac(struct add *add)
{
	bool in_use = true;

	while (in_use) {
		char id[37];

		guest_new_uuid(id);
		snprintf(add->mac, sizeof(add->mac), "52:54:00:%.2s:%.2s:%.2s", id, id + 2, id + 4);
		in_use = false;
		for (int i = 0; i < add->guest.count; i++)
			in_use = in_use || strcasestr(add->guest.reply[i], add->mac);
	}
}

/* Returns the definition that virt-install would create. Reports a failure, and returns NULL. */
static xmlDoc *run_virt_install(const struct add *add)
{
	char path[PATH_MAX], name[300], memory[32], vcpus[32], nic[128];
	const char *const argv[] = { path, "--connect", "qemu:///system", "--print-xml", "1",
		"--import", "--disk", "none", "--check", "all=off", "--graphics", "vnc", "--osinfo",
		add_options.system ? add_options.system : DEFAULT_OSINFO, "--name", name, "--uuid",
		add->uuid, "--memory", memory, "--vcpus", vcpus, "--network", nic, NULL };
	struct child child = { .argv = argv };
	struct deadline deadline = deadline_in(TOOL_TIMEOUT_MS);
	auto_free char *text = NULL;
	const char *why = child.error;
	xmlDoc *document = NULL;
	size_t size = 0;
	int r = program_find("virt-install", path);

	if (r < 0) {
		cli_error(0, "install the package virtinst", "there is no virt-install here");
		return NULL;
	}
	snprintf(name, sizeof(name), "%s", add->name);
	snprintf(memory, sizeof(memory), "%lld", add->memory >> 20);
	snprintf(vcpus, sizeof(vcpus), "%ld", add->vcpus);
	snprintf(nic, sizeof(nic), "bridge=%s,mac=%s", add->bridge, add->mac);
	r = child_capture(&child, &deadline, OUTPUT_MAX, &text, &size);
	if (r == 0 && child.status == 0)
		document = xml_read_bare(text, size);
	if (strncmp(why, "ERROR ", 6) == 0)
		why += strcspn(why, " ") + strspn(why + 5, " ");
	if (!document)
		cli_error(r < 0 ? -r : 0, NULL, "virt-install does not say what suits '%s'%s%s",
			add->name, *why ? ": " : "", why);
	return document;
}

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

/* Adds a <disk> for a block device, an image or an ISO. */
static void write_drive(
	xmlNode *devices, const char *path, const char *name, const char *bus, bool is_cdrom)
{
	bool file = strncmp(path, "/dev/", 5) != 0;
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
}

/* The disk boots first. While it is empty, the firmware falls back to the CD. */
static void write_boot_order(xmlNode *domain)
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

static void write_disk_devices(struct add *add, xmlNode *domain)
{
	xmlNode *devices = xml_child(domain, "devices");
	const char *bus = choose_disk_bus(domain);
	bool is_virtio = strcmp(bus, "virtio") == 0;

	xml_remove_all(devices, "disk");
	xml_remove_all(devices, "emulator"); /* each host has its own */
	write_drive(devices, add->disk, is_virtio ? "vda" : "sda", bus, false);
	/* The kernels of many cloud images support neither IDE nor SATA. */
	if (add_has_seed() && is_virtio && !has_scsi_controller(devices))
		xml_add(devices, "controller", "type", "scsi", "model", "virtio-scsi", NULL);
	if (add_has_seed())
		write_drive(devices, add_seed_path(add), is_virtio ? "sda" : "sdb",
			is_virtio ? "scsi" : "sata", true);
	if (add_options.iso)
		write_drive(devices, add_options.iso, "sdc", "sata", true);
	write_boot_order(domain);
}

/* The resource agent relies on these actions. */
static void write_lifecycle_actions(xmlNode *domain)
{
	static const char *const events[][2] = { { "on_poweroff", "destroy" },
		{ "on_reboot", "restart" }, { "on_crash", "destroy" } };

	for (size_t i = 0; i < ARRAY_SIZE(events); i++)
		xml_set_child(domain, events[i][0], events[i][1]);
}

/* All vCPUs but the first are hotpluggable, so that `relevo change` can take them away. */
static xmlDoc *make_unpluggable(xmlDoc *document, long vcpus)
{
	const char *text = xml_dump(xmlDocGetRootElement(document), false), *why;
	auto_free char *changed = NULL;

	if (vcpus == 1 || domain_size_change(text, strlen(text), 0, vcpus, &changed, &why) < 0)
		return document;
	xmlFreeDoc(document);
	return xml_read_bare(changed, strlen(changed));
}

/* Reports a failure, and returns NULL. */
static xmlDoc *build_definition(struct add *add, const struct capabilities *hosts)
{
	xmlDoc *document;

	if (add->source_xml)
		return add_import_definition(add);
	if (add_options.like)
		document = add_copy_definition(add);
	else
		document = choose_bridge(add) == EXIT_OK ? run_virt_install(add) : NULL;
	if (document && !add_options.like) {
		guest_choose_machine(xmlDocGetRootElement(document), hosts);
		write_lifecycle_actions(xmlDocGetRootElement(document));
		document = make_unpluggable(document, add->vcpus);
	}
	if (document)
		write_disk_devices(add, xmlDocGetRootElement(document));
	return document;
}

/* A live migration needs a CPU that both hosts can provide. An imported VM keeps the one it has. */
static enum exit_code choose_cpu(struct add *add, xmlNode *domain, const struct capabilities *hosts)
{
	const char *mode = xml_get(xml_child(domain, "cpu"), "mode");
	bool is_new = !add_options.like && !add->source_xml;
	bool follows_host = strncmp(mode, "host-", 5) == 0 || strcmp(mode, "maximum") == 0;

	if (add_options.cpu)
		return guest_set_cpu(domain, hosts, add_options.cpu, "--cpu=");
	if (is_new && xml_is(domain, "type", "qemu"))
		xml_remove_all(domain, "cpu"); /* others are slow to emulate */
	if (!xml_is(domain, "type", "kvm") || !capabilities_differ(hosts) ||
		(!is_new && !follows_host))
		return EXIT_OK;
	if (!add->source_xml)
		return guest_set_cpu(domain, hosts, "auto", "--cpu=");
	add->cannot_migrate = true;
	add_note(add,
		"it will stop and start instead of migrating live, because its CPU is %s and the hosts' CPUs differ (--cpu=auto gives it one that both have)",
		mode);
	return EXIT_OK;
}

enum exit_code add_write_definition(struct add *add)
{
	struct capabilities hosts;
	enum exit_code code = capabilities_read(&hosts, &add->guest);
	xmlDoc *document;
	xmlNode *domain;

	guest_new_uuid(add->uuid);
	choose_mac(add);
	document = code == EXIT_OK ? build_definition(add, &hosts) : NULL;
	if (!document)
		return EXIT_REFUSED;
	domain = xmlDocGetRootElement(document);
	code = choose_cpu(add, domain, &hosts);
	add->definition = arena_printf("%s\n%s\n", GUEST_UNFINISHED, xml_dump(domain, true));
	guest_check_dependencies(&add->plan, &add->guest, domain);
	guest_check_definition(&add->plan, &add->guest, add->definition);
	xmlFreeDoc(document);
	return code;
}
