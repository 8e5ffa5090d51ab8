// SPDX-License-Identifier: GPL-2.0-or-later
/* disk_copy: flushes as it goes, because a backlog of dirty pages would delay DRBD and the VMs. */
#include "storage/disk_copy.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/file.h"
#include "cli/common.h"
#include "cli/progress.h"

#define PIECE       ((size_t)1 << 20)
#define BLOCK       ((size_t)64 << 10)
#define FLUSH_BYTES (32LL << 20)

int disk_copy_read(int fd, void *ret, size_t size)
{
	for (size_t done = 0; done < size;) {
		ssize_t got = TEMP_FAILURE_RETRY(read(fd, (char *)ret + done, size - done));

		if (got <= 0)
			return got < 0 ? -errno : -ENODATA;
		done += (size_t)got;
	}
	return 0;
}

int disk_copy_write(int fd, const void *bytes, size_t size)
{
	for (size_t done = 0; done < size;) {
		ssize_t put =
			TEMP_FAILURE_RETRY(write(fd, (const char *)bytes + done, size - done));

		if (put <= 0)
			return put < 0 ? -errno : -ENOSPC;
		done += (size_t)put;
	}
	return 0;
}

/* What cannot be read is written, which may also repair a bad sector. */
static int write_differences(int fd, const char *bytes, size_t size, long long offset)
{
	static char old[PIECE];
	bool is_read = pread(fd, old, size, offset) == (ssize_t)size;
	int r = 0;

	for (size_t at = 0; at < size && r == 0; at += BLOCK) {
		size_t length = size - at < BLOCK ? size - at : BLOCK;

		if (is_read && memcmp(old + at, bytes + at, length) == 0)
			continue;
		if (lseek(fd, offset + (off_t)at, SEEK_SET) < 0)
			return -errno;
		r = disk_copy_write(fd, bytes + at, length);
	}
	return r;
}

static int flush(const struct disk_copy *copy)
{
	posix_fadvise(copy->from, 0, 0, POSIX_FADV_DONTNEED);
	if (copy->to < 0)
		return 0;
	if (fdatasync(copy->to) < 0 && errno != EINVAL) /* of a socket */
		return -errno;
	posix_fadvise(copy->to, 0, 0, POSIX_FADV_DONTNEED);
	return 0;
}

static void keep_rate(const struct disk_copy *copy, size_t size, long long *due_us)
{
	long long now_us = deadline_now() * 1000;

	if (!copy->rate)
		return;
	*due_us += (long long)size * 1000000 / copy->rate;
	if (*due_us > now_us)
		poll(NULL, 0, (int)((*due_us - now_us) / 1000));
	else
		*due_us = now_us;
}

int disk_copy_run(struct disk_copy *copy)
{
	static char bytes[PIECE];
	struct progress progress = { .what = copy->label, .since = deadline_now() };
	long long due_us = progress.since * 1000;
	int r = flush(copy); /* the page cache does not see what a VM has written */

	for (long long done = 0; done < copy->size && r == 0;) {
		size_t size =
			copy->size - done < (long long)PIECE ? (size_t)(copy->size - done) : PIECE;

		r = disk_copy_read(copy->from, bytes, size);
		copy->has_read_error = r < 0;
		if (r == 0 && copy->to >= 0)
			r = copy->compares ? write_differences(copy->to, bytes, size, done)
					   : disk_copy_write(copy->to, bytes, size);
		done += (long long)size;
		if (r == 0 && (done % FLUSH_BYTES == 0 || done == copy->size))
			r = flush(copy);
		/* A short copy reports only its end. */
		if (r == 0 && (done == copy->size || deadline_now() - progress.since > 1000))
			progress_report(&progress, (int)(done * 100 / copy->size));
		keep_rate(copy, size, &due_us);
	}
	return r;
}

long long disk_device_size(const char *path)
{
	char sectors[32] = "";
	struct stat info;

	if (stat(path, &info) < 0 || !S_ISBLK(info.st_mode) ||
		file_read(arena_printf("/sys/dev/block/%u:%u/size", major(info.st_rdev),
				  minor(info.st_rdev)),
			sectors, sizeof(sectors) - 1) <= 0)
		return -1;
	return strtoll(sectors, NULL, 10) * 512;
}
