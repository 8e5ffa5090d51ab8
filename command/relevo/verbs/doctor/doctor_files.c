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
#include "cli/quote.h"
#include "cli/words.h"
#include "cluster/constraints.h"
#include "drbd/drbd.h"
#include "guest/hypervisor_uri.h"
#include "guest/xl_config.h"
#include "libvirt/virt_xml.h"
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

static void add_disk(struct doctor_guest *guest, const char *path, size_t length)
{
	struct doctor_disk *disk;

	if (!length || length >= sizeof(disk->path))
		return;
	guest->disk = doctor_add(guest->disk, &guest->disks, sizeof(*disk));
	disk = &guest->disk[guest->disks - 1];
	memcpy(disk->path, path, length);
	disk->minor = -1;
}

/* Reads the disks that are writable and not shareable. */
static void read_xml_disks(struct doctor_guest *guest)
{
	const xmlNode *devices = xml_child(xmlDocGetRootElement(guest->xml), "devices");
	const xmlNode *disk = xml_child(devices, "disk");

	for (; disk; disk = xml_next(disk, "disk")) {
		const xmlNode *source = xml_child(disk, "source");
		const char *path = xml_get(source, "dev"), *device = xml_get(disk, "device");

		if (!*path)
			path = xml_get(source, "file");
		if (*path == '/' && !xml_child(disk, "readonly") && !xml_child(disk, "shareable") &&
			strcmp(device, "cdrom") != 0 && strcmp(device, "floppy") != 0)
			add_disk(guest, path, strlen(path));
	}
}

static void read_xl_disks(struct doctor_guest *guest, const char *text, size_t size)
{
	char paths[4096];

	if (domain_disks_parse(text, size, paths, sizeof(paths)) < 0)
		return;
	for (const char *at = paths; *at; at += strspn(at, "\t")) {
		size_t length = strcspn(at, "\t");

		add_disk(guest, at, length);
		at += length;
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
		read_xl_disks(guest, text, size);
		return NULL;
	}
	if (domain_xml_parse(text, size, &domain, &why) < 0)
		return why;
	snprintf(guest->uuid, sizeof(guest->uuid), "%s", domain.uuid);
	find_autostart(guest, domain.name);
	guest->xml = xml_read(text, size);
	if (guest->xml)
		read_xml_disks(guest);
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
};

static void inspect_disk(const void *paths, int number, void *result)
{
	const char *path = ((const struct words *)paths)->word[number];
	struct disk_location *location = result;
	struct stat status;
	dev_t device;

	if (stat(path, &status) < 0)
		return;
	device = S_ISBLK(status.st_mode) ? status.st_rdev : status.st_dev;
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
