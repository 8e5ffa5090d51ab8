// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_system: the guest's file. virt-install knows which devices suit a system, and only prints
 * them: it gets no disk, as it would make pools in libvirt for one. Then the guest gets its mirror,
 * and a machine and CPU that both hosts have, so that it can move live.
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

/* The devices that any Linux of our days knows. */
#define ANY_LINUX "linux2022"

#define PRINT_TIMEOUT 120000
#define PRINTED_MAX   (1 << 20)

struct two_hosts {
	struct host_call calls[PLAN_HOSTS];
	xmlDoc *able[2]; /* <domainCapabilities> */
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

/* The bridge of another guest's first card. */
static void find_others_bridge(const struct add *add, char ret[64])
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

/* The one that is wanted, else that of the other guests, else the first that both hosts have. */
static enum exit_code find_bridge(struct add *add)
{
	const struct guest *guest = &add->guest;
	size_t size;
	const char *list = reply_part(guest->reply[0], "bridges", &size);

	if (add_options.bridge)
		snprintf(add->bridge, sizeof(add->bridge), "%s", add_options.bridge);
	else
		find_others_bridge(add, add->bridge);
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

/* Any number that no guest of the two hosts has. */
static void find_mac(struct add *add)
{
	bool taken = true;

	while (taken) {
		char id[37];

		guest_new_uuid(id);
		snprintf(add->mac, sizeof(add->mac), "52:54:00:%.2s:%.2s:%.2s", id, id + 2, id + 4);
		taken = false;
		for (int i = 0; i < add->guest.count; i++)
			taken = taken || strcasestr(add->guest.reply[i], add->mac);
	}
}

/* Runs virt-install, which says what it would define. NULL, and why has been told. */
static xmlDoc *print_definition(const struct add *add)
{
	char path[PATH_MAX], name[300], memory[32], vcpus[32], card[128];
	const char *const argv[] = { path, "--connect", "qemu:///system", "--print-xml", "1",
		"--import", "--disk", "none", "--check", "all=off", "--graphics", "vnc", "--osinfo",
		add_options.system ? add_options.system : ANY_LINUX, "--name", name, "--uuid",
		add->uuid, "--memory", memory, "--vcpus", vcpus, "--network", card, NULL };
	struct child child = { .argv = argv };
	struct deadline deadline = deadline_in(PRINT_TIMEOUT);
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
	snprintf(card, sizeof(card), "bridge=%s,mac=%s", add->bridge, add->mac);
	r = child_capture(&child, &deadline, PRINTED_MAX, &text, &size);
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
static bool is_older(const char *one, const char *other)
{
	int major[2] = { 0 }, minor[2] = { 0 };

	sscanf(one, "pc-q35-%d.%d", &major[0], &minor[0]);
	sscanf(other, "pc-q35-%d.%d", &major[1], &minor[1]);
	return major[0] < major[1] || (major[0] == major[1] && minor[0] < minor[1]);
}

/* Each host calls its newest machine q35: the guest gets the older of the two. */
static void choose_machine(xmlNode *domain, const struct two_hosts *hosts)
{
	xmlNode *type = xml_child(xml_child(domain, "os"), "type");
	const char *chosen = NULL;
	xmlChar *names[2];

	for (int i = 0; i < 2; i++) {
		const xmlNode *root = xmlDocGetRootElement(hosts->able[i]);

		names[i] = root ? xmlNodeGetContent(xml_child(root, "machine")) : NULL;
		if (names[i] && (!chosen || is_older((char *)names[i], chosen)))
			chosen = (char *)names[i];
	}
	if (chosen && xml_is(type, "machine", "q35")) {
		xmlSetProp(type, TEXT("machine"), TEXT(chosen));
	} else if (chosen && strncmp(xml_get(type, "machine"), "pc-i440fx-", 10) == 0) {
		char older[64]; /* its versions are qemu's, too */

		snprintf(older, sizeof(older), "pc-i440fx%s", strrchr(chosen, '-'));
		xmlSetProp(type, TEXT("machine"), TEXT(older));
	}
	xmlFree(names[0]);
	xmlFree(names[1]);
}

/* What libvirt calls host-model there: <model> and <feature>, for xmlFree(). */
static char *print_cpu(xmlDoc *able)
{
	const xmlNode *mode = xml_child(xml_child(xmlDocGetRootElement(able), "cpu"), "mode");
	xmlBuffer *buffer = xmlBufferCreate();
	char *text;

	while (mode && !xml_is(mode, "name", "host-model"))
		mode = xml_next(mode, "mode");
	if (mode)
		xmlNodeDump(buffer, able, (xmlNode *)mode, 0, 0);
	text = strdup((const char *)xmlBufferContent(buffer));
	xmlBufferFree(buffer);
	return text;
}

/* The CPU that both hosts can give a guest, as libvirt finds it; NULL: it does not. */
static xmlDoc *find_common_cpu(const char *models)
{
	struct host_call call = {
		.host = "here", .commands = shell_command("relevo_cpu_baseline"), .input = models
	};
	struct deadline deadline = deadline_in(PRINT_TIMEOUT);
	xmlDoc *found;

	host_call_all("here", &call, 1, &deadline);
	found = call.status == 0 ? xml_read_bare(call.text, call.size) : NULL;
	free(call.text);
	return found;
}

/* A guest that moves live takes its CPU along. An emulated one is the same everywhere. */
static void choose_cpu(xmlNode *domain, const struct two_hosts *hosts)
{
	auto_free char *here = hosts->able[0] ? print_cpu(hosts->able[0]) : strdup("");
	auto_free char *there = hosts->able[1] ? print_cpu(hosts->able[1]) : strdup("");
	auto_free char *models = NULL;
	xmlDoc *common;

	if (strcmp(here, there) == 0 && *here && !xml_is(domain, "type", "qemu"))
		return;
	remove_nodes(domain, "cpu");
	if (xml_is(domain, "type", "qemu") || !*here || !*there)
		return;
	if (asprintf(&models, "<all>\n%s\n%s\n</all>\n", here, there) < 0)
		abort();
	common = find_common_cpu(models);
	if (common)
		xmlAddChild(domain, xmlDocCopyNode(xmlDocGetRootElement(common), domain->doc, 1));
	xmlFreeDoc(common);
}

/* IDE and SATA are for systems that have no virtio, as the card shows that was chosen for them. */
static const char *disk_bus(const xmlNode *domain)
{
	const xmlNode *card = xml_child(xml_child(domain, "devices"), "interface");

	return !card || xml_is(xml_child(card, "model"), "type", "virtio") ? "virtio" : "sata";
}

/* The device, or with `cd` the file of a CD. */
static void write_drive(
	xmlNode *devices, const char *path, const char *name, const char *bus, bool cd)
{
	bool file = strncmp(path, "/dev/", 5) != 0;
	xmlNode *disk = new_element(devices, "disk", "type", file ? "file" : "block"), *part;

	xmlSetProp(disk, TEXT("device"), TEXT(cd ? "cdrom" : "disk"));
	part = new_element(disk, "driver", "name", "qemu");
	xmlSetProp(part, TEXT("type"), TEXT(file && !cd ? "qcow2" : "raw"));
	if (!cd)
		xmlSetProp(part, TEXT("cache"), TEXT("none"));
	part = new_element(disk, "source", file ? "file" : "dev", path);
	if (cd) /* a guest starts also where the file is missing */
		xmlSetProp(part, TEXT("startupPolicy"), TEXT("optional"));
	part = new_element(disk, "target", "dev", name);
	xmlSetProp(part, TEXT("bus"), TEXT(bus));
	if (cd)
		new_element(disk, "readonly", NULL, NULL);
}

/* An empty disk does not boot, so that the CD is the next; once it has a system it is the first. */
static void write_boot(xmlNode *domain)
{
	xmlNode *os = xml_child(domain, "os");

	remove_nodes(os, "boot");
	new_element(os, "boot", "dev", "hd");
	if (add_options.iso)
		new_element(os, "boot", "dev", "cdrom");
}

/* The name and the bus under which its system knows the disk; for free(). */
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
	const char *bus = disk_bus(domain);
	auto_free char *old = add->taken ? find_old_target(devices, &bus) : NULL;

	remove_nodes(devices, "disk");
	remove_nodes(devices, "emulator"); /* each host has its own */
	write_drive(devices, add->disk, old ? old : *bus == 'v' ? "vda" : "sda", bus, false);
	if (add_has_seed() && *bus == 'v') {
		/* The kernels of many cloud images know neither IDE nor SATA. */
		xmlSetProp(new_element(devices, "controller", "type", "scsi"), TEXT("model"),
			TEXT("virtio-scsi"));
		write_drive(devices, add_seed_path(add), "sda", "scsi", true);
	} else if (add_has_seed()) {
		write_drive(devices, add_seed_path(add), "sdb", "sata", true);
	}
	if (add_options.iso)
		write_drive(devices, add_options.iso, "sdc", "sata", true);
}

/* What the agent relies on. */
static void write_events(xmlNode *domain)
{
	static const char *const events[][2] = { { "on_poweroff", "destroy" },
		{ "on_reboot", "restart" }, { "on_crash", "destroy" } };

	for (size_t i = 0; i < ARRAY_SIZE(events); i++) {
		remove_nodes(domain, events[i][0]);
		xmlNewTextChild(domain, NULL, TEXT(events[i][0]), TEXT(events[i][1]));
	}
}

/* Its name is where people look for it; and what stands above all is about the other guest. */
static void put_first(xmlNode *domain)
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

/* Another guest's file, with a name, UUID and addresses of its own. */
static xmlDoc *copy_definition(struct add *add)
{
	const char *file = cib_parameter(add->model, "config");
	auto_free char *part = NULL, *copy = NULL;
	struct guest_xml guest;
	const char *text;
	xmlNode *card;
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
	put_first(xmlDocGetRootElement(document));
	card = xml_child(xml_child(xmlDocGetRootElement(document), "devices"), "interface");
	if (card)
		xmlSetProp(xml_child(card, "mac"), TEXT("address"), TEXT(add->mac));
	for (; card; card = xml_next(card, "interface"))
		remove_nodes(card, "link"); /* which is down for a restored guest */
	return document;
}

/* The definition of a guest that is taken over: it keeps its UUID and addresses. */
static xmlDoc *read_definition(struct add *add)
{
	xmlDoc *document = xml_read_bare(add->taken, strlen(add->taken));
	xmlNode *card =
		xml_child(xml_child(xmlDocGetRootElement(document), "devices"), "interface");

	for (; card; card = xml_next(card, "interface"))
		remove_nodes(card, "target"); /* the name of the host's end */
	return document;
}

/* The sizes that were given, or those of the other guest. */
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

static enum exit_code write_definition(struct add *add, const struct two_hosts *hosts)
{
	xmlDoc *document = add->taken         ? read_definition(add)
			   : add_options.like ? copy_definition(add)
					      : print_definition(add);
	xmlNode *domain = document ? xmlDocGetRootElement(document) : NULL;
	xmlChar *text = NULL;
	int size;

