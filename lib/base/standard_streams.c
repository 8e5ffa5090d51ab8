// SPDX-License-Identifier: GPL-2.0-or-later
/* standard_streams: notices standard descriptors that are closed or cannot be written. */
#include "standard_streams.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

void standard_streams_reserve(void)
{
	/*
	 * open() returns the lowest free descriptor. One with O_PATH can be neither read nor
	 * written, and needs no /dev.
	 */
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		if (fcntl(fd, F_GETFD) < 0 && open("/", O_PATH) < 0)
			return;
}

bool standard_output_is_written(void)
{
	return fflush(stdout) == 0 && !ferror(stdout);
}
