/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Content that a start or a lost write would destroy is kept beside its file: the latest as
 * FILE.replaced, earlier ones as FILE.replaced.1 and so on. After most failovers that is an
 * outdated file, which the store once had. Such a copy never displaces one that the store never
 * had.
 */
#ifndef RELEVO_FIRMWARE_REPLACED_H
#define RELEVO_FIRMWARE_REPLACED_H

#include <stdbool.h>
#include <stddef.h>

#include "guest/firmware_store.h"

#define FIRMWARE_REPLACED_SUFFIX ".replaced"
#define FIRMWARE_REPLACED_MAX    5

/* Notes at the file that the store has had this content, if the file system supports that. */
void firmware_mark_saved(const char *path, const char *data, size_t size);

/* True if the file has that note for this content. */
bool firmware_is_marked_saved(const char *path, const char *data, size_t size);

/*
 * Keeps content that belongs to the file `path`. Returns 1 once it is on disk, 0 if it is broken or
 * was saved, and all the other copies are worth more, or -errno.
 */
int firmware_keep_replaced(
	enum firmware_item item, const char *path, const char *data, size_t size);

/* The same for content that the store is about to lose. It displaces the oldest copy if it must. */
int firmware_keep_last_copy(
	enum firmware_item item, const char *path, const char *data, size_t size);

#endif
