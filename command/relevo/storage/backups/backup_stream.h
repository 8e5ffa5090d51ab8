/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A backup as one tar archive, which can be written and read in one pass. Its members are
 * stream.json, the small files of a backup directory, and DISK.raw for each disk. stream.json has
 * the format's version, the number of small files, and the name and size of each disk.
 *
 * The archive holds no time, so an unchanged VM gives the same bytes. The functions return 0 or
 * -errno: -EBADMSG for other data, and -ENODATA if it ends early.
 */
#ifndef RELEVO_BACKUP_STREAM_H
#define RELEVO_BACKUP_STREAM_H

#include <stdbool.h>

#include "guest/guest_xml.h"

#define STREAM_BLOCK    512
#define STREAM_NAME_MAX 100

struct stream_member {
	char name[STREAM_NAME_MAX];
	long long size;
};

struct stream_index {
	struct stream_member disk[GUEST_XML_DISKS]; /* "vda" */
	int disks, files;
};

/* Pure: the header of a member. A name has only letters, digits, '-' and inner dots. */
void stream_header_format(const struct stream_member *member, unsigned char ret[STREAM_BLOCK]);
int stream_header_parse(const unsigned char header[STREAM_BLOCK], struct stream_member *ret);

/* Pure: parses stream.json. -EPROTONOSUPPORT if a later release has written it. */
int stream_index_parse(const char *text, struct stream_index *ret);

/* Writes all that precedes the disks: the index, and the files of the current directory. */
int stream_write_head(int fd, struct stream_index *index);

/* Reads the same. The files are stored in `directory`, unless that is NULL. */
int stream_read_head(int fd, const char *directory, struct stream_index *ret);

/*
 * These move to the data of the disk with this number, once the caller has passed that of the one
 * before. With `index->disks` they move to the end of the archive.
 */
int stream_write_next(int fd, const struct stream_index *index, int number);
int stream_read_next(int fd, const struct stream_index *index, int number);

#endif