	if (!document)
		return EXIT_REFUSED;
	if (add_options.like || add->taken) {
		write_sizes(add, domain);
	} else {
		choose_machine(domain, hosts);
		choose_cpu(domain, hosts);
		write_events(domain);
	}
	write_disk_devices(add, domain);
	write_boot(domain);
	xmlDocDumpFormatMemory(document, &text, &size, 1);
	/* Without the line <?xml ...?>, as people write these files. */
	if (asprintf(&add->text, "%s\n%s", GUEST_UNFINISHED, strchr((char *)text, '\n') + 1) < 0)
		abort();
	xmlFree(text);
	xmlFreeDoc(document);
	return EXIT_OK;
}

enum exit_code add_write_system(struct add *add)
{
	const char *const names[] = { add->home, add->away };
	struct two_hosts hosts = { 0 };
	enum exit_code code = host_ask_all(hosts.calls, add->guest.self, names, 2,
		shell_command("relevo_domain_capabilities"));

	guest_new_uuid(add->uuid);
	find_mac(add);
	for (int i = 0; i < 2 && code == EXIT_OK; i++)
		hosts.able[i] = xml_read_bare(hosts.calls[i].text, hosts.calls[i].size);
	if (code == EXIT_OK && !add_options.like && !add->taken)
		code = find_bridge(add);
	if (code == EXIT_OK)
		code = write_definition(add, &hosts);
	for (int i = 0; i < 2; i++) {
		free(hosts.calls[i].text);
		if (hosts.able[i])
			xmlFreeDoc(hosts.able[i]);
	}
	return code;
}
