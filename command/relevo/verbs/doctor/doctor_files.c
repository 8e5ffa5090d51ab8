// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * doctor_files: reads VM definitions as libvirt and xl do, and finds the devices below their disks.
 */
#include "verbs/doctor/doctor_files.h"

#include <errno.h>
#include <libxml/tree.h>
#include <limits.h>
#include <linux/magic.h>
#include <mntent.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/xml.h"
#include "cib/cib.h"
#include "cli/arena.h"
#include "cli/quote.h"
#include "cli/words.h"
#include "cluster/constraints.h"
#include "drbd/drbd.h"
#include "guest/drbd/drbd_config.h"
#include "guest/hypervisor_uri.h"
#include "guest/vm_definition.h"
#include "guest/xl_config.h"
#include "guest/xl_definition.h"
#include "libvirt/virt_xml.h"
#include "remote/volume.h"
#include "verbs/doctor/doctor_facts.h"
#include "verbs/doctor/doctor_findings.h"
#include "verbs/doctor/doctor_jobs.h"

/* File systems that several hosts see, and that linux/magic.h of 5.10 lacks (statfs(2)). */
#define CEPH   0x00c36400
#define CIFS   0xff534d42
#define FUSE   0x65735546
#define GFS2   0x01161970
#define GPFS   0x47504653
#define LUSTRE 0x0bd00bd0
#define SMB2   0xfe534d42

#define LINKS_MAX 8

int doctor_read_file(const char *path, const struct deadline *deadline, size_t most, char **ret,
	size_t *ret_size, char *why, size_t why_size)
{
	char input[64];
	const char *argv[] = { "cat", "--", path, NULL };
	struct child child = { .argv = argv, .light = true };
	const char *error;
	int r;

	/* The child has a standard input of its own. */
	snprintf(input, sizeof(input), "/proc/%d/fd/0", (int)getpid());
	if (strcmp(path, "-") == 0 || strcmp(path, "/dev/stdin") == 0)
		argv[2] = input;
	r = child_capture(&child, deadline, most, ret, ret_size);
	if (r < 0) {
		snprintf(why, why_size, "%s: %s", path, strerror(-r));
		return r;
	}
	if (child.status == 0)
		return 0;
	free(*ret);
	*ret = NULL;
	/* "cat: PATH: why" */
	error = strstr(child.error, ": ");
	snprintf(why, why_size, "%s", error ? error + 2 : child.error);
	return -EIO;
}

/* The paths of an LVM volume have the same identity, as for volume_same(). */
static const char *identify_path(const char *path)
{
	struct volume_id volume;

	return volume_parse(path, &volume) ? arena_printf("volume %s/%s", volume.group, volume.name)
					   : path;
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
	vm_each_disk (disk, guest->domain) {
		struct doctor_disk found = { .path = disk.path, .minor = -1 };

		if (*disk.path != '/' || disk.is_read_only || disk.is_shareable ||
			xml_is(disk.element, "type", "vhostuser"))
			continue;
		words_add(&found.identities, identify_path(disk.path));
		guest->disk = doctor_add(guest->disk, &guest->disks, sizeof(found));
		guest->disk[guest->disks - 1] = found;
	}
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

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		bool removes = !*rows[i].suffix;
		auto_free char *quoted = shell_quote(rows[i].name);
		char path[PATH_MAX];

		snprintf(path, sizeof(path), "%s/%s%s", rows[i].directory, rows[i].name,
			rows[i].suffix);
		if (!*rows[i].name || strchr(rows[i].name, '/') || guest->autostart ||
			access(path, F_OK) < 0)
			continue;
		if (asprintf(&guest->autostart, "%s %s%s%s", rows[i].command,
			    removes ? rows[i].directory : "", removes ? "/" : "", quoted) < 0)
			guest->autostart = NULL;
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
		snprintf(guest->uuid, sizeof(guest->uuid), "%s", xl.uuid);
		find_autostart(guest, xl.name);
		return NULL;
	}
	if (domain_xml_parse(text, size, &domain, &why) < 0)
		return why;
	snprintf(guest->uuid, sizeof(guest->uuid), "%s", domain.uuid);
	find_autostart(guest, domain.name);
	return NULL;
}

int doctor_read_guest(struct doctor_guest *guest, const struct deadline *deadline)
{
	auto_free char *text = NULL;
	const char *why;
	size_t size;
	int r = doctor_read_file(guest->file, deadline, DOMAIN_XML_MAX, &text, &size,
		guest->problem, sizeof(guest->problem));

	guest->is_missing = r == -EIO && strstr(guest->problem, strerror(ENOENT));
	if (r < 0)
		return r == -EIO && geteuid() == 0 ? 0 : r;
	why = read_definition(guest, text, size);
	if (why)
		snprintf(guest->problem, sizeof(guest->problem), "%s: %s", guest->file, why);
	else
		read_disks(guest, text, size);
	return 0;
}

