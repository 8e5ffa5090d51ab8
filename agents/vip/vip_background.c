// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * vip_background: processes that go on after the action that started them has ended: one announces
 * the address, others see to it while it moves. Each writes a state file, with itself as "process",
 * by which later actions find it.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/parallel.h"
#include "base/process.h"
#include "base/state.h"
#include "vip_background.h"

/* The names of all of them in /proc/PID/comm begin so. */
#define NAME "vip-"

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

/* False for another process that got the ID of one that has ended. */
static bool is_ours(const struct process *process)
{
	char path[32], name[32] = "";
	auto_close int fd = -1;

	snprintf(path, sizeof(path), "/proc/%d/comm", (int)process->pid);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	return fd >= 0 && read(fd, name, sizeof(name) - 1) > 0 &&
	       strncmp(name, NAME, strlen(NAME)) == 0;
}

int background_kill(const char *record, struct process *ret)
{
	struct state state;
	int r;

	*ret = (struct process){ 0 };
	r = background_load(record, &state, ret);
	if (r == 0 && is_ours(ret))
		return process_signal(ret, SIGKILL);
	ret->pid = 0;
	return r == -ENOENT || r == -EBADMSG ? 0 : r;
}

bool background_runs(const char *record)
{
	struct process process;
	struct state state;

	return background_load(record, &state, &process) == 0 && process_alive(&process) &&
	       is_ours(&process);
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
