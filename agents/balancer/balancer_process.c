// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_process: finds the processes of a balancer by their command lines, asks the main process
 * for its state, and searches the kernel's log for the reason why it ended.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <unistd.h>

#include "balancer_config.h"
#include "balancer_process.h"
#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/log.h"
#include "base/process.h"
#include "base/state.h"

/* The longest command line that process.h reads. */
#define CMDLINE_MAX 65536

/* How the paths begin under which instances have their pid files, if no parameter names one. */
#define PID_FILES STATE_DIR "/balancer-"

/* How long a reload may leave it without a socket or a worker, in ms. */
#define RELOAD_TIMEOUT 10000
/* The pause before it is asked again, in ms. */
#define PAUSE 20
/* How long an answer may take before it is asked again, in ms, and how often that is done. */
#define PATIENCE 1000
#define REPEATS  2

enum balancer_result balancer_fail(
	enum balancer_result result, char ret_reason[BALANCER_REASON_MAX], const char *format, ...)
{
	va_list args;

	va_start(args, format);
	vsnprintf(ret_reason, BALANCER_REASON_MAX, format, args);
	va_end(args);
	return result;
}

static const char *base_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? slash + 1 : path;
}

/* The argument after `option`, from `from` on (NULL: the first one); NULL if there is none. */
static const char *find_argument(
	const char *cmdline, size_t size, const char *option, const char *from)
{
	const char *end = cmdline + size;
	const char *word = from ? from : cmdline;

	for (; word < end; word += strlen(word) + 1) {
		const char *next = word + strlen(word) + 1;

		if (strcmp(word, option) == 0 && next < end)
			return next;
	}
	return NULL;
}

static bool has_word(const char *cmdline, size_t size, const char *option)
{
	for (const char *word = cmdline; word < cmdline + size; word += strlen(word) + 1)
		if (strcmp(word, option) == 0)
			return true;
	return false;
}

/* The first error that names a cause or, with `warnings`, the last such warning; or NULL. */
static const char *find_cause(
	const struct balancer_program *program, const char *text, bool warnings)
{
	const char *message = NULL;

	for (const char *line = text; *line && (warnings || !message); line += *line == '\n') {
		const char *found = program->find_message(line, warnings);

		message = found ? found : message;
		line += strcspn(line, "\n");
	}
	return message;
}

/* The last line that is not empty. */
static const char *find_last(const char *text)
{
	const char *last = text;

	for (const char *line = text; *line; line += *line == '\n') {
		if (*line != '\n')
			last = line;
		line += strcspn(line, "\n");
	}
	return last;
}

bool balancer_find_message(
	const struct balancer_program *program, const char *text, char *ret, size_t size)
{
	const char *error = find_cause(program, text, false), *message = error;

	if (!message)
		message = find_cause(program, text, true);
	if (!message)
		message = find_last(text);
	snprintf(ret, size, "%.*s", (int)strcspn(message, "\n"), message);
	return error != NULL;
}

/* True for the binary's name and the program's own: the binary may be a script that starts it. */
static bool has_name(const struct balancer *balancer, const char *cmdline)
{
	const char *name = base_name(cmdline);

	return strcmp(name, base_name(balancer->binary)) == 0 ||
	       strcmp(name, balancer->program->binary) == 0;
}

/* True if the command line has this configuration file after an option -f. */
static bool has_file(const char *cmdline, size_t size, const char *path)
{
	const char *value = NULL;

	while ((value = find_argument(cmdline, size, "-f", value)))
		if (*path && strcmp(value, path) == 0)
			return true;
	return false;
}

/* True if it has the configuration: as one path, or else all the paths in it. */
static bool has_config(const char *cmdline, size_t size, const char *config)
{
	struct balancer_files files;

	if (has_file(cmdline, size, config))
		return true;
	balancer_files_split(config, &files);
	for (int i = 0; i < files.count; i++)
		if (!has_file(cmdline, size, files.paths[i]))
			return false;
	return files.count > 0;
}

/* Pure: true if this command line is of a process of the instance. */
static bool balancer_matches(pid_t pid, const char *cmdline, size_t size, const void *data)
{
	const struct balancer *balancer = data;
	const char *value;

	/* process.h puts '\0' behind a command line, so that one byte is enough to read. */
	if (size == 0 || !has_name(balancer, cmdline))
		return false;
	if (has_word(cmdline, size, balancer->program->check[0]))
		return false;
	value = find_argument(cmdline, size, "-p", NULL);
	if (value && *balancer->pid_file && strcmp(value, balancer->pid_file) == 0)
		return process_is_local(pid);
	if (value && balancer->varies && strncmp(value, PID_FILES, strlen(PID_FILES)) == 0)
		return false; /* another instance has started it */
	return has_config(cmdline, size, balancer->config) && process_is_local(pid);
}