static bool is_network(const char *path)
{
	static const long kinds[] = { NFS_SUPER_MAGIC, SMB_SUPER_MAGIC, OCFS2_SUPER_MAGIC,
		AFS_SUPER_MAGIC, V9FS_MAGIC, CEPH, CIFS, FUSE, GFS2, GPFS, LUSTRE, SMB2 };
	struct statfs system;

	if (statfs(path, &system) < 0)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if ((unsigned)system.f_type == (unsigned)kinds[i])
			return true;
	return false;
}

/* What a worker process finds out about a disk. */
struct disk_location {
	bool seen, shared, is_public;
	int minor;
	char identity[512]; /* of the file or device, or the path to which a dangling link leads; or
			       "" */
};

/* A link to an inactive volume, or to a DRBD device that is down, still names the disk. */
static void follow_dangling_link(const char *path, char *ret, size_t size)
{
	char target[PATH_MAX];
	ssize_t length;

	for (int depth = 0;
		depth < LINKS_MAX && (length = readlink(path, target, sizeof(target))) > 0;
		depth++) {
		int directory = *target == '/' ? 0 : (int)(strrchr(path, '/') + 1 - path);

		path = arena_printf("%.*s%.*s", directory, path, (int)length, target);
		if (strlen(path) < size)
			snprintf(ret, size, "%s", path);
	}
}

static void inspect_disk(const void *paths, int number, void *result)
{
	const char *path = ((const struct words *)paths)->word[number];
	struct disk_location *location = result;
	struct stat status;
	dev_t device;

	if (stat(path, &status) < 0) {
		follow_dangling_link(path, location->identity, sizeof(location->identity));
		return;
	}
	device = S_ISBLK(status.st_mode) ? status.st_rdev : status.st_dev;
	snprintf(location->identity, sizeof(location->identity), "device %u:%u inode %llu",
		major(device), minor(device),
		S_ISBLK(status.st_mode) ? 0ULL : (unsigned long long)status.st_ino);
	location->seen = true;
	location->is_public = S_ISREG(status.st_mode) && (status.st_mode & S_IROTH);
	location->minor = major(device) == DRBD_MAJOR ? (int)minor(device) : -1;
	location->shared = S_ISREG(status.st_mode) && is_network(path);
}

void doctor_inspect_disks(struct doctor_guest *guests, int count, const struct deadline *deadline)
{
	auto_free struct disk_location *locations = NULL;
	const struct disk_location *location;
	struct words paths = { 0 };

	for (int i = 0; i < count; i++)
		for (int disk = 0; disk < guests[i].disks; disk++)
			words_add(&paths, guests[i].disk[disk].path);
	location = locations =
		doctor_run_jobs(inspect_disk, &paths, paths.count, sizeof(*locations), deadline);
	for (int i = 0; i < count; i++)
		for (int disk = 0; disk < guests[i].disks; disk++, location++) {
			guests[i].disk[disk].shared = location->shared;
			guests[i].disk[disk].is_public = location->is_public;
			guests[i].disk[disk].minor = location->seen ? location->minor : -1;
			if (*location->identity)
				words_add(&guests[i].disk[disk].identities,
					identify_path(arena_printf("%s", location->identity)));
		}
}

static void add_drbd_identity(
	const struct doctor_facts *facts, struct doctor_disk *disk, const char *path)
{
	static const char by_disk[] = "/dev/drbd/by-disk/";
	const xmlNode *volume = drbd_config_device(facts->drbd, facts->node, path, -1);

	if (!volume && strncmp(path, by_disk, strlen(by_disk)) == 0)
		volume = drbd_config_backing(
			facts->drbd, facts->node, arena_printf("/dev/%s", path + strlen(by_disk)));
	if (volume)
		words_add(
			&disk->identities, arena_printf("drbd %s/%s", drbd_volume_resource(volume),
						   xml_get(volume, "vnr")));
}

void doctor_name_drbd_disks(struct doctor_facts *facts)
{
	for (int i = 0; i < facts->guests; i++)
		for (int j = 0; j < facts->guest[i].disks; j++) {
			struct doctor_disk *disk = &facts->guest[i].disk[j];
			const char *link_target = disk->identities.word[disk->identities.count - 1];

			add_drbd_identity(facts, disk, disk->path);
			if (link_target != disk->path && *link_target == '/')
				add_drbd_identity(facts, disk, link_target);
		}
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

void doctor_place_disks(struct doctor_guest *guest, const xmlNode *cib)
{
	const xmlNode *resource = cib_find_primitive(cib, guest->resource);

	for (int i = 0; i < guest->disks; i++) {
		struct doctor_disk *disk = &guest->disk[i];
		const xmlNode *mount = doctor_find_unmounted(cib, resource, disk->path);
		const char *device = mount ? cib_parameter(mount, "device") : "";
		struct stat status;

		if (!mount)
			continue;
		if (stat(device, &status) == 0 && S_ISBLK(status.st_mode) &&
			major(status.st_rdev) == DRBD_MAJOR)
			disk->minor = (int)minor(status.st_rdev);
		else if (sscanf(device, "/dev/drbd%d", &disk->minor) != 1)
			disk->shared = true; /* unknown on this node */
	}
}
