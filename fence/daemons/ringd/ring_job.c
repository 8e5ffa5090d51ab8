// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ring_job: runs a helper while ringd goes on, as a child behind two pipes. The end of its output
 * says that it has ended. The one that needs more rights than ringd has is started by a process
 * that kept them, which gets its ends of the pipes through a socket.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <qb/qbloop.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/helper.h"
#include "daemon.h"
#include "ring_job.h"

#define MS         1000000ULL /* in ns */
#define PRIVILEGED "window"   /* the helper that needs CAP_SYS_ADMIN */
/* That starting it may take. ringd stands meanwhile, and other hosts wait 3 s for its answers. */
#define START_MS 2500

/* What the process with the rights gets for each helper: its input and output, and where its pid
 * goes. */
enum { IN, OUT, PID, ENDS };

static int starter = -1; /* the socket to that process */

struct ring_job {
	qb_loop_t *loop;
	qb_loop_timer_handle timer;
	ring_job_done *done;
	void *data;
	pid_t pid;
	int from;
	size_t used;
	char output[HELPER_ANSWER_MAX + 64];
};

static void run_helper(const char *path, int in, int out, pid_t parent)
{
	char *const argv[] = { (char *)path, NULL };
	sigset_t none;

	setpgid(0, 0);
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent || dup2(in, STDIN_FILENO) < 0 || dup2(out, STDOUT_FILENO) < 0)
		_exit(127);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	for (int i = 1; i < NSIG; i++)
		signal(i, SIG_DFL);
	execv(path, argv);
	_exit(127);
}

/* Sends or receives the three descriptors. 0 or -errno; -EPIPE: there is nobody at the other end.
 */
static int pass_ends(int socket, int ends[ENDS], bool send)
{
	char byte = 0;
	struct iovec data = { .iov_base = &byte, .iov_len = 1 };
	union {
		struct cmsghdr header;
		char bytes[CMSG_SPACE(ENDS * sizeof(int))];
	} control = { .header = { .cmsg_len = CMSG_LEN(ENDS * sizeof(int)),
			      .cmsg_level = SOL_SOCKET,
			      .cmsg_type = SCM_RIGHTS } };
	struct msghdr message = { .msg_iov = &data,
		.msg_iovlen = 1,
		.msg_control = &control,
		.msg_controllen = sizeof(control) };
	ssize_t size;

	if (send)
		memcpy(CMSG_DATA(&control.header), ends, ENDS * sizeof(int));
	do
		size = send ? sendmsg(socket, &message, MSG_NOSIGNAL | MSG_DONTWAIT)
			    : recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
	while (size < 0 && errno == EINTR);
	if (size <= 0)
		return size < 0 ? -errno : -EPIPE;
	if (!send && message.msg_controllen < CMSG_LEN(ENDS * sizeof(int)))
		return -EMFILE;
	memcpy(ends, CMSG_DATA(&control.header), ENDS * sizeof(int));
	return 0;
}

/* The process that keeps the rights, until ringd ends. */
static _Noreturn void start_privileged(int socket)
{
	static const char path[] = RELEVO_LIBEXEC "/" PRIVILEGED;
	pid_t self = getpid();
	int ends[ENDS], r;

	prctl(PR_SET_NAME, "ringd-" PRIVILEGED);
	signal(SIGCHLD, SIG_IGN); /* nobody waits for them */
	r = privilege_drop_but(PRIVILEGE(CAP_NET_ADMIN) | PRIVILEGE(CAP_SYS_ADMIN));
	while (r == 0 && (r = pass_ends(socket, ends, false)) == 0) {
		pid_t pid = fork();

		if (pid == 0)
			run_helper(path, ends[IN], ends[OUT], self);
		if (pid > 0)
			setpgid(pid, pid);
		else
			pid = -errno;
		(void)!write(ends[PID], &pid, sizeof(pid));
		for (int i = 0; i < ENDS; i++)
			close(ends[i]);
	}
	_exit(0);
}

