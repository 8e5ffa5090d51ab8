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
#include "cli/message.h"
#include "guest/guest.h"
#include "guest/guest_parts.h"
#include "guest/guest_xml.h"
#include "remote/host_facts.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_seed.h"

#define TEXT(text) ((const xmlChar *)(text))

/* Selects the devices that any current Linux supports. */
#define DEFAULT_OSINFO "linux2022"

#define TOOL_TIMEOUT_MS 120000
#define OUTPUT_MAX      (1 << 20)

struct host_capabilities {
	struct host_call calls[PLAN_HOSTS];
	xmlDoc *capabilities[2]; /* <domainCapabilities> */
};

static void remove_nodes(xmlNode *parent, const char *name)
{
	for (xmlNode *node = xml_child(parent, name), *next; node; node = next) {
		next = xml_next(node, name);
		xmlUnlinkNode(node);
		xmlFreeNode(node);
	}
}

static xmlNode *new_element(
	xmlNode *parent, const char *name, const char *attribute, const char *value)
{
	xmlNode *node = xmlNewChild(parent, NULL, TEXT(name), NULL);

	if (attribute)
		xmlSetProp(node, TEXT(attribute), TEXT(value));
	return node;
}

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

/* Compares "pc-q35-7.2" and "pc-q35-10.0" by their numbers. */
static bool is_older_machine(const char *one, const char *other)
{
	int major[2] = { 0 }, minor[2] = { 0 };

	sscanf(one, "pc-q35-%d.%d", &major[0], &minor[0]);
	sscanf(other, "pc-q35-%d.%d", &major[1], &minor[1]);
	return major[0] < major[1] || (major[0] == major[1] && minor[0] < minor[1]);
}

/* "q35" is an alias for each host's newest machine type. The VM gets the older of the two. */
static void choose_machine(xmlNode *domain, const struct host_capabilities *hosts)
{
	xmlNode *type = xml_child(xml_child(domain, "os"), "type");
	const char *chosen = NULL;
	xmlChar *names[2];

	for (int i = 0; i < 2; i++) {
		const xmlNode *root = xmlDocGetRootElement(hosts->capabilities[i]);

		names[i] = root ? xmlNodeGetContent(xml_child(root, "machine")) : NULL;
		if (names[i] && (!chosen || is_older_machine((char *)names[i], chosen)))
			chosen = (char *)names[i];
	}
	if (chosen && xml_is(type, "machine", "q35")) {
		xmlSetProp(type, TEXT("machine"), TEXT(chosen));
	} else if (chosen && strncmp(xml_get(type, "machine"), "pc-i440fx-", 10) == 0) {
		char older[64]; /* i440fx has the same version numbers */

		snprintf(older, sizeof(older), "pc-i440fx%s", strrchr(chosen, '-'));
		xmlSetProp(type, TEXT("machine"), TEXT(older));
	}
	xmlFree(names[0]);
	xmlFree(names[1]);
}

/* Returns a host's host-model CPU, with its <model> and <feature> elements. The caller frees it. */
static char *dump_host_model(xmlDoc *capabilities)
{
	const xmlNode *mode =
		xml_child(xml_child(xmlDocGetRootElement(capabilities), "cpu"), "mode");
	xmlBuffer *buffer = xmlBufferCreate();
	char *text;

	while (mode && !xml_is(mode, "name", "host-model"))
		mode = xml_next(mode, "mode");
	if (mode)
		xmlNodeDump(buffer, capabilities, (xmlNode *)mode, 0, 0);
	text = strdup((const char *)xmlBufferContent(buffer));
	xmlBufferFree(buffer);
	return text;
}

/* The baseline CPU of both hosts, or NULL if libvirt finds none. */
static xmlDoc *find_baseline_cpu(const char *models)
{
	struct host_call call = {
		.host = "here", .commands = shell_command("relevo_cpu_baseline"), .input = models
	};
	struct deadline deadline = deadline_in(TOOL_TIMEOUT_MS);
	xmlDoc *found;

	host_call_all("here", &call, 1, &deadline);
	found = call.status == 0 ? xml_read_bare(call.text, call.size) : NULL;
	free(call.text);
	return found;
}

/*
 * Live migration needs a CPU that both hosts can provide. An emulated CPU is the same everywhere.
 */
static void choose_cpu(xmlNode *domain, const struct host_capabilities *hosts)
{
	auto_free char *first_cpu =
		hosts->capabilities[0] ? dump_host_model(hosts->capabilities[0]) : strdup("");
	auto_free char *second_cpu =
		hosts->capabilities[1] ? dump_host_model(hosts->capabilities[1]) : strdup("");
	auto_free char *models = NULL;
	xmlDoc *baseline;

	if (strcmp(first_cpu, second_cpu) == 0 && *first_cpu && !xml_is(domain, "type", "qemu"))
		return;
	remove_nodes(domain, "cpu");
	if (xml_is(domain, "type", "qemu") || !*first_cpu || !*second_cpu)
		return;
	if (asprintf(&models, "<all>\n%s\n%s\n</all>\n", first_cpu, second_cpu) < 0)
		abort();
	baseline = find_baseline_cpu(models);
	if (baseline)
		xmlAddChild(domain, xmlDocCopyNode(xmlDocGetRootElement(baseline), domain->doc, 1));
	xmlFreeDoc(baseline);
}

