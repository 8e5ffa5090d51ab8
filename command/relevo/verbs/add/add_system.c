// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_system: builds the domain XML. For KVM, virt-install chooses the devices for an operating
 * system, and only prints them. It gets no disk, because it would create storage pools for one. The
 * disk is added afterwards, with a machine type and a CPU that both hosts support, for live
 * migration.
 */
#include "verbs/add/add_system.h"

#include <ctype.h>

#include "base/child.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/firmware_store.h"
#include "guest/guest.h"
#include "guest/guest_check.h"
#include "guest/guest_cpu.h"
#include "guest/guest_firmware.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"
#include "guest/protection/protection.h"
#include "guest/vm_definition.h"
#include "libvirt/virt_xml.h"
#include "remote/reply.h"
#include "storage/vm_drives.h"
#include "verbs/add/add_context.h"
#include "verbs/add/add_disk.h"
#include "verbs/add/add_drives.h"
#include "verbs/add/add_existing.h"
#include "verbs/add/add_host_settings.h"
#include "verbs/add/add_networks.h"
#include "verbs/add/add_xen.h"
#include "verbs/add/ovf.h"

#define TOOL_TIMEOUT_MS 120000
#define OUTPUT_MAX      (1 << 20)

/* Chooses a random MAC address that no VM on its hosts has. */
static const char *choose_mac(const struct add *add)
{
	const char *address = guest_new_mac(guest_hypervisor(&add->guest)->mac_prefix);

	return add_is_in_use(add, address) ? choose_mac(add) : address;
}

/* Without an address in its definition, an imported VM would get another one at each start. */
static void complete_macs(struct add *add, const xmlNode *domain)
{
	for (xmlNode *nic = xml_child(xml_child(domain, "devices"), "interface"); nic;
		nic = xml_next(nic, "interface")) {
		const char *old = xml_get(xml_child(nic, "mac"), "address");
		const char *address;

		if (*old && add_claim(add, old))
			continue;
		address = choose_mac(add);
		xml_set(xml_child(xml_child(nic, "virtualport"), "parameters"), "interfaceid",
			NULL);
		if (*old)
			add_note(add, "it gets the MAC address %s, because another VM has %s",
				address, old);
		xml_set(xml_set_child(nic, "mac", ""), "address", address);
	}
}

/* Returns the definition that virt-install would create. Reports a failure, and returns NULL. */
static xmlDoc *run_virt_install(const struct add *add)
{
	char path[PATH_MAX];
	const char *const argv[] = { path, "--connect", hypervisor_kvm.uri, "--print-xml", "1",
		"--import", "--disk", "none", "--check", "all=off", "--graphics", "vnc", "--osinfo",
		add_choose_system(add), "--name", add->name, "--uuid", add->uuid, "--memory",
		arena_printf("%lld", add->memory >> 20), "--vcpus", arena_printf("%ld", add->vcpus),
		"--network", arena_printf("bridge=%s,mac=%s", add->bridge, add->mac), NULL };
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
	r = child_capture(&child, &deadline, OUTPUT_MAX, &text, &size);
	if (r == 0 && child.status == 0)
		document = arena_own_xml(xml_read_bare(text, size));
	if (strncmp(why, "ERROR ", 6) == 0)
		why += strcspn(why, " ") + strspn(why + 5, " ");
	if (!document)
		cli_error(r < 0 ? -r : 0, NULL,
			"virt-install cannot generate a definition for '%s'%s%s", add->name,
			*why ? ": " : "", why);
	return document;
}

/* All vCPUs but the first are hotpluggable, so that `relevo change` can take them away. */
static xmlDoc *make_unpluggable(xmlDoc *document, long vcpus)
{
	const char *text = xml_dump(xmlDocGetRootElement(document), false), *why;
	auto_free char *changed = NULL;

	if (vcpus == 1 || domain_size_change(text, strlen(text), 0, vcpus, &changed, &why) < 0)
		return document;
	return arena_own_xml(xml_read_bare(changed, strlen(changed)));
}

