// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_files: reads VM definitions as libvirt and xl do, and finds the devices below their disks.
 */
#include "verbs/doctor/doctor_files.h"

#include <fnmatch.h>
#include <mntent.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/child.h"
#include "base/file.h"
#include "cli/common.h"
#include "cli/quote.h"
#include "cluster/constraints.h"
#include "drbd/drbd.h"
#include "guest/drbd/drbd_config.h"
#include "guest/hypervisor_uri.h"
#include "guest/vm_definition.h"
#include "guest/xl_config.h"
#include "guest/xl_definition.h"
#include "libvirt/virt_xml.h"
#include "remote/disk_places.h"
#include "remote/reply.h"
#include "remote/shell.h"
#include "remote/ssh.h"
#include "verbs/doctor/doctor_facts.h"

int doctor_read_file(const char *path, const struct deadline *deadline, size_t most,
	const char **ret_text, size_t *ret_size)
{
	const char *argv[] = { "cat", "--", path, NULL };
	struct child child = { .argv = argv, .light = true };
	const char *error;
	char *text = NULL;
	int r;

	/* The child has a standard input of its own. */
	if (strcmp(path, "-") == 0 || strcmp(path, "/dev/stdin") == 0)
		argv[2] = arena_printf("/proc/%d/fd/0", (int)getpid());
	r = child_capture(&child, deadline, most, &text, ret_size);
	*ret_text = r < 0 ? arena_printf("%s: %s", path, strerror(-r)) : arena_own(text);
	if (r < 0 || child.status == 0)
		return r;
	/* "cat: PATH: why" */
	error = strstr(child.error, ": ");
	*ret_text = arena_printf("%s", error ? error + 2 : child.error);
	return -EIO;
}

/*
 * Lists the disks that are writable and not shareable. The model guesses that each path in an
 * unusual xl file is a disk, which protects data, but would give false findings. So the guesses are
 * left out.
 */
static void read_disks(struct doctor_guest *guest, const char *text, size_t size)
{
	const struct vm_definition *definition = vm_definition_read(text, size, guest->resource);
	struct xl_definition xl;

	guest->definition = definition;
	if (definition && definition->is_guessed)
		definition = xl_definition_read(text, size, guest->resource, &xl)
				     ? NULL
				     : vm_definition_read(xl.xml, strlen(xl.xml), guest->resource);
	guest->domain = definition ? definition->domain : NULL;
	vm_each_disk (disk, guest->domain)
		if (*disk.path == '/' && !disk.is_read_only && !disk.is_shareable &&
			!xml_is(disk.element, "type", "vhostuser"))
			arena_append(guest->disk, guest->disks,
				(struct doctor_disk){
					.path = disk.path, .drbd_device = disk.path, .minor = -1 });
}

/* Looks for what libvirt, or Xen's own service xendomains, starts at boot. */
static void find_autostart(struct doctor_guest *guest, const char *name)
{
	const char *slash = strrchr(guest->file, '/');
	const struct {
		const char *directory, *name, *suffix, *command;
	} rows[] = {
		{ "/etc/libvirt/qemu/autostart", name, ".xml",
			"virsh --connect=" HYPERVISOR_KVM_URI " autostart --disable" },
		{ "/etc/libvirt/libxl/autostart", name, ".xml",
			"virsh --connect=" HYPERVISOR_XEN_URI " autostart --disable" },
		{ "/etc/xen/auto", slash ? slash + 1 : guest->file, "", "rm" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows) && !guest->autostart; i++) {
		const char *directory = arena_printf("%s/", rows[i].directory);

		if (*rows[i].name && !strchr(rows[i].name, '/') &&
			access(arena_printf("%s%s%s", directory, rows[i].name, rows[i].suffix),
				F_OK) == 0)
			guest->autostart = arena_printf("%s %s%s", rows[i].command,
				*rows[i].suffix ? "" : directory, shell_word(rows[i].name));
	}
}

/* Parses a VM's definition. Returns NULL, or why it is invalid. */
static const char *read_definition(struct doctor_guest *guest, const char *text, size_t size)
{
	static char words[XL_CONFIG_WHY];
	struct domain_xml domain;
	struct xl_config xl;
	const char *why;

	if (xl_config_is(text, size)) {
		if (xl_config_parse(text, size, &xl, words) < 0)
			return words;
		guest->uuid = arena_printf("%s", xl.uuid);
		find_autostart(guest, xl.name);
		return NULL;
	}
	if (domain_xml_parse(text, size, &domain, &why) < 0)
		return why;
	guest->uuid = arena_printf("%s", domain.uuid);
	find_autostart(guest, domain.name);
	return NULL;
}

int doctor_read_guest(struct doctor_guest *guest, const struct deadline *deadline)
{
	const char *text, *why;
	size_t size;
	int r = doctor_read_file(guest->file, deadline, DOMAIN_XML_MAX, &text, &size);

	guest->uuid = "";
	guest->problem = r < 0 ? text : "";
	guest->is_missing = r == -EIO && strstr(guest->problem, strerror(ENOENT));
	if (r < 0)
		return r == -EIO && geteuid() == 0 ? 0 : r;
	why = read_definition(guest, text, size);
	if (why)
		guest->problem = arena_printf("%s: %s", guest->file, why);
	else
		read_disks(guest, text, size);
	return 0;
}

