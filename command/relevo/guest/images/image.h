/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Disk images and their checksums. qemu-img and sha256sum run as child processes that die with this
 * process.
 */
#ifndef RELEVO_IMAGE_H
#define RELEVO_IMAGE_H

#include "base/log.h"

/* The checksum file, in the format of `sha256sum --check`. */
#define IMAGE_SUMS "SHA256SUMS"

/* Names a required program that is missing, for a message. NULL if all are installed. */
const char *image_missing_program(void);

/*
 * Runs `qemu-img convert` with NULL-terminated arguments, and reports the progress under `label` on
 * standard error. Returns 0, or -EIO and qemu-img's message in `why`.
 */
int image_copy(const char *label, const char *const arguments[], char why[REASON_MAX]);

/* Returns the virtual size of an image in bytes, or -EIO and the reason. */
long long image_size(const char *path, char why[REASON_MAX]);
long long image_size_by_options(const char *options, char why[REASON_MAX]);

/* Creates an empty image. Returns 0, or -errno and the reason. */
int image_create(const char *path, const char *format, long long size, char why[REASON_MAX]);

/* Writes the checksums of all other files in the directory. Returns 0, or -errno and the reason. */
int image_write_sums(const char *directory, char why[REASON_MAX]);

/*
 * Verifies the checksums. Returns 0, or -errno and the reason: -EBADMSG for a missing or changed
 * file.
 */
int image_check_sums(const char *directory, char why[REASON_MAX]);

/* The suffix of a directory that holds an incomplete backup. */
#define BACKUP_UNFINISHED ".unfinished"

#endif
