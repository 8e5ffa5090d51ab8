// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * add_xen: a Xen VM has few devices to choose, so its definition needs no virt-install. A PV or PVH
 * guest starts with GRUB as its kernel, which reads the guest's disk inside the guest. pygrub would
 * read it as root in dom0.
 */
#include "verbs/add/add_xen.h"

#include "cli/common.h"
#include "cli/xml_edit.h"
#include "guest/guest_check.h"
#include "guest/guest_firmware.h"
#include "guest/guest_identity.h"
#include "guest/guest_parts.h"
#include "guest/guest_read.h"
#include "guest/hypervisor.h"
#include "guest/vm_definition.h"
#include "guest/vm_needs.h"
#include "remote/plan.h"
#include "remote/shell.h"
#include "storage/storage.h"
#include "verbs/add/add_seed.h"

/* QEMU emulates the first four drives of an HVM guest, and among them no read-only disk. */
#define ISO_TARGET  "xvdc"
#define SEED_TARGET "xvdz"

struct xen_kind {
	const char *name;       /* as --xen has it */
	const char *os_type;    /* libvirt prints "linux" for "xen" */
	const char *capability; /* in virt_caps of xl info */
	const char *kernel;
};

static const struct xen_kind pv = { "pv", "xen", "pv", XEN_GRUB_DIRECTORY "grub-x86_64-xen.bin" };
static const struct xen_kind pvh = { "pvh", "xenpvh", "hvm",
	XEN_GRUB_DIRECTORY "grub-i386-xen_pvh.bin" };
static const struct xen_kind hvm = { "hvm", "hvm", "hvm", NULL };
static const struct xen_kind *const kinds[] = { &pv, &pvh, &hvm };

/* NULL for a name that is none. */
static const struct xen_kind *find_requested_kind(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(kinds) && add_options.xen; i++)
		if (strcasecmp(add_options.xen, kinds[i]->name) == 0)
			return kinds[i];
	return add_options.xen ? NULL : &hvm;
}

static const struct xen_kind *find_kind(const xmlNode *domain)
{
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (xml_has_text(xml_child(xml_child(domain, "os"), "type"), kinds[i]->os_type))
			return kinds[i];
	return &pv;
}

enum exit_code add_check_xen_option(void)
{
	if (find_requested_kind())
		return EXIT_OK;
	return cli_error(0, "pv, pvh or hvm", "'%s' is no kind of Xen guest", add_options.xen);
}

enum exit_code add_check_hypervisor(const struct add *add)
{
	const struct guest *guest = &add->guest;
	const struct {
		const char *option;
		enum hypervisor_feature feature;
		bool is_given;
	} needs[] = {
		{ "--cpu", FEATURE_CPU_MODEL, add_options.cpu != NULL },
		{ "--uefi", FEATURE_FIRMWARE_STATE, add_options.uefi },
		{ "--secure-boot", FEATURE_FIRMWARE_STATE, add_options.secure_boot },
		{ "--tpm", FEATURE_FIRMWARE_STATE, add_options.tpm },
		{ "--system=win11", FEATURE_FIRMWARE_STATE,
			add_options.system && strncmp(add_options.system, "win11", 5) == 0 },
	};

	for (int i = 0; i < guest->count; i++)
		if (hypervisor_check_host(guest, &guest->facts[i]) != EXIT_OK)
			return EXIT_REFUSED;
	if (add_options.xen && !add_is_xen(add))
		return cli_error(0,
			guest->facts->has_unbooted_xen ? "reboot the hosts into Xen"
						       : "leave --xen out, or choose Xen hosts",
			"--xen needs Xen hosts, and '%s' has not booted Xen", guest->hosts[0]);
	for (size_t i = 0; i < ARRAY_SIZE(needs); i++)
		if (needs[i].is_given &&
			hypervisor_require(guest, needs[i].feature, needs[i].option) != EXIT_OK)
			return EXIT_REFUSED;
	return EXIT_OK;
}

static bool is_windows(const struct add *add)
{
	if (add_options.system)
		return strncmp(add_options.system, "win", 3) == 0;
	return add->ovf && add->ovf->is_windows;
}

static void write_hvm_machine(const struct add *add, xmlNode *domain)
{
	xmlNode *features = xml_add(domain, "features", NULL);

	xml_add(features, "acpi", NULL);
	xml_add(features, "apic", NULL);
	xml_add(features, "pae", NULL);
	if (is_windows(add))
		xml_add(features, "viridian", NULL);
	xml_add(domain, "clock", "offset", is_windows(add) ? "localtime" : "utc", NULL);
}

