// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mounts: answers mounts_find_missing() for the scripts that the command runs on other hosts. The
 * request has any number of paths. The answer is the first mount point that is missing, or nothing.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/helper.h"
#include "base/mounts.h"

int main(void)
{
	char missing[PATH_MAX], *path = NULL;
	size_t size = 0;
	bool is_missing = false;

	while (getline(&path, &size, stdin) >= 0) {
		path[strcspn(path, "\n")] = '\0';
		is_missing = is_missing || mounts_find_missing(path, missing);
	}
	free(path);
	if (!feof(stdin))
		return helper_answer(EIO, "the request cannot be read");
	return helper_answer(0, "%s", is_missing ? missing : "");
}
