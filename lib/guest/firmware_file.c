// SPDX-License-Identifier: GPL-2.0-or-later
/* firmware_file: qemu writes the UEFI variables in place, one byte at a time. */
#include "firmware_file.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/cleanup.h"
#include "base/file.h"

/* UEFI variables have half a megabyte on x86, and up to 64 on other processors. */
#define FILE_MAX (128 << 20)

#define RETRY_MS 200

void firmware_file_free(struct firmware_file *file)
{
	free(file->data);
	*file = (struct firmware_file){ 0 };
}

int firmware_file_read(struct firmware_file *file, enum firmware_item item, const char *path)
{
	firmware_file_free(file);
	file->data = file_text_of_others(path, FILE_MAX, &file->size);
	if (!file->data)
		return -errno;
	file->check = firmware_check(item, file->data, file->size);
	return 0;
}

bool firmware_file_is_unchanged(const struct firmware_file *file, const char *path)
{
	size_t size;
	auto_free char *data = file_text_of_others(path, file->size, &size);

	return data && size == file->size && memcmp(data, file->data, size) == 0;
}

/* Notes the time of the last write. Returns true if there was one since the previous call. */
static bool update_time(const char *path, struct timespec *modified)
{
	struct timespec old = *modified;
	struct stat status;

	if (stat(path, &status) == 0)
		*modified = status.st_mtim;
	return old.tv_sec != modified->tv_sec || old.tv_nsec != modified->tv_nsec;
}

int firmware_file_await(struct firmware_file *file, enum firmware_item item, const char *path,
	const struct deadline *deadline)
{
	long long begin = deadline_now(), written = begin;
	struct timespec modified = { 0 };

	for (;;) {
		int r = firmware_file_read(file, item, path);
		bool is_torn;

		if (r < 0)
			return r;
		is_torn = firmware_is_torn(&file->check);
		if (!is_torn) {
			if (file->check.state != FIRMWARE_COMPLETE ||
				deadline_now() - begin < FIRMWARE_BUSY_MS)
				poll(NULL, 0, FIRMWARE_REST_MS);
			if (firmware_file_is_unchanged(file, path))
				return 0;
		}
		if (update_time(path, &modified))
			written = deadline_now();
		if (deadline_left(deadline) == 0 || deadline_now() - written >= FIRMWARE_STALLED_MS)
			return is_torn ? firmware_file_damage(file) : -EAGAIN;
		deadline_pause(deadline, RETRY_MS);
	}
}

int firmware_file_damage(const struct firmware_file *file)
{
	return file->check.has_gap ? -ENOTRECOVERABLE : -EUCLEAN;
}

bool firmware_is_damage(int error)
{
	return error == -ENOTRECOVERABLE || error == -EUCLEAN;
}

const char *firmware_file_error(int error)
{
	if (error == -ENOTRECOVERABLE)
		return "a write was lost in a live migration of the VM (stop and start it, no reboot inside)";
	if (error == -EUCLEAN)
		return "the file is damaged, or in the middle of a write";
	return error == -EAGAIN ? "the file keeps changing" : strerror(-error);
}