static void write_hvm_devices(xmlNode *devices)
{
	xml_add(devices, "serial", "type", "pty", NULL);
	xml_add(devices, "input", "type", "tablet", "bus", "usb", NULL);
	xml_add(devices, "graphics", "type", "vnc", "autoport", "yes", "listen", "127.0.0.1", NULL);
	xml_add(xml_add(devices, "video", NULL), "model", "type", "vga", NULL);
}

/* An HVM guest uses the emulated card until its driver for Xen takes over. */
static void write_nic(const struct add *add, xmlNode *devices, const struct xen_kind *kind)
{
	xmlNode *nic = xml_add(devices, "interface", "type", "bridge", NULL);

	xml_add(nic, "mac", "address", add->mac, NULL);
	if (kind == &hvm)
		xml_add(nic, "model", "type", "e1000", NULL);
}

xmlDoc *add_xen_definition(const struct add *add)
{
	const struct xen_kind *kind = find_requested_kind();
	xmlDoc *document = arena_own_xml(xml_read("<domain/>", strlen("<domain/>")));
	xmlNode *domain = xmlDocGetRootElement(document), *os, *devices;

	xml_set(domain, "type", hypervisor_xen.domain_type);
	xml_set_child(domain, "name", add->name);
	xml_set_child(domain, "uuid", add->uuid);
	xml_set(xml_set_child(domain, "memory", arena_printf("%lld", add->memory >> 20)), "unit",
		"MiB");
	xml_set_child(domain, "vcpu", arena_printf("%ld", add->vcpus));
	os = xml_add(domain, "os", NULL);
	xml_set(xml_set_child(os, "type", kind->os_type), "arch", "x86_64");
	if (kind->kernel)
		xml_set_child(os, "kernel", kind->kernel);
	else
		write_hvm_machine(add, domain);
	devices = xml_add(domain, "devices", NULL);
	write_nic(add, devices, kind);
	if (kind == &hvm)
		write_hvm_devices(devices);
	else
		xml_add(devices, "console", "type", "pty", NULL);
	return document;
}

/* Only QEMU provides a CD drive. */
static xmlNode *write_drive(xmlNode *devices, const char *path, const char *name, bool is_cdrom)
{
	bool is_block = storage_is_device(path);
	xmlNode *disk = xml_add(devices, "disk", "type", is_block ? "block" : "file", "device",
		is_cdrom ? "cdrom" : "disk", NULL);

	xml_add(disk, "driver", "name", is_cdrom ? "qemu" : hypervisor_xen.disk_driver, "type",
		"raw", NULL);
	xml_add(disk, "source", is_block ? "dev" : "file", path, NULL);
	xml_add(disk, "target", "dev", name, "bus", hypervisor_xen.disk_bus, NULL);
	if (is_cdrom)
		xml_add(disk, "readonly", NULL);
	return disk;
}

/* The places of the CDs stay free. After a discard, the replicas of a disk may differ. */
void add_write_xen_drives(struct add *add, xmlNode *domain)
{
	xmlNode *devices = xml_child(domain, "devices");
	char letter = 'a';

	xml_remove_all(devices, "disk");
	xml_remove_all(devices, "emulator"); /* each host has its own */
	for (int i = 0; i < add->disks; i++, letter++) {
		xmlNode *disk;

		if (letter == 'c')
			letter = (char)(letter + !!add_options.iso + !!add_options.cdrom);
		disk = write_drive(devices, add->disk[i].target.path,
			arena_printf("%s%c", hypervisor_xen.disk_prefix, letter), false);
		xml_set(xml_child(disk, "driver"), "discard", "ignore");
	}
	if (add->ovf && add->ovf->disk[0].slot.boot != 1)
		add_note(add,
			"its boot order is not carried over: on Xen it boots from its first disk");
	if (add_has_seed())
		xml_add(write_drive(devices, guest_seed_path(add->name), SEED_TARGET, false),
			"readonly", NULL);
	if (add_options.iso)
		write_drive(devices, add_options.iso, ISO_TARGET, true);
}

static enum exit_code check_kind(const struct add *add, const xmlNode *domain)
{
	const struct xen_kind *kind = find_kind(domain);
	const struct ovf *ovf = add->ovf;
	struct domain_firmware firmware;

