// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_run: starts, reloads and ends a balancer. The program puts itself in the background, and
 * its pid file names its process.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include "balancer_config.h"
#include "balancer_listen.h"
#include "balancer_process.h"
#include "balancer_run.h"
#include "balancer_settings.h"
#include "base/child.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/process.h"
#include "haproxy.h"

/* The most bytes that are read of the program's messages. */
#define MESSAGES_MAX (1024 * 1024)

/* The most arguments of the program, without the options of its environment file. */
#define ARGUMENTS (BALANCER_WORDS + 2 * BALANCER_FILES + 20)

/* The pause before it is asked again, in ms. */
#define PAUSE 10

/* How long its pid file may name no process that runs, in ms: it may still be starting. */
#define START_TIMEOUT 3000

/* How long its processes may take to end after a signal, in ms. */
#define SIGNAL_TIMEOUT 1000

/* How long they are waited for even if the time is over, in ms. */
#define SIGNAL_TIMEOUT_MIN 100

/* How long it may take, in ms, to answer whether it still reloads. */
#define RELOAD_ANSWER_TIMEOUT 1000

static int add_words(const char **argv, int count, const char *const *words)
{
	for (; *words; words++)
		argv[count++] = *words;
	return count;
}

/* Adds a configuration file; "": none. */
static int add_file(const char **argv, int count, const char *path)
{
	if (!*path)
		return count;
	argv[count++] = "-f";
	argv[count++] = path;
	return count;
}

/* True if these arguments name the file or folder already, perhaps by another path. */
static bool has_file(const char **argv, int count, const char *path)
{
	struct stat wanted, other;

	if (stat(path, &wanted) < 0)
		return false;
	for (int i = 1; i < count; i++)
		if (strcmp(argv[i - 1], "-f") == 0 && stat(argv[i], &other) == 0 &&
			other.st_ino == wanted.st_ino && other.st_dev == wanted.st_dev)
			return true;
	return false;
}

/*
 * Adds the options of the environment file. HAProxy refuses to read a file twice, so that one is
 * left out which a parameter names, too.
 */
static int add_options(const char **argv, int count, const char *const *options)
{
	for (; options && *options; options++) {
		if (strcmp(*options, "-f") == 0 && options[1] && has_file(argv, count, options[1]))
			options++;
		else
			argv[count++] = *options;
	}
	return count;
}

/* Adds the files of the configuration and extraconf, in the order in which they are to be read. */
static int add_config(
	const char **argv, int count, const struct balancer *balancer, struct balancer_files *files)
{
	static const char *const none[] = { NULL };
	const char *const *words = balancer->words ? balancer->words : none;

	if (balancer->words_first || !balancer->program->generated)
		count = add_words(argv, count, words);
	if (balancer->program->generated)
		balancer_files_find(balancer->config, files);
	else
		*files = (struct balancer_files){ .paths = { balancer->config }, .count = 1 };
	for (int i = 0; i < files->count; i++)
		count = add_file(argv, count, files->paths[i]);
	if (!balancer->words_first && balancer->program->generated)
		count = add_words(argv, count, words);
	return add_options(argv, count, balancer->environment.options);
}

static void make_arguments(const struct balancer *balancer, const char *path,
	const char *const *options, struct balancer_files *files, const char **argv)
{
	const struct balancer_program *program = balancer->program;
	int count = 0;

	argv[count++] = path;
	count = add_words(argv, count, options);
	if (options == program->run) {
		argv[count++] = "-p";
		argv[count++] = balancer->pid_file;
		if (program->socket_option) {
			argv[count++] = program->socket_option;
			argv[count++] = balancer->socket;
		}
	}
	if (program->generated)
		count = add_file(argv, count, balancer->first);
	count = add_config(argv, count, balancer, files);
	if (program->generated)
		count = add_file(argv, count, balancer->last);
	argv[count] = NULL;
}