/* Without a topology each vCPU is a socket, of which Windows Pro uses two, and Home one. */
static void write_topology(const struct add *add, xmlNode *domain)
{
	bool is_packaged = add->ovf && add->ovf->cores && add->vcpus == add->ovf->vcpus;

	guest_set_topology(domain, add->vcpus, is_packaged ? add->ovf->cores : add->vcpus);
}

/* A definition that has no drives yet. Reports a failure, and returns NULL. */
static xmlDoc *build_new_definition(struct add *add, const struct capabilities *hosts)
{
	xmlDoc *document = NULL;
	xmlNode *domain;

	if (add_choose_bridge(add) == EXIT_OK)
		document = add_is_xen(add) ? add_xen_definition(add) : run_virt_install(add);
	if (!document)
		return NULL;
	domain = xmlDocGetRootElement(document);
	add_write_nics(add, xml_child(domain, "devices"));
	if (!add_is_xen(add)) {
		if (add_lacks_ahci(add)) /* q35 has no IDE */
			xml_set(xml_child(xml_child(domain, "os"), "type"), "machine", "pc");
		guest_choose_machine(domain, hosts);
		write_topology(add, domain);
	}
	/* The resource agent relies on these actions. */
	xml_set_child(domain, "on_poweroff", "destroy");
	xml_set_child(domain, "on_reboot", "restart");
	xml_set_child(domain, "on_crash", "destroy");
	return add_is_xen(add) ? document : make_unpluggable(document, add->vcpus);
}

/* Reports a failure, and returns NULL. */
static xmlNode *build_definition(struct add *add, const struct capabilities *hosts)
{
	xmlNode *domain;

	if (add->source_xml)
		return xmlDocGetRootElement(add_import_definition(add));
	domain = xmlDocGetRootElement(
		add_options.like ? add_copy_definition(add) : build_new_definition(add, hosts));
	if (domain && add_is_xen(add))
		add_write_xen_drives(add, domain);
	else if (domain)
		add_write_drives(add, domain);
	if (add_is_xen(add) && xml_has_text(xml_child(xml_child(domain, "os"), "type"), "hvm"))
		add_write_boot_order(domain);
	return domain;
}

/* virt-v2v names no model, and the default qemu64 cannot boot systems such as RHEL 9. */
static bool lacks_cpu_model(const xmlNode *domain)
{
	const xmlNode *cpu = xml_child(domain, "cpu");

	return add_options.import && xml_is(domain, "type", "kvm") && !xml_child(cpu, "model") &&
	       (!*xml_get(cpu, "mode") || xml_is(cpu, "mode", "custom"));
}

/* A live migration needs a CPU that both hosts can provide. An imported VM keeps the one it has. */
static enum exit_code choose_cpu(struct add *add, xmlNode *domain, const struct capabilities *hosts)
{
	const char *mode = arena_printf("%s", xml_get(xml_child(domain, "cpu"), "mode"));
	bool gets_model = add->source_xml && lacks_cpu_model(domain);
	bool is_new = gets_model || (!add_options.like && !add->source_xml);
	bool follows_host = strncmp(mode, "host-", 5) == 0 || strcmp(mode, "maximum") == 0;

	if (add_options.cpu)
		return guest_set_cpu(domain, hosts, add_options.cpu, "--cpu=");
	if (gets_model) {
		guest_set_cpu_mode(domain, "host-passthrough");
		add_note(
			add, "it gets the CPU of its hosts, because its definition names no model");
	}
	if (is_new && xml_is(domain, "type", "qemu"))
		guest_set_cpu_mode(domain, NULL); /* others are slow to emulate */
	if (!xml_is(domain, "type", "kvm") || !capabilities_differ(hosts) ||
		(!is_new && !follows_host))
		return EXIT_OK;
	if (!add->source_xml || gets_model) {
		const char *why = guest_set_common_cpu(domain, hosts);

		if (why)
			add_note(add,
				"it gets the basic CPU model qemu64, which Intel and AMD hosts both provide, because %s (systems that need x86-64-v2, such as RHEL 9, need --cpu=Westmere or better)",
				why);
		return EXIT_OK;
	}
	add->cannot_migrate = true;
	add_note(add,
		"it will stop and start instead of migrating live, because its CPU is %s and the hosts' CPUs differ (--cpu=auto gives it one that both have)",
		mode);
	return EXIT_OK;
}

