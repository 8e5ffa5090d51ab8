// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * stream_child: a reader inherits both ends of a socket, so only shutdown(2) ends its input.
 * timeout(1) follows SIGINT, at which restic releases its lock, with SIGKILL. It signals only the
 * child itself, because restic needs its ssh for that.
 */
#include "remote/stream_child.h"

#include <fcntl.h>
#include <jansson.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/wait.h>

#include "base/json.h"
#include "cli/common.h"

#define OUTPUT_MAX    16384
#define STALL_SECONDS 1800

static _Noreturn void run_child(const struct stream_child *child, const struct words *argv, int end,
	bool reads, pid_t parent)
{
	setsid();
	signal(SIGINT, SIG_DFL);
	prctl(PR_SET_PDEATHSIG, SIGINT);
	dup2(reads ? end : open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
	dup2(reads ? child->messages : end, STDOUT_FILENO);
	dup2(child->messages, STDERR_FILENO);
	if (getppid() == parent && (!reads || fcntl(child->fd, F_SETFD, 0) == 0))
		execvp(argv->word[0], (char *const *)argv->word);
	_exit(127);
}

static int refuse_start(const char *program, int error, char why[REASON_MAX])
{
	snprintf(why, REASON_MAX, "cannot start %s: %s", program, strerror(error));
	return -error;
}

int stream_child_start(
	struct stream_child *ret, const struct words *argv, bool reads, char why[REASON_MAX])
{
	/* timeout only passes signals on. With a duration of 0, that of uutils would not. */
	struct words *command = words_split("timeout --foreground --kill-after=10 3650d");
	pid_t parent = getpid(), pid;
	const struct timeval stall = { .tv_sec = STALL_SECONDS };
	int ends[2], error;

	for (int i = 0; i < argv->count; i++)
		words_add(command, argv->word[i]);
	words_add(command, NULL);
	*ret = (struct stream_child){ .program = argv->word[0], .output = "" };
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return refuse_start(ret->program, errno, why);
	ret->fd = ends[0];
	setsockopt(ret->fd, SOL_SOCKET, SO_SNDTIMEO, &stall, sizeof(stall));
	setsockopt(ret->fd, SOL_SOCKET, SO_RCVTIMEO, &stall, sizeof(stall));
	ret->messages = memfd_create("messages", MFD_CLOEXEC);
	pid = ret->messages < 0 ? -1 : fork();
	error = errno;
	if (pid == 0)
		run_child(ret, command, ends[1], reads, parent);
	close(ends[1]);
	if (pid < 0) {
		close(ret->fd);
		close(ret->messages);
		return refuse_start(ret->program, error, why);
	}
	ret->pid = pid;
	return 0;
}

/* Returns true if the child has succeeded. */
static bool reap(struct stream_child *child)
{
	char *output = arena_alloc(OUTPUT_MAX + 1);
	int status = -1;
	off_t size;

	close(child->fd);
	TEMP_FAILURE_RETRY(waitpid(child->pid, &status, 0));
	child->pid = 0;
	size = lseek(child->messages, 0, SEEK_END);
	if (pread(child->messages, output, OUTPUT_MAX, size > OUTPUT_MAX ? size - OUTPUT_MAX : 0) >
		0)
		child->output = output;
	close(child->messages);
	return status == 0;
}

/* With --json, restic 0.18 prints its error as an object. */
static const char *find_error_text(const char *output)
{
	const char *line = strstr(output, "{\"message_type\":\"exit_error\"");
	json_auto_t *error = line ? json_loads(line, JSON_DISABLE_EOF_CHECK, NULL) : NULL;

	return error ? arena_printf("%s", json_member(error, "message")) : output;
}

/* restic prints its retries before its verdict, and names `unlock` some lines after it. */
static void find_reason(struct stream_child *child, const char *fallback, char why[REASON_MAX])
{
	const char *text = find_error_text(child->output);
	const char *ssh = strstr(child->output, "subprocess ssh: ");
	const char *fatal = strstr(text, "Fatal: ");
	const char *locked = strstr(text, "repository is already locked");
	const char *line = fatal ? fatal + strlen("Fatal: ") : text + strspn(text, "\n");

	if (strstr(child->output, "unable to start the sftp session") && ssh)
		line = ssh + strlen("subprocess ");
	if (locked)
		line = locked;
	if (!*line)
		line = fallback;
	child->met_lock = locked;
	snprintf(why, REASON_MAX, "%s: %.*s%s", child->program, (int)strcspn(line, "\n"), line,
		locked ? "; restic unlock removes a stale lock" : "");
}

int stream_child_finish(struct stream_child *child, char why[REASON_MAX])
{
	struct pollfd hangup = { .fd = child->fd };

	shutdown(child->fd, SHUT_WR);
	if (TEMP_FAILURE_RETRY(poll(&hangup, 1, STALL_SECONDS * 1000)) == 0)
		return stream_child_explain(child, -EAGAIN, why);
	if (reap(child))
		return 0;
	find_reason(child, "it has failed without a message", why);
	return -EIO;
}

void stream_child_abort(struct stream_child *child)
{
	if (!child->pid)
		return;
	kill(child->pid, SIGINT);
	reap(child);
}

int stream_child_explain(struct stream_child *child, int error, char why[REASON_MAX])
{
	stream_child_abort(child);
	if (error == -EAGAIN)
		snprintf(why, REASON_MAX, "%s has made no progress for %d minutes", child->program,
			STALL_SECONDS / 60);
	else
		find_reason(
			child, error == -ENODATA ? "the data ends early" : strerror(-error), why);
	return error;
}