struct search {
	const struct balancer *balancer;
	struct process *list;
	int count;
	bool incomplete; /* there was no memory for one */
};

/* Stores each process that matches; never true, so that the search goes on. */
static bool add_process(pid_t pid, const char *cmdline, size_t size, const void *data)
{
	struct search *search = *(struct search *const *)data;
	struct process process, *larger;

	if (!balancer_matches(pid, cmdline, size, search->balancer) ||
		process_look(pid, &process) < 0)
		return false;
	larger = reallocarray(search->list, (size_t)search->count + 1, sizeof(*larger));
	if (larger) {
		search->list = larger;
		larger[search->count++] = process;
	}
	search->incomplete |= !larger;
	return false;
}

int balancer_find(struct balancer *balancer, struct process **list)
{
	struct search search = { .balancer = balancer, .list = *list }, *data = &search;
	struct process none, *ret;
	int r = process_find(add_process, &data, &none), first = 0;

	/* A stop goes on with those that were found, and searches again. */
	if (search.incomplete) {
		log_line(LOG_WARNING, "no memory to list all processes of balancer '%s'",
			balancer->config);
		r = -ENOMEM;
	}
	*list = ret = search.list;
	if (r < 0 && search.count == 0)
		return r;
	for (int i = 1; i < search.count; i++)
		if (ret[i].start < ret[first].start ||
			(ret[i].start == ret[first].start && ret[i].pid < ret[first].pid))
			first = i;
	if (search.count) {
		struct process swap = ret[0];

		ret[0] = ret[first];
		ret[first] = swap;
		balancer->main = ret[0];
	}
	return search.count;
}

bool balancer_lives(const struct balancer *balancer)
{
	return balancer->main.pid && process_alive(&balancer->main) &&
	       process_may_match(&balancer->main, balancer_matches, balancer);
}

/* The path in "unix@/path,mode,600" or "/path", the two forms of HAProxy's option -S. */
static void parse_socket(const char *value, char ret[PATH_MAX])
{
	if (strncmp(value, "unix@", 5) == 0)
		value += 5;
	snprintf(ret, PATH_MAX, "%.*s", (int)strcspn(value, ","), value);
	if (*ret != '/')
		*ret = '\0';
}

/* Reads the command line of the main process (`ret` NULL: no memory). Its size, 0 if that fails. */
static size_t read_cmdline(const struct balancer *balancer, char *ret)
{
	char path[64];
	auto_close int fd = -1;
	ssize_t size;

	snprintf(path, sizeof(path), "/proc/%d/cmdline", (int)balancer->main.pid);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	size = fd < 0 || !ret ? -1 : read(fd, ret, CMDLINE_MAX);
	return size > 0 ? (size_t)size : 0;
}

void balancer_find_socket(struct balancer *balancer)
{
	auto_free char *cmdline = calloc(1, CMDLINE_MAX + 1);
	size_t size = read_cmdline(balancer, cmdline);
	const char *value;

	if (!balancer->program->socket_option || size == 0)
		return;
	value = find_argument(cmdline, size, balancer->program->socket_option, NULL);
	balancer->socket[0] = '\0';
	if (value)
		parse_socket(value, balancer->socket);
}

/* True if the first file that extraconf names comes before the last of `config`. */
static bool has_words_first(const struct balancer *balancer, const char *cmdline, size_t size)
{
	const char *first = NULL, *value = NULL, *config = NULL;
	struct balancer_files files;

	balancer_files_find(balancer->config, &files);
	for (const char *const *word = balancer->words; word && word[0] && word[1]; word++)
		if (!first && strcmp(word[0], "-f") == 0)
			first = word[1];
	while (first && files.count && (value = find_argument(cmdline, size, "-f", value))) {
		if (!config && strcmp(value, first) == 0)
			return true;
		if (strcmp(value, files.paths[files.count - 1]) == 0)
			config = value;
	}
	return false;
}

void balancer_find_files(struct balancer *balancer)
{
	auto_free char *cmdline = calloc(1, CMDLINE_MAX + 1);
	size_t size = read_cmdline(balancer, cmdline);

	if (size == 0)
		return;
	if (!has_word(cmdline, size, balancer->first))
		balancer->first[0] = '\0';
	if (!has_word(cmdline, size, balancer->last))
		balancer->last[0] = '\0';
	balancer->words_first = has_words_first(balancer, cmdline, size);
}