/* The message in `fd` that says most, or "". True if it is an error that names a cause. */
static bool read_words(const struct balancer *balancer, int fd, char ret[BALANCER_REASON_MAX])
{
	auto_free char *text = calloc(1, MESSAGES_MAX + 1);
	ssize_t size = text ? pread(fd, text, MESSAGES_MAX, 0) : -1;

	ret[0] = '\0';
	return size > 0 && balancer_find_message(balancer->program, text, ret, BALANCER_REASON_MAX);
}

/* True if the message has an error that the next try may not have. */
static bool may_pass(const char *message)
{
	static const int errors[] = { ENOMEM, EMFILE, ENFILE, ENOSPC, EAGAIN, EIO, ESTALE,
		ETIMEDOUT };

	for (size_t i = 0; i < ARRAY_SIZE(errors); i++)
		if (strstr(message, strerror(errors[i])))
			return true;
	return strcasestr(message, "out of memory") || strcasestr(message, "not enough memory");
}

/* The reason why the program failed, out of the messages in `fd`. */
static enum balancer_result read_messages(const struct balancer *balancer, int fd,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	read_words(balancer, fd, ret_reason);
	if (!*ret_reason)
		return balancer_fail(BALANCER_MISCONFIGURED, ret_reason,
			"'%.200s' failed without a message", balancer->binary);
	if (strstr(ret_reason, "Address already in use")) {
		balancer_listen_add_holder(ret_reason, deadline);
		return BALANCER_FAILED;
	}
	/* HAProxy 2.2 does not say why: the port is taken, or the address is not here. */
	if (strstr(ret_reason, "cannot bind socket ["))
		return balancer_listen_add_holder(ret_reason, deadline) ? BALANCER_FAILED
									: BALANCER_NO_ADDRESS;
	if (strstr(ret_reason, "Cannot assign requested address"))
		return BALANCER_NO_ADDRESS;
	if (haproxy_is_unresolved(ret_reason))
		return BALANCER_UNRESOLVED;
	return may_pass(ret_reason) ? BALANCER_FAILED : BALANCER_MISCONFIGURED;
}

/*
 * Runs the program with these options of its row, to check its configuration or to start it, until
 * that process ends. Its messages go to `fd`.
 */
static enum balancer_result run_program(const struct balancer *balancer, const char *const *options,
	int fd, const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	auto_free const char **argv =
		calloc(ARGUMENTS + (size_t)balancer->environment.option_count, sizeof(*argv));
	struct balancer_files files;
	char path[PATH_MAX], **own = environ;
	struct child child = { .argv = argv, .all = fd };
	int r = !argv ? -ENOMEM : fd < 0 ? -errno : program_find(balancer->binary, path);

	if (r == 0) {
		make_arguments(balancer, path, options, &files, argv);
		if (balancer->environment.count)
			environ = balancer->environment.list;
		r = child_run(&child, deadline);
		environ = own;
	}
	if (r < 0)
		return balancer_fail(r == -EINVAL                   ? BALANCER_MISCONFIGURED
				     : r == -ENOENT || r == -EACCES ? BALANCER_MISSING
								    : BALANCER_FAILED,
			ret_reason, "'%.200s': %s", balancer->binary,
			r == -ETIMEDOUT ? "it does not exit in time" : strerror(-r));
	if (child.status > 128) /* as for want of memory: the next try may succeed */
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"'%.200s' was killed by signal %d", balancer->binary, child.status - 128);
	return child.status == 0 ? BALANCER_OK : read_messages(balancer, fd, deadline, ret_reason);
}

enum balancer_result balancer_check_config(const struct balancer *balancer,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	const struct balancer_program *program = balancer->program;
	auto_close int fd = memfd_create("relevo", MFD_CLOEXEC);
	enum balancer_result result =
		run_program(balancer, program->check, fd, deadline, ret_reason);

	/*
	 * HAProxy refuses a section "program" without -W. With it, versions up to 3.0 do not notice
	 * that a configuration has no listener, so that this is not the first attempt.
	 */
	if (result != BALANCER_MISCONFIGURED || !program->check_master[0] ||
		!strstr(ret_reason, "'program' section") || ftruncate(fd, 0) < 0 ||
		lseek(fd, 0, SEEK_SET) < 0)
		return result;
	return run_program(balancer, program->check_master, fd, deadline, ret_reason);
}

