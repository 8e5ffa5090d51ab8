// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * balancer_process: finds the processes of a balancer by their command lines, asks the main one for
 * its state, finds in the kernel's log why it ended, and makes the checks of a monitor at a higher
 * OCF_CHECK_LEVEL.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "balancer.h"
#include "base/cleanup.h"
#include "base/log.h"
#include "base/state.h"

/* How long the program may take to list its servers, in ms, before it counts as hung. */
#define ANSWER_TIMEOUT 10000

/* How often it is asked when it answers other questions, but not this one. */
#define ATTEMPTS 5

/* Adds words to a list, after a comma; false if they do not fit. */
static bool add_to_list(char *list, size_t size, const char *words)
{
	size_t used = strlen(list);

	if (used + strlen(words) + 3 > size)
		return false;
	snprintf(list + used, size - used, "%s%s", used ? ", " : "", words);
	return true;
}

/*
 * A server in maintenance is missing on purpose, so it counts towards min_up. It still leaves a
 * backend empty if no other server is up.
 */
void balancer_health_end(struct balancer_health *health)
{
	char words[160];

	if (health->servers && health->up + health->resting < health->min_up) {
		snprintf(words, sizeof(words), "'%s' %d of %d", health->backend, health->up,
			health->servers);
		add_to_list(health->failed, sizeof(health->failed), words);
		health->too_small |= health->servers < health->min_up;
	} else if (health->servers && health->up == 0) {
		snprintf(words, sizeof(words), "'%s'", health->backend);
		if (!add_to_list(health->empty, sizeof(health->empty), words))
			health->empty_more++;
	}
	health->servers = health->up = health->resting = 0;
	health->backend[0] = '\0';
}

void balancer_health_add_server(struct balancer_health *health, const char *backend,
	const char *server, enum server_state state)
{
	char words[136];

	if (strcmp(health->backend, backend) != 0)
		balancer_health_end(health);
	snprintf(health->backend, sizeof(health->backend), "%s", backend);
	health->servers++;
	health->up += state == SERVER_UP;
	health->resting += state == SERVER_RESTING;
	snprintf(words, sizeof(words), "%.64s/%.64s", backend, server);
	if (state == SERVER_DOWN && !add_to_list(health->down, sizeof(health->down), words))
		health->down_more++;
}

void balancer_health_add_peer(struct balancer_health *health, const char *peer)
{
	if (!add_to_list(health->peers, sizeof(health->peers), peer))
		health->peers_more++;
}

void balancer_health_add_certificate(struct balancer_health *health, const char *certificate)
{
	if (!add_to_list(health->certificates, sizeof(health->certificates), certificate))
		health->certificates_more++;
}

/* Appends "; " if there are words, then the text, the list and how many more there are. */
static void add_clause(char *words, size_t size, const char *text, const char *list, int more)
{
	size_t used = strlen(words);

	if (!*list)
		return;
	used += (size_t)snprintf(
		words + used, size - used, "%s%s: %s", used ? "; " : "has ", text, list);
	if (more && used < size)
		snprintf(words + used, size - used, " and %d more", more);
}

/* Its health, and in `ret_words` what is wrong, if it is not good. */
static enum health balancer_health_describe(
	const struct balancer_health *health, char *ret_words, size_t size)
{
	if (*health->failed) {
		snprintf(ret_words, size, "has too few servers up (min_up=%ld): %s%s",
			health->min_up, health->failed,
			health->too_small ? "; a backend has fewer servers than min_up" : "");
		return HEALTH_FAILED;
	}
	ret_words[0] = '\0';
	add_clause(ret_words, size, "backends without a server that is up", health->empty,
		health->empty_more);
	add_clause(ret_words, size, "servers that are not up", health->down, health->down_more);
	if (!*ret_words)
		add_clause(ret_words, size, "peers that are not connected", health->peers,
			health->peers_more);
	if (!*ret_words)
		add_clause(ret_words, size, "certificates that run out", health->certificates,
			health->certificates_more);
	return *ret_words ? HEALTH_DEGRADED : HEALTH_GOOD;
}

/* `ret_cut_off`: the program refused or broke off its answer, as for a moment during a reload. */
static enum health check_servers(struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, bool *ret_cut_off, char ret_reason[BALANCER_REASON_MAX])
{
	struct balancer_health health = {
		.min_up = balancer_settings.min_up,
		.certificate_days = balancer_settings.certificate_days,
	};
	char why[BALANCER_REASON_MAX];
	enum balancer_result result = balancer_listen_check(balancer, worker, deadline, why);
	int r;

	*ret_cut_off = false;
	/* No listener is no failure: a person may have sent "disable frontend" to HAProxy. */
	if (result != BALANCER_OK && result != BALANCER_NO_LISTENER) {
		snprintf(ret_reason, BALANCER_REASON_MAX,
			"does not serve on all its addresses: %.400s", why);
		return HEALTH_FAILED;
	}
	r = balancer->program->get_health(balancer, deadline, &health);
	if (r == 0)
		return balancer_health_describe(&health, ret_reason, BALANCER_REASON_MAX);
	*ret_cut_off = r != -ETIMEDOUT;
	snprintf(ret_reason, BALANCER_REASON_MAX, "does not report the state of its servers: %s",
		strerror(-r));
	return HEALTH_FAILED;
}

enum health balancer_monitor_servers(struct balancer *balancer, pid_t worker,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	struct deadline slice = deadline_slice(deadline, ANSWER_TIMEOUT);
	char unused[BALANCER_REASON_MAX];
	struct balancer_view view;
	enum health health;
	bool cut_off;

	if (!*balancer->socket) {
		snprintf(ret_reason, BALANCER_REASON_MAX,
			"has no control socket that reports the state of its servers");
		return HEALTH_DEGRADED;
	}
	for (int attempt = 1;; attempt++) {
		health = check_servers(balancer, worker, &slice, &cut_off, ret_reason);
		if (health != HEALTH_FAILED ||
			balancer_get_view(balancer, &slice, &view, unused) != BALANCER_OK)
			return health;
		/* After a reload in the meantime the new worker is checked instead. */
		if (view.worker == worker && (!cut_off || attempt == ATTEMPTS))
			return health;
		worker = view.worker;
	}
}

enum health balancer_monitor_probe(const struct balancer_settings *settings,
	const struct deadline *deadline, char ret_reason[BALANCER_REASON_MAX])
{
	char why[256];

	if (!settings->probe ||
		service_ask(&settings->service, &settings->answer,
			deadline_within(deadline, settings->probe_timeout), why, sizeof(why)) == 0)
		return HEALTH_GOOD;
	snprintf(ret_reason, BALANCER_REASON_MAX, "does not serve: '%.150s' %s", settings->probe,
		why);
	return HEALTH_FAILED;
}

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
};

/* Stores each process that matches; never true, so that the search goes on. */
static bool add_process(pid_t pid, const char *cmdline, size_t size, const void *data)
{
	struct search *search = *(struct search *const *)data;

	if (search->count < BALANCER_PROCESSES &&
		balancer_matches(pid, cmdline, size, search->balancer) &&
		process_look(pid, &search->list[search->count]) == 0)
		search->count++;
	return false;
}

int balancer_find(struct balancer *balancer, struct process ret[BALANCER_PROCESSES])
{
	struct search search = { balancer, ret, 0 }, *data = &search;
	struct process none;
	int r = process_find(add_process, &data, &none), first = 0;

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
	struct process list[BALANCER_PROCESSES];
	int count = balancer->program->is_reloading ? balancer_find(balancer, list) : 0;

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
		poll(NULL, 0, PAUSE);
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
