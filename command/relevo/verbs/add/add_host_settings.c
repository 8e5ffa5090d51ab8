// SPDX-License-Identifier: GPL-2.0-or-later
/* add_host_settings: guest_check.c has the checks of bridges and boot files. */
#include "verbs/add/add_host_settings.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/xml.h"
#include "cli/arena.h"
#include "cli/xml_edit.h"
#include "guest/guest_identity.h"
#include "guest/guest_read.h"
#include "guest/vm_definition.h"
#include "guest/vm_portable.h"
#include "remote/plan.h"
#include "remote/reply.h"
#include "remote/shell.h"

#define LOOPBACK "127.0.0.1"

struct adaption {
	struct add *add;
	struct commands checks;
	bool stays; /* on the host where it is, so the addresses and ports there remain right */
};

static const char *name_of(const xmlNode *element)
{
	return (const char *)element->name;
}

/* True if the definition of another VM on the hosts has this attribute. */
static bool is_taken(const struct add *add, const char *attribute, const char *value)
{
	const char *own = arena_printf("<name>%s</name>", add->name);
	const char *forms[] = { arena_printf(" %s='%s'", attribute, value),
		arena_printf(" %s=\"%s\"", attribute, value) };
	struct words others = guest_list_other_definitions(&add->guest, -1);

	for (int i = 0; i < others.count && *value; i++)
		if (!strstr(others.word[i], own) &&
			(strstr(others.word[i], forms[0]) || strstr(others.word[i], forms[1])))
			return true;
	return false;
}

static void listen_locally(
	struct adaption *adaption, const xmlNode *device, xmlNode *element, const char *attribute)
{
	const char *address = xml_get(element, attribute);

	if (adaption->stays || vm_is_common_address(address))
		return;
	add_note(adaption->add,
		"its <%s> listens on " LOOPBACK " in place of %s, which only one host has",
		name_of(device), address);
	xml_set(element, attribute, LOOPBACK);
}

/* libvirt gives any free port to the VMs that start earlier, so a fixed one is never safe. */
static void free_screen_ports(struct add *add, xmlNode *graphics)
{
	const char *port = *xml_get(graphics, "port") ? "port" : "tlsPort";

	if (!xml_is(graphics, "autoport", "yes") &&
		(strtol(xml_get(graphics, "port"), NULL, 10) > 0 ||
			strtol(xml_get(graphics, "tlsPort"), NULL, 10) > 0)) {
		add_note(add,
			"its screen gets a free port in place of %s, which another VM may have after a failover (relevo console --screen finds it)",
			xml_get(graphics, port));
		/* autoport would give SPICE a port without TLS, too. */
		if (*xml_get(graphics, "tlsPort"))
			xml_set(graphics, "tlsPort", "-1");
		if (*xml_get(graphics, "port"))
			xml_set(graphics, "port", "-1");
		if (!*xml_get(graphics, "tlsPort"))
			xml_set(graphics, "autoport", "yes");
	}
	if (strtol(xml_get(graphics, "websocket"), NULL, 10) > 0) {
		add_note(add, "its WebSocket gets a free port in place of %s",
			xml_get(graphics, "websocket"));
		xml_set(graphics, "websocket", "-1");
	}
}

/* libvirt makes a directory for each run of a VM. */
static bool is_generated(const char *path)
{
	const char *own = strstr(path, "/libvirt/qemu/");

	return own && (strstr(own, "/domain-") || strncmp(own, "/libvirt/qemu/channel/", 22) == 0);
}

static void require_path(struct adaption *adaption, const xmlNode *element, const char *path)
{
	if (*path == '/')
		shell_add(&adaption->checks, "relevo_check_device_path %s %s", path,
			name_of(element));
}

/* libvirt creates a file or a socket, but not its directory. */
static void require_directory(struct adaption *adaption, const xmlNode *element, const char *path)
{
	const char *slash = strrchr(path, '/');

	if (slash && slash > path && !is_generated(path))
		require_path(adaption, element, arena_printf("%.*s", (int)(slash - path), path));
}

static bool has_vnc(const xmlNode *devices)
{
	xml_each (graphics, devices, "graphics")
		if (xml_is(graphics, "type", "vnc"))
			return true;
	return false;
}

/* QEMU can have only one screen of each type. */
static void replace_sdl(struct add *add, xmlNode *devices)
{
	for (xmlNode *graphics = xml_child(devices, "graphics"), *next; graphics; graphics = next) {
		next = xml_next(graphics, "graphics");
		if (!xml_is(graphics, "type", "sdl"))
			continue;
		if (has_vnc(devices)) {
			add_note(add,
				"its SDL screen is dropped, because SDL needs a desktop on the host");
			xml_remove(graphics);
			continue;
		}
		add_note(add, "its screen becomes VNC, because SDL needs a desktop on the host");
		xml_set(graphics, "type", "vnc");
		xml_set(graphics, "display", NULL);
		xml_set(graphics, "xauth", NULL);
		xml_set(graphics, "fullscreen", NULL);
	}
}

