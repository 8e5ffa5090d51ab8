// SPDX-License-Identifier: GPL-2.0-or-later
/* guest_check: otherwise what the second host lacks would show at the first failover. */
#include "guest/guest_check.h"

#include <libxml/tree.h>
#include <stdbool.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/xml.h"
#include "cli/arena.h"
#include "guest/guest.h"
#include "guest/hypervisor.h"
#include "guest/xml_edit.h"
#include "libvirt/virt_xml.h"
#include "remote/plan.h"
#include "remote/shell.h"

#define XEN_SCRIPTS "/etc/xen/scripts"

/*
 * For KVM, libvirt creates the tap device of a NIC even for a trial, and runs its script. So that
 * trial has no NICs.
 */
static const char *prepare_trial(const char *definition)
{
	xmlDoc *document = xml_read_bare(definition, strlen(definition));
	xmlNode *domain = document ? xmlDocGetRootElement(document) : NULL;
	const char *text;

	if (domain && hypervisor_of_domain(domain) != &hypervisor_xen)
		xml_remove_all(xml_child(domain, "devices"), "interface");
	text = domain ? xml_dump(domain, false) : definition;
	xmlFreeDoc(document);
	return text;
}

void guest_check_definition(struct plan *plan, const struct guest *guest, const char *definition)
{
	const char *trial = prepare_trial(definition);
	const char *old = guest->primitive && guest->text ? prepare_trial(guest->text) : NULL;

	if (strlen(definition) >= DOMAIN_XML_MAX)
		plan_add_check(plan, guest->self, "the agent could not read the definition",
			shell_command("relevo_fail %s", "it would be larger than 1 MiB"));
	plan_add_check(plan, guest->all, "libvirt could not start the VM",
		shell_command("relevo_check_definition %s", guest->uri))
		->input = arena_printf("%s\n<!-- before -->\n%s", trial, old ? old : "");
}

static void check_interface(
	struct commands *commands, const struct guest *guest, const xmlNode *interface)
{
	const xmlNode *source = xml_child(interface, "source");
	const char *script = xml_get(xml_child(interface, "script"), "path");
	const char *bridge = xml_get(source, "bridge");

	if (*script && guest_hypervisor(guest) == &hypervisor_xen) {
		shell_add(commands, "relevo_check_path %s",
			*script == '/' ? script : arena_printf(XEN_SCRIPTS "/%s", script));
		if (strstr(script, "openvswitch")) /* it takes BRIDGE.VLAN and BRIDGE:TRUNK */
			bridge = arena_printf("%.*s", (int)strcspn(bridge, ".:"), bridge);
	}
	if (xml_is(interface, "type", "network"))
		shell_add(commands, "relevo_check_network %s %s", guest->uri,
			xml_get(source, "network"));
	else if (xml_is(interface, "type", "bridge"))
		shell_add(commands, "relevo_check_interface %s", bridge);
	else if (xml_is(interface, "type", "direct"))
		shell_add(commands, "relevo_check_interface %s", xml_get(source, "dev"));
}

void guest_check_dependencies(struct plan *plan, const struct guest *guest, const xmlNode *domain)
{
	static const char *const boot_files[] = { "kernel", "initrd", "dtb", "loader" };
	const xmlNode *devices = xml_child(domain, "devices");
	const char *template = xml_get(xml_child(xml_child(domain, "os"), "nvram"), "template");
	struct commands commands = { 0 };

	xml_each (interface, devices, "interface")
		check_interface(&commands, guest, interface);
	for (size_t i = 0; i < ARRAY_SIZE(boot_files); i++) {
		const char *path = xml_text(xml_child(xml_child(domain, "os"), boot_files[i]));

		if (*path == '/' && !hypervisor_is_xen_grub(path)) /* add names its package */
			shell_add(&commands, "relevo_check_path %s", path);
	}
	if (*template)
		shell_add(&commands, "relevo_check_path %s", template);
	xml_each (filesystem, devices, "filesystem")
		if (*xml_get(xml_child(filesystem, "source"), "dir") == '/')
			shell_add(&commands, "relevo_check_path %s",
				xml_get(xml_child(filesystem, "source"), "dir"));
	if (commands.text)
		plan_add_check(plan, guest->all, "the VM could not start", commands);
}