/*
 * A NIC other than virtio shows that the operating system has no virtio drivers, so it gets SATA.
 */
static const char *choose_disk_bus(const xmlNode *domain)
{
	const xmlNode *nic = xml_child(xml_child(domain, "devices"), "interface");

	return !nic || xml_is(xml_child(nic, "model"), "type", "virtio") ? "virtio" : "sata";
}

/* Adds a <disk> for a block device, an image or an ISO. */
static void write_drive(
	xmlNode *devices, const char *path, const char *name, const char *bus, bool is_cdrom)
{
	bool file = strncmp(path, "/dev/", 5) != 0;
	xmlNode *disk = new_element(devices, "disk", "type", file ? "file" : "block"), *part;

	xmlSetProp(disk, TEXT("device"), TEXT(is_cdrom ? "cdrom" : "disk"));
	part = new_element(disk, "driver", "name", "qemu");
	xmlSetProp(part, TEXT("type"), TEXT(file && !is_cdrom ? "qcow2" : "raw"));
	if (!is_cdrom)
		xmlSetProp(part, TEXT("cache"), TEXT("none"));
	part = new_element(disk, "source", file ? "file" : "dev", path);
	if (is_cdrom) /* the VM also starts on a host that lacks the file */
		xmlSetProp(part, TEXT("startupPolicy"), TEXT("optional"));
	part = new_element(disk, "target", "dev", name);
	xmlSetProp(part, TEXT("bus"), TEXT(bus));
	if (is_cdrom)
		new_element(disk, "readonly", NULL, NULL);
}

/* The disk boots first. While it is empty, the firmware falls back to the CD. */
static void write_boot_order(xmlNode *domain)
{
	xmlNode *os = xml_child(domain, "os");

	remove_nodes(os, "boot");
	new_element(os, "boot", "dev", "hd");
	if (add_options.iso)
		new_element(os, "boot", "dev", "cdrom");
}

/* The target name and the bus of the imported disk. The caller frees the name. */
static char *find_old_target(const xmlNode *devices, const char **ret_bus)
{
	static const char *const buses[] = { "ide", "sata", "scsi", "usb", "virtio" };
	const xmlNode *disk = xml_child(devices, "disk");

	while (disk && *xml_get(disk, "device") && !xml_is(disk, "device", "disk"))
		disk = xml_next(disk, "disk");
	for (size_t i = 0; i < ARRAY_SIZE(buses); i++)
		if (xml_is(xml_child(disk, "target"), "bus", buses[i]))
			*ret_bus = buses[i];
	return strdup(xml_get(xml_child(disk, "target"), "dev"));
}

static void write_disk_devices(struct add *add, xmlNode *domain)
{
	xmlNode *devices = xml_child(domain, "devices");
	const char *bus = choose_disk_bus(domain);
	auto_free char *old = add->source_xml ? find_old_target(devices, &bus) : NULL;
	const char *default_target = *bus == 'v' ? "vda" : "sda";

	remove_nodes(devices, "disk");
	remove_nodes(devices, "emulator"); /* each host has its own */
	write_drive(devices, add->disk, old ? old : default_target, bus, false);
	if (add_has_seed() && *bus == 'v') {
		/* The kernels of many cloud images support neither IDE nor SATA. */
		xmlSetProp(new_element(devices, "controller", "type", "scsi"), TEXT("model"),
			TEXT("virtio-scsi"));
		write_drive(devices, add_seed_path(add), "sda", "scsi", true);
	} else if (add_has_seed()) {
		write_drive(devices, add_seed_path(add), "sdb", "sata", true);
	}
	if (add_options.iso)
		write_drive(devices, add_options.iso, "sdc", "sata", true);
}

/* The resource agent relies on these actions. */
static void write_lifecycle_actions(xmlNode *domain)
{
	static const char *const events[][2] = { { "on_poweroff", "destroy" },
		{ "on_reboot", "restart" }, { "on_crash", "destroy" } };

	for (size_t i = 0; i < ARRAY_SIZE(events); i++) {
		remove_nodes(domain, events[i][0]);
		xmlNewTextChild(domain, NULL, TEXT(events[i][0]), TEXT(events[i][1]));
	}
}

/* Moves the name and the UUID to the top, and drops leading comments, which are about the model. */
static void move_name_first(xmlNode *domain)
{
	static const char *const names[] = { "uuid", "name" };

	while (domain->doc->children != domain) {
		xmlNode *comment = domain->doc->children;

		xmlUnlinkNode(comment);
		xmlFreeNode(comment);
	}
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		xmlNode *node = xml_child(domain, names[i]);

		if (node && domain->children != node)
			xmlAddPrevSibling(domain->children, node);
	}
}