/* True if libvirt is left to choose the firmware. On Debian it then enforces Secure Boot. */
static bool has_any_uefi(const xmlNode *domain)
{
	const xmlNode *os = xml_child(domain, "os");

	return xml_is(os, "firmware", "efi") && !xml_child(os, "firmware") &&
	       !xml_child(os, "loader");
}

/* The imported definition has lost these criteria by now. */
static bool asks_for_keys(const char *source)
{
	const xmlNode *domain =
		xmlDocGetRootElement(arena_own_xml(xml_read_bare(source, strlen(source))));

	xml_each (feature, xml_child(xml_child(domain, "os"), "firmware"), "feature")
		if (xml_is(feature, "name", "enrolled-keys"))
			return xml_is(feature, "enabled", "yes");
	return false;
}

/*
 * Without variables, nothing ties a VM to the firmware file of a distribution. The hosts may lack
 * that file, or lose it with their next release, as Debian 13 has dropped the 2 MB build of OVMF.
 */
static void replace_old_loader(struct add *add, xmlNode *domain)
{
	const xmlNode *os = xml_child(domain, "os"), *loader = xml_child(os, "loader");
	const char *path = xml_text(loader),
		   *template = xml_get(xml_child(os, "nvram"), "template");
	bool has_keys = strstr(template, ".ms.") || strstr(template, "secboot") ||
			strstr(template, "-ms-") || asks_for_keys(add->source_xml);

	if (add->firmware[FIRMWARE_VARIABLES].name) {
		if (guest_has_small_ovmf(domain))
			add_note(add,
				"its UEFI variables tie it to '%s', which Debian 13 does not have (copy that file to each host before you upgrade it)",
				path);
		return;
	}
	if (!add_options.import || !xml_is(loader, "type", "pflash") ||
		strncmp(path, "/usr/share/", 11) != 0 || !strcasestr(path, "ovmf") ||
		strncmp(path, "/usr/share/OVMF/OVMF_CODE_4M", 28) == 0)
		return;
	add_note(add, "libvirt chooses its UEFI firmware %s Secure Boot, in place of '%s'",
		has_keys ? "with" : "without", path);
	guest_set_uefi(domain, has_keys);
}

/* Windows 11 does not install without Secure Boot and a TPM. */
static enum exit_code choose_firmware(struct add *add, xmlNode *domain)
{
	const struct ovf *ovf = add->ovf;
	bool is_windows_11 = !add->source_xml && !add_options.like &&
			     strncmp(add_choose_system(add), "win11", 5) == 0;
	bool secure_boot = add_options.secure_boot || is_windows_11 || (ovf && ovf->secure_boot);
	bool keeps_variables = add->firmware[FIRMWARE_VARIABLES].name;
	struct domain_firmware present;

	if (add->source_xml)
		replace_old_loader(add, domain);
	guest_read_firmware(domain, &present);
	if (secure_boot && keeps_variables)
		return cli_error(0, "leave --secure-boot out",
			"'%s' keeps its UEFI variables, and they decide about Secure Boot",
			add->name);
	if (!secure_boot && add->source_xml && add_options.import && !keeps_variables &&
		has_any_uefi(domain))
		add_note(add, "it gets UEFI without Secure Boot, unless you give --secure-boot");
	if (secure_boot || (!present.has_variables && (add_options.uefi || (ovf && ovf->uefi))) ||
		(add_options.import && !keeps_variables && has_any_uefi(domain)))
		guest_set_uefi(domain, secure_boot);
	if (add_options.tpm || is_windows_11 || (ovf && ovf->tpm))
		guest_add_tpm(domain);
	return EXIT_OK;
}

