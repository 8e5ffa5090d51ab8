// SPDX-License-Identifier: GPL-2.0-or-later
/* background: starts a process that outlives its caller, and finds it again. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "background.h"
#include "deadline.h"
#include "log.h"
#include "parallel.h"
#include "process.h"
#include "state.h"

void background_detach(const char *name, int *commands, int *results)
{
	int null = open("/dev/null", O_RDWR | O_CLOEXEC);

	log_close();
	setsid();
	signal(SIGALRM, SIG_DFL);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGCHLD, SIG_IGN);
	prctl(PR_SET_NAME, name);
	/* Not below 3, where they could be if the action was started with closed descriptors. */
	*commands = fcntl(*commands, F_DUPFD, 3);
	*results = fcntl(*results, F_DUPFD, *commands + 1);
	if (*commands < 0 || *results < 0 || chdir("/") < 0)
		_exit(1);
	for (int fd = 0; fd < 3; fd++)
		if (dup2(null, fd) < 0)
			close(fd);
	descriptor_close_range(3, (unsigned)*commands - 1);
	descriptor_close_range((unsigned)*commands + 1, (unsigned)*results - 1);
	descriptor_close_range((unsigned)*results + 1, ~0U);
}

int background_load(const char *record, struct state *ret, struct process *ret_process)
{
	char text[PROCESS_TEXT_MAX];
	int r = state_load(ret, record);

	if (r < 0)
		return r;
	return state_get(ret, "process", text, sizeof(text)) ? process_parse(text, ret_process)
							     : -ENOENT;
}

int background_start(const char *name, int (*begin)(void *data), void (*work)(void *data),
	void *data, const struct deadline *deadline)
{
	int ends[2], commands, r = -EPIPE;
	struct pollfd polled;
	pid_t pid;

	if (pipe2(ends, O_CLOEXEC) < 0)
		return -errno;
	pid = fork();
	if (pid == 0) {
		commands = ends[1];
		background_detach(name, &commands, &ends[1]);
		close(commands);
		r = begin(data);
		if (write(ends[1], &r, sizeof(r)) == sizeof(r) && r == 0) {
			close(ends[1]);
			work(data);
		}
		_exit(0);
	}
	close(ends[1]);
	polled = (struct pollfd){ ends[0], POLLIN, 0 };
	if (pid < 0)
		r = -EAGAIN;
	else if (deadline_poll(deadline, &polled, 1) < 0)
		r = -ETIMEDOUT;
	else if (read(ends[0], &r, sizeof(r)) != sizeof(r))
		r = -EPIPE;
	close(ends[0]);
	return r;
}
