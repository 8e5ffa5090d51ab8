// SPDX-License-Identifier: GPL-2.0-or-later
/* backup_retention: a backup that the administrator has renamed does not match, and is kept. */
#include "verbs/backup/backup_retention.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <unistd.h>

#include "cli/arena.h"
#include "cli/words.h"
#include "guest/image.h"

#define DIGITS       "[0-9][0-9]"
#define TIME_PATTERN "-" DIGITS DIGITS DIGITS DIGITS "T" DIGITS DIGITS DIGITS "Z"

static bool is_backup(int target_fd, const char *name, const char *guest, uid_t owner)
{
	struct stat info;

	return strncmp(name, guest, strlen(guest)) == 0 &&
	       fnmatch(TIME_PATTERN, name + strlen(guest), 0) == 0 &&
	       fstatat(target_fd, name, &info, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(info.st_mode) &&
	       info.st_uid == owner &&
	       faccessat(target_fd, arena_printf("%s/" IMAGE_SUMS, name), F_OK, 0) == 0;
}

int backup_list_expired(
	int target_fd, const char *guest, const char *newest, long keep, struct words *ret)
{
	struct dirent **entries;
	struct stat ours;
	long kept = 1;
	int count;

	if (fstatat(target_fd, newest, &ours, AT_SYMLINK_NOFOLLOW) < 0)
		return -errno;
	count = scandirat(target_fd, ".", &entries, NULL, alphasort);
	if (count < 0)
		return -errno;
	while (count-- > 0) {
		const char *name = entries[count]->d_name;

		if (strcmp(name, newest) != 0 && is_backup(target_fd, name, guest, ours.st_uid) &&
			++kept > keep)
			words_add(ret, arena_printf("%s", name));
		free(entries[count]);
	}
	free(entries);
	return 0;
}
