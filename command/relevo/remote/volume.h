/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Identifies an LVM volume, whichever of its paths names it. Pure. */
#ifndef RELEVO_VOLUME_H
#define RELEVO_VOLUME_H

#include <stdbool.h>

struct volume_id {
	char group[128], name[128];
};

/* Parses /dev/GROUP/NAME, or a path with the device-mapper name. False for any other path. */
bool volume_parse(const char *path, struct volume_id *ret);

/* True if both paths are equal or name the same volume. An empty path matches nothing. */
bool volume_same(const char *one, const char *other);

/* Paths for which volume_same() is true have the same key. */
const char *volume_key(const char *path);

#endif
