// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * virt_target: checks what would go wrong with a migration before anything is sent: libvirt, memory
 * and ports of the node that the guest is to migrate to, and its disks here.
 */
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/cleanup.h"
#include "base/process.h"
#include "drbd/drbd.h"
#include "guest/guest_migrate.h"
#include "libvirt/virt_helper.h"
#include "libvirt/virt_xml.h"
#include "net/stream.h"
#include "virt_migration.h"

/* More layers than anybody puts on a mirror: encryption on LVM on a partition ... */
#define DEPTH 8

/* The first port that libvirt takes for incoming guests (migration_port_min of its qemu.conf). */
#define DATA_PORT 49152

/* The KiB that are free on the target, with its page cache; 0 if libvirt does not say. */
static unsigned long long get_free(virConnectPtr target)
{
	virNodeMemoryStats stats[16];
	int count = 0; /* libvirtd refuses to fill more than 16 */
	unsigned long long sum = 0;

	if (virNodeGetMemoryStats(target, VIR_NODE_MEMORY_STATS_ALL_CELLS, NULL, &count, 0) < 0 ||
		count > (int)ARRAY_SIZE(stats) ||
		virNodeGetMemoryStats(target, VIR_NODE_MEMORY_STATS_ALL_CELLS, stats, &count, 0) <
			0)
		return virNodeGetFreeMemory(target) / 1024;
	for (int i = 0; i < count; i++)
		if (strcmp(stats[i].field, VIR_NODE_MEMORY_STATS_FREE) == 0 ||
			strcmp(stats[i].field, VIR_NODE_MEMORY_STATS_BUFFERS) == 0 ||
			strcmp(stats[i].field, VIR_NODE_MEMORY_STATS_CACHED) == 0)
			sum += stats[i].value;
	return sum;
}

static unsigned long long get_dom0_memory(virConnectPtr target)
{
	virDomainPtr dom0 = virDomainLookupByID(target, 0);
	virDomainInfo info = { 0 };

	if (dom0) {
		virDomainGetInfo(dom0, &info);
		virDomainFree(dom0);
	}
	return info.memory;
}

/* The KiB that the guest uses; 0 if libvirt does not say. What it never touched is not sent. */
static unsigned long long get_used(virDomainPtr domain)
{
	virDomainMemoryStatStruct stats[VIR_DOMAIN_MEMORY_STAT_NR];
	int count = virDomainMemoryStats(domain, stats, VIR_DOMAIN_MEMORY_STAT_NR, 0);
	virDomainInfo info;

	if (virDomainGetInfo(domain, &info) < 0)
		return 0;
	for (int i = 0; i < count; i++)
		if (stats[i].tag == VIR_DOMAIN_MEMORY_STAT_RSS && stats[i].val < info.memory)
			return stats[i].val;
	return info.memory;
}

static bool has_huge_pages(virDomainPtr domain)
{
	auto_free char *xml = virDomainGetXMLDesc(domain, 0);

	return xml && strstr(xml, "<hugepages");
}

/*
 * Can the target have room for the memory that the guest uses? Counted is what it could free: the
 * page cache, swap, and with Xen the memory of dom0. What libvirt there does not tell (swap, and
 * whether dom0 gives memory) is taken from this node, as a cluster's nodes are configured alike. 0,
 * also if it is not known, or -ENOMEM and the numbers. Huge pages are not checked: qemu takes them
 * all when it starts there, and libvirt then says that they are missing.
 */
static int virt_memory_check(virConnectPtr target, virDomainPtr domain,
	const struct deadline *deadline, struct answer *ret)
{
	unsigned long long used = get_used(domain), room = get_free(target), more = 0;
	const char *words = "free or as page cache",
		   *source = "of swap, if it has as much as this node";

	if (room == 0 || used <= room || has_huge_pages(domain))
		return 0;
	if (!virt_is_xen(domain)) {
		long long swap = meminfo_read(MEMINFO_SWAP);

		more = swap > 0 ? (unsigned long long)swap : 0;
	} else {
		words = "free";
		source = "that dom0 can give";
		more = virt_xen_shrinks_dom0(deadline) ? get_dom0_memory(target) : 0;
	}
	if (used <= room + more)
		return 0;
	snprintf(ret->text, sizeof(ret->text),
		"it uses %llu MiB of memory, and the target has %llu MiB %s, and %llu MiB %s",
		used / 1024, room / 1024, words, more / 1024, source);
	return -ENOMEM;
}

/* True if a device that this one is built on is a mirror. `folder` is the device's in sysfs. */
static bool is_built_on_mirror(const char *folder, int depth)
{
	char path[PATH_MAX];
	struct dirent *entry;
	bool found = false;
	DIR *below;

	if (depth == 0 || (size_t)snprintf(path, sizeof(path), "%s/slaves", folder) >= sizeof(path))
		return false;
	below = opendir(path);
	while (below && !found && (entry = readdir(below))) {
		if (entry->d_name[0] == '.')
			continue;
		snprintf(path, sizeof(path), "/sys/class/block/%s", entry->d_name);
		found = strncmp(entry->d_name, "drbd", 4) == 0 ||
			is_built_on_mirror(path, depth - 1);
	}
	if (below)
		closedir(below);
	return found;
}

