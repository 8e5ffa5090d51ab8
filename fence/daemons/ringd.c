// SPDX-License-Identifier: GPL-2.0-or-later
/*
 * ringd: fences the guests of a corosync ring, for fence_ring and for the stock fence_xvm. It runs
 * on each host that has guests. The host that runs a guest ends it; a lost host must have been
 * fenced before its guests count as off.
 */
#include <errno.h>
#include <limits.h>
#include <qb/qbloop.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include "base/cleanup.h"
#include "base/deadline.h"
#include "base/file.h"
#include "base/log.h"
#include "base/secret.h"
#include "base/standard_streams.h"
#include "base/systemd.h"
#include "fencing/fencing.h"
#include "net/prefix.h"
#include "ocf/metadata.h"
#include "ocf/param.h"
#include "ring/ring_ask.h"
#include "ringd/daemon.h"
#include "ringd/ring.h"
#include "ringd/ring_address.h"
#include "ringd/ring_group.h"
#include "ringd/ring_job.h"
#include "ringd/ring_members.h"
#include "ringd/ring_settings.h"
#include "ringd/ring_socket.h"
#include "ringd/ring_watch.h"
#include "ringd/ring_window.h"
#include "ringd/xvm_server.h"
#include "ringd/xvm_service.h"

#define NAME       "ringd"
#define ASK_MS     10000
#define CONFIG_MAX 65536
#define KEY_LEAST  32 /* bytes */
#define USAGE      2
#define PORT_HINT  "stop fence_virtd if it runs, or set ipport"
#define KEY_HINT                                                                                   \
	"make one by: umask 077; dd if=/dev/urandom bs=512 count=1 of=FILE; or, if no guest uses fence_xvm, set multicast=false"

static struct {
	const struct ring_settings *settings;
	const struct param *rows;
	struct fencing_input input;
	struct ring ring;
} self;

/* Prints and logs "cannot WHAT: WHY (HINT)", without WHY if `error` is 0. Returns the exit code. */
__attribute__((format(printf, 3, 4))) static int fail(
	int error, const char *hint, const char *format, ...)
{
	char line[REASON_MAX];
	va_list args;

	va_start(args, format);
	reason_format(line, sizeof(line), error, hint, format, args);
	va_end(args);
	log_line(LOG_ERR, "cannot %s", line);
	fprintf(stderr, NAME ": cannot %s\n", line);
	return 1;
}

/* Blanks out each comment that follows a value. A value in double quotes may contain " #". */
static void remove_comments(char *text)
{
	bool in_quotes = false, in_comment = false;

	for (char *at = text; *at; at++) {
		if (*at == '\n')
			in_quotes = in_comment = false;
		else if (*at == '"')
			in_quotes = !in_quotes;
		else if (*at == '#' && !in_quotes && at > text && strchr(" \t", at[-1]))
			in_comment = true;
		if (in_comment)
			*at = ' ';
	}
}

/* Reads the configuration file, which may be missing unless an option `named` it. */
static int read_config(bool named)
{
	const char *path = self.settings->config;
	size_t size;
	char *text = file_text(path, CONFIG_MAX, &size);

	if (!text && (errno != ENOENT || named))
		return fail(errno, NULL, "read '%s'", path);
	if (!text)
		return 0;
	remove_comments(text);
	if (fencing_take_lines(&self.input, text, size) < 0)
		return fail(0, NULL, "read '%s': it is not a text file", path);
	if (self.input.broken) {
		fprintf(stderr, NAME ": line %d of '%s' is not name=value\n", self.input.broken,
			path);
		return USAGE;
	}
	if (*self.input.unknown) {
		fprintf(stderr, NAME ": '%s' in '%s' is not an option (--help lists the options)\n",
			self.input.unknown, path);
		return USAGE;
	}
	return 0;
}

static int refuse_value(const struct param_fault *fault)
{
	fprintf(stderr, NAME ": %s%s%s%s\n", fault->text, *fault->hint ? " (" : "", fault->hint,
		*fault->hint ? ")" : "");
	return USAGE;
}

/* An empty value is refused, for it may come from an unset variable of a script. */
static int refuse_empty(const char *name)
{
	fputs(NAME ": '", stderr);
	markup_option(stderr, 0, name);
	fputs("' has no value (give one, or leave out the option)\n", stderr);
	return USAGE;
}

