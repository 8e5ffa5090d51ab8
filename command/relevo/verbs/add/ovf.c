// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ovf: elements and attributes are matched without their namespaces, which differ between the
 * versions of OVF.
 */
#include "verbs/add/ovf.h"

#include <ctype.h>

#include "base/value.h"
#include "cli/arena.h"
#include "cli/common.h"
#include "cli/xml_edit.h"
#include "verbs/add/ovf_order.h"

/* Values of ResourceType in CIM_ResourceAllocationSettingData. */
enum resource_type {
	RESOURCE_CPU = 3,
	RESOURCE_MEMORY = 4,
	RESOURCE_NIC = 10,
	RESOURCE_CD = 15,
	RESOURCE_DVD = 16,
	RESOURCE_DISK = 17,
	RESOURCE_EXTENT = 19, /* a disk of XenCenter */
	RESOURCE_LOGICAL_DISK = 31,
};

#define BYTES_MAX (1LL << 60)
#define VCPUS_MAX 512

/* The text of a child element, without the white space around it. */
static const char *read_field(const xmlNode *item, const char *name)
{
	const char *text = xml_text(xml_child(item, name));
	size_t end;

	text += strspn(text, " \t\r\n");
	for (end = strlen(text); end && strchr(" \t\r\n", text[end - 1]);)
		end--;
	return end ? arena_printf("%.*s", (int)end, text) : "";
}

/* Returns -1 for anything but a number from 0 to BYTES_MAX. */
static long long parse_number(const char *text)
{
	char *end;
	long long number = strtoll(text, &end, 10);

	return end == text || *end || number < 0 || number > BYTES_MAX ? -1 : number;
}

/* The power of two in a unit such as "byte * 2^20" or "MegaBytes", or -1. */
static int parse_unit(const char *unit)
{
	static const char prefixes[] = "KMGT";
	const char *power = strstr(unit, "2^"),
		   *prefix = strchr(prefixes, toupper((unsigned char)*unit));

	if (power) {
		long long exponent = parse_number(power + 2);

		return exponent > 40 ? -1 : (int)exponent;
	}
	if (strcasecmp(unit, "byte") == 0 || strcasecmp(unit, "bytes") == 0)
		return 0;
	return *unit && prefix ? 10 * (int)(prefix - prefixes + 1) : -1;
}

static long long parse_bytes(const char *quantity, const char *unit, int default_shift)
{
	long long number = parse_number(quantity);
	int shift = *unit ? parse_unit(unit) : default_shift;

	return number < 0 || shift < 0 || number > BYTES_MAX >> shift ? -1 : number << shift;
}

/* Producers of OVF 0.9 call each section <Section>, so its content tells what it is. */
static const xmlNode *find_in_sections(
	const xmlNode *envelope, const char *name, const char *key, const char *value)
{
	xml_each (section, envelope, NULL)
		xml_each (element, section, name)
			if (xml_is(element, key, value))
				return element;
	return NULL;
}

/* The deployment option that is marked as the default, or else the first one, or "". */
static const char *choose_configuration(const xmlNode *envelope)
{
	const xmlNode *section = xml_child(envelope, "DeploymentOptionSection");

	xml_each (option, section, "Configuration")
		if (xml_is(option, "default", "true") || xml_is(option, "default", "1"))
			return xml_get(option, "id");
	return xml_get(xml_child(section, "Configuration"), "id");
}

static bool applies(const xmlNode *item, const char *configuration)
{
	const char *list = xml_get(item, "configuration");

	return (!*xml_get(item, "bound") || xml_is(item, "bound", "normal")) &&
	       (!*list || value_has_word(list, configuration, strlen(configuration)));
}

static void omit_device(struct ovf *ovf, const char *name)
{
	words_add_once(&ovf->devices, name);
}