void balancer_read_config(
	const struct balancer *balancer, void (*each)(const char *text, void *data), void *data)
{
	auto_free char *cmdline = calloc(1, CMDLINE_MAX + 1);
	size_t size = read_cmdline(balancer, cmdline);
	const char *path = NULL;

	while (size && (path = find_argument(cmdline, size, "-f", path)))
		balancer_files_read(path, each, data);
}

bool balancer_is_reloading(struct balancer *balancer, const struct deadline *deadline)
{
	auto_free struct process *list = NULL;
	int count = balancer->program->is_reloading ? balancer_find(balancer, &list) : 0;

	return count > 1 &&
	       balancer->program->is_reloading(balancer, list + 1, count - 1, deadline);
}

/* During a reload HAProxy has no socket for a moment, or no worker. */
static bool may_be_reloading(int error)
{
	return error == -ENOENT || error == -ECONNREFUSED || error == -ECONNRESET ||
	       error == -EPIPE || error == -EBADMSG;
}

/*
 * Asks again for as long as a reload may be the cause of the failure. 0 or -errno. HAProxy makes a
 * new socket when it starts and reloads: who connected to the old one a moment before gets no
 * answer, but also no error if one of its programs has inherited that. After two silences it may
 * just be busy, and has all the time that is left.
 */
static int ask_until_reloaded(
	const struct balancer *balancer, const struct deadline *deadline, struct balancer_view *ret)
{
	struct deadline reload = deadline_slice(deadline, RELOAD_TIMEOUT);

	for (int silences = 0;;) {
		int r = balancer->program->get_view(balancer,
			silences < REPEATS ? deadline_within(deadline, PATIENCE) : deadline, ret);

		if (r == -ETIMEDOUT && deadline_left(deadline) > 0) {
			silences++;
			continue;
		}
		if ((r == 0 && ret->worker) || (r < 0 && !may_be_reloading(r)) ||
			!process_alive(&balancer->main) || deadline_left(&reload) == 0)
			return r;
		deadline_pause(&reload, PAUSE);
	}
}

enum balancer_result balancer_get_view(const struct balancer *balancer,
	const struct deadline *deadline, struct balancer_view *ret,
	char ret_reason[BALANCER_REASON_MAX])
{
	int pid = (int)balancer->main.pid, r;

	if (!*balancer->socket) {
		*ret = (struct balancer_view){
			.main = pid,
			.worker = pid,
			.sessions = -1,
			.listeners = -1,
		};
		return BALANCER_OK;
	}
	r = ask_until_reloaded(balancer, deadline, ret);
	if (r == -ETIMEDOUT)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"process %d does not answer on its socket in time", pid);
	if (r == -ENOENT || r == -ECONNREFUSED)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"process %d does not listen on its socket '%.200s'", pid, balancer->socket);
	if (r < 0)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"process %d does not answer on its socket '%.200s': %s", pid,
			balancer->socket, strerror(-r));
	if (ret->main != balancer->main.pid)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"process %d answers on its socket '%.200s' instead of process %d",
			(int)ret->main, balancer->socket, pid);
	if (!ret->worker)
		return balancer_fail(BALANCER_FAILED, ret_reason,
			"master process %d has no worker process", pid);
	return BALANCER_OK;
}

/*
 * Pure: the message of a record of /dev/kmsg, "3,891,5034567,-;Out of memory: Killed process 12
 * (haproxy) total-vm:...", if it names a process called `program` and is not older than `since`
 * microseconds after boot; else NULL.
 */
static const char *balancer_loss_parse(
	const char *record, const char *program, unsigned long long since)
{
	const char *message = strchr(record, ';'), *name;
	unsigned long long when;

	if (!message || sscanf(record, "%*u,%*u,%llu", &when) != 1 || when < since)
		return NULL;
	message++;
	for (name = message; (name = strstr(name, program)); name++) {
		char after = name[strlen(program)];

		if (name > message && name[-1] == '(' && after == ')')
			return message;
		if ((name == message || name[-1] == ' ') && after == '[')
			return message;
	}
	return NULL;
}

struct loss {
	const struct balancer *balancer;
	char *words;
};

static void take_loss(char *record, void *data)
{
	struct loss *loss = data;
	/* A clock tick of /proc/PID/stat is a hundredth of a second on all of Linux's platforms. */
	const char *message = balancer_loss_parse(
		record, loss->balancer->program->binary, loss->balancer->main.start * 10000);

	if (message)
		snprintf(loss->words, BALANCER_FAULT_MAX, "%.*s", (int)strcspn(message, "\n"),
			message);
}

void balancer_loss_find(const struct balancer *balancer, char ret[BALANCER_FAULT_MAX])
{
	ret[0] = '\0';
	kernel_log_read(take_loss, &(struct loss){ balancer, ret });
}
