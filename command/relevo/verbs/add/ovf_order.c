// SPDX-License-Identifier: GPL-2.0-or-later
/* ovf_order: a descriptor may list its items in any order, and Cloud Director's does. */
#include "verbs/add/ovf_order.h"

#include "cli/common.h"

/* The position of the first drive with this kind of controller. */
static int find_bus_type(const struct ovf_disk drives[], long long type)
{
	int first = 0;

	while (drives[first].slot.bus_type != type)
		first++;
	return first;
}

/* A package does not say which kind of controller comes first, so the text decides that. */
static bool precedes(
	const struct ovf_disk listed[], const struct ovf_slot *a, const struct ovf_slot *b)
{
	if (a->bus_type != b->bus_type)
		return find_bus_type(listed, a->bus_type) < find_bus_type(listed, b->bus_type);
	if (a->bus != b->bus && a->bus >= 0 && b->bus >= 0)
		return a->bus < b->bus;
	if (a->controller != b->controller)
		return a->controller < b->controller;
	return a->unit >= 0 && a->unit < b->unit;
}

static void sort_drives(struct ovf_disk drives[], int count)
{
	struct ovf_disk listed[OVF_DISKS];

	memcpy(listed, drives, (size_t)count * sizeof(*drives));
	for (int next = 1; next < count; next++) {
		int at = next;

		for (; at > 0 && precedes(listed, &listed[next].slot, &drives[at - 1].slot); at--)
			drives[at] = drives[at - 1];
		drives[at] = listed[next];
	}
}

static void sort_nics(struct ovf_nic nics[], int count)
{
	for (int next = 1; next < count; next++) {
		struct ovf_nic nic = nics[next];
		int at = next;

		for (; at > 0 && nic.slot.unit >= 0 && nic.slot.unit < nics[at - 1].slot.unit; at--)
			nics[at] = nics[at - 1];
		nics[at] = nic;
	}
}

void ovf_sort_devices(struct ovf *ovf)
{
	sort_drives(ovf->disk, ovf->disks);
	sort_drives(ovf->cd, ovf->cds);
	sort_nics(ovf->nic, ovf->nics);
}

struct boot_order {
	struct ovf *ovf;
	const char *first_disks; /* VMware's bios.hddOrder, such as "scsi0:1,sata0:0" */
	int count;
};

static void append_slot(struct boot_order *order, struct ovf_slot *slot)
{
	if (!slot->boot)
		slot->boot = ++order->count;
}

static void append_named_disk(struct boot_order *order, const char *name)
{
	long long type = OVF_OTHER_STORAGE, bus, unit = -1;
	char *end;

	if (strncasecmp(name, "scsi", 4) == 0)
		type = OVF_SCSI;
	else if (strncasecmp(name, "ide", 3) == 0)
		type = OVF_IDE;
	bus = strtoll(name + strcspn(name, "0123456789,"), &end, 10);
	if (*end == ':')
		unit = strtoll(end + 1, NULL, 10);
	for (int i = 0; i < order->ovf->disks && unit >= 0; i++) {
		struct ovf_slot *slot = &order->ovf->disk[i].slot;

		if (slot->bus_type == type && slot->bus == bus && slot->unit == unit)
			append_slot(order, slot);
	}
}

static const char *skip_word(const char *list)
{
	list += strcspn(list, ",");
	return list + strspn(list, ", ");
}

static void append_disks(struct boot_order *order)
{
	for (const char *name = order->first_disks; *name; name = skip_word(name))
		append_named_disk(order, name);
	for (int i = 0; i < order->ovf->disks; i++)
		append_slot(order, &order->ovf->disk[i].slot);
}

static void append_cds(struct boot_order *order)
{
	for (int i = 0; i < order->ovf->cds; i++)
		append_slot(order, &order->ovf->cd[i].slot);
}

static bool begins_with(const char *text, const char *start)
{
	return strncasecmp(text, start, strlen(start)) == 0;
}

/* `kind` begins with VMware's or VirtualBox's word for a kind of device. */
static void append_kind(struct boot_order *order, const char *kind)
{
	long nic = begins_with(kind, "ethernet") ? strtol(kind + strlen("ethernet"), NULL, 10) : 0;

	if (begins_with(kind, "hdd") || begins_with(kind, "harddisk") || begins_with(kind, "disk"))
		append_disks(order);
	else if (begins_with(kind, "cdrom") || begins_with(kind, "dvd"))
		append_cds(order);
	else if ((begins_with(kind, "net") || begins_with(kind, "ethernet")) && nic >= 0 &&
		 nic < order->ovf->nics)
		append_slot(order, &order->ovf->nic[nic].slot);
}

static struct ovf_slot *find_instance(struct ovf *ovf, const char *instance)
{
	for (int i = 0; i < OVF_DISKS && *instance; i++) {
		if (i < ovf->disks && strcmp(ovf->disk[i].slot.instance, instance) == 0)
			return &ovf->disk[i].slot;
		if (i < ovf->cds && strcmp(ovf->cd[i].slot.instance, instance) == 0)
			return &ovf->cd[i].slot;
		if (i < ovf->nics && strcmp(ovf->nic[i].slot.instance, instance) == 0)
			return &ovf->nic[i].slot;
	}
	return NULL;
}

static const char *find_vmware_option(const xmlNode *system, const char *key)
{
	xml_each (option, xml_child(system, "VirtualHardwareSection"), NULL)
		if (strcasecmp(xml_get(option, "key"), key) == 0)
			return xml_get(option, "value");
	return "";
}

static void append_virtualbox(struct boot_order *order, const xmlNode *machine)
{
	static const char *const positions[] = { "1", "2", "3", "4" };

	for (size_t i = 0; i < ARRAY_SIZE(positions); i++)
		xml_each (entry, xml_child(xml_child(machine, "Hardware"), "Boot"), "Order")
			if (xml_is(entry, "position", positions[i]))
				append_kind(order, xml_get(entry, "device"));
}

void ovf_read_boot_order(const xmlNode *system, struct ovf *ovf)
{
	struct boot_order order = { .ovf = ovf,
		.first_disks = find_vmware_option(system, "bios.hddOrder") };

	xml_each (section, system, "BootOrderSection") {
		struct ovf_slot *slot = find_instance(ovf, xml_get(section, "instanceId"));

		if (slot)
			append_slot(&order, slot);
		else
			append_kind(&order, xml_get(section, "type"));
	}
	for (const char *kind = find_vmware_option(system, "bios.bootOrder"); *kind;
		kind = skip_word(kind))
		append_kind(&order, kind);
	append_virtualbox(&order, xml_child(system, "Machine"));
	append_disks(&order);
	append_cds(&order);
}