/* The default of a property of this VM or of its vApp, for a value such as "${size}". */
static const char *resolve_property(const xmlNode *item, const char *value)
{
	size_t length = strlen(value);

	if (length < 4 || strncmp(value, "${", 2) != 0 || value[length - 1] != '}')
		return value;
	for (const xmlNode *entity = item; entity; entity = entity->parent)
		xml_each (section, entity, "ProductSection")
			xml_each (property, section, "Property") {
				const char *key = xml_get(property, "key");

				if (strlen(key) == length - 3 &&
					strncmp(key, value + 2, length - 3) == 0)
					return xml_get(property, "value");
			}
	return value;
}

static bool is_connected(const xmlNode *item)
{
	const char *allocation = read_field(item, "AutomaticAllocation");

	return strcasecmp(allocation, "false") != 0 && strcmp(allocation, "0") != 0;
}

static struct ovf_slot read_slot(const xmlNode *item)
{
	struct ovf_slot slot = { .controller = -1, .bus_type = -1, .bus = -1 };
	const char *parent = read_field(item, "Parent");
	int position = 0;

	slot.instance = read_field(item, "InstanceID");
	slot.unit = parse_number(read_field(item, "AddressOnParent"));
	xml_each (other, *parent ? item->parent : NULL, NULL) {
		const struct arena_block *mark = arena_mark(); /* each item may pass all others */
		bool is_parent = strcmp(read_field(other, "InstanceID"), parent) == 0;

		arena_release(mark);
		if (is_parent) {
			slot.controller = position;
			slot.bus_type = parse_number(read_field(other, "ResourceType"));
			slot.bus = parse_number(read_field(other, "Address"));
			break;
		}
		position++;
	}
	return slot;
}

static const char *read_file_reference(const xmlNode *file, struct ovf_disk *ret)
{
	const char *name = xml_get(file, "href"), *compression = xml_get(file, "compression");

	if (!file)
		return "a disk refers to a file that it does not list";
	if (strncmp(name, "./", 2) == 0)
		name += 2;
	if (!*name || strchr(name, '/') || strlen(name) >= sizeof(ret->file) ||
		value_text(name) != 0)
		return "the file of a disk is not in the package itself";
	if (*xml_get(file, "chunkSize"))
		return "a disk is split into chunks (join them with cat, and remove ovf:chunkSize)";
	memcpy(ret->file, name, strlen(name) + 1);
	ret->file_size = parse_number(xml_get(file, "size"));
	ret->file_size = ret->file_size < 0 ? 0 : ret->file_size;
	ret->is_compressed = *compression && strcmp(compression, "identity") != 0;
	return NULL;
}

/*
 * HostResource is "ovf:/disk/ID" or "ovf:/file/ID", in older packages without "ovf:". XenCenter may
 * have only the InstanceID.
 */
static const char *read_medium(const xmlNode *envelope, const xmlNode *item, struct ovf_disk *ret)
{
	const char *resource = read_field(item, "HostResource");
	const char *slash = strrchr(resource, '/'), *id = slash ? slash + 1 : resource;
	const xmlNode *disk;

	ret->slot = read_slot(item);
	if (strstr(resource, "/file/"))
		return read_file_reference(find_in_sections(envelope, "File", "id", id), ret);
	disk = find_in_sections(envelope, "Disk", "diskId", *id ? id : ret->slot.instance);
	if (!disk)
		return "it has a disk that is not in the package, such as a device of its host";
	if (*xml_get(disk, "parentRef"))
		return "a disk is a snapshot of another one (delete the VM's snapshots, and export it again)";
	ret->capacity = parse_bytes(resolve_property(item, xml_get(disk, "capacity")),
		xml_get(disk, "capacityAllocationUnits"), 0);
	ret->capacity = ret->capacity < 0 ? 0 : ret->capacity;
	if (*xml_get(disk, "fileRef"))
		return read_file_reference(
			find_in_sections(envelope, "File", "id", xml_get(disk, "fileRef")), ret);
	return ret->capacity ? NULL : "an empty disk has no capacity";
}

static const char *read_disk(const xmlNode *envelope, const xmlNode *item, struct ovf *ovf)
{
	if (ovf->disks == OVF_DISKS)
		return "it has more than 16 disks";
	return read_medium(envelope, item, &ovf->disk[ovf->disks++]);
}

