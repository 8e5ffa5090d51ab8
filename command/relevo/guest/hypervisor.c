// SPDX-License-Identifier: GPL-2.0-or-later
/* hypervisor: the agent accepts a Xen VM by the parameter xmfile, or by a URI and either format. */
#include "guest/hypervisor.h"

#include "cli/common.h"
#include "guest/hypervisor_uri.h"
#include "guest/vm_definition.h"
#include "guest/xen.h"
#include "guest/xl_config.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"

#define QUERY_TIMEOUT_MS 60000

const struct hypervisor hypervisor_kvm = {
	.name = "KVM",
	.uri = HYPERVISOR_KVM_URI,
	.domain_type = "kvm",
	.disk_driver = "qemu",
	.disk_bus = "virtio",
	.disk_prefix = "vd",
	.image_format = "qcow2",
	.nic_model = "virtio",
	.mac_prefix = "52:54:00",
	.grow_disk = "relevo_grow_disk",
	.announce_size = "relevo_announce_size",
	.remove_domain_state = "relevo_remove_domain_state",
};

/* The driver phy is the kernel's blkback, which needs no QEMU. It reaches a file by a loop device.
 */
const struct hypervisor hypervisor_xen = {
	.name = "Xen",
	.uri = HYPERVISOR_XEN_URI,
	.domain_type = "xen",
	.disk_driver = "phy",
	.disk_bus = "xen",
	.disk_prefix = "xvd",
	.image_format = "raw",
	.mac_prefix = "00:16:3e",
	.grow_disk = "relevo_xen_grow_disk",
	.announce_size = "relevo_xen_announce_size",
	.remove_domain_state = "relevo_xen_remove_domain_state",
	.lacks = {
		[FEATURE_CPU_MODEL] = "Xen has no CPU models, and gives a VM the CPU of its host",
		[FEATURE_FIRMWARE_STATE] =
			"libvirt gives a Xen VM neither lasting UEFI variables, nor Secure Boot, nor a TPM",
		[FEATURE_OPTIONAL_MEDIUM] = "Xen does not start a VM whose medium is missing",
		[FEATURE_IMAGE_GROWTH] = "Xen reads the size of a file only when it opens it",
		[FEATURE_IMAGE_MIGRATION] =
			"Xen writes to a file through the page cache of its host, which the other host does not see",
		[FEATURE_HIDDEN_GROWTH] = "Xen shows it to the VM at once",
	},
};

const struct hypervisor *hypervisor_of_uri(const char *uri)
{
	return strncasecmp(uri, "xen", 3) == 0 ? &hypervisor_xen : &hypervisor_kvm;
}

const struct hypervisor *hypervisor_of_host(const struct host_facts *facts)
{
	return facts->is_xen ? &hypervisor_xen : &hypervisor_kvm;
}

const struct hypervisor *hypervisor_of_domain(const xmlNode *domain)
{
	return xml_is(domain, "type", hypervisor_xen.domain_type) ? &hypervisor_xen
								  : &hypervisor_kvm;
}

/* A guest of Xen may be a KVM host, so being on Xen only says that it is worth asking. */
const struct hypervisor *hypervisor_of_this_host(void)
{
	auto_free char *uri = NULL;

	if (xen_is_here(hypervisor_xen.uri))
		uri = host_run("localhost", "localhost", shell_command("relevo_libvirt_uri"),
			QUERY_TIMEOUT_MS, NULL);
	return hypervisor_of_uri(uri ? uri : "");
}

static bool has_xl_parameters(const xmlNode *primitive)
{
	return *cib_parameter(primitive, "xmfile") || xml_is(cib_agent(primitive), "type", "Xen");
}

const char *hypervisor_resource_uri(const xmlNode *primitive)
{
	if (*cib_parameter(primitive, "hypervisor"))
		return cib_parameter(primitive, "hypervisor");
	return has_xl_parameters(primitive) ? hypervisor_xen.uri : hypervisor_kvm.uri;
}

const char *hypervisor_resource_file(const xmlNode *primitive)
{
	return cib_parameter(primitive, *cib_parameter(primitive, "config") ? "config" : "xmfile");
}

const char *guest_resource_file(const struct guest *guest, int host, const xmlNode *primitive)
{
	if (!primitive)
		return "";
	return reply_text(guest->reply[host],
		primitive == guest->primitive
			? "file"
			: arena_printf("other %s", hypervisor_resource_file(primitive)));
}