/* Reads the file and the command line, which overrides the file. */
static int read_settings(int argc, char **argv)
{
	static struct fencing_input line;
	struct param_fault fault;
	char problem[128];
	int r;

	line.rows = self.input.rows = self.rows;
	if (fencing_take_arguments(&line, argc, argv, problem, sizeof(problem)) < 0) {
		fprintf(stderr, NAME ": %s (--help lists the options)\n", problem);
		return USAGE;
	}
	if (line.empty)
		return refuse_empty(line.empty);
	param_load_from(self.rows, fencing_value, &line, &fault);
	if (fault.code)
		return refuse_value(&fault);
	r = read_config(fencing_value("config", &line) != NULL);
	if (r != 0)
		return r;
	for (int i = 0; i < FENCING_ROWS; i++)
		if (line.values[i])
			self.input.values[i] = line.values[i];
	param_load_from(self.rows, fencing_value, &self.input, &fault);
	return fault.code ? refuse_value(&fault) : 0;
}

/* Prints the answer of the ringd that runs on this host. */
static int print_answer(const char *verb, const char *argument)
{
	struct deadline deadline = deadline_in(ASK_MS);
	char why[512] = "";
	auto_free char *text = ring_ask(verb, argument, &deadline, why, sizeof(why));

	if (!text) {
		fprintf(stderr, NAME ": %s\n", *why ? why : strerror(errno));
		return 1;
	}
	fputs(text, stdout);
	return fflush(stdout) == 0 ? 0 : 1;
}

static int32_t stop_loop(int32_t number, void *data)
{
	struct ring *ring = data;

	(void)number;
	log_line(LOG_NOTICE, "exits after SIGTERM or SIGINT");
	notify_send("STOPPING=1");
	qb_loop_stop(ring->loop);
	return 0;
}

/* Removes helpers that have ended. That they have, their jobs notice by the end of the output. */
static int32_t reap_helpers(int32_t number, void *data)
{
	(void)number, (void)data;
	while (waitpid(-1, NULL, WNOHANG) > 0)
		;
	return 0;
}

static void feed_watchdog(void *data)
{
	qb_loop_timer_handle timer;
	struct ring *ring = data;

	notify_send("WATCHDOG=1");
	qb_loop_timer_add(ring->loop, QB_LOOP_MED, (uint64_t)notify_watchdog() * RING_MS, ring,
		feed_watchdog, &timer);
}

/* Such a key had served with older releases: fence_ring and live migrations must not end with it.
 */
static void refuse_key(const char *path, ssize_t size)
{
	char line[PATH_MAX + 400];

	snprintf(line, sizeof(line),
		"refuses fence_xvm: the key_file '%s' has %zd bytes, and needs %d (" KEY_HINT ")",
		path, size, KEY_LEAST);
	log_line(LOG_ERR, "%s", line);
	fprintf(stderr, NAME ": %s\n", line);
}

/* Without a key fence_xvm is not served. */
static int read_key(struct ring *ring)
{
	const char *path = ring->settings->key_file;
	struct stat status;
	ssize_t size;

	if (!ring->settings->multicast && !ring->settings->listen)
		return 0;
	size = file_read(path, (char *)ring->key.bytes, sizeof(ring->key.bytes));
	if (size < 0)
		return fail((int)-size, size == -ENOENT ? KEY_HINT : NULL, "read the key_file '%s'",
			path);
	if (size == 0)
		return fail(0, KEY_HINT, "use the key_file '%s': it is empty", path);
	if (size < KEY_LEAST) {
		refuse_key(path, size);
		return 0;
	}
	ring->key.size = (size_t)size;
	if (stat(path, &status) == 0 && (status.st_mode & 077)) {
		log_line(LOG_WARNING, "others can read the key_file '%s' (chmod 600)", path);
		fprintf(stderr, NAME ": others can read the key_file '%s' (chmod 600)\n", path);
	}
	return 0;
}

static bool is_multicast(const struct prefix *address)
{
	return address->family == AF_INET ? address->bytes[0] >> 4 == 0xe
					  : address->bytes[0] == 0xff;
}

