// SPDX-License-Identifier: GPL-2.0-or-later
/* standard_streams: no file gets the number of a standard stream that the caller has closed. */
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/standard_streams.h"
#include "tap.h"

/* `closed` has a bit for each descriptor. */
static bool is_safe(int closed)
{
	char byte = 0;

	for (int fd = 0; fd <= STDERR_FILENO; fd++)
		if (closed & 1 << fd)
			close(fd);
	standard_streams_reserve();
	for (int fd = 0; fd <= STDERR_FILENO; fd++)
		if (closed & 1 << fd && (write(fd, &byte, 1) != -1 || errno != EBADF))
			return false;
	return open("/dev/null", O_RDWR | O_CLOEXEC) > STDERR_FILENO;
}

int main(void)
{
	int safe = 0;

	for (int closed = 0; closed < 8; closed++) {
		pid_t pid = fork();
		int status = -1;

		if (pid == 0)
			_exit(!is_safe(closed));
		waitpid(pid, &status, 0);
		safe += status == 0;
	}
	same(safe, 8,
		"with any streams closed, writes to them fail, and a new file gets another number");
	return done();
}
