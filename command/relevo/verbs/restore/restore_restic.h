/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads a backup from restic without a local copy of its disks. */
#ifndef RELEVO_RESTORE_RESTIC_H
#define RELEVO_RESTORE_RESTIC_H

#include "cli/common.h"
#include "guest/guest_xml.h"

/*
 * Unpacks the small files of a VM's backup into a new directory, with an empty image of the right
 * size for each disk. So the checks of a restore can treat it as any other backup.
 */
enum exit_code restore_restic_open(const char *guest, const char *id, const char **ret_directory);
void restore_restic_close(void);

/* These return 0, or -errno and the reason. The first reads the backup to its end. */
int restore_restic_verify(const struct guest_xml *guest, char why[REASON_MAX]);

/* Locks the repository, and reads up to the first disk. */
int restore_restic_begin(char why[REASON_MAX]);

/* Then writes a disk to a descriptor of restore_place_open(). The disks must be written in order.
 * Unless `is_new`, a device gets every block, because its replicas may differ. */
int restore_restic_write(
	const struct guest_xml *guest, int number, int fd, bool is_new, char why[REASON_MAX]);

/* What to do after restore_restic_verify() has failed. */
const char *restore_restic_hint(void);

#endif
