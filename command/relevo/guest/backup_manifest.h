/* SPDX-License-Identifier: GPL-2.0-or-later */
/* backup.json has the version of a backup's format. Backups of 0.19.0 and older lack the file. */
#ifndef RELEVO_BACKUP_MANIFEST_H
#define RELEVO_BACKUP_MANIFEST_H

#include "cli/message.h"

/* Writes the file into the current directory. `time` is that of the copy. Returns 0 or -errno. */
int backup_manifest_write(const char *guest, long long time);

/* Refuses a backup whose format this release does not know. */
enum exit_code backup_manifest_check(const char *directory);

#endif
