/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Chooses the old backups of a VM that --keep removes. */
#ifndef RELEVO_BACKUP_RETENTION_H
#define RELEVO_BACKUP_RETENTION_H

#include "cli/words.h"

/*
 * Lists the complete backups of the VM in an open directory, except the `keep` newest ones. The
 * backup called `newest` is always kept, whatever the clock said. Only directories with its owner
 * count. Returns 0 or -errno.
 */
int backup_list_expired(
	int target_fd, const char *guest, const char *newest, long keep, struct words *ret);

#endif
