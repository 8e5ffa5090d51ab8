// SPDX-License-Identifier: GPL-2.0-or-later
/* xen_backend: the kernel's blkback opens a disk without a process, and not exclusively. */
#include "storage/xen_backend.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "base/cleanup.h"
#include "base/file.h"
#include "cli/arena.h"
#include "guest/storage_users.h"

/* The number of the domain and that of its disk follow. */
#define BACKENDS "/sys/bus/xen-backend/devices/vbd-"

/* The device that a backend's file names as MAJOR:MINOR in hexadecimal, or NULL. */
static const char *read_device(const char *file)
{
	char text[32] = "", *colon;
	auto_free char *directory = NULL;
	unsigned long major;

	if (file_read(file, text, sizeof(text) - 1) <= 0)
		return NULL;
	major = strtoul(text, &colon, 16);
	if (*colon == ':')
		directory = realpath(
			arena_printf("/sys/dev/block/%lu:%lu", major, strtoul(colon + 1, NULL, 16)),
			NULL);
	return directory ? arena_printf("/dev%s", strrchr(directory, '/')) : NULL;
}

const char *xen_backend_find_user(const char *path)
{
	const char *user = NULL;
	glob_t found = { 0 };

	glob(BACKENDS "*/physical_device", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc && !user; i++) {
		const char *device = read_device(found.gl_pathv[i]);

		if (device && storage_overlaps(device, path))
			user = arena_printf("Xen domain %ld",
				strtol(found.gl_pathv[i] + strlen(BACKENDS), NULL, 10));
	}
	globfree(&found);
	return user;
}