/* A VM that was renamed keeps the path of its variables, which has its old name. */
static const char *find_variables_user(const struct add *add)
{
	struct words others = guest_list_other_definitions(&add->guest, -1);

	for (int i = 0; i < others.count; i++) {
		const struct vm_definition *other =
			vm_definition_read(others.word[i], strlen(others.word[i]), "");

		if (other && strcmp(other->name, add->name) != 0 &&
			strcmp(other->firmware.variables, add->variables) == 0)
			return other->name;
	}
	return NULL;
}

static enum exit_code add_firmware_store(struct add *add, const xmlNode *domain)
{
	struct domain_firmware firmware;
	const char *user;

	if (!guest_read_firmware(domain, &firmware))
		return EXIT_OK;
	if (firmware.has_varstore) /* also that of the model of --like */
		return guest_check_firmware(add->name, &firmware);
	add->variables = guest_variables_file(domain);
	user = add->variables ? find_variables_user(add) : NULL;
	if (user)
		return cli_error(0, "give that VM a file of its own with virsh edit",
			"'%s' would overwrite '%s', the UEFI variables of '%s'", add->name,
			add->variables, user);
	guest_check_firmware_hosts(&add->plan, &add->guest, domain);
	return add_place_store(add);
}

/* The limit is for all of qemu, which needs more than the VM's memory. */
static bool exceeds_hard_limit(const xmlNode *domain)
{
	static const char units[] = "bkmgtpe";
	const xmlNode *limit = xml_child(xml_child(domain, "memtune"), "hard_limit");
	const char *name = xml_get(limit, "unit");
	const char *unit = strchr(units, *name ? tolower((unsigned char)*name) : 'k');
	long long value = atoll(xml_text(limit));

	return unit && value > 0 && value <= add_options.max_memory >> (10 * (unit - units));
}

/* For DMA, the host pins all memory of a VM with such a device. */
static bool pins_memory(const xmlNode *device)
{
	if (xml_named(device, "hostdev"))
		return xml_is(device, "type", "pci") || xml_is(device, "type", "mdev");
	return xml_named(device, "interface") &&
	       (xml_is(device, "type", "hostdev") || xml_is(device, "type", "vdpa"));
}

/* What keeps the balloon from holding memory back, or the VM from getting it; or NULL. */
static const char *find_growth_obstacle(const xmlNode *domain)
{
	const xmlNode *devices = xml_child(domain, "devices");
	const xmlNode *backing = xml_child(domain, "memoryBacking");

	if (xml_is(xml_child(devices, "memballoon"), "model", "none"))
		return "no balloon";
	if (xml_child(xml_child(domain, "cpu"), "numa"))
		return "NUMA cells";
	if (xml_child(backing, "hugepages"))
		return "huge pages";
	if (xml_child(backing, "locked"))
		return "locked memory";
	xml_each (device, devices, NULL)
		if (pins_memory(device))
			return "a device of its host, which locks all of its memory";
	return exceeds_hard_limit(domain) ? "a <hard_limit> that is too low" : NULL;
}

/* The balloon holds back the difference, and relevo change lets the VM have more of it. */
static enum exit_code set_max_memory(const struct add *add, xmlNode *domain)
{
	const char *obstacle = find_growth_obstacle(domain);

	if (obstacle)
		return cli_error(0, "leave --max-memory out",
			"the memory of '%s' cannot grow, because it has %s", add->name, obstacle);
	xml_set(xml_set_child(domain, "memory", arena_printf("%lld", add_options.max_memory >> 20)),
		"unit", "MiB");
	xml_set(xml_set_child(domain, "currentMemory", arena_printf("%lld", add->memory >> 20)),
		"unit", "MiB");
	return EXIT_OK;
}