static int check_settings(const struct ring_settings *settings)
{
	const char *problem = settings->groups ? xvm_groups_check(settings->groups) : NULL;

	if (problem) {
		fprintf(stderr, NAME ": parameter 'groups' has %s\n", problem);
		return USAGE;
	}
	if (settings->multicast && !is_multicast(&settings->multicast_address)) {
		fprintf(stderr,
			NAME ": parameter 'multicast_address' is not a multicast address\n");
		return USAGE;
	}
	return 0;
}

static void identify_host(struct ring *ring)
{
	struct utsname host;

	uname(&host);
	snprintf(ring->name, sizeof(ring->name), "%.127s",
		ring->settings->node ? ring->settings->node : host.nodename);
	while (ring->life == 0)
		if (getrandom(&ring->life, sizeof(ring->life), 0) != sizeof(ring->life))
			ring->life = (uint64_t)deadline_now();
	/* Requests are counted from a random number: answers to an earlier ringd may still come. */
	ring->request_id = ring->life;
}

/* Opens each part before those that use it. */
static int open_all(struct ring *ring)
{
	char what[256] = "";
	int r = ring_socket_open(ring);

	if (r == -EADDRINUSE)
		return fail(0, "see ringd --status", "start: another ringd runs on this host");
	if (r < 0)
		return fail(-r, r == -EACCES ? "run it as root" : NULL, "open " RING_SOCKET);
	ring_members_load(ring);
	ring_addresses_open(ring);
	r = ring_watch_open(ring);
	if (r == 0)
		r = ring_group_open(ring);
	if (r < 0)
		return fail(-r, NULL, "start");
	r = xvm_server_open(ring, what, sizeof(what));
	if (r < 0)
		return fail(-r, r == -EADDRINUSE ? PORT_HINT : NULL, "%s", what);
	ring_window_close_expired(ring);
	/* For the socket's buffer; and for drbdsetup, if the process that keeps more has died. */
	r = privilege_drop_but(PRIVILEGE(CAP_NET_ADMIN));
	return r < 0 ? fail(-r, NULL, "give up privileges") : 0;
}

static int serve(struct ring *ring)
{
	qb_loop_signal_handle handles[3];
	int r = check_settings(ring->settings);

	if (r != 0)
		return r;
	signal(SIGPIPE, SIG_IGN);
	r = ring_job_keep_rights();
	if (r < 0)
		return fail(-r, NULL, "start");
	secret_guard();
	log_open(NAME, "");
	if (ring->settings->verbose)
		log_trace_to(NULL);
	identify_host(ring);
	ring->loop = qb_loop_create();
	if (!ring->loop)
		return fail(ENOMEM, NULL, "start");
	qb_loop_signal_add(ring->loop, QB_LOOP_HIGH, SIGTERM, ring, stop_loop, &handles[0]);
	qb_loop_signal_add(ring->loop, QB_LOOP_HIGH, SIGINT, ring, stop_loop, &handles[1]);
	qb_loop_signal_add(ring->loop, QB_LOOP_MED, SIGCHLD, ring, reap_helpers, &handles[2]);
	r = read_key(ring);
	if (r == 0)
		r = open_all(ring);
	if (r != 0)
		return r;
	notify_send("READY=1");
	if (notify_watchdog() > 0)
		feed_watchdog(ring);
	qb_loop_run(ring->loop);
	ring_group_leave(ring);
	unlink(RING_SOCKET);
	return 0;
}

int main(int argc, char **argv)
{
	const struct ring_settings *settings;
	int r;

	standard_streams_reserve();
	self.rows = ring_settings_rows(&settings);
	self.settings = self.ring.settings = settings;
	r = read_settings(argc, argv);
	if (r != 0)
		return r;
	if (settings->help)
		return ring_manual_help(stdout);
	if (settings->manpage)
		return ring_manual_print(stdout);
	if (settings->completion) {
		completion_print(NAME, self.rows, NULL, stdout);
		return fflush(stdout) != 0;
	}
	if (settings->version)
		return printf("relevo " NAME " " RELEVO_VERSION "\n") < 0;
	if (settings->forget)
		return print_answer("forget", settings->forget);
	if (settings->status || settings->json)
		return print_answer(settings->json ? "json" : "show", "");
	if (settings->list)
		return print_answer("list", "");
	return serve(&self.ring);
}
