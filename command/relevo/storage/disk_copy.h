/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Copies the bytes of a disk in order, from one descriptor to another. */
#ifndef RELEVO_DISK_COPY_H
#define RELEVO_DISK_COPY_H

#include "cli/common.h"

struct disk_copy {
	const char *label; /* of the progress messages */
	int from, to;      /* `to` is -1 if the source is only read */
	long long size;
	long long rate; /* bytes per second; 0: no limit */
	/*
	 * `to` is a device or a file of at least that size, and gets only the blocks that differ.
	 * That spares DRBD's link, and keeps a new file sparse.
	 */
	bool compares;

	bool has_read_error; /* the result: a failure was that of the source */
};

/* These return 0 or -errno: -ENODATA if the source ends early. */
int disk_copy_run(struct disk_copy *copy);
int disk_copy_read(int fd, void *ret, size_t size);
int disk_copy_write(int fd, const void *bytes, size_t size);

/* The bytes of a block device, even of a secondary DRBD device; -1 for anything else. */
long long disk_device_size(const char *path);

#endif