static void adapt_graphics(struct adaption *adaption, xmlNode *graphics)
{
	if (!adaption->stays)
		free_screen_ports(adaption->add, graphics);
	listen_locally(adaption, graphics, graphics, "listen");
	for (xmlNode *listen = xml_child(graphics, "listen"); listen;
		listen = xml_next(listen, "listen")) {
		if (!xml_is(listen, "type", "network"))
			listen_locally(adaption, graphics, listen, "address");
		require_directory(adaption, graphics, xml_get(listen, "socket"));
	}
	require_path(adaption, graphics, xml_get(xml_child(graphics, "gl"), "rendernode"));
}

static enum exit_code refuse_taken(const struct add *add, const xmlNode *device, const char *what)
{
	return cli_error(0, "give it another one in its definition",
		"the <%s> of '%s' has %s, like another VM, so they could not run on one host",
		name_of(device), add->name, what);
}

/* A serial port, a console or a channel. */
static enum exit_code adapt_character_device(struct adaption *adaption, xmlNode *device)
{
	const char *log = xml_get(xml_child(device, "log"), "file");
	bool is_file = xml_is(device, "type", "file");

	for (xmlNode *source = vm_reference_of(device).source; source;
		source = vm_next_source(source)) {
		const char *path = xml_get(source, "path"), *port = xml_get(source, "service");
		bool is_bound = xml_is(source, "mode", "bind");

		if (is_bound && xml_named(device, "channel") && is_generated(path) &&
			strstr(path, xml_get(xml_child(device, "target"), "name"))) {
			xml_remove(source); /* libvirt has generated it, and does so again */
			break;
		}
		if (is_bound && is_taken(adaption->add, "service", port))
			return refuse_taken(
				adaption->add, device, arena_printf("the port %s", port));
		if ((is_bound || is_file) && is_taken(adaption->add, "path", path))
			return refuse_taken(adaption->add, device, arena_printf("'%s'", path));
		if (is_bound)
			listen_locally(adaption, device, source, "host");
		if (is_bound || is_file || xml_is(device, "type", "pipe"))
			require_directory(adaption, device, path);
		else if (!xml_is(device, "type", "pty") && !xml_child(source, "reconnect"))
			require_path(adaption, device, path);
	}
	if (is_taken(adaption->add, "file", log))
		return refuse_taken(adaption->add, device, arena_printf("'%s'", log));
	require_directory(adaption, device, log);
	return EXIT_OK;
}

static void adapt_interface(struct adaption *adaption, xmlNode *nic)
{
	struct add *add = adaption->add;
	const char *bridge = vm_reference_of(nic).bridge;
	const char *tap = xml_get(xml_child(nic, "target"), "dev");

	if (is_taken(add, "dev", tap)) {
		add_note(add,
			"its network card loses the name '%s' on the host, which another VM has",
			tap);
		xml_remove_all(nic, "target");
	}
	if (add_is_xen(add))
		return;
	require_path(adaption, nic, xml_get(xml_child(nic, "script"), "path"));
	if (!xml_is(nic, "type", "bridge"))
		return;
	if (xml_is(xml_child(nic, "virtualport"), "type", "openvswitch"))
		shell_add(&adaption->checks, "relevo_check_open_vswitch %s", bridge);
	else if (xml_child(nic, "vlan"))
		shell_add(&adaption->checks, "relevo_check_vlan %s %s", add->guest.uri, bridge);
}

static void adapt_vsock(struct adaption *adaption, xmlNode *vsock)
{
	xmlNode *id = xml_child(vsock, "cid");

	require_path(adaption, vsock, "/dev/vhost-vsock");
	if (xml_is(id, "auto", "yes") || !*xml_get(id, "address") || adaption->stays)
		return;
	add_note(adaption->add, "its <vsock> gets a free address in place of %s",
		xml_get(id, "address"));
	xml_set(id, "auto", "yes");
	xml_set(id, "address", NULL);
}

static enum exit_code adapt_device(struct adaption *adaption, xmlNode *device)
{
	const xmlNode *source = vm_reference_of(device).source;

