/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Where the paths of a host lead: through links, to a file or device, and from a partition or loop
 * device to what contains it. The host answers through relevo_locate_disks.
 */
#ifndef RELEVO_DISK_PLACES_H
#define RELEVO_DISK_PLACES_H

#include <stdbool.h>

struct disk_place {
	struct disk_place *next;
	const char *path;
	const char *real; /* without symbolic links, also if the file does not exist */
	const char
		*key; /* the device number, or the file system and inode; "" if nothing is there */
	bool is_block;
	bool is_shared; /* on a network or cluster file system; known for paths that were asked for
			 */
	bool was_asked;
};

struct disk_places {
	const char *self, *host;
	struct disk_place *first;
	const char *containers; /* the host's partitions and loop devices */
	const char *failure;    /* why something is unknown, or NULL */
	bool is_silent;         /* the host has not answered */
};

/* The place of a path. If the host has not reported on the path, only its name is known. */
struct disk_place *disk_place_of(struct disk_places *places, const char *path);

/* Adds the places in a reply of relevo_locate_disks. Pure. */
void disk_places_parse(struct disk_places *places, const char *reply);

/*
 * True if writing to one path changes the other: they lead to the same file or device, also one
 * that does not exist yet, or one is a partition or loop device of the other. Pure.
 */
bool disk_places_overlap(struct disk_places *places, const char *one, const char *other);

#endif