/* Copies the model's definition, with a new name, UUID and MAC addresses. */
static xmlDoc *copy_definition(struct add *add)
{
	const char *file = cib_parameter(add->model, "config");
	auto_free char *part = NULL, *copy = NULL;
	struct guest_xml guest;
	const char *text;
	xmlNode *nic;
	xmlDoc *document;
	size_t size;

	if (asprintf(&part, "other %s", file) < 0)
		abort();
	text = reply_part(add->guest.reply[0], part, &size);
	if (guest_xml_read(text, size, &guest) < 0) {
		cli_error(0, NULL, "cannot read '%s', the file of '%s'", file, add_options.like);
		return NULL;
	}
	snprintf(guest.name, sizeof(guest.name), "%s", add->name);
	snprintf(guest.uuid, sizeof(guest.uuid), "%s", add->uuid);
	*guest.firmware.variables = '\0';
	guest.count = 0;
	copy = guest_xml_write(text, size, &guest, true);
	document = copy ? xml_read_bare(copy, strlen(copy)) : NULL;
	if (!document)
		abort();
	move_name_first(xmlDocGetRootElement(document));
	nic = xml_child(xml_child(xmlDocGetRootElement(document), "devices"), "interface");
	if (nic)
		xmlSetProp(xml_child(nic, "mac"), TEXT("address"), TEXT(add->mac));
	for (; nic; nic = xml_next(nic, "interface"))
		remove_nodes(nic, "link"); /* guest_xml_write() has set it down */
	return document;
}

/* An imported VM keeps its UUID and MAC addresses. */
static xmlDoc *import_definition(struct add *add)
{
	xmlDoc *document = xml_read_bare(add->source_xml, strlen(add->source_xml));
	xmlNode *nic = xml_child(xml_child(xmlDocGetRootElement(document), "devices"), "interface");

	for (; nic; nic = xml_next(nic, "interface"))
		remove_nodes(nic, "target"); /* the name of the tap device on the host */
	return document;
}

/* Applies --memory and --vcpus. Otherwise the copied values stay. */
static void write_sizes(struct add *add, xmlNode *domain)
{
	char number[32];

	if (add_options.memory) {
		xmlNode *memory;

		remove_nodes(domain, "memory");
		remove_nodes(domain, "currentMemory");
		snprintf(number, sizeof(number), "%lld", add->memory >> 20);
		memory = xmlNewTextChild(domain, NULL, TEXT("memory"), TEXT(number));
		xmlSetProp(memory, TEXT("unit"), TEXT("MiB"));
	}
	if (add_options.vcpus) {
		remove_nodes(domain, "vcpu");
		snprintf(number, sizeof(number), "%ld", add->vcpus);
		xmlNewTextChild(domain, NULL, TEXT("vcpu"), TEXT(number));
	}
}

static xmlDoc *load_base_definition(struct add *add)
{
	if (add->source_xml)
		return import_definition(add);
	if (add_options.like)
		return copy_definition(add);
	return run_virt_install(add);
}

static enum exit_code write_definition(struct add *add, const struct host_capabilities *hosts)
{
	xmlDoc *document = load_base_definition(add);
	xmlNode *domain = document ? xmlDocGetRootElement(document) : NULL;
	xmlChar *text = NULL;
	int size;

	if (!document)
		return EXIT_REFUSED;
	if (add_options.like || add->source_xml) {
		write_sizes(add, domain);
	} else {
		choose_machine(domain, hosts);
		choose_cpu(domain, hosts);
		write_lifecycle_actions(domain);
	}
	write_disk_devices(add, domain);
	write_boot_order(domain);
	xmlDocDumpFormatMemory(document, &text, &size, 1);
	/* Omit the XML declaration, as handwritten definitions do. */
	if (asprintf(&add->definition, "%s\n%s", GUEST_UNFINISHED, strchr((char *)text, '\n') + 1) <
		0)
		abort();
	xmlFree(text);
	xmlFreeDoc(document);
	return EXIT_OK;
}

enum exit_code add_write_definition(struct add *add)
{
	const char *const names[] = { add->home, add->peer };
	struct host_capabilities hosts = { 0 };
	enum exit_code code = host_ask_all(hosts.calls, add->guest.self, names, 2,
		shell_command("relevo_domain_capabilities"));

	guest_new_uuid(add->uuid);
	choose_mac(add);
	for (int i = 0; i < 2 && code == EXIT_OK; i++)
		hosts.capabilities[i] = xml_read_bare(hosts.calls[i].text, hosts.calls[i].size);
	if (code == EXIT_OK && !add_options.like && !add->source_xml)
		code = choose_bridge(add);
	if (code == EXIT_OK)
		code = write_definition(add, &hosts);
	for (int i = 0; i < 2; i++) {
		free(hosts.calls[i].text);
		if (hosts.capabilities[i])
			xmlFreeDoc(hosts.capabilities[i]);
	}
	return code;
}
