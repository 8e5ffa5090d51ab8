// SPDX-License-Identifier: GPL-2.0-or-later
/* output_file: writes the file that --output names. */
#include "cli/output_file.h"

#include <errno.h>
#include <sys/stat.h>

#include "base/file.h"
#include "cli/message.h"

enum exit_code output_file_write(const char *path, const char *text, size_t size)
{
	struct stat info;
	int r = file_write(path, text, size, 0644);

	if (r == -EINVAL && stat(path, &info) == 0 && S_ISDIR(info.st_mode))
		r = -EISDIR;
	if (r < 0)
		return cli_error(
			-r, r == -ELOOP ? FILE_LINK_HINT : NULL, "cannot write '%s'", path);
	return EXIT_OK;
}