static bool is_mirror(const char *path)
{
	char folder[64];
	struct stat seen;

	if (stat(path, &seen) < 0 || !S_ISBLK(seen.st_mode))
		return false;
	snprintf(folder, sizeof(folder), "/sys/dev/block/%u:%u", major(seen.st_rdev),
		minor(seen.st_rdev));
	return major(seen.st_rdev) == DRBD_MAJOR || is_built_on_mirror(folder, DEPTH);
}

/* The disks that the options name to be copied; "": they name none. */
static const char *find_names(const struct domain_migrate_options *options)
{
	for (size_t i = 0; i < options->count; i++)
		if (strcmp(options->values[i].name, VIR_MIGRATE_PARAM_MIGRATE_DISKS) == 0)
			return options->values[i].text;
	return "";
}

int virt_storage_check(
	virDomainPtr domain, const struct domain_migrate_options *options, struct answer *ret)
{
	unsigned copying = VIR_MIGRATE_NON_SHARED_DISK | VIR_MIGRATE_NON_SHARED_INC;
	auto_free char *xml = options->flags & copying ? virDomainGetXMLDesc(domain, 0) : NULL;
	char paths[4096], *rest;

	if (!xml || domain_disks_copied(xml, find_names(options), paths, sizeof(paths)) < 0)
		return 0;
	for (char *path = strtok_r(paths, "\t", &rest); path; path = strtok_r(NULL, "\t", &rest)) {
		if (!is_mirror(path))
			continue;
		snprintf(ret->text, sizeof(ret->text),
			"its disk '%.300s' is on DRBD, which needs no copy (take --copy-storage-* out of migrate_options)",
			path);
		return -ENOTSUP;
	}
	return 0;
}

static int refuse_guest(struct answer *ret, int error, const char *words)
{
	snprintf(ret->text, sizeof(ret->text), "%s", words);
	return error;
}

/* True if there is such a domain and it runs. Frees it. */
static bool is_active(virDomainPtr domain)
{
	bool active = domain && virDomainIsActive(domain) == 1;

	if (domain)
		virDomainFree(domain);
	return active;
}

static int check_identity(
	virConnectPtr target, virDomainPtr domain, const char **ret_warning, struct answer *ret_why)
{
	char uuid[VIR_UUID_STRING_BUFLEN] = "";
	virDomainPtr there;
	int autostart = 0;

	virDomainGetUUIDString(domain, uuid);
	there = virDomainLookupByUUIDString(target, uuid);
	if (there && virDomainIsActive(there) != 1 && !virt_xen_remove_leftover(target, there)) {
		virDomainGetAutostart(there, &autostart);
		*ret_warning = autostart ? "it is also defined there, and started at boot"
					 : "it is also defined there";
	}
	if (is_active(there))
		return refuse_guest(ret_why, -EEXIST, "a guest with its UUID already runs there");
	if (is_active(virDomainLookupByName(target, virDomainGetName(domain))))
		return refuse_guest(ret_why, -EEXIST, "a guest with its name already runs there");
	return 0;
}

int virt_target_check(virConnectPtr target, virDomainPtr domain, const struct deadline *deadline,
	const char **ret_warning, struct answer *ret_why)
{
	int r;

	*ret_warning = "";
	r = check_identity(target, domain, ret_warning, ret_why);
	return r < 0 ? r : virt_memory_check(target, domain, deadline, ret_why);
}

int virt_target_reach(
	virConnectPtr target, const char *uri, const struct deadline *deadline, struct answer *ret)
{
	auto_free char *name = *uri ? NULL : virConnectGetHostname(target);
	char host[512];
	bool chosen_there;
	int port = 0, r;

	if (!*uri && !name)
		return 0;
	if (migrate_uri_endpoint(*uri ? uri : name, host, sizeof(host), &port) < 0)
		return 0;
	chosen_there = port == 0;
	if (chosen_there && migrate_has_place())
		return 0;
	if (chosen_there)
		port = DATA_PORT;
	r = reach_tcp(host, port, deadline);
	/* The place may be another one. If not, libvirt says the same at once; it waits for
	 * silence. */
	if (chosen_there && r != -ETIMEDOUT)
		return 0;
	if (r < 0)
		snprintf(ret->text, sizeof(ret->text),
			"port %d of '%s', for the guest's data, cannot be reached: %s", port, host,
			r == -ENOENT      ? "it has no address"
			: r == -ETIMEDOUT ? "nothing answers (a firewall drops it?)"
					  : strerror(-r));
	return r;
}