/* A CD that cannot be carried over is no reason to refuse the VM. */
static void read_cd(const xmlNode *envelope, const xmlNode *item, struct ovf *ovf)
{
	struct ovf_disk cd = { 0 };

	if (ovf->cds == OVF_CDS)
		omit_device(ovf, "CD drives after the fourth");
	else if (!*read_field(item, "HostResource"))
		omit_device(ovf, "an empty CD drive");
	else if (read_medium(envelope, item, &cd) || !*cd.file)
		omit_device(ovf, "a CD that is not in the package");
	else if (!is_connected(item)) /* it could be an installer that must not boot again */
		omit_device(ovf, arena_printf("%s", cd.file));
	else
		ovf->cd[ovf->cds++] = cd;
}

/* Takes twelve hexadecimal digits, with or without separators. Anything else counts as none. */
static void parse_mac(const char *text, char ret[18])
{
	int length = 0;

	for (; *text && length < 17 && (isxdigit((unsigned char)*text) || strchr(":-", *text));
		text++) {
		if (strchr(":-", *text))
			continue;
		if (length % 3 == 2)
			ret[length++] = ':';
		ret[length++] = (char)tolower((unsigned char)*text);
	}
	ret[length] = '\0';
	if (*text || length != 17 || strchr("13579bdf", ret[1]) ||
		strcmp(ret, "00:00:00:00:00:00") == 0)
		*ret = '\0';
}

static const char *read_nic(const xmlNode *item, struct ovf *ovf)
{
	const char *type = read_field(item, "ResourceSubType");
	struct ovf_nic *nic = &ovf->nic[ovf->nics];

	if (ovf->nics == OVF_NICS)
		return "it has more than 16 network cards";
	ovf->nics++;
	nic->slot = read_slot(item);
	nic->is_connected = is_connected(item);
	nic->network = read_field(item, "Connection");
	parse_mac(read_field(item, "Address"), nic->mac);
	if (strcasestr(type, "virtio"))
		nic->model = "virtio";
	else if (ovf->lacks_ahci)
		nic->model = "rtl8139";
	else if (strcasecmp(type, "e1000") == 0 || strcasestr(type, "pcnet"))
		nic->model = "e1000";
	else
		nic->model = "e1000e";
	return NULL;
}

/* The VM gets its own controllers, screen and USB. */
static void omit_other_device(struct ovf *ovf, long long type, const char *subtype)
{
	static const struct {
		int type;
		const char *name;
	} names[] = { { 7, "a Fibre Channel adapter" }, { 8, "an iSCSI adapter" },
		{ 9, "an InfiniBand adapter" }, { 11, "a network adapter other than Ethernet" },
		{ 14, "a floppy drive" }, { 18, "a tape drive" }, { 21, "its serial ports" },
		{ 22, "a parallel port" }, { 35, "a sound card" } };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (names[i].type == type)
			omit_device(ovf, names[i].name);
	if (type == 1 && *subtype && strcasecmp(subtype, "vmware.vtpm") != 0)
		omit_device(ovf, subtype);
}