int ring_job_keep_rights(void)
{
	int ends[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	pid = fork();
	if (pid == 0) {
		close(ends[0]);
		start_privileged(ends[1]);
	}
	close(ends[1]);
	starter = ends[0];
	return pid < 0 ? -errno : 0;
}

/* Has the helper started that needs them. Its pid or -errno; -EPIPE: nobody has the rights. */
static pid_t ask_starter(int in, int out)
{
	int told[2], ends[ENDS] = { in, out };
	struct pollfd answer = { .events = POLLIN };
	struct deadline deadline = deadline_in(START_MS);
	pid_t pid = -ETIMEDOUT;
	int r;

	if (pipe2(told, O_CLOEXEC) < 0)
		return -errno;
	ends[PID] = told[1];
	answer.fd = told[0];
	r = pass_ends(starter, ends, true);
	close(told[1]);
	if (r == 0 && deadline_poll(&deadline, &answer, 1) > 0 &&
		read(told[0], &pid, sizeof(pid)) != sizeof(pid))
		pid = -EIO;
	close(told[0]);
	return r < 0 ? r : pid;
}

/* Starts a helper, with more rights than ringd has if it needs them and somebody has them. */
static pid_t start_helper(const char *helper, const char *path, int in, int out)
{
	pid_t parent = getpid();
	pid_t pid = strcmp(helper, PRIVILEGED) == 0 && starter >= 0 ? ask_starter(in, out) : -EPIPE;

	if (pid != -EPIPE)
		return pid;
	pid = fork();
	if (pid == 0)
		run_helper(path, in, out, parent);
	return pid < 0 ? -errno : pid;
}

pid_t ring_job_spawn(const char *helper, int *ret_to, int *ret_from)
{
	int in[2] = { -1, -1 }, out[2] = { -1, -1 };
	pid_t pid;
	char path[256];

	snprintf(path, sizeof(path), RELEVO_LIBEXEC "/%s", helper);
	if (access(path, X_OK) < 0)
		return -errno;
	if (pipe2(in, O_CLOEXEC) == 0 && pipe2(out, O_CLOEXEC) == 0)
		pid = start_helper(helper, path, in[0], out[1]);
	else
		pid = -errno;
	cleanup_close(&in[0]);
	cleanup_close(&out[1]);
	if (pid < 0) {
		cleanup_close(&in[1]);
		cleanup_close(&out[0]);
		return pid;
	}
	setpgid(pid, pid);
	fcntl(in[1], F_SETFL, O_NONBLOCK);
	fcntl(out[0], F_SETFL, O_NONBLOCK);
	*ret_to = in[1];
	*ret_from = out[0];
	return pid;
}

/* Passes on the helper's answer or, if `r` is negative, that there is none. */
static void end_job(struct ring_job *job, int r)
{
	static struct answer answer;
	const char *text = job->output;

	kill(-job->pid, SIGKILL);
	qb_loop_timer_del(job->loop, job->timer);
	qb_loop_poll_del(job->loop, job->from);
	close(job->from);
	answer.text[0] = '\0';
	if (r == 0) {
		if (strncmp(text, "begun\n", 6) == 0)
			text += 6;
		r = helper_parse(text, &answer);
		if (r == -EPROTO && !*answer.text)
			snprintf(answer.text, sizeof(answer.text), "its helper died");
	} else {
		snprintf(answer.text, sizeof(answer.text), "its helper did not answer in time");
	}
	job->done(job->data, r, answer.text);
	free(job);
}

static void time_out(void *data)
{
	struct ring_job *job = data;

	job->timer = 0;
	end_job(job, -ETIMEDOUT);
}

static int32_t read_output(int32_t fd, int32_t events, void *data)
{
	struct ring_job *job = data;
	ssize_t part = read(fd, job->output + job->used, sizeof(job->output) - 1 - job->used);

	(void)events;
	if (part < 0 && (errno == EAGAIN || errno == EINTR))
		return 0;
	if (part > 0) {
		job->used += (size_t)part;
		job->output[job->used] = '\0';
		if (job->used < sizeof(job->output) - 1)
			return 0;
	}
	end_job(job, 0);
	return 0;
}

static void write_request(int to, const char *const fields[])
{
	char request[4096];
	size_t used = 0;

	for (int i = 0; fields[i]; i++)
		used += (size_t)snprintf(
			request + used, sizeof(request) - used, "%.1000s\n", fields[i]);
	/* The request fits into the pipe. If the helper has died, the end of its output says so. */
	(void)!write(to, request, used);
	close(to);
}

int ring_job_start(qb_loop_t *loop, const char *helper, const char *const fields[], int ms,
	ring_job_done *done, void *data)
{
	struct ring_job *job = calloc(1, sizeof(*job));
	int to, r;

	if (!job)
		return -ENOMEM;
	*job = (struct ring_job){ .loop = loop, .done = done, .data = data };
	job->pid = ring_job_spawn(helper, &to, &job->from);
	if (job->pid < 0) {
		r = job->pid;
		free(job);
		return r;
	}
	write_request(to, fields);
	r = qb_loop_poll_add(loop, QB_LOOP_HIGH, job->from, POLLIN, job, read_output);
	if (r == 0)
		r = qb_loop_timer_add(
			loop, QB_LOOP_HIGH, (uint64_t)ms * MS, job, time_out, &job->timer);
	if (r < 0) {
		kill(-job->pid, SIGKILL);
		qb_loop_poll_del(loop, job->from);
		close(job->from);
		free(job);
	}
	return r;
}