	if (vm_is_character_device(device))
		return adapt_character_device(adaption, device);
	if (xml_named(device, "graphics"))
		adapt_graphics(adaption, device);
	else if (xml_named(device, "interface"))
		adapt_interface(adaption, device);
	else if (xml_named(device, "vsock"))
		adapt_vsock(adaption, device);
	else if (xml_named(device, "rng"))
		require_path(adaption, device, xml_text(xml_child(device, "backend")));
	else if (xml_named(device, "input"))
		require_path(adaption, device,
			xml_get(source, *xml_get(source, "evdev") ? "evdev" : "dev"));
	else if (xml_named(device, "memory"))
		require_directory(adaption, device, xml_text(xml_child(source, "path")));
	return EXIT_OK;
}

/* Without a <seclabel>, libvirt generates a label with each driver that the host has. */
static void adapt_labels(struct adaption *adaption, xmlNode *parent)
{
	for (xmlNode *label = xml_child(parent, NULL), *next; label; label = next) {
		const char *model = xml_get(label, "model");

		next = xml_next(label, NULL);
		if (!xml_named(label, "seclabel")) {
			adapt_labels(adaption, label);
		} else if (xml_is(label, "type", "dynamic") && !xml_child(label, "baselabel")) {
			add_note(adaption->add,
				"its <seclabel>%s%s is dropped, so that each host uses its own security drivers",
				*model ? " of " : "", model);
			xml_remove(label);
		} else if (*model && strcmp(model, "none") != 0) {
			shell_add(&adaption->checks, "relevo_check_security_model %s %s",
				adaption->add->guest.uri, model);
		}
	}
}

/* The highest number in a set such as "1-4,^3,6", or -1. An excluded number does not count. */
static long find_highest(const char *set)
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

/* The pins may be what makes the VM fast enough, so they are not dropped. */
static enum exit_code check_pins(struct adaption *adaption, const xmlNode *setting)
{
	const struct guest *guest = &adaption->add->guest;
	long cpu = find_highest(xml_get(setting, "cpuset"));
	long node = find_highest(xml_get(setting, "nodeset"));

	if (cpu > 0 && !add_is_xen(adaption->add))
		shell_add(
			&adaption->checks, "relevo_check_cpu_number %ld %s", cpu, name_of(setting));
	for (int i = 0; i < guest->count && add_is_xen(adaption->add); i++)
		if (guest->facts[i].cpus && cpu >= guest->facts[i].cpus)
			return cli_error(0, "change or delete that cpuset in its definition",
				"the <%s> of '%s' names CPU %ld, and '%s' has %d CPUs",
				name_of(setting), adaption->add->name, cpu, guest->hosts[i],
				guest->facts[i].cpus);
	if (node > 0 && !add_is_xen(adaption->add))
		require_path(adaption, xml_named(setting, "memory") ? setting->parent : setting,
			arena_printf("/sys/devices/system/node/node%ld", node));
	xml_each (part, setting, NULL)
		if (check_pins(adaption, part) != EXIT_OK)
			return EXIT_REFUSED;
	return EXIT_OK;
}

static enum exit_code check_tuning(struct adaption *adaption, const xmlNode *domain)
{
	xml_each (setting, domain, NULL)
		if ((xml_named(setting, "vcpu") || xml_named(setting, "cputune") ||
			    xml_named(setting, "numatune")) &&
			check_pins(adaption, setting) != EXIT_OK)
			return EXIT_REFUSED;
	xml_each (device, xml_child(domain, "blkiotune"), "device")
		require_path(adaption, device->parent, xml_text(xml_child(device, "path")));
	if (xml_child(xml_child(domain, "memoryBacking"), "hugepages") && !adaption->stays)
		shell_add(&adaption->checks, "relevo_check_huge_pages");
	return EXIT_OK;
}

enum exit_code add_adapt_host_settings(struct add *add, xmlNode *domain)
{
	struct adaption adaption = { .add = add,
		.stays = add_options.adopt && guest_is_local(&add->guest) };

	if (!adaption.stays)
		replace_sdl(add, xml_child(domain, "devices"));
	for (xmlNode *device = xml_child(xml_child(domain, "devices"), NULL); device;
		device = xml_next(device, NULL))
		if (adapt_device(&adaption, device) != EXIT_OK)
			return EXIT_REFUSED;
	adapt_labels(&adaption, domain);
	if (check_tuning(&adaption, domain) != EXIT_OK)
		return EXIT_REFUSED;
	if (adaption.checks.text)
		plan_add_check(
			&add->plan, add->guest.all, "the VM could not start", adaption.checks);
	if (add->host_list == HOST_LIST_POOL && !vm_is_portable(domain)) {
		add->host_list = HOST_LIST_FIXED;
		add_note(add,
			"it will not get hosts that join later, because its definition has settings or devices of its host");
	}
	return EXIT_OK;
}