static const char *read_item(const xmlNode *envelope, const xmlNode *item, struct ovf *ovf)
{
	const char *type = read_field(item, "ResourceType"),
		   *subtype = read_field(item, "ResourceSubType");
	const char *quantity = read_field(item, "VirtualQuantity"),
		   *unit = read_field(item, "AllocationUnits");
	long long number = parse_number(quantity);

	if (parse_number(read_field(item, "Reservation")) > 0 ||
		parse_number(read_field(item, "Limit")) > 0)
		omit_device(ovf, "its reservations and limits");
	switch (parse_number(type)) {
	case RESOURCE_CPU:
		ovf->cores = (long)parse_number(read_field(item, "CoresPerSocket"));
		ovf->vcpus = number < 1 || number > VCPUS_MAX ? 0 : (long)number;
		return ovf->vcpus ? NULL : "its number of CPUs is not between 1 and 512";
	case RESOURCE_MEMORY:
		ovf->memory = parse_bytes(quantity, unit, 20);
		return ovf->memory >= 1 << 20 ? NULL : "its amount of memory cannot be read";
	case RESOURCE_NIC:
		return read_nic(item, ovf);
	case RESOURCE_CD:
	case RESOURCE_DVD:
		read_cd(envelope, item, ovf);
		return NULL;
	case RESOURCE_DISK:
	case RESOURCE_EXTENT:
	case RESOURCE_LOGICAL_DISK:
		return read_disk(envelope, item, ovf);
	default:
		if (strstr(read_field(item, "HostResource"), "/disk/"))
			return "it has data on a device that is no disk drive, such as an NVDIMM";
		omit_other_device(ovf, parse_number(type), subtype);
		ovf->tpm = ovf->tpm || strcasecmp(subtype, "vmware.vtpm") == 0;
		return strcasestr(subtype, "pcipassthrough")
			       ? "it has a PCI device of its host (remove that, and export it again)"
			       : NULL;
	}
}

static void read_vmware_option(const xmlNode *option, struct ovf *ovf)
{
	bool is_true = strcasecmp(xml_get(option, "value"), "true") == 0;

	if (xml_is(option, "key", "firmware"))
		ovf->uefi = strcasecmp(xml_get(option, "value"), "efi") == 0;
	else if (xml_is(option, "key", "bootOptions.efiSecureBootEnabled") ||
		 xml_is(option, "key", "uefi.secureBoot.enabled"))
		ovf->secure_boot = is_true;
	else if (xml_is(option, "key", "cpuid.coresPerSocket") && ovf->cores <= 0)
		ovf->cores = (long)parse_number(xml_get(option, "value"));
	else if (xml_is(option, "key", "nvram"))
		omit_device(ovf, "its firmware settings");
	else if (is_true && xml_is(option, "key", "flags.vbsEnabled"))
		omit_device(ovf, "virtualization-based security");
	else if (is_true && xml_is(option, "key", "flags.vvtdEnabled"))
		omit_device(ovf, "its IOMMU");
	else if (is_true && xml_is(option, "key", "nestedHVEnabled"))
		omit_device(ovf, "its setting for nested virtualization");
}

/* The card's Connection is only a kind of network, such as "Internal". */
static void read_virtualbox_adapter(const xmlNode *adapter, struct ovf_nic *nic)
{
	if (!*nic->mac)
		parse_mac(xml_get(adapter, "MACAddress"), nic->mac);
	if (xml_is(adapter, "cable", "false") || strcmp(nic->network, "Null") == 0)
		nic->is_connected = false;
	xml_each (attachment, adapter, NULL)
		if (*xml_get(attachment, "name"))
			nic->network = xml_get(attachment, "name");
}

/* VirtualBox keeps the firmware, the TPM and the MAC addresses in its own section. */
static void read_virtualbox(const xmlNode *machine, struct ovf *ovf)
{
	const xmlNode *hardware = xml_child(machine, "Hardware");
	const char *tpm = xml_get(xml_child(hardware, "TrustedPlatformModule"), "type");
	int nic = 0;

	ovf->uefi = ovf->uefi ||
		    strncmp(xml_get(xml_child(hardware, "Firmware"), "type"), "EFI", 3) == 0;
	ovf->tpm = ovf->tpm || (*tpm && strcmp(tpm, "None") != 0);
	xml_each (adapter, xml_child(hardware, "Network"), "Adapter") {
		if (!xml_is(adapter, "enabled", "true") || nic == ovf->nics)
			continue;
		read_virtualbox_adapter(adapter, &ovf->nic[nic++]);
	}
}

