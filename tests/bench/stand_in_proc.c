// SPDX-License-Identifier: GPL-2.0-or-later
/* For LD_PRELOAD: /proc/drbd is the file of stand_in_tools.c, as nothing can be added to /proc. */
#include <linux/fcntl.h>
#include <stdarg.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

int open(const char *path, int flags, ...);

int open(const char *path, int flags, ...)
{
	va_list args;
	int mode;

	va_start(args, flags);
	mode = flags & (O_CREAT | __O_TMPFILE) ? va_arg(args, int) : 0;
	va_end(args);
	return (int)syscall(SYS_openat, AT_FDCWD,
		strcmp(path, "/proc/drbd") == 0 ? "/run/stand-ins/drbd" : path, flags, mode);
}
