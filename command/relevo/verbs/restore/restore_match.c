// SPDX-License-Identifier: GPL-2.0-or-later
/* restore_match: a target name is no identity, because the next attached disk gets a free one. */
#include "verbs/restore/restore_match.h"

#include "base/file.h"
#include "cli/common.h"
#include "cluster/replica_state.h"
#include "guest/guest_parts.h"
#include "guest/guest_xml.h"
#include "guest/hypervisor.h"

bool restore_is_named(const struct restore *restore, const struct vm_reference *disk)
{
	return words_contain(&restore->named, disk->target);
}

static const struct storage_use *find_named_disk(const struct storage_user *user, const char *name)
{
	const struct storage_use *use = user ? user->uses : NULL;

	while (use && !(use->role == STORAGE_DISK && strcmp(use->target, name) == 0))
		use = use->next;
	return use;
}

static bool is_same_path(const char *one, const char *other)
{
	return strcmp(one, other) == 0 || file_is_same(one, other);
}

const struct storage_use *restore_find_disk_at(const struct restore *restore, const char *path)
{
	const struct storage_use *use = restore->present ? restore->present->uses : NULL;

	while (use && !(use->role == STORAGE_DISK && is_same_path(use->path, path)))
		use = use->next;
	return use;
}

bool restore_is_this_guest(const struct restore *restore, const struct storage_user *user)
{
	const struct storage_user *present = restore->present;

	if (!present && user->source == STORAGE_BY_XL)
		return !restore->is_copy && strcmp(user->name, restore->guest.name) == 0 &&
		       (!*user->uuid || strcmp(user->uuid, restore->guest.uuid) == 0);
	if (!present || user == present)
		return user == present;
	return !*user->resource && strcmp(user->name, present->name) == 0 &&
	       (!*present->uuid || !*user->uuid || strcmp(user->uuid, present->uuid) == 0);
}

/* True for "web", "/etc/relevo/web.xml" or "/dev/vg/web", if the name is "web". */
static bool is_named_after(const char *path, const char *name)
{
	const char *file = strrchr(path, '/') ? strrchr(path, '/') + 1 : path;
	const char *suffix = file + strnlen(file, strlen(name));

	return strncmp(file, name, strlen(name)) == 0 &&
	       (!*suffix || words_contain(words_split(".xml .cfg .qcow2 .raw"), suffix));
}

/*
 * Two VMs that were imported from one file may have the same UUID, MAC addresses, serial numbers
 * and DRBD device. But relevo add names the resource, the definition's file and the storage after
 * the new VM, so only the VM of the backup has one of them under the backup's name.
 */
bool restore_has_backup_name(const struct restore *restore)
{
	const char *name = restore->requested.name;
	const xmlNode *primitive = cib_find_primitive(restore->users.cib, restore->resource);
	const struct storage_use *disk =
		find_named_disk(restore->present, restore->requested.disks[0].target);
	struct words mirrors;

	if (strcmp(restore->present->name, name) == 0 || strcmp(restore->resource, name) == 0)
		return true;
	if (!primitive)
		return false;
	mirrors = replica_list_mirrors(primitive);
	return is_named_after(hypervisor_resource_file(primitive), name) ||
	       (mirrors.count && strcmp(mirrors.word[0], name) == 0) ||
	       (disk && is_named_after(disk->path, name));
}

/* True if the path is the disk itself, or one of its backing files. */
static bool has_layer(const struct storage_use *disk, const char *path)
{
	for (const struct storage_use *use = disk->user->uses; use; use = use->next)
		if (strcmp(use->target, disk->target) == 0 && is_same_path(use->path, path))
			return true;
	return false;
}

static bool has_our_serial(const struct storage_use *disk)
{
	return strncmp(disk->serial, GUEST_SERIAL_PREFIX, strlen(GUEST_SERIAL_PREFIX)) == 0;
}

/* 1 if the WWN or else the serial number is the same, -1 if it differs, and 0 if it is unknown. */
static int compare_serials(const struct storage_use *old, const struct storage_use *present)
{
	if (*old->wwn && *present->wwn)
		return strcasecmp(old->wwn, present->wwn) == 0 ? 1 : -1;
	if (*old->serial && *present->serial)
		return strcmp(old->serial, present->serial) == 0 ? 1 : -1;
	/* A disk has relevo's serial number for its whole life, but its path may be used again. */
	return has_our_serial(old) || has_our_serial(present) ? -1 : 0;
}

/*
 * True if the system disk was renumbered, as in a cluster that was set up again. This proves
 * nothing for further disks: one may have been detached, and its path given to another VM.
 */
static bool is_renumbered(const struct restore *restore, const struct storage_use *old)
{
	const struct storage_use *use = NULL;

	if (strcmp(old->target, restore->guest.disks[0].target) != 0)
		return false;
	while ((use = storage_next_use(restore->users.hosts, old->path, use)))
		if (*use->user->name && !restore_is_this_guest(restore, use->user))
			return true;
	return false;
}

bool restore_is_same_disk(
	const struct restore *restore, const char *name, const struct storage_use *present)
{
	const struct storage_use *old = find_named_disk(restore->original, name);

	if (!old)
		return false;
	if (compare_serials(old, present) != 0)
		return compare_serials(old, present) > 0;
	if (has_layer(present, old->path))
		return true;
	return strcmp(present->target, name) == 0 &&
	       (has_layer(old, present->path) || is_renumbered(restore, old));
}

/* The only present disk that is proven to be `old`, or NULL. */
static const struct storage_use *find_same_disk(
	const struct restore *restore, const struct storage_use *old, bool by_serial)
{
	const struct storage_use *found = NULL;

	for (const struct storage_use *use = restore->present->uses; use; use = use->next) {
		if (use->role != STORAGE_DISK || !restore_is_same_disk(restore, old->target, use) ||
			(by_serial && compare_serials(old, use) == 0))
			continue;
		if (found)
			return NULL;
		found = use;
	}
	return found;
}

/* If the name leads to one disk and the path to another, the disks may have been renumbered. */
const struct storage_use *restore_match_disk(const struct restore *restore, const char *name)
{
	const struct storage_use *old = find_named_disk(restore->original, name);
	const struct storage_use *named = find_named_disk(restore->present, name);
	const struct storage_use *found;

	if (!old || !restore->present)
		return named;
	found = find_same_disk(restore, old, true);
	if (found)
		return found;
	return named ? named : find_same_disk(restore, old, false);
}