/* The process that the pid file names. 0 or -errno. */
static int read_pid(const char *path, struct process *ret)
{
	auto_close int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	char text[32] = "";
	int pid;

	if (fd < 0)
		return -errno;
	if (read(fd, text, sizeof(text) - 1) <= 0)
		return -EBADMSG;
	pid = atoi(text);
	return pid > 0 ? process_look(pid, ret) : -EBADMSG;
}

/* Waits until its pid file, which it writes itself, names its main process. */
static enum balancer_result wait_for_main(struct balancer *balancer,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	struct deadline start = deadline_slice(deadline, START_TIMEOUT);
	auto_free struct process *list = NULL;

	for (;;) {
		if (read_pid(balancer->pid_file, &balancer->main) == 0 && balancer_lives(balancer))
			return BALANCER_OK;
		if (deadline_left(&start) == 0 && balancer_find(balancer, &list) == 0)
			return balancer_fail(BALANCER_FAILED, ret_reason,
				"it exited immediately after starting");
		if (deadline_left(deadline) == 0)
			return balancer_fail(BALANCER_FAILED, ret_reason,
				"it does not write its pid file '%.200s' in time",
				balancer->pid_file);
		poll(NULL, 0, PAUSE);
	}
}

/* Waits until it has another worker than `before`, or has failed to reload. */
static enum balancer_result wait_for_worker(const struct balancer *balancer,
	const struct balancer_view *before, const struct deadline *deadline,
	struct balancer_view *ret, char ret_reason[BALANCER_REASON_MAX])
{
	for (;;) {
		enum balancer_result result =
			balancer_get_view(balancer, deadline, ret, ret_reason);

		if (result == BALANCER_OK && ret->reloads > before->reloads && ret->stale)
			return balancer_fail(BALANCER_MISCONFIGURED, ret_reason,
				"its new worker did not start, and its previous configuration stays in use%s%s",
				*ret->fault ? ": " : "", ret->fault);
		if (result == BALANCER_OK && ret->worker != before->worker &&
			ret->reloads >= before->reloads)
			return BALANCER_OK;
		if (!process_alive(&balancer->main))
			return balancer_fail(BALANCER_FAILED, ret_reason, "its process %d exited",
				(int)balancer->main.pid);
		if (deadline_left(deadline) == 0)
			return result != BALANCER_OK ? result
						     : balancer_fail(BALANCER_FAILED, ret_reason,
							       "no new worker started in time");
		poll(NULL, 0, PAUSE);
	}
}

/*
 * Checks the listeners of a new worker. Some kinds are not among those of the kernel, such as
 * HAProxy's rhttp@: then its own word counts, and one of its listeners is for the master process.
 */
static enum balancer_result check_worker(const struct balancer *balancer,
	const struct balancer_view *view, const struct deadline *deadline,
	char ret_reason[BALANCER_REASON_MAX])
{
	enum balancer_result result =
		balancer_listen_check(balancer, view->worker, deadline, ret_reason);

	return result == BALANCER_NO_LISTENER && view->listeners > 1 ? BALANCER_OK : result;
}

/* Takes the program's own words as the reason, if it has ended after it went to the background. */
static enum balancer_result explain_end(const struct balancer *balancer, int fd,
	enum balancer_result result, char reason[BALANCER_REASON_MAX])
{
	char words[BALANCER_REASON_MAX];

	if (result == BALANCER_FAILED && !balancer_lives(balancer) &&
		read_words(balancer, fd, words))
		snprintf(reason, BALANCER_REASON_MAX,
			"it exited immediately after starting: %.400s", words);
	return result;
}

/* Has systemd-tmpfiles(8) make a folder of /run as its package wants it, if one says how. */
static void make_packaged(const char *names, const struct deadline *deadline)
{
	char prefix[PATH_MAX + 16];
	const char *argv[] = { "systemd-tmpfiles", "--create", prefix, NULL };
	struct child child = { .argv = argv };

	snprintf(prefix, sizeof(prefix), "--prefix=/run/%.*s", (int)strcspn(names, "/"), names);
	child_run(&child, deadline);
}

