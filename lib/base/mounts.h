/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An empty mount point looks like a directory without files, so only fstab(5) tells them apart. */
#ifndef RELEVO_MOUNTS_H
#define RELEVO_MOUNTS_H

#include <limits.h>
#include <stdbool.h>

/* True if the kernel lists this mount point. It does not look at the directory. */
bool mounts_has(const char *directory);

/*
 * True if the path is at or below a mount point of /etc/fstab that is not mounted, which `ret` then
 * names. An entry that only mounts on request does not count. It may block if the file system of
 * the path, or of its bind mount's source, hangs. It enters no other network or cluster file
 * system, and so misses an entry that is named through a link in one of those.
 */
bool mounts_find_missing(const char *path, char ret[PATH_MAX]);

#endif
