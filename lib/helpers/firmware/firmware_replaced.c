// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * firmware_replaced: the note is an extended attribute with the content's digest, so it survives a
 * reboot, ends with its file, and is void as soon as the file changes.
 */
#include "firmware_replaced.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/xattr.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "guest/firmware_check.h"
#include "guest/firmware_file.h"

#define SAVED_ATTRIBUTE "trusted.relevo.saved"

/* In the order in which a place is given to a new copy. */
enum worth { WORTH_DUPLICATE, WORTH_MISSING, WORTH_LITTLE, WORTH_UNIQUE };

void firmware_mark_saved(const char *path, const char *data, size_t size)
{
	auto_close int fd = file_open(path, O_RDONLY | O_NONBLOCK, 0);
	char digest[FIRMWARE_DIGEST_MAX];

	firmware_digest(data, size, digest);
	if (fd >= 0)
		fsetxattr(fd, SAVED_ATTRIBUTE, digest, strlen(digest), 0);
}

bool firmware_is_marked_saved(const char *path, const char *data, size_t size)
{
	char digest[FIRMWARE_DIGEST_MAX], noted[FIRMWARE_DIGEST_MAX] = "";

	firmware_digest(data, size, digest);
	return getxattr(path, SAVED_ATTRIBUTE, noted, sizeof(noted) - 1) > 0 &&
	       strcmp(noted, digest) == 0;
}

static char *name_copy(const char *path, int number, char ret[PATH_MAX])
{
	if (number == 0)
		snprintf(ret, PATH_MAX, "%s" FIRMWARE_REPLACED_SUFFIX, path);
	else
		snprintf(ret, PATH_MAX, "%s" FIRMWARE_REPLACED_SUFFIX ".%d", path, number);
	return ret;
}

static enum worth judge_content(
	enum firmware_item item, const char *path, const char *data, size_t size)
{
	if (firmware_check(item, data, size).state == FIRMWARE_BROKEN ||
		firmware_is_marked_saved(path, data, size))
		return WORTH_LITTLE;
	return WORTH_UNIQUE;
}

static enum worth judge_copy(
	enum firmware_item item, const char *path, const char *new_data, size_t new_size)
{
	auto_firmware_file struct firmware_file copy = { 0 };
	int r = firmware_file_read(&copy, item, path);

	if (r < 0)
		return r == -ENOENT ? WORTH_MISSING : WORTH_UNIQUE;
	if (copy.size == new_size && memcmp(copy.data, new_data, new_size) == 0)
		return WORTH_DUPLICATE;
	return judge_content(item, path, copy.data, copy.size);
}

/* Moves each copy before the number `last` up by one, which overwrites that copy. */
static int shift_copies(const char *path, int last)
{
	for (int number = last; number > 0; number--) {
		char copy[PATH_MAX], from[NAME_MAX + 1], to[NAME_MAX + 1];
		auto_close int source = file_folder(name_copy(path, number - 1, copy), from);
		auto_close int target = file_folder(name_copy(path, number, copy), to);

		if (source < 0 || target < 0)
			return source < 0 ? source : target;
		if (renameat(source, from, target, to) < 0 && errno != ENOENT)
			return -errno;
	}
	return 0;
}

static int keep_copy(
	enum firmware_item item, const char *path, const char *data, size_t size, enum worth worth)
{
	enum worth least = WORTH_UNIQUE;
	char copy[PATH_MAX];
	int place = 0, r;

	/* The first free place, or else the oldest of the copies that are worth least. */
	for (int number = 0; number < FIRMWARE_REPLACED_MAX; number++) {
		enum worth found = judge_copy(item, name_copy(path, number, copy), data, size);

		if (found < least || (found == least && found >= WORTH_LITTLE)) {
			least = found;
			place = number;
		}
	}
	if (least > worth)
		return 0;
	r = shift_copies(path, place);
	if (r == 0)
		r = file_write(name_copy(path, 0, copy), data, size, 0600);
	if (r < 0)
		return r;
	if (worth == WORTH_LITTLE && firmware_is_marked_saved(path, data, size))
		firmware_mark_saved(copy, data, size);
	return 1;
}

int firmware_keep_replaced(enum firmware_item item, const char *path, const char *data, size_t size)
{
	return keep_copy(item, path, data, size, judge_content(item, path, data, size));
}

int firmware_keep_last_copy(
	enum firmware_item item, const char *path, const char *data, size_t size)
{
	return keep_copy(item, path, data, size, WORTH_UNIQUE);
}
