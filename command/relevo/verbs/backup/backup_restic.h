/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Streams a backup to restic, which stores no snapshot until backup_restic_finish(). */
#ifndef RELEVO_BACKUP_RESTIC_H
#define RELEVO_BACKUP_RESTIC_H

#include "cli/common.h"
#include "remote/stream_child.h"
#include "storage/backups/backup_stream.h"

struct restic_backup {
	const char *guest, *uuid;
	long long rate; /* as in struct disk_copy */
	struct stream_index index;
	struct stream_child restic; /* the caller aborts it after a failure */
};

/*
 * All return 0, or -errno and the reason. The first sends the files of the current directory. A
 * source has the options by which qemu opens a disk. The disks must then be sent in order.
 */
int backup_restic_begin(struct restic_backup *backup, const struct words *disks,
	const struct words *sources, char why[REASON_MAX]);
int backup_restic_send(
	struct restic_backup *backup, int number, const char *source, char why[REASON_MAX]);
int backup_restic_finish(struct restic_backup *backup, char why[REASON_MAX]);

#endif
