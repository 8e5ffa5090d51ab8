// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * mounts: answers mounts_find_missing() for the scripts that the command runs on other hosts. The
 * request has a path. The answer is the mount point that is missing, or nothing.
 */
#include <errno.h>

#include "base/helper.h"
#include "base/mounts.h"

int main(void)
{
	char request[PATH_MAX + 2], missing[PATH_MAX];
	const char *fields[HELPER_FIELDS];

	if (helper_request(request, sizeof(request), fields) < 0)
		return helper_answer(EPROTO, "the request is malformed");
	return helper_answer(0, "%s", mounts_find_missing(fields[0], missing) ? missing : "");
}
