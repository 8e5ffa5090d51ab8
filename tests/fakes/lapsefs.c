// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * lapsefs: a file system on which every file is FILE. It fails as an NFS mount does. The first
 * letter in the file FILE.fault selects the fault: "l" for a lapsed lock, which fails only what was
 * opened before that letter was there, "w" for writes that fail, and "a" for all requests.
 * usage: lapsefs FILE -f MOUNTPOINT
 */
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fcntl.h>
#include <fuse.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"

static int backing;
static char fault_path[PATH_MAX];

static char read_fault(void)
{
	char text[8] = "";

	file_read(fault_path, text, sizeof(text) - 1);
	return *text;
}

static bool fails(const struct fuse_file_info *info, bool is_write)
{
	char fault = read_fault();

	return fault == 'a' || (fault == 'w' && is_write) || (fault == 'l' && info->fh != 'l');
}

static int get_attributes(const char *path, struct stat *status, struct fuse_file_info *info)
{
	(void)info;
	fstat(backing, status);
	status->st_mode = strcmp(path, "/") == 0 ? S_IFDIR | 0755 : S_IFREG | 0666;
	return 0;
}

static int open_direct(const char *path, struct fuse_file_info *info)
{
	(void)path;
	info->direct_io = 1;
	info->fh = (unsigned char)read_fault();
	return 0;
}

static int read_file(
	const char *path, char *buffer, size_t size, off_t offset, struct fuse_file_info *info)
{
	(void)path;
	return fails(info, false) ? -EIO : (int)pread(backing, buffer, size, offset);
}

static int write_file(const char *path, const char *buffer, size_t size, off_t offset,
	struct fuse_file_info *info)
{
	(void)path;
	return fails(info, true) ? -EIO : (int)pwrite(backing, buffer, size, offset);
}

int main(int argc, char **argv)
{
	static const struct fuse_operations operations = {
		.getattr = get_attributes,
		.open = open_direct,
		.read = read_file,
		.write = write_file,
	};

	backing = argc > 1 ? open(argv[1], O_RDWR | O_CLOEXEC) : -1;
	if (backing < 0)
		return 2;
	snprintf(fault_path, sizeof(fault_path), "%s.fault", argv[1]);
	return fuse_main(argc - 1, argv + 1, &operations, NULL);
}
