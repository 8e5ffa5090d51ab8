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
#include <string.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/process.h"
#include "base/state.h"
#include "vip_background.h"

/* The names of all of them in /proc/PID/comm begin so. */
#define NAME "vip-"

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