const struct vm_definition *guest_resource_definition(
	const struct guest *guest, int host, const xmlNode *primitive)
{
	const char *text = guest_resource_file(guest, host, primitive);

	return vm_definition_read(text, strlen(text), xml_get(primitive, "id"));
}

bool guest_has_xl_file(const struct guest *guest, const xmlNode *primitive)
{
	if (!primitive)
		return false;
	if (has_xl_parameters(primitive))
		return true;
	for (int i = 0; i < guest->count; i++) {
		const char *text = guest_resource_file(guest, i, primitive);
		size_t size = strlen(text);
		char why[XL_CONFIG_WHY];
		struct xl_config config;

		if (xl_config_is(text, size) && xl_config_parse(text, size, &config, why) == 0)
			return true;
	}
	return false;
}

const struct hypervisor *hypervisor_of_resource(const struct guest *guest, const xmlNode *primitive)
{
	const struct hypervisor *found = hypervisor_of_uri(hypervisor_resource_uri(primitive));

	if (guest_has_xl_file(guest, primitive))
		return &hypervisor_xen;
	for (int i = 0; i < guest->count && found == &hypervisor_kvm; i++) {
		const struct vm_definition *definition =
			guest_resource_definition(guest, i, primitive);

		if (definition && !definition->is_xl)
			found = hypervisor_of_domain(definition->domain);
	}
	return found;
}

const struct host_facts *guest_nearest_host(const struct guest *guest)
{
	for (int i = 0; i < guest->count; i++)
		if (host_name_equal(guest->hosts[i], guest->self))
			return &guest->facts[i];
	return guest->facts;
}

const char *guest_choose_writer(const struct guest *guest)
{
	return *guest->on ? guest->on : guest_nearest_host(guest)->host;
}

const struct hypervisor *guest_hypervisor(const struct guest *guest)
{
	if (guest->primitive)
		return hypervisor_of_resource(guest, guest->primitive);
	return hypervisor_of_host(guest_nearest_host(guest));
}

struct words hypervisor_list_hosts(const struct guest *guest)
{
	const struct hypervisor *own = guest_hypervisor(guest);
	struct words hosts = { 0 };

	for (int i = 0; i < guest->count; i++)
		if (hypervisor_of_host(&guest->facts[i]) == own)
			words_add(&hosts, guest->hosts[i]);
	return hosts;
}

enum exit_code hypervisor_check_host(const struct guest *guest, const struct host_facts *facts)
{
	const struct hypervisor *own = guest_hypervisor(guest), *other = hypervisor_of_host(facts);
	const struct host_facts *reference = guest_nearest_host(guest);
	const char *hint = "choose hosts with the same hypervisor";

	if (own == other)
		return EXIT_OK;
	if (facts->has_unbooted_xen || reference->has_unbooted_xen)
		hint = arena_printf("'%s' has Xen installed: reboot it into Xen",
			facts->has_unbooted_xen ? facts->host : reference->host);
	if (guest->primitive)
		return cli_error(0, hint, "'%s' is a %s VM, and '%s' is a %s host", guest->name,
			own->name, facts->host, other->name);
	return cli_error(0, hint, "'%s' cannot run on both '%s', a %s host, and '%s', a %s host",
		guest->name, reference->host, own->name, facts->host, other->name);
}

enum exit_code hypervisor_require(
	const struct guest *guest, enum hypervisor_feature feature, const char *request)
{
	const char *why = guest_hypervisor(guest)->lacks[feature];

	if (!why)
		return EXIT_OK;
	return cli_error(0, "leave it out; docs/xen.md lists what Xen cannot do",
		"%s is not possible for '%s': %s", request, guest->name, why);
}

bool hypervisor_is_xen_grub(const char *kernel)
{
	return strncmp(kernel, XEN_GRUB_DIRECTORY, strlen(XEN_GRUB_DIRECTORY)) == 0;
}

/* For a guest, "hdc", "xvdc" and the partition "xvdc1" are the same drive. */
static bool has_drive_letter(const xmlDoc *definition, char letter)
{
	vm_each_disk (disk, xmlDocGetRootElement(definition)) {
		const char *name = strchr(disk.target, 'd');

		if (name && name[1] == letter && (name[2] < 'a' || name[2] > 'z'))
			return true;
	}
	return false;
}

const char *hypervisor_free_xen_target(const xmlDoc *definition, char first, char last)
{
	for (char letter = first; letter <= last; letter++)
		if (!has_drive_letter(definition, letter))
			return arena_printf("%s%c", hypervisor_xen.disk_prefix, letter);
	return NULL;
}
