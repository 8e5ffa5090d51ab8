// SPDX-License-Identifier: GPL-2.0-or-later
/* change_cd: as in relevo add, iso= is the first drive and cdrom= the last. Neither is the seed. */
#include "verbs/change/change_cd.h"

#include "cli/xml_edit.h"
#include "guest/guest_parts.h"
#include "guest/hypervisor.h"
#include "guest/vm_needs.h"
#include "remote/operation.h"
#include "storage/vm_drives.h"
#include "verbs/change/guest_pci.h"

static xmlNode *find_drive(const struct guest *guest, const xmlNode *domain, bool is_first)
{
	const char *seed = vm_needs_of_domain(domain, guest->uri).seed;
	xmlNode *found = NULL;

	vm_each_disk (disk, domain)
		if (xml_is(disk.element, "device", "cdrom") && !(found && is_first) &&
			!(seed && strcmp(disk.path, seed) == 0))
			found = disk.element;
	return found;
}

static bool is_xen(const xmlNode *node)
{
	return hypervisor_of_domain(xmlDocGetRootElement(node->doc)) == &hypervisor_xen;
}

/* Gives a drive the type and the source of a new one with this medium; with NULL, none. */
static void set_medium(xmlNode *drive, const char *path)
{
	xmlNode *model = drives_write(drive->parent, path ? path : "/", "", "", true);

	if (is_xen(drive)) /* which starts no VM whose medium is missing */
		xml_set(vm_reference_of(model).source, "startupPolicy", NULL);
	xml_remove(vm_reference_of(drive).source);
	xml_remove_all(drive, "backingStore");
	xml_set(drive, "type", xml_get(model, "type"));
	xml_set(xml_child(drive, "driver"), "type", "raw");
	xml_set(xml_child(drive, "target"), "tray", NULL);
	if (path)
		xml_add_copy(drive, vm_reference_of(model).source);
	xml_remove(model);
}

static void plan_live_change(struct change *change, xmlNode *drive, const char *path)
{
	const struct guest *guest = &change->guest;
	struct plan_step *step = plan_add_step(&change->plan, guest->on,
		"virsh -q -c %s update-device %s /dev/stdin %p", guest->uri, guest->domain,
		words_split(is_xen(drive) ? "--live" : "--live --force"));

	step->undo = step->run;
	step->undo_input = arena_printf("%s\n", xml_dump(drive, false));
	set_medium(drive, path);
	step->input = arena_printf("%s\n", xml_dump(drive, false));
	step->follows_guest = true;
}

/* Each host must have the medium, unless the VM starts without it. */
static void plan_medium_check(struct change *change, const xmlNode *domain, xmlNode *drive)
{
	const struct guest *guest = &change->guest;
	const struct vm_reference medium = vm_reference_of(drive);
	const char *host = *guest->on ? guest->on : guest->hosts[guest->source];
	struct words disks = { 0 };

	vm_each_disk (disk, domain)
		if (!disk.is_removable)
			words_add(&disks, disk.path);
	guest_each_replica (replica, guest)
		words_add(&disks, replica->backing);
	plan_add_check(&change->plan, medium.is_optional && !is_xen(drive) ? host : guest->all,
		"the CD cannot be used",
		shell_command("relevo_check_medium %s %p", medium.path, &disks));
}

enum exit_code change_cd(struct change *change, const struct change_request *request)
{
	const struct guest *guest = &change->guest;
	const char *old = change->definition ? change->definition : guest->text,
		   *path = request->argument, *target;
	xmlDoc *definition = arena_own_xml(xml_read(old, strlen(old))),
	       *running = guest_running(guest);
	xmlNode *domain = xmlDocGetRootElement(definition), *live;
	xmlNode *drive = find_drive(guest, domain, strcasecmp(request->disk, "iso") == 0);

	if (!drive && (!path || is_xen(domain)))
		return cli_error(
			0, NULL, "'%s' has no CD drive, except for a cloud-init seed", guest->name);
	if (!drive) {
		guest_pin_addresses(definition, running);
		drive = drives_add_cd(xml_child(domain, "devices"), path);
		change->definition = arena_own(xml_write(definition));
	} else if (change->plan.operation->is_resumed ||
		   (path ? strcmp(vm_reference_of(drive).path, path) != 0
			 : vm_reference_of(drive).source != NULL)) {
		set_medium(drive, path);
		change->definition = arena_own(xml_write(definition));
	}
	if (path)
		plan_medium_check(change, domain, drive);
	target = vm_reference_of(drive).target;
	live = guest_disk_element(running, target, NULL);
	if (live)
		plan_live_change(change, live, path);
	change_describe(change, target, "%s%s %s", path ? "has the CD " : "is empty",
		path ? path : "", live ? "now" : "at its next start");
	return EXIT_OK;
}
