// SPDX-License-Identifier: GPL-2.0-or-later
/* add_host_settings: guest/vm_needs.h lists what the adapted settings need of each host. */
#include "verbs/add/add_host_settings.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest_check.h"
#include "guest/guest_identity.h"
#include "guest/guest_read.h"
#include "guest/vm_definition.h"
#include "guest/vm_needs.h"
#include "guest/vm_portable.h"
#include "remote/reply.h"

#define LOOPBACK "127.0.0.1"

/* The VM remains on the host where it is, so the addresses and ports there remain right. */
static bool stays(const struct add *add)
{
	return add_options.adopt && guest_is_local(&add->guest);
}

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
	struct add *add, const xmlNode *device, xmlNode *element, const char *attribute)
{
	const char *address = xml_get(element, attribute);

	if (stays(add) || vm_is_common_address(address))
		return;
	add_note(add, "its <%s> listens on " LOOPBACK " in place of %s, which only one host has",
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

static void adapt_graphics(struct add *add, xmlNode *graphics)
{
	if (!stays(add))
		free_screen_ports(add, graphics);
	listen_locally(add, graphics, graphics, "listen");
	for (xmlNode *listen = xml_child(graphics, "listen"); listen;
		listen = xml_next(listen, "listen"))
		if (!xml_is(listen, "type", "network"))
			listen_locally(add, graphics, listen, "address");
}

static enum exit_code refuse_taken(const struct add *add, const xmlNode *device, const char *what)
{
	return cli_error(0, "give it another one in its definition",
		"the <%s> of '%s' has %s, like another VM, so they could not run on one host",
		name_of(device), add->name, what);
}

/* A serial port, a console or a channel. */
static enum exit_code adapt_character_device(struct add *add, xmlNode *device)
{
	const char *log = xml_get(xml_child(device, "log"), "file");
	bool is_file = xml_is(device, "type", "file");

	for (xmlNode *source = vm_reference_of(device).source; source;
		source = vm_next_source(source)) {
		const char *path = xml_get(source, "path"), *port = xml_get(source, "service");
		bool is_bound = xml_is(source, "mode", "bind");

		if (is_bound && xml_named(device, "channel") && vm_needs_is_generated(path) &&
			strstr(path, xml_get(xml_child(device, "target"), "name"))) {
			xml_remove(source); /* libvirt has generated it, and does so again */
			break;
		}
		if (is_bound && is_taken(add, "service", port))
			return refuse_taken(add, device, arena_printf("the port %s", port));
		if ((is_bound || is_file) && is_taken(add, "path", path))
			return refuse_taken(add, device, arena_printf("'%s'", path));
		if (is_bound)
			listen_locally(add, device, source, "host");
	}
	if (is_taken(add, "file", log))
		return refuse_taken(add, device, arena_printf("'%s'", log));
	return EXIT_OK;
}

static void adapt_interface(struct add *add, xmlNode *nic)
{
	const char *tap = xml_get(xml_child(nic, "target"), "dev");

	if (is_taken(add, "dev", tap)) {
		add_note(add,
			"its network card loses the name '%s' on the host, which another VM has",
			tap);
		xml_remove_all(nic, "target");
	}
}

static void adapt_vsock(struct add *add, xmlNode *vsock)
{
	xmlNode *id = xml_child(vsock, "cid");

	if (xml_is(id, "auto", "yes") || !*xml_get(id, "address") || stays(add))
		return;
	add_note(add, "its <vsock> gets a free address in place of %s", xml_get(id, "address"));
	xml_set(id, "auto", "yes");
	xml_set(id, "address", NULL);
}

static enum exit_code adapt_device(struct add *add, xmlNode *device)
{
	if (vm_is_character_device(device))
		return adapt_character_device(add, device);
	if (xml_named(device, "graphics"))
		adapt_graphics(add, device);
	else if (xml_named(device, "interface"))
		adapt_interface(add, device);
	else if (xml_named(device, "vsock"))
		adapt_vsock(add, device);
	return EXIT_OK;
}

/* Without a <seclabel>, libvirt generates a label with each driver that the host has. */
static void adapt_labels(struct add *add, xmlNode *parent)
{
	for (xmlNode *label = xml_child(parent, NULL), *next; label; label = next) {
		const char *model = xml_get(label, "model");

		next = xml_next(label, NULL);
		if (!xml_named(label, "seclabel")) {
			adapt_labels(add, label);
		} else if (xml_is(label, "type", "dynamic") && !xml_child(label, "baselabel")) {
			add_note(add,
				"its <seclabel>%s%s is dropped, so that each host uses its own security drivers",
				*model ? " of " : "", model);
			xml_remove(label);
		}
	}
}

/* On Xen, only the facts have the CPUs of the machine. The pins may be what makes the VM fast
 * enough, so they are not dropped. */
static enum exit_code check_pins(struct add *add, const xmlNode *setting)
{
	const struct guest *guest = &add->guest;
	long cpu = vm_needs_find_highest(xml_get(setting, "cpuset"));

	for (int i = 0; i < guest->count; i++)
		if (guest->facts[i].cpus && cpu >= guest->facts[i].cpus)
			return cli_error(0, "change or delete that cpuset in its definition",
				"the <%s> of '%s' names CPU %ld, and '%s' has %d CPUs",
				name_of(setting), add->name, cpu, guest->hosts[i],
				guest->facts[i].cpus);
	xml_each (part, setting, NULL)
		if (check_pins(add, part) != EXIT_OK)
			return EXIT_REFUSED;
	return EXIT_OK;
}

enum exit_code add_adapt_host_settings(struct add *add, xmlNode *domain)
{

	if (!stays(add))
		replace_sdl(add, xml_child(domain, "devices"));
	for (xmlNode *device = xml_child(xml_child(domain, "devices"), NULL); device;
		device = xml_next(device, NULL))
		if (adapt_device(add, device) != EXIT_OK)
			return EXIT_REFUSED;
	adapt_labels(add, domain);
	xml_each (setting, domain, NULL)
		if (add_is_xen(add) &&
			(xml_named(setting, "vcpu") || xml_named(setting, "cputune")) &&
			check_pins(add, setting) != EXIT_OK)
			return EXIT_REFUSED;
	guest_check_needs(&add->plan, &add->guest, domain,
		NEED_DEVICE | (stays(add) ? 0 : NEED_PAGES), "the VM could not start");
	if (add->host_list == HOST_LIST_POOL && !vm_is_portable(domain)) {
		add->host_list = HOST_LIST_FIXED;
		add_note(add,
			"it will not get hosts that join later, because its definition has settings or devices of its host");
	}
	return EXIT_OK;
}
