// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * target_definition: the check has its own process, session and connection. If it is slow, the
 * migration proceeds without it, and the process outlives the action to remove its storage pool.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/parallel.h"
#include "base/state.h"
#include "guest/definition_path.h"
#include "libvirt/virt_definition.h"
#include "remote_file.h"
#include "target_definition.h"

/* Seconds after which the process stops waiting for a target that does not answer. */
#define PROCESS_LIFETIME 3600

/* The arguments of the process. The budget is in ms; the last three are the claim. */
enum { ARG_URI = 1, ARG_BUDGET, ARG_UUID, ARG_VM, ARG_CONFIG, ARG_NAME, ARG_INSTANCE, ARG_COUNT };

/*
 * One check at a time for each target, because a check that hangs occupies one of the few worker
 * threads of libvirt there. As state_lock().
 */
static int lock_target(const char *uri, const struct deadline *deadline)
{
	char name[160];

	snprintf(name, sizeof(name), "definition-check-%.128s", uri);
	return state_lock(name, deadline);
}

/* The name counts only in a file without a UUID, because that is how the agent there looks. */
static bool describes_vm(struct remote_file *file, char **argv)
{
	struct domain_xml described;

	if (domain_definition_parse(file->text, file->size, argv[ARG_NAME], argv[ARG_INSTANCE],
		    &described, file->why, sizeof(file->why)) < 0)
		return false;
	if (strcasecmp(described.uuid, argv[ARG_UUID]) == 0 ||
		(!*described.uuid && strcmp(described.name, argv[ARG_VM]) == 0))
		return true;
	snprintf(file->why, sizeof(file->why), "it describes another guest, '%s' %s",
		described.name, described.uuid);
	return false;
}

static enum remote_file_result read_definition(
	char **argv, const struct deadline *deadline, struct remote_file *ret)
{
	auto_close int lock = lock_target(argv[ARG_URI], deadline);
	enum remote_file_result result;
	virConnectPtr target;

	if (lock == -ETIMEDOUT) {
		snprintf(ret->why, sizeof(ret->why), "an earlier check has not ended");
		return REMOTE_FILE_UNKNOWN;
	}
	target = virConnectOpen(argv[ARG_URI]);
	if (!target) {
		snprintf(ret->why, sizeof(ret->why), "libvirt refuses a second connection");
		return REMOTE_FILE_UNKNOWN;
	}
	result = remote_file_read(target, argv[ARG_CONFIG], argv[ARG_UUID], ret);
	virConnectClose(target);
	return result;
}

/* Answers like a helper: ENOENT if the definition is wrong, EAGAIN if that is unknown. */
int target_definition_main(int argc, char **argv)
{
	static struct remote_file file;
	enum remote_file_result result;
	struct domain_claim claim;
	struct deadline deadline;

	if (argc != ARG_COUNT)
		return helper_answer(EPROTO, "the request is malformed");
	signal(SIGPIPE, SIG_IGN);
	alarm(PROCESS_LIFETIME);
	claim = (struct domain_claim){ .config = argv[ARG_CONFIG], .instance = argv[ARG_INSTANCE] };
	deadline = deadline_in(strtol(argv[ARG_BUDGET], NULL, 10));
	result = read_definition(argv, &deadline, &file);
	if (result == REMOTE_FILE_READ && describes_vm(&file, argv))
		return helper_answer(0, "found");
	if (result == REMOTE_FILE_UNKNOWN)
		return helper_answer(
			EAGAIN, "its definition there could not be checked: %s", file.why);
	if (definition_path_may_vary(&claim, &deadline))
		return helper_answer(EAGAIN, "the cluster may give the target another definition");
	return helper_answer(ENOENT,
		"the target lacks its definition '%.300s': %s (copy the file there)", claim.config,
		file.why);
}

/* The descriptor on which the new process answers, or -1. */
static int start_process(const char *const argv[])
{
	auto_close int null = open("/dev/null", O_RDWR | O_CLOEXEC);
	int ends[2];
	pid_t pid;

	if (null < 0 || pipe2(ends, O_CLOEXEC) < 0)
		return -1;
	pid = fork();
	if (pid == 0) {
		if (setsid() >= 0 && dup2(null, STDIN_FILENO) >= 0 &&
			dup2(ends[1], STDOUT_FILENO) >= 0 && dup2(null, STDERR_FILENO) >= 0) {
			descriptor_close_range(3, ~0U);
			execv("/proc/self/exe", (char *const *)argv);
		}
		_exit(1);
	}
	close(ends[1]); /* if fork() failed, the reader gets end of file */
	return ends[0];
}

/* As helper_parse(). An answer is short enough to arrive in one piece. */
static int await_answer(int fd, const struct deadline *deadline, struct answer *ret)
{
	struct pollfd polled = { .fd = fd, .events = POLLIN };
	char line[PIPE_BUF] = "";

	if (fd >= 0 && deadline_poll(deadline, &polled, 1) > 0 &&
		read(fd, line, sizeof(line) - 1) > 0)
		return helper_parse(line, ret);
	snprintf(ret->text, sizeof(ret->text), "its definition there could not be checked in time");
	return -ETIMEDOUT;
}

enum target_definition target_definition_check(const char *uri, virDomainPtr domain,
	const struct domain_claim *claim, const struct deadline *deadline, struct answer *ret_why)
{
	char uuid[VIR_UUID_STRING_BUFLEN] = "", budget[24];
	const char *const argv[ARG_COUNT + 1] = { "relevo-definition-check", [ARG_URI] = uri,
		[ARG_BUDGET] = budget, [ARG_UUID] = uuid, [ARG_VM] = virDomainGetName(domain),
		[ARG_CONFIG] = claim->config, [ARG_NAME] = claim->name,
		[ARG_INSTANCE] = claim->instance };
	auto_close int answer = -1;
	int r;

	virDomainGetUUIDString(domain, uuid);
	snprintf(budget, sizeof(budget), "%d", deadline_left(deadline));
	answer = start_process(argv);
	r = await_answer(answer, deadline, ret_why);
	if (r == 0)
		return TARGET_DEFINITION_FOUND;
	return r == -ENOENT ? TARGET_DEFINITION_WRONG : TARGET_DEFINITION_UNKNOWN;
}
