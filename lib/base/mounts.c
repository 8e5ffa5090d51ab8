// SPDX-License-Identifier: GPL-2.0-or-later
/* mounts: compares /etc/fstab with the kernel's table. */
#include "mounts.h"

#include <mntent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cleanup.h"
#include "file.h"

#define ENTRY_MAX (4 * PATH_MAX) /* a line of either table */
#define LINKS_MAX 40
#define BINDS_MAX 4

/* The length without slashes at the end, except that of the root. */
static size_t measure(const char *directory)
{
	size_t length = strlen(directory);

	while (length > 1 && directory[length - 1] == '/')
		length--;
	return length;
}

static bool is_same(const char *path, const char *directory)
{
	return strlen(path) == measure(directory) && strncmp(path, directory, strlen(path)) == 0;
}

static bool is_within(const char *path, const char *directory)
{
	return is_same(path, directory) || file_is_below(path, directory);
}

/* Any other type may wait for a server, a cluster or a daemon. */
static bool is_local_type(const char *type)
{
	static const char *const local[] = { "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs",
		"tmpfs", "overlay" };

	for (size_t i = 0; i < ARRAY_SIZE(local); i++)
		if (strcmp(type, local[i]) == 0)
			return true;
	return false;
}

static bool has_mount(const char *directory, bool ignores_local)
{
	FILE *table = setmntent("/proc/self/mounts", "re");
	char line[ENTRY_MAX];
	struct mntent entry;
	bool is_found = false;

	while (table && !is_found && getmntent_r(table, &entry, line, sizeof(line)))
		is_found = is_same(entry.mnt_dir, directory) &&
			   !(ignores_local && is_local_type(entry.mnt_type));
	if (table)
		endmntent(table);
	return is_found;
}

bool mounts_has(const char *directory)
{
	return has_mount(directory, false);
}

/* Resolves the longest part of an absolute path that exists. A link into a missing mount dangles.
 */
static void resolve_existing(const char *path, char ret[PATH_MAX])
{
	char part[PATH_MAX], target[PATH_MAX];
	int links = 0;

	snprintf(part, sizeof(part), "%s", path);
	while (!realpath(*part ? part : "/", ret)) {
		char *slash = strrchr(part, '/');
		ssize_t size = readlink(part, target, sizeof(target));

		if (!slash) {
			snprintf(ret, PATH_MAX, "/");
			return;
		}
		if (size <= 0 || links++ >= LINKS_MAX) {
			*slash = '\0';
			continue;
		}
		slash = *target == '/' ? part : slash + 1;
		snprintf(slash, sizeof(part) - (size_t)(slash - part), "%.*s", (int)size, target);
	}
}

/*
 * As realpath(), but it gives up before a mount that may hang, unless that has the resolved path
 * `real`, which the caller has touched already.
 */
static bool resolve_beside(const char *directory, const char *real, char ret[PATH_MAX])
{
	char rest[PATH_MAX], target[PATH_MAX];
	const char *name = rest;
	int links = 0;

	snprintf(rest, sizeof(rest), "%s", directory);
	*ret = '\0';
	while (*(name += strspn(name, "/"))) {
		size_t parent = strlen(ret), length = strcspn(name, "/");
		ssize_t size;

		if (parent + 1 + length >= PATH_MAX)
			return false;
		snprintf(ret + parent, PATH_MAX - parent, "/%.*s", (int)length, name);
		name += length;
		if (strcmp(ret + parent, "/.") == 0 || strcmp(ret + parent, "/..") == 0) {
			ret[parent] = '\0';
			if (length == 2 && parent)
				*strrchr(ret, '/') = '\0';
			continue;
		}
		if (!is_within(real, ret) && has_mount(ret, true))
			return false;
		size = readlink(ret, target, sizeof(target));
		if (size <= 0)
			continue;
		if (links++ >= LINKS_MAX || (size_t)size + strlen(name) >= sizeof(target))
			return false;
		memcpy(target + size, name, strlen(name) + 1);
		name = memcpy(rest, target, sizeof(rest));
		ret[*rest == '/' ? 0 : parent] = '\0';
	}
	return *ret != '\0';
}

/* systemd ignores noauto beside x-systemd.automount. Swap has no directory. */
static bool is_expected(const struct mntent *entry)
{
	return *entry->mnt_dir == '/' && measure(entry->mnt_dir) > 1 &&
	       (!hasmntopt(entry, MNTOPT_NOAUTO) || hasmntopt(entry, "x-systemd.automount"));
}

/* As mounts_find_missing(). If a bind mount has the path, `ret_source` gets its source. */
static bool search_table(const char *path, char ret[PATH_MAX], char ret_source[PATH_MAX])
{
	FILE *table = setmntent("/etc/fstab", "re");
	char real[PATH_MAX], line[ENTRY_MAX];
	struct mntent entry;
	bool is_missing = false;

	*ret_source = '\0';
	if (!table)
		return false;
	resolve_existing(path, real);
	while (!is_missing && getmntent_r(table, &entry, line, sizeof(line))) {
		if (!is_expected(&entry))
			continue;
		/* fstab may name a mount point through a link. */
		if (mounts_has(entry.mnt_dir) ||
			!(is_within(path, entry.mnt_dir)
					? realpath(entry.mnt_dir, ret) != NULL
					: resolve_beside(entry.mnt_dir, real, ret)))
			snprintf(ret, PATH_MAX, "%s", entry.mnt_dir);
		if (!is_within(path, entry.mnt_dir) && !is_within(real, ret))
			continue;
		is_missing = !mounts_has(ret);
		if (hasmntopt(&entry, "bind") || hasmntopt(&entry, "rbind"))
			snprintf(ret_source, PATH_MAX, "%s", entry.mnt_fsname);
	}
	endmntent(table);
	return is_missing;
}

bool mounts_find_missing(const char *path, char ret[PATH_MAX])
{
	char next[PATH_MAX], source[PATH_MAX];

	snprintf(next, sizeof(next), "%s", path);
	for (int depth = 0; depth <= BINDS_MAX && *next == '/'; depth++) {
		if (search_table(next, ret, source))
			return true;
		memcpy(next, source, sizeof(next));
	}
	return false;
}
