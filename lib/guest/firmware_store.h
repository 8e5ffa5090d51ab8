/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A firmware store holds a copy of a VM's UEFI variables and of its TPM state, on a block device or
 * in a file that all nodes can read. Each of the two items has two slots. A save overwrites the
 * older slot, so a power cut leaves either the old or the new copy complete.
 *
 * Format version 1: four slots of 1 MiB, first those of the variables. A slot has a header of 4096
 * bytes, and then the file. Numbers are little-endian.
 *
 *	0   8   "relevoFW"
 *	8   4   version
 *	12  4   size of the file
 *	16  8   generation; the valid slot with the higher one counts
 *	24  32  name of the file, padded with zeroes
 *	56  32  SHA-256 of the 56 bytes above and of the file
 */
#ifndef RELEVO_FIRMWARE_STORE_H
#define RELEVO_FIRMWARE_STORE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define FIRMWARE_BLOCK      4096
#define FIRMWARE_SLOT       ((size_t)1 << 20)
#define FIRMWARE_STORE_SIZE (4 * FIRMWARE_SLOT)
#define FIRMWARE_FILE_MAX   (FIRMWARE_SLOT - FIRMWARE_BLOCK)

/* The names of the files are those in a backup. */
#define FIRMWARE_VARIABLES_NAME "nvram"

enum firmware_item { FIRMWARE_VARIABLES, FIRMWARE_TPM, FIRMWARE_ITEMS };

/* The newest valid copy of an item. */
struct firmware_copy {
	const char *data; /* NULL if there is none */
	size_t size;
	const char *name;
	uint64_t generation;
	int slot;        /* 0 or 1 */
	bool is_damaged; /* there was a copy, but neither slot is valid */
};

struct firmware_store {
	int fd;
	char *image; /* the store's content; NULL while it is closed */
	struct firmware_copy copy[FIRMWARE_ITEMS];
};

/* The item that has a file of this name, or -EINVAL. */
int firmware_item_by_name(const char *name);

/* "UEFI variables" or "TPM state". */
const char *firmware_item_title(enum firmware_item item);

/*
 * Pure: finds the copies in FIRMWARE_STORE_SIZE bytes. A store of zeroes is empty. Returns 0;
 * -EILSEQ if the bytes are other data; -EPROTONOSUPPORT if a later release has written them.
 */
int firmware_store_parse(const char *image, struct firmware_copy ret[FIRMWARE_ITEMS]);

/* Opens and reads a store. Returns 0 or -errno: as above, or -ENOSPC if it is too small. */
int firmware_store_open(struct firmware_store *ret, const char *path);
void firmware_store_close(struct firmware_store *store);

/* The copy in the item's other slot. Its `data` is NULL if that slot is not valid. */
struct firmware_copy firmware_store_older_copy(
	const struct firmware_store *store, enum firmware_item item);

/* Pure: the SHA-256 of a file in hexadecimal, which identifies a copy. Returns `ret`. */
#define FIRMWARE_DIGEST_MAX 65
char *firmware_digest(const char *data, size_t size, char ret[FIRMWARE_DIGEST_MAX]);

/* True if the store's copy is this file. */
bool firmware_store_has(
	const struct firmware_store *store, const char *name, const char *data, size_t size);

/*
 * Saves a file, unless the store has it. Returns 0 once it is on disk, or -errno: -EFBIG if it is
 * too large. After an I/O error the store is closed.
 */
int firmware_store_save(
	struct firmware_store *store, const char *name, const char *data, size_t size);

/* Explains an error of these functions. */
const char *firmware_store_error(int error);

#endif
