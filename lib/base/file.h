/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Files that others wrote, or that stand where others can write: read with a bound, and replaced so
 * that they are always whole. For helpers: a file system may hang.
 *
 * The rule for all that root opens to write, replaces or removes: it follows a link only if root
 * owns it and nobody else can write to the folder that it is in. Each folder of a path is held
 * while the next one is looked for, so that nobody can put a link there in between.
 */
#ifndef RELEVO_FILE_H
#define RELEVO_FILE_H

#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "deadline.h"

/* What to do about -ELOOP, which is what another user's link gives. */
#define FILE_LINK_HINT "a link there is not controlled by root alone: give the path of its target"

/* Reads at most `size` bytes. As many as there were, or -errno: -EINVAL for no regular file. */
ssize_t file_read(const char *path, char *text, size_t size);

/*
 * The same with an end, as memory that the caller frees, and how much it is in `ret_size`; NULL
 * with errno, EFBIG if there is more than `most` bytes.
 */
char *file_text(const char *path, size_t most, size_t *ret_size);

/* The same, but it follows no link that another user owns. */
char *file_text_of_others(const char *path, size_t most, size_t *ret_size);

/*
 * Opens the folder in which a path ends, for openat(2) and its like with O_NOFOLLOW, and gives the
 * last name: "." if the path ends with a slash. What has that name may be missing, or another
 * user's link. -errno.
 */
int file_folder(const char *path, char ret_name[NAME_MAX + 1]);

/*
 * As open(2), but by the rule, and for no file that another user may have linked from elsewhere. A
 * descriptor or -errno. Not for O_TRUNC.
 */
int file_open(const char *path, int flags, mode_t mode);

/*
 * Puts `text` in the place of what a regular file held, by a new file of the same owner and mode;
 * behind a link it is the file that changes. 0 once it is on disk, or -errno: then the old file
 * stands.
 */
int file_replace(const char *path, const char *text, size_t size);

/*
 * The same, but if there is no such file it makes one, of this mode. Another user's link is no such
 * file, and is replaced.
 */
int file_write(const char *path, const char *text, size_t size, mode_t mode);

/* The same with these differences. */
enum file_put {
	FILE_NEW = 1,      /* -EEXIST if there is anything of this name */
	FILE_TO_OWNER = 2, /* a new file belongs to whom its folder belongs to */
};
int file_put(const char *path, const char *text, size_t size, mode_t mode, int differences);

/* As renameat2(2) with RENAME_NOREPLACE, where the file system has that. 0 or -errno. */
int file_name_new(int folder, const char *from, const char *to);

/* As unlink(2). 0, also if there is none, or -errno. */
int file_remove(const char *path);

/* Makes the folders of a file that are missing after the first `from` bytes of its path. -errno. */
int file_make_folders(const char *path, size_t from, mode_t mode);

/*
 * Waits until no other process has the lock of this file, which is made if there is none, for whom
 * its folder belongs to: a descriptor that holds it until it is closed, -ETIMEDOUT, or -errno.
 */
int file_lock(const char *path, const struct deadline *deadline);

/* Brings what happened to the names in the folder of `path` to disk. 0 or -errno. */
int file_sync_folder(const char *path);

/* True if two paths are equal, or lead to the same file or block device. */
bool file_is_same(const char *one, const char *other);

/* Pure: true if a path begins with this directory. */
bool file_is_below(const char *path, const char *directory);

#endif