/* Makes folders of /run one in the other, as RuntimeDirectory= does: root's, and open to read. */
static void make_plain(char *names)
{
	int fd = open("/run", O_DIRECTORY | O_CLOEXEC);
	mode_t before = umask(022); /* the name may be another's at the time of a chmod */

	for (char *name; fd >= 0 && (name = strsep(&names, "/"));) {
		auto_close int parent = fd;

		if (!*name)
			fd = dup(parent);
		else if (strcmp(name, "..") == 0)
			fd = -1;
		else {
			mkdirat(parent, name, 0755);
			fd = openat(parent, name, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
		}
	}
	if (fd >= 0)
		close(fd);
	umask(before);
}

/* Makes the folder for this file if it is missing and below /run. True if it is there now. */
static bool make_folder(const char *path, const struct deadline *deadline)
{
	const char *rest = strncmp(path, "/var/run/", 9) == 0 ? path + 9
			   : strncmp(path, "/run/", 5) == 0   ? path + 5
							      : "";
	const char *slash = strrchr(rest, '/');
	char names[PATH_MAX], folder[PATH_MAX + 8];

	if (!slash)
		return false;
	snprintf(names, sizeof(names), "%.*s", (int)(slash - rest), rest);
	snprintf(folder, sizeof(folder), "/run/%s", names);
	if (access(folder, F_OK) == 0)
		return false;
	make_packaged(names, deadline);
	if (access(folder, F_OK) < 0)
		make_plain(names);
	return access(folder, F_OK) == 0;
}

/* The same for the Unix socket that HAProxy's message ends with: "... UNIX socket [PATH]". */
static bool make_socket_folder(const char *message, const struct deadline *deadline)
{
	const char *path = strstr(message, "UNIX socket") ? strrchr(message, '[') : NULL;
	char text[PATH_MAX];

	if (!path)
		return false;
	snprintf(text, sizeof(text), "%.*s", (int)strcspn(path + 1, "]"), path + 1);
	return make_folder(text, deadline);
}

enum balancer_result balancer_start(struct balancer *balancer, long files,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	auto_close int fd = memfd_create("relevo", MFD_CLOEXEC);
	struct rlimit limit = { (rlim_t)files, (rlim_t)files };
	struct balancer_view before = { .reloads = -1 }, now;
	enum balancer_result result;

	if (files > 0 && setrlimit(RLIMIT_NOFILE, &limit) < 0)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"cannot let it open %ld files (maxfiles): %s", files, strerror(errno));
	make_folder(balancer->pid_file, deadline);
	make_folder(balancer->socket, deadline);
	do {
		if (ftruncate(fd, 0) < 0 || lseek(fd, 0, SEEK_SET) < 0)
			return balancer_fail(BALANCER_FAILED, ret_reason, "%s", strerror(errno));
		result = run_program(balancer, balancer->program->run, fd, deadline, ret_reason);
	} while (result == BALANCER_MISCONFIGURED && make_socket_folder(ret_reason, deadline));
	if (result != BALANCER_OK)
		return result;
	result = wait_for_main(balancer, deadline, ret_reason);
	if (result == BALANCER_OK)
		result = wait_for_worker(balancer, &before, deadline, &now, ret_reason);
	if (result == BALANCER_OK)
		result = check_worker(balancer, &now, deadline, ret_reason);
	return explain_end(balancer, fd, result, ret_reason);
}

/*
 * A reload was not complete in time: the `result`, unless HAProxy is still busy with the reload or,
 * if that was not `begun`, with an earlier one.
 */