	if (add_options.xen && kind != find_requested_kind())
		return cli_error(0, "leave --xen out", "'%s' is a guest of the kind %s, and not %s",
			add_options.like ? add_options.like : add->name, kind->name,
			add_options.xen);
	if (kind != &hvm && (add_options.iso || add_options.cdrom))
		return cli_error(0, "use --xen=hvm, or an --image",
			"%s is not possible for '%s': a %s guest has no CD drive",
			add_options.iso ? "--iso" : "--cdrom", add->name, kind->name);
	if (kind != &hvm && is_windows(add))
		return cli_error(
			0, "use --xen=hvm", "Windows does not run as a %s guest", kind->name);
	if (!guest_read_firmware(domain, &firmware) &&
		!(ovf && (ovf->uefi || ovf->secure_boot || ovf->tpm)))
		return EXIT_OK;
	return cli_error(0, "run it on KVM hosts", "'%s' has UEFI or a TPM: %s", add->name,
		hypervisor_xen.lacks[FEATURE_FIRMWARE_STATE]);
}

static enum exit_code write_cdrom(const struct add *add, xmlNode *domain)
{
	const char *name = hypervisor_free_xen_target(domain->doc, 'c', 'd');

	if (!name)
		return cli_error(0, "leave --cdrom out",
			"'%s' has no place for a CD drive, which must be among its first four drives",
			add->name);
	write_drive(xml_child(domain, "devices"), add_options.cdrom, name, true);
	return EXIT_OK;
}

static void forbid_migration(struct add *add, const char *why)
{
	if (add->cannot_migrate || add->guest.count == 1)
		return;
	add->cannot_migrate = true;
	add_note(add, "it will stop and start instead of migrating live, because %s", why);
}

static enum exit_code check_capabilities(
	struct add *add, const struct xen_kind *kind, const char *host, const char *reply)
{
	const struct words *words =
		words_split(arena_printf("%.*s", (int)strcspn(reply, "\n"), reply));

	if (!words_contain(words, kind->capability))
		return cli_error(0,
			kind == &pv ? "use --xen=pvh"
				    : "switch on virtualisation in its firmware, or use --xen=pv",
			"Xen on '%s' cannot run a %s guest", host, kind->name);
	if (kind == &pv && !words_contain(words, "shadow"))
		forbid_migration(add,
			arena_printf(
				"Xen on '%s' lacks the shadow paging that a pv guest needs for it",
				host));
	return EXIT_OK;
}

static enum exit_code check_hosts(struct add *add, const struct xen_kind *kind)
{
	const struct guest *guest = &add->guest;
	const char *replies[PLAN_HOSTS];
	enum exit_code code =
		guest_ask_hosts(guest, shell_command("relevo_xen_capabilities"), replies);

	for (int i = 0; i < guest->count && code == EXIT_OK; i++)
		code = check_capabilities(add, kind, guest->hosts[i], replies[i]);
	return code;
}

/* The seed and a packaged CD do not exist yet. Any other medium must be on all hosts. */
static void plan_checks(struct add *add, const xmlNode *domain)
{
	guest_check_needs(&add->plan, &add->guest, domain, NEED_XEN, "the VM could not start");
	vm_each_disk (disk, domain)
		if (xml_is(disk.element, "device", "cdrom") && disk.is_file &&
			!(add->cd->path && strcmp(disk.path, add->cd->path) == 0))
			plan_add_check(&add->plan, add->guest.all, "the VM could not start",
				shell_command("relevo_check_need path - %s", disk.path));
}

/* A VM that is adopted under its own name still runs on this host. */
static void plan_name_check(struct add *add)
{
	const struct guest *guest = &add->guest;
	bool keeps_name = add_options.adopt && (!add->xl.name || !strcmp(add->xl.name, add->name));
	struct words hosts = { 0 };

	for (int i = 0; i < guest->count; i++)
		if (!keeps_name || i != guest_host_number(guest, guest->self))
			words_add(&hosts, guest->hosts[i]);
	if (hosts.count)
		plan_add_check(&add->plan, words_join(&hosts, " "), "the name is in use",
			shell_command("relevo_xl_check_off %s", add->name));
}

enum exit_code add_complete_xen(struct add *add, xmlNode *domain)
{
	const struct xen_kind *kind = find_kind(domain);
	enum exit_code code = check_kind(add, domain);

	if (code == EXIT_OK && add_options.cdrom)
		code = write_cdrom(add, domain);
	if (code == EXIT_OK)
		code = check_hosts(add, kind);
	if (code != EXIT_OK)
		return code;
	if (!add->storage.kind->is_block)
		forbid_migration(add, hypervisor_xen.lacks[FEATURE_IMAGE_MIGRATION]);
	if (add_options.max_memory && kind != &pv)
		add_note(add,
			"Xen stops it if it uses more than its --memory before its balloon driver has started");
	if (*xml_text(xml_child(domain, "bootloader")))
		add_note(add,
			"it keeps its bootloader, which reads its disk as root in dom0: see docs/xen.md if you do not trust the VM");
	plan_checks(add, domain);
	plan_name_check(add);
	return EXIT_OK;
}
