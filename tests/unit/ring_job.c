// SPDX-License-Identifier: GPL-2.0-or-later
/* ring_job: how ringd has its privileged process start a helper. */
#include "fence/daemons/ringd/ring_job.c"

#include <sys/wait.h>

#include "tap.h"

#define HELPER_PID 4711

static void ignore_signal(int number)
{
	(void)number;
}

/* Plays the privileged process, which is slow while ringd gets signals. */
static _Noreturn void answer_late(int socket)
{
	pid_t pid = HELPER_PID;
	int ends[ENDS];

	if (pass_ends(socket, ends, false) < 0)
		_exit(1);
	for (int i = 0; i < 20; i++) {
		kill(getppid(), SIGCHLD);
		poll(NULL, 0, 5);
	}
	_exit(write(ends[PID], &pid, sizeof(pid)) < 0);
}

int main(void)
{
	int pair[2];
	pid_t child;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair) < 0)
		return 1;
	signal(SIGCHLD, ignore_signal);
	child = fork();
	if (child == 0)
		answer_late(pair[1]);
	starter = pair[0];
	same(ask_starter(STDIN_FILENO, STDOUT_FILENO), HELPER_PID,
		"the end of another helper does not end the wait");
	waitpid(child, NULL, 0);
	return done();
}