static enum balancer_result judge_delay(struct balancer *balancer, enum balancer_result result,
	bool begun, const struct deadline *deadline, char reason[BALANCER_REASON_MAX])
{
	struct deadline reserve = deadline_reserve(deadline);
	struct deadline slice = deadline_slice(&reserve, RELOAD_ANSWER_TIMEOUT);

	if (result != BALANCER_FAILED || !balancer_is_reloading(balancer, &slice))
		return result;
	if (begun)
		return balancer_fail(BALANCER_RELOADING, reason,
			"its previous worker serves until the new one is ready");
	return balancer_fail(BALANCER_BUSY, reason, "an earlier reload is still under way");
}

enum balancer_result balancer_reload(struct balancer *balancer, const struct deadline *deadline,
	char ret_reason[BALANCER_REASON_MAX])
{
	struct balancer_view before, now;
	enum balancer_result result = balancer_get_view(balancer, deadline, &before, ret_reason);
	int r = result == BALANCER_OK ? balancer->program->reload(balancer, deadline) : 0;

	if (r < 0)
		result = balancer_fail(BALANCER_FAILED, ret_reason,
			"it does not accept the command to reload on its socket: %s", strerror(-r));
	if (result != BALANCER_OK)
		return judge_delay(balancer, result, false, deadline, ret_reason);
	result = wait_for_worker(balancer, &before, deadline, &now, ret_reason);
	if (result != BALANCER_OK)
		return judge_delay(balancer, result, true, deadline, ret_reason);
	return check_worker(balancer, &now, deadline, ret_reason);
}

/* Waits until all these processes have ended: 0 or -ETIMEDOUT. */
static int wait_for_end(const struct process *list, int count, const struct deadline *deadline)
{
	int r = 0;

	for (int i = 0; i < count && r == 0; i++)
		r = process_wait(&list[i], deadline);
	return r;
}

/* Waits for its sessions to end. 0, or -ETIMEDOUT and the sessions that are still open. */
static int drain_sessions(const struct balancer *balancer, const struct process *list, int count,
	long ms, const struct deadline *deadline, long long *ret_open)
{
	struct deadline whole = deadline_slice(deadline, ms), slice;
	struct balancer_view view;

	process_signal(&balancer->main, balancer->program->soft_stop);
	if (wait_for_end(list, count, &whole) == 0)
		return 0;
	slice = deadline_slice(deadline, SIGNAL_TIMEOUT);
	if (*balancer->socket && balancer->program->get_view(balancer, &slice, &view) == 0)
		*ret_open = view.sessions;
	return -ETIMEDOUT;
}

/* Signals these processes, and waits up to `ms` for their end. As balancer_find() after that. */
static int end_by_signal(
	struct balancer *balancer, struct process **list, int count, int signal, int ms)
{
	struct deadline wait = deadline_in(ms > SIGNAL_TIMEOUT_MIN ? ms : SIGNAL_TIMEOUT_MIN);

	for (int i = 0; i < count; i++)
		process_signal(&(*list)[i], signal);
	wait_for_end(*list, count, deadline_within(&wait, SIGNAL_TIMEOUT));
	return balancer_find(balancer, list);
}

enum balancer_result balancer_end(struct balancer *balancer, long drain,
	const struct deadline *deadline, long long *ret_closed,
	char ret_reason[BALANCER_REASON_MAX])
{
	struct deadline last = deadline_reserve(deadline);
	auto_free struct process *list = NULL;
	int count = balancer_find(balancer, &list);

	*ret_closed = count > 0 && drain == 0 ? -1 : 0;
	if (count > 0 && drain > 0 &&
		drain_sessions(balancer, list, count, drain, deadline, ret_closed) == 0)
		count = balancer_find(balancer, &list);
	if (count > 0)
		count = end_by_signal(balancer, &list, count, SIGTERM, deadline_left(&last) / 2);
	while (count > 0) {
		count = end_by_signal(balancer, &list, count, SIGKILL, deadline_left(&last));
		if (deadline_left(&last) == 0)
			break;
	}
	if (count < 0)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"cannot read its processes in /proc: %s", strerror(-count));
	if (count > 0)
		return balancer_fail(BALANCER_FAILED, ret_reason, "its process %d does not exit",
			(int)list[0].pid);
	return BALANCER_OK;
}
