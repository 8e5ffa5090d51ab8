/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pure: tells whether a file of UEFI variables or TPM state is complete, or was read in the middle
 * of a write. It knows edk2's variable store in a raw file, and swtpm's state file.
 */
#ifndef RELEVO_FIRMWARE_CHECK_H
#define RELEVO_FIRMWARE_CHECK_H

#include <stdbool.h>
#include <stddef.h>

#include "firmware_store.h"

enum firmware_state {
	FIRMWARE_UNKNOWN, /* another format, such as qcow2 */
	FIRMWARE_COMPLETE,
	FIRMWARE_UNFINISHED, /* a write was interrupted, and the firmware has to recover from it */
	FIRMWARE_BROKEN,     /* a header is missing or the file is truncated: no VM boots with it */
};

struct firmware_check {
	enum firmware_state state;
	size_t size;     /* of the file */
	size_t used;     /* offset at which the variables end, without an unfinished one */
	size_t rewrites; /* completed entries in the queue of fault-tolerant writes */
	/*
	 * qemu does not mark written flash as dirty (pflash_cfi01.c), so a live migration can lose
	 * a write. The firmware goes on behind the gap, and deletes the old value of each variable
	 * that it changes. At its next boot it discards all that is behind the gap.
	 */
	bool has_gap;
};

struct firmware_check firmware_check(enum firmware_item item, const char *data, size_t size);

/* True if the file is unfinished or broken. */
bool firmware_is_torn(const struct firmware_check *check);

/* When a file may replace the stored copy. */
enum firmware_moment {
	FIRMWARE_SAVE_NOW,       /* even between two writes */
	FIRMWARE_SAVE_AT_REST,   /* nothing but the absence of writes shows that it is complete */
	FIRMWARE_SAVE_LONG_REST, /* it has lost variables: a new template, or still being filled */
	FIRMWARE_SAVE_NEVER,
};

/* `stored` is all zeroes if the store has no copy. */
enum firmware_moment firmware_choose_moment(enum firmware_item item,
	const struct firmware_check *stored, const struct firmware_check *file);

/*
 * True if the UEFI variables `later` lack a write of the intact `earlier`: they have a gap, or a
 * bit is set again although there was no compaction.
 */
bool firmware_has_lost_write(
	const char *earlier, size_t earlier_size, const char *later, size_t later_size);

/* True if `later` is provably the UEFI variables `earlier`, with more variables written since. */
bool firmware_is_continuation(
	const char *earlier, size_t earlier_size, const char *later, size_t later_size);

#endif
