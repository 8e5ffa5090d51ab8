// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_pci: matches the devices of a definition with those in the XML of the running VM. */
#include "verbs/change/guest_pci.h"

#include "cli/common.h"
#include "cli/xml_edit.h"

#define FIRST_FREE_SLOT 3 /* i440fx has its chipset and the video card before it */
#define SLOTS           32

static xmlNode *get_devices(const xmlDoc *document)
{
	return xml_child(xmlDocGetRootElement(document), "devices");
}

/* True if the definition leaves an attribute to libvirt, or gives it the value that it has. */
static bool allows(const xmlNode *defined, const xmlNode *running, const char *attribute)
{
	return !*xml_get(defined, attribute) ||
	       strcasecmp(xml_get(defined, attribute), xml_get(running, attribute)) == 0;
}

static bool is_same_device(const xmlNode *defined, const xmlNode *running)
{
	if (xml_named(defined, "disk"))
		return xml_is(xml_child(defined, "target"), "dev",
			       xml_get(xml_child(running, "target"), "dev")) &&
		       allows(xml_child(defined, "target"), xml_child(running, "target"), "bus");
	if (xml_named(defined, "interface"))
		return allows(xml_child(defined, "mac"), xml_child(running, "mac"), "address");
	if (xml_named(defined, "controller") && !allows(defined, running, "index"))
		return false;
	return allows(defined, running, "type") && allows(defined, running, "model") &&
	       allows(defined, running, "bus");
}

/* The first device of the definition that matches, and is not yet marked as another one's match. */
static xmlNode *find_match(xmlNode *devices, const xmlNode *running)
{
	const char *name = (const char *)running->name;

	for (xmlNode *device = xml_child(devices, name); device; device = xml_next(device, name))
		if (!device->_private && is_same_device(device, running))
			return device;
	return NULL;
}

/* libvirt adds these by itself, and the addresses of other devices refer to the controllers. */
static xmlNode *add_implicit(xmlNode *devices, const xmlNode *running)
{
	xmlNode *copy;

	if (!xml_named(running, "controller") &&
		(!(xml_named(running, "video") || xml_named(running, "memballoon")) ||
			xml_child(devices, (const char *)running->name)))
		return NULL;
	xmlNodeAddContent(devices, (const xmlChar *)"  ");
	copy = xml_add_copy(devices, running);
	xmlAddChild(devices, xmlNewText((const xmlChar *)"\n  "));
	xml_remove_all(copy, "alias");
	return copy;
}

void guest_pin_addresses(xmlDoc *definition, const xmlDoc *running)
{
	xmlNode *devices = get_devices(definition);

	if (!running || !devices)
		return;
	xml_each (device, get_devices(running), NULL) {
		const xmlNode *address = xml_child(device, "address");
		xmlNode *match = find_match(devices, device);
		bool is_pci = xml_is(address, "type", "pci");

		if (!match && (is_pci || xml_is(device, "type", "pci")))
			match = add_implicit(devices, device);
		if (!match)
			continue;
		match->_private = match;
		if (xml_named(device, "controller") && *xml_get(device, "index"))
			xml_set(match, "index", xml_get(device, "index"));
		if (is_pci && !xml_child(match, "address"))
			xml_add_copy(match, address);
	}
	for (xmlNode *device = xml_child(devices, NULL); device; device = xml_next(device, NULL))
		device->_private = NULL;
}

static bool is_occupied(const xmlDoc *document, long bus, long slot)
{
	xml_each (device, get_devices(document), NULL) {
		const xmlNode *address = xml_child(device, "address");

		if (xml_is(address, "type", "pci") &&
			strtol(xml_get(address, "bus"), NULL, 0) == bus &&
			strtol(xml_get(address, "slot"), NULL, 0) == slot)
			return true;
	}
	return false;
}

bool guest_assign_address(xmlNode *device, const xmlDoc *running)
{
	bool has_pci = false;

	xml_each (controller, get_devices(running), "controller") {
		bool is_port = xml_is(controller, "model", "pcie-root-port");
		long bus = strtol(xml_get(controller, "index"), NULL, 10);

		has_pci = has_pci || xml_is(controller, "type", "pci");
		if (!is_port && !xml_is(controller, "model", "pci-root") &&
			!xml_is(controller, "model", "pci-bridge") &&
			!xml_is(controller, "model", "pcie-to-pci-bridge"))
			continue;
		for (long slot = is_port ? 0 : FIRST_FREE_SLOT; slot < (is_port ? 1 : SLOTS);
			slot++) {
			if (is_occupied(running, bus, slot) || is_occupied(device->doc, bus, slot))
				continue;
			xml_add(device, "address", "type", "pci", "domain", "0x0000", "bus",
				arena_printf("0x%02lx", bus), "slot", arena_printf("0x%02lx", slot),
				"function", "0x0", NULL);
			return true;
		}
	}
	return !has_pci; /* Xen */
}