/* RHEL, Ubuntu and Proxmox have machine types of their own, and each QEMU lacks the newer ones. */
static void replace_unknown_machine(
	struct add *add, xmlNode *domain, const struct capabilities *hosts)
{
	xmlNode *type = xml_child(xml_child(domain, "os"), "type");
	const char *old = arena_printf("%s", xml_get(type, "machine"));
	bool is_q35 = strstr(old, "q35");
	bool is_i440fx = strncmp(old, "pc-", 3) == 0 || strncmp(old, "rhel", 4) == 0 ||
			 strcmp(old, "ubuntu") == 0;
	const char *host;

	if (!is_q35 && !is_i440fx)
		return;
	xml_set(type, "machine", is_q35 ? "q35" : "pc");
	guest_choose_machine(domain, hosts);
	if (xml_is(type, "machine", old))
		return;
	host = guest_find_host_without(&add->guest, old);
	if (!host) {
		xml_set(type, "machine", old);
		return;
	}
	add_note(add, "its machine type becomes %s, because QEMU on '%s' does not have %s",
		xml_get(type, "machine"), host, old);
}

static enum exit_code complete_kvm(
	struct add *add, xmlNode *domain, const struct capabilities *hosts)
{
	xmlNode *type = xml_child(xml_child(domain, "os"), "type");
	enum exit_code code;

	if (add_options.cdrom)
		drives_add_cd(xml_child(domain, "devices"), add_options.cdrom);
	if (add_options.import && type && !*xml_get(type, "machine") &&
		(!*xml_get(type, "arch") || strstr(xml_get(type, "arch"), "86")))
		xml_set(type, "machine", "pc"); /* QEMU's default */
	if (add_options.import && (xml_is(type, "machine", "q35") || xml_is(type, "machine", "pc")))
		guest_choose_machine(domain, hosts);
	if (add->source_xml)
		replace_unknown_machine(add, domain, hosts);
	if (protection_complete_domain(domain, add->model) && add->source_xml)
		add_note(add,
			"unless its definition says otherwise, a disk error pauses it, a <panic> device reports a crash, and <on_crash> leaves the restart to the cluster");
	code = choose_firmware(add, domain);
	if (code == EXIT_OK)
		code = choose_cpu(add, domain, hosts);
	return code == EXIT_OK ? add_firmware_store(add, domain) : code;
}

/* What the options and the kind of source add to any definition. */
static enum exit_code complete_definition(
	struct add *add, xmlNode *domain, const struct capabilities *hosts)
{
	if (add_options.import)
		complete_macs(add, domain);
	if (add->source_xml && add_adapt_host_settings(add, domain) != EXIT_OK)
		return EXIT_REFUSED;
	if (add_options.max_memory && set_max_memory(add, domain) != EXIT_OK)
		return EXIT_REFUSED;
	return add_is_xen(add) ? add_complete_xen(add, domain) : complete_kvm(add, domain, hosts);
}

/* An imported VM brings its own UUID. */
static void keep_uuid(struct add *add, const xmlNode *domain)
{
	const char *text = xml_dump(domain, false), *why;
	struct domain_xml parsed;

	if (domain_xml_parse(text, strlen(text), &parsed, &why) == 0 && *parsed.uuid)
		snprintf(add->uuid, sizeof(add->uuid), "%s", parsed.uuid);
}

enum exit_code add_write_definition(struct add *add)
{
	struct capabilities hosts = { 0 };
	enum exit_code code = add_is_xen(add) ? EXIT_OK : capabilities_read(&hosts, &add->guest);
	xmlNode *domain;

	guest_new_uuid(add->uuid);
	add->mac = choose_mac(add);
	domain = code == EXIT_OK ? build_definition(add, &hosts) : NULL;
	if (!domain)
		return EXIT_REFUSED;
	keep_uuid(add, domain);
	add_list_networks(add, domain);
	code = complete_definition(add, domain, &hosts);
	add->definition = arena_printf("%s\n%s\n", GUEST_UNFINISHED, xml_dump(domain, true));
	guest_check_dependencies(&add->plan, &add->guest, domain);
	guest_check_definition(&add->plan, &add->guest, add->definition);
	return code;
}
