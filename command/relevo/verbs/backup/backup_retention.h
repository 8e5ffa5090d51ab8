/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Everything that `relevo backup` deletes. A directory is deleted only if it has this VM's UUID
 * or identity, holds nothing but a backup's files, and nothing uses them. Otherwise it is left
 * whole, and the reason is reported.
 */
#ifndef RELEVO_BACKUP_RETENTION_H
#define RELEVO_BACKUP_RETENTION_H

#include <fcntl.h>

#include "cli/message.h"

/* Marks an unfinished directory as ours. The process that writes the directory locks this file. */
#define BACKUP_LOCK ".lock"

#define BACKUP_OPEN_FLAGS (O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)

/* The backups of one VM in one directory. */
struct backup_series {
	int target_fd;
	const char *target; /* the path of that directory */
	const char *guest, *uuid;
	const char *identity; /* as in the manifest; NULL until the disks are copied */
};

/* The sequence number of the next backup. */
long long backup_next_sequence(const struct backup_series *series);

/* Removes a backup's files from the caller's own directory, and then the directory. 0 or -errno. */
int backup_remove_unfinished(int target_fd, const char *name, int directory_fd);

/* Removes what killed backups have left. `current` is the directory of the caller's backup. */
void backup_remove_leftovers(const struct backup_series *series, const char *current);

/* Removes the backups for which there are `keep` newer intact ones, counting `newest`. */
enum exit_code backup_remove_expired(
	const struct backup_series *series, const char *newest, long keep);

#endif
