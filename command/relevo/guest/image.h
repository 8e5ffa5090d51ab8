/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Disk images and their checksums. qemu-img and sha256sum run as children that end with this
 * process.
 */
#ifndef RELEVO_IMAGE_H
#define RELEVO_IMAGE_H

#include "base/log.h"

/* The file with the checksums, which `sha256sum --check` reads, too. */
#define IMAGE_SUMS "SHA256SUMS"

/* The programs that are missing here, for a message; NULL if all are there. */
const char *image_missing_program(void);

/*
 * Runs `qemu-img convert` with these arguments (they end with NULL), and says on standard error how
 * far `what` is. 0, or -EIO and its words in `why`.
 */
int image_copy(const char *what, const char *const arguments[], char why[REASON_MAX]);

/* The size of the disk in an image, in bytes, or -EIO and why. */
long long image_size(const char *path, char why[REASON_MAX]);

/* Writes the checksums of the other files in the folder. 0 or -errno, and why. */
int image_write_sums(const char *folder, char why[REASON_MAX]);

/* Compares them. 0, -EBADMSG if a file is missing or another one, or -errno; and why. */
int image_check_sums(const char *folder, char why[REASON_MAX]);

/* The end of the name of a folder in which a backup is not whole. */
#define BACKUP_UNFINISHED ".unfinished"

#endif