static bool is_mounted(const char *directory)
{
	size_t length = strlen(directory);
	FILE *mounts = setmntent("/proc/self/mounts", "r");
	struct mntent *mount;
	bool found = false;

	while (length > 1 && directory[length - 1] == '/')
		length--;
	while (mounts && !found && (mount = getmntent(mounts)))
		found = strlen(mount->mnt_dir) == length &&
			memcmp(mount->mnt_dir, directory, length) == 0;
	if (mounts)
		endmntent(mounts);
	return found;
}

const xmlNode *doctor_find_unmounted(const xmlNode *cib, const xmlNode *resource, const char *path)
{
	cib_each_of_agent (node, cib, mount_agents) {
		const char *directory = cib_parameter(node, "directory");

		if (node != resource && (!path || file_is_below(path, directory)) &&
			!is_mounted(directory) && constraints_need(resource, node))
			return node;
	}
	return NULL;
}

/* A disk on a file system that is not mounted here is on the device of that resource. */
static void place_unmounted(struct doctor_disk *disk, const xmlNode *mount)
{
	const char *device = cib_parameter(mount, "device");
	struct stat status;

	if (stat(device, &status) == 0 && S_ISBLK(status.st_mode) &&
		major(status.st_rdev) == DRBD_MAJOR)
		disk->minor = (int)minor(status.st_rdev);
	else if (sscanf(device, "/dev/drbd%d", &disk->minor) != 1)
		disk->shared = true; /* unknown on this node */
}

/* The minor number of the DRBD device that a place is or is stored on, or -1. */
static int find_minor(const struct disk_place *place)
{
	dev_t device = strtoull(place->key, NULL, 10);
	unsigned high = major(device), low = minor(device);

	if (place->is_block)
		sscanf(place->key, "b%u:%u", &high, &low);
	return high == DRBD_MAJOR ? (int)low : -1;
}

static const xmlNode *find_drbd_volume(const struct doctor_facts *facts, const char *path)
{
	static const char by_disk[] = "/dev/drbd/by-disk/";

	if (strncmp(path, by_disk, strlen(by_disk)) == 0)
		return drbd_config_backing(
			facts->drbd, facts->node, arena_printf("/dev/%s", path + strlen(by_disk)));
	return drbd_config_device(facts->drbd, facts->node, path, -1);
}

static void place_disk(const struct doctor_facts *facts, struct doctor_disk *disk)
{
	const struct disk_place *place = disk_place_of(facts->places, disk->path);
	const xmlNode *volume = find_drbd_volume(facts, disk->path);

	if (!volume)
		volume = find_drbd_volume(facts, place->real);
	if (volume)
		disk->drbd_device =
			arena_printf("/dev/drbd%s", xml_get(xml_child(volume, "device"), "minor"));
	disk->minor = find_minor(place);
	disk->shared =
		place->is_shared || (facts->places->failure && !file_is_below(disk->path, "/dev"));
}

/* A line of the part "identities" begins with the mode as ls prints it, and ends with the path. */
static struct words list_public_files(const char *reply)
{
	struct words lines = reply_lines(reply, "identities"), paths = { 0 };

	for (int i = 0; i < lines.count; i++)
		if (fnmatch("-??????r*/*", lines.word[i], 0) == 0)
			words_add(&paths, strchr(lines.word[i], '/'));
	return paths;
}

const char *doctor_locate_disks(
	struct doctor_facts *facts, const xmlNode *cib, const struct deadline *deadline)
{
	struct host_call call = { .host = facts->node, .input = "" };
	struct words paths = { 0 }, public;

	facts->places = arena_alloc(sizeof(*facts->places));
	for (int i = 0; i < facts->guests; i++)
		for (int j = 0; j < facts->guest[i].disks; j++)
			if (!strchr(facts->guest[i].disk[j].path, '\n'))
				words_add(&paths, facts->guest[i].disk[j].path);
	if (!paths.count)
		return NULL;
	call.commands = shell_command("relevo_locate_disks %p", &paths);
	host_call_all(facts->node, &call, 1, deadline);
	disk_places_parse(facts->places, arena_own(call.text));
	if (call.status != 0)
		facts->places->failure = arena_printf("%s", call.why);
	public = list_public_files(call.text);
	for (int i = 0; i < facts->guests; i++)
		for (int j = 0; j < facts->guest[i].disks; j++) {
			struct doctor_disk *disk = &facts->guest[i].disk[j];
			const xmlNode *mount = doctor_find_unmounted(
				cib, cib_find_primitive(cib, facts->guest[i].resource), disk->path);

			place_disk(facts, disk);
			disk->is_public = words_contain(&public, disk->path);
			if (mount)
				place_unmounted(disk, mount);
		}
	return facts->places->failure ? arena_printf("the disks of VMs: %s", facts->places->failure)
				      : NULL;
}
