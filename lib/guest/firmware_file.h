/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Reads a host's file of UEFI variables or TPM state, which the VM may be writing. */
#ifndef RELEVO_FIRMWARE_FILE_H
#define RELEVO_FIRMWARE_FILE_H

#include <stdbool.h>
#include <stddef.h>

#include "base/deadline.h"
#include "firmware_check.h"
#include "firmware_store.h"

/* A file is at rest after this time without a write. */
#define FIRMWARE_REST_MS 50

/* A file that does not come to rest is checked at this interval, and used if it is complete. */
#define FIRMWARE_BUSY_MS 1000

/* A torn file stays torn if it has had no write for this time. */
#define FIRMWARE_STALLED_MS 5000

struct firmware_file {
	char *data;
	size_t size;
	struct firmware_check check;
};

void firmware_file_free(struct firmware_file *file);
#define auto_firmware_file __attribute__((cleanup(firmware_file_free)))

/* Reads and checks the file once. Frees what `file` had. Returns 0 or -errno. */
int firmware_file_read(struct firmware_file *file, enum firmware_item item, const char *path);

/* True if a second read agrees, so that `file` is the content at one moment. */
bool firmware_file_is_unchanged(const struct firmware_file *file, const char *path);

/*
 * Reads the file as soon as it is not in the middle of a write. Returns 0 or -errno: that of
 * firmware_file_damage() if the file stays torn, and -EAGAIN if it keeps changing until the
 * deadline.
 */
int firmware_file_await(struct firmware_file *file, enum firmware_item item, const char *path,
	const struct deadline *deadline);

/* The error for a file that must not be saved: -ENOTRECOVERABLE if it has a gap, and otherwise
 * -EUCLEAN. */
int firmware_file_damage(const struct firmware_file *file);
bool firmware_is_damage(int error);

/* Explains an error of these functions. */
const char *firmware_file_error(int error);

#endif