/* By the identifiers of VMware and VirtualBox, or else by the description. */
static void read_operating_system(const xmlNode *system, struct ovf *ovf)
{
	static const char *const old[] = { "winXP", "winNet", "win2000", "winNT", "win98", "win95",
		"winMe", "WindowsXP", "Windows2003", "Windows2000", "WindowsNT3", "WindowsNT4",
		"Windows9", "Windows XP", "Server 2003", "Windows 2000" };
	const xmlNode *os = xml_child(system, "OperatingSystemSection");
	const char *vmware = xml_get(os, "osType");
	const char *virtualbox = xml_get(xml_child(system, "Machine"), "OSType");
	const char *description = read_field(os, "Description");
	const char *name = *vmware ? vmware : virtualbox;

	ovf->is_windows = strncasecmp(vmware, "win", 3) == 0 ||
			  strncmp(virtualbox, "Windows", 7) == 0 ||
			  strcasestr(description, "windows");
	/* The case matters: VMware's "windows9Guest" is Windows 10. */
	for (size_t i = 0; i < ARRAY_SIZE(old) && ovf->is_windows; i++)
		ovf->lacks_ahci |= strstr(*name ? name : description, old[i]) != NULL;
}

/* Cloud Director exports even a single VM inside a vApp. Returns how many VMs there are. */
static int find_systems(const xmlNode *parent, const xmlNode **ret)
{
	int count = 0;

	xml_each (entity, parent, NULL) {
		if (xml_named(entity, "VirtualSystemCollection")) {
			count += find_systems(entity, ret);
		} else if (xml_named(entity, "VirtualSystem")) {
			*ret = entity;
			count++;
		}
	}
	return count;
}

static void omit_properties(const xmlNode *system, struct ovf *ovf)
{
	for (const xmlNode *entity = system; entity; entity = entity->parent)
		xml_each (section, entity, "ProductSection")
			xml_each (property, section, "Property")
				words_add(&ovf->properties, xml_get(property, "key"));
}

/* libvirt puts a PCI card on a bus before those of PCI Express, which would change their order. */
static void unify_intel_cards(struct ovf *ovf)
{
	bool has_pci = false;

	for (int i = 0; i < ovf->nics; i++)
		has_pci |= strcmp(ovf->nic[i].model, "e1000") == 0;
	for (int i = 0; i < ovf->nics && has_pci; i++)
		if (strcmp(ovf->nic[i].model, "e1000e") == 0)
			ovf->nic[i].model = "e1000";
}

static const char *read_envelope(const xmlNode *envelope, struct ovf *ovf)
{
	const char *configuration = choose_configuration(envelope), *why = NULL;
	const xmlNode *system = NULL;

	if (!xml_named(envelope, "Envelope"))
		return "it is not an OVF descriptor";
	if (find_systems(envelope, &system) > 1)
		return "it has several VMs (export each one by itself)";
	if (!system)
		return "it has no <VirtualSystem> (virt-v2v reads the packages of oVirt and of OVF 0.9)";
	read_operating_system(system, ovf);
	for (const xmlNode *item = xml_child(xml_child(system, "VirtualHardwareSection"), NULL);
		item && !why; item = xml_next(item, NULL))
		if (xml_named(item, "Config") || xml_named(item, "ExtraConfig"))
			read_vmware_option(item, ovf);
		else if (applies(item, configuration))
			why = read_item(envelope, item, ovf);
	read_virtualbox(xml_child(system, "Machine"), ovf);
	ovf->secure_boot = ovf->secure_boot && ovf->uefi;
	if (ovf->cores <= 0 || ovf->vcpus % ovf->cores != 0)
		ovf->cores = 0;
	xml_each (option, xml_child(envelope, "DeploymentOptionSection"), "Configuration")
		if (!xml_is(option, "id", configuration))
			omit_device(ovf, "its deployment options other than the default");
	unify_intel_cards(ovf);
	ovf_sort_devices(ovf);
	ovf_read_boot_order(system, ovf);
	omit_properties(system, ovf);
	return why || ovf->disks ? why : "it has no disk";
}

const char *ovf_parse(const char *text, size_t size, struct ovf *ret)
{
	xmlDoc *document = size <= OVF_MAX ? arena_own_xml(xml_read_bare(text, size)) : NULL;

	memset(ret, 0, sizeof(*ret));
	return document ? read_envelope(xmlDocGetRootElement(document), ret)
			: "its descriptor is not well-formed XML";
}
