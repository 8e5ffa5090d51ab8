/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads and verifies the backup that is restored. */
#ifndef RELEVO_RESTORE_BACKUP_H
#define RELEVO_RESTORE_BACKUP_H

#include "cli/common.h"
#include "verbs/restore/restore_context.h"

/* `needs_all` refuses a backup that lacks the image of a writable disk. */
enum exit_code restore_read_backup(struct restore *restore, const char *directory, bool needs_all);

const char *restore_name_image(const struct restore *restore, const char *disk);

/* This reads all images completely, so it comes after the other checks. */
enum exit_code restore_verify_backup(const struct restore *restore);

#endif
